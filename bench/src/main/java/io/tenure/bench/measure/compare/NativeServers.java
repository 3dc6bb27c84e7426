package io.tenure.bench.measure.compare;

import io.tenure.bench.harness.load.Target;
import io.tenure.bench.harness.load.TenureTarget;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClusterCertificates;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.Directories;
import io.tenure.bench.harness.process.NodeProcess;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.bench.harness.process.ProcessCluster.Leader;
import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import io.tenure.client.security.Credentials;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Tenure with only the SDK's port. */
final class NativeServers implements Servers {
    private final Path directory;
    private final ProcessCluster cluster;
    private final Target target;

    /** A secured cluster has TLS on all connections, and its client has a user's token. */
    NativeServers(ClusterPlan plan, boolean isSecured) throws IOException, InterruptedException {
        directory = plan.folder();
        cluster = new ProcessCluster(plan);
        try {
            ClusterCertificates certificates = isSecured ? new ClusterCertificates(plan) : null;
            if (isSecured) {
                certificates.secure(cluster);
            }
            cluster.startAndAwaitLeader();
            target = TenureTarget.connect(cluster.addresses(), isSecured ? addUser(certificates) : Credentials.NONE);
        } catch (IOException | InterruptedException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    private Credentials addUser(ClusterCertificates certificates) throws IOException {
        ClientOptions patient = ClientOptions.of(cluster.addresses()).withTimeout(Await.TIMEOUT);
        try (TenureClient root = TenureClient.connect(patient, certificates.root())) {
            return certificates.addUser(root, SdkRows.PREFIX);
        }
    }

    @Override
    public List<NodeProcess> nodes() {
        return cluster.ids().stream().map(cluster::process).toList();
    }

    @Override
    public boolean isJava() {
        return true;
    }

    @Override
    public Target target() {
        return target;
    }

    @Override
    public void awaitCaughtUp() throws InterruptedException {
        for (int id : cluster.ids()) {
            cluster.awaitCaughtUp(id, Await.TIMEOUT);
        }
    }

    @Override
    public Optional<Leader> leader() throws InterruptedException {
        return Optional.of(cluster.awaitLeader(Await.TIMEOUT));
    }

    @Override
    public void close() throws IOException {
        target.close();
        cluster.close();
        Directories.remove(directory);
    }
}
