package io.tenure.bench.fault.security;

import io.tenure.bench.fault.members.LoadedCluster;
import io.tenure.bench.harness.process.AllPorts;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClusterCertificates;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.NodeOutput;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.bench.harness.process.Transfers;
import io.tenure.client.security.Credentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Follows "Secure a running cluster" and "Change the CA" of docs/security.md, on a cluster under load. */
final class Migration {
    private static final int RELOAD_MILLIS = 100;

    private final ClusterCertificates certificates;
    private final ProcessCluster cluster;
    private final AllPorts ports;
    private final LoadedCluster loaded;
    private final RedisWriter redis;
    private final Plan plan;
    private final Consumer<String> progress;
    private Credentials user = Credentials.NONE;

    /**
     * The configuration of a run.
     *
     * @param stepSeconds how long the load runs after each step
     */
    record Plan(ClusterPlan cluster, double writesPerSecond, double stepSeconds) {}

    /** Replaces files of one node. */
    private interface Replacement {
        void apply(int id) throws IOException;
    }

    private Migration(
            Plan plan,
            ClusterCertificates certificates,
            ProcessCluster cluster,
            AllPorts ports,
            LoadedCluster loaded,
            RedisWriter redis,
            Consumer<String> progress) {
        this.plan = plan;
        this.certificates = certificates;
        this.cluster = cluster;
        this.ports = ports;
        this.loaded = loaded;
        this.redis = redis;
        this.progress = progress;
    }

    /** Returns the violations. */
    static List<String> run(Plan plan, Consumer<String> progress) throws IOException, InterruptedException {
        ClusterCertificates certificates = new ClusterCertificates(plan.cluster());
        Path newCertificates = certificates.issue("new-certs");
        AllPorts ports = new AllPorts(plan.cluster().nodes());
        try (ProcessCluster cluster = new ProcessCluster(plan.cluster(), ports)) {
            try (LoadedCluster loaded = new LoadedCluster(cluster, plan.writesPerSecond());
                    RedisWriter redis = new RedisWriter()) {
                Migration migration = new Migration(plan, certificates, cluster, ports, loaded, redis, progress);
                migration.moveToTls();
                migration.changeCa(newCertificates);
                List<String> problems = new ArrayList<>(redis.finish(progress));
                problems.addAll(loaded.finish(false, progress));
                return problems;
            }
        }
    }

    private void moveToTls() throws IOException, InterruptedException {
        endStep("the start without security");
        restartIn("accept");
        restartIn("connect");
        cluster.useTls(certificates.root());
        loaded.moveOperator(certificates.root());
        user = certificates.addUser(loaded.operator(), LoadedCluster.KEY_PREFIX, RedisWriter.KEY);
        loaded.moveLoad(user);
        endStep("the move of the clients to TLS and a token");
        for (int id : cluster.ids()) {
            cluster.await(
                    "node " + id + " to count no plaintext connection",
                    () -> cluster.metric(id, "plaintextConnections").equals(Optional.of(0L)));
        }
        restartIn("require");
    }

    private void restartIn(String stage) throws IOException, InterruptedException {
        cluster.changeSettings(id -> certificates.settings(id, "stage: " + stage, "reloadMillis: " + RELOAD_MILLIS));
        for (int id : loaded.leaderLast()) {
            redis.connect(ports.redis(followerOtherThan(id)), user);
            loaded.restart(id);
        }
        endStep("the restarts in stage " + stage);
    }

    private void changeCa(Path issued) throws IOException, InterruptedException {
        Path newCa = issued.resolve("ca.pem");
        Path both = Files.writeString(
                issued.resolveSibling("both.pem"), Files.readString(certificates.firstCa()) + Files.readString(newCa));
        certificates.installClientCa(both);
        replaceInTurn("adding the new CA", id -> certificates.installCa(id, both));
        certificates.installRootCertificate(issued);
        replaceInTurn("replacing the certificates", id -> certificates.installCertificate(id, issued));
        certificates.installClientCa(newCa);
        replaceInTurn("removing the old CA", id -> certificates.installCa(id, newCa));
    }

    private void replaceInTurn(String step, Replacement replacement) throws IOException, InterruptedException {
        cluster.useTls(certificates.root());
        for (int id : cluster.ids()) {
            NodeOutput output = NodeOutput.fromNow(cluster, id);
            replacement.apply(id);
            cluster.await("node " + id + " to reload its files", () -> output.hasLine("reloaded the certificates"));
            loaded.awaitWrites(plan.stepSeconds() / cluster.ids().size());
        }
        // Only new connections use the new certificates, so transfer leadership to make the clients connect again.
        List<Integer> ids = cluster.ids();
        int leader = cluster.awaitLeader(Await.TIMEOUT).id();
        Transfers.retry(() -> loaded.operator().transfer(ids.get((ids.indexOf(leader) + 1) % ids.size())));
        endStep(step);
    }

    private void endStep(String step) throws IOException, InterruptedException {
        redis.connect(ports.redis(loaded.leaderLast().get(0)), user);
        loaded.awaitWrites(plan.stepSeconds());
        progress.accept("after " + step + ": term "
                + cluster.awaitLeader(Await.TIMEOUT).term() + ", the longest wait of a write was "
                + loaded.takeLongestWait().toMillis() + " ms");
    }

    private int followerOtherThan(int id) throws InterruptedException {
        return loaded.leaderLast().stream()
                .filter(other -> other != id)
                .findFirst()
                .orElseThrow();
    }
}
