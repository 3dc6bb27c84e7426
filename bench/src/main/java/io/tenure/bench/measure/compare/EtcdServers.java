package io.tenure.bench.measure.compare;

import io.tenure.bench.harness.etcd.EtcdCluster;
import io.tenure.bench.harness.etcd.EtcdCluster.Security;
import io.tenure.bench.harness.etcd.Store;
import io.tenure.bench.harness.load.EtcdTarget;
import io.tenure.bench.harness.load.Target;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.Directories;
import io.tenure.bench.harness.process.NodeProcess;
import io.tenure.bench.harness.process.ProcessCluster.Leader;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** etcd, or Tenure with all its ports. */
final class EtcdServers implements Servers {
    private final EtcdCluster cluster;
    private Target target;

    EtcdServers(Store store, ClusterPlan plan, Security security) throws IOException, InterruptedException {
        Directories.remove(plan.folder()); // A start that has failed leaves its files.
        cluster = EtcdCluster.start(store, plan, security);
    }

    @Override
    public EtcdCluster etcd() {
        return cluster;
    }

    @Override
    public List<NodeProcess> nodes() {
        return cluster.ids().stream().map(cluster::node).toList();
    }

    @Override
    public boolean isJava() {
        return cluster.store() == Store.TENURE;
    }

    /** Connects to the leader, as the clients of the other systems do. */
    @Override
    public Target target() throws InterruptedException {
        if (target == null) {
            target = EtcdTarget.to(List.of("127.0.0.1:" + cluster.etcdPort(cluster.leader())));
        }
        return target;
    }

    @Override
    public void awaitCaughtUp() throws InterruptedException {
        cluster.awaitCaughtUp();
    }

    @Override
    public Optional<Leader> leader() throws InterruptedException {
        int id = cluster.leader();
        return Optional.of(new Leader(id, cluster.status(id).getRaftTerm()));
    }

    @Override
    public void close() throws IOException {
        if (target != null) {
            target.close();
        }
        cluster.close();
        Directories.remove(cluster.directory());
    }
}
