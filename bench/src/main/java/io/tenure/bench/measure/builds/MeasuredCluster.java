package io.tenure.bench.measure.builds;

import io.tenure.bench.fault.check.Outage;
import io.tenure.bench.harness.load.Latencies;
import io.tenure.bench.harness.load.Load;
import io.tenure.bench.harness.load.LoadPlan;
import io.tenure.bench.harness.load.LoadReport;
import io.tenure.bench.harness.load.LoadRun;
import io.tenure.bench.harness.load.Preload;
import io.tenure.bench.harness.load.TenureTarget;
import io.tenure.bench.harness.load.Workload;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClusterCertificates;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import io.tenure.client.security.Credentials;
import io.tenure.history.Operation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The cluster of one build with its client. It is idle between measurements. One thread controls it. */
final class MeasuredCluster implements AutoCloseable {
    static final String KEY_PREFIX = "k";
    static final int KEYS = 100_000;
    static final int VALUE_BYTES = 100;
    static final int BULK_IN_FLIGHT = 1_024;

    private static final LoadPlan SINGLE_WRITES = plan(Workload.SET, 1, 0);
    private static final LoadPlan LEASE_READS = plan(Workload.GET, 64, 0);
    private static final LoadPlan BULK_WRITES = plan(Workload.SET, BULK_IN_FLIGHT, 0);
    private static final LoadPlan STEADY_WRITES = plan(Workload.SET, 24, 1_000);

    /** Each load runs for this long before it is measured, so that its pipeline is full. */
    private static final double LEAD_IN_SECONDS = 0.2;

    /** A failover counts as over once this many writes have succeeded under the new leader. */
    private static final int WRITES_AFTER_FAILOVER = 500;

    private final Path nodeJar;
    private final ProcessCluster cluster;
    private TenureTarget client;

    MeasuredCluster(ClusterPlan plan) throws IOException {
        nodeJar = plan.nodeJar();
        cluster = new ProcessCluster(plan);
        client = TenureTarget.connect(cluster.addresses(), Credentials.NONE);
    }

    private static LoadPlan plan(Workload workload, int outstanding, double opsPerSecond) {
        return new LoadPlan(workload, outstanding, opsPerSecond, KEYS, KEY_PREFIX, VALUE_BYTES, false);
    }

    /** Starts the nodes and writes every key once. */
    void start() throws IOException, InterruptedException {
        cluster.startAll();
        cluster.awaitLeader(Await.TIMEOUT);
        Preload.run(BULK_WRITES, List.of(client));
    }

    /** Starts the nodes with TLS, and writes every key once with a user's token. */
    void start(ClusterCertificates certificates) throws IOException, InterruptedException {
        certificates.secure(cluster);
        cluster.startAll();
        cluster.awaitLeader(Await.TIMEOUT);
        try (TenureClient root = TenureClient.connect(
                ClientOptions.of(cluster.addresses()).withTimeout(Await.TIMEOUT), certificates.root())) {
            Credentials user = certificates.addUser(root, KEY_PREFIX);
            client.close();
            client = TenureTarget.connect(cluster.addresses(), user);
        }
        Preload.run(BULK_WRITES, List.of(client));
    }

    /** Measures a figure once. For a failover, {@code seconds} is the time under load before the kill. */
    double measure(Figure figure, double seconds) throws IOException, InterruptedException {
        return switch (figure) {
            case LATENCY -> run(SINGLE_WRITES, seconds).latencies().getValueAtPercentile(50) / 1e3;
            case READS -> run(LEASE_READS, seconds).opsPerSecond();
            case WRITES -> run(BULK_WRITES, seconds).opsPerSecond();
            case COST -> throw new IllegalArgumentException("the cost has several parts, which a CostMeter measures");
            case FAILOVER -> failoverMillis(seconds);
        };
    }

    CostMeter startCostMeter() throws IOException {
        return new CostMeter(cluster, nodeJar);
    }

    private LoadReport run(LoadPlan plan, double seconds) throws IOException, InterruptedException {
        LoadRun run = new LoadRun(plan, List.of(client));
        LoadReport report = run.run(LEAD_IN_SECONDS, seconds);
        requireSuccess(run.firstError());
        if (report.latencies().getTotalCount() == 0) {
            throw new IllegalStateException(
                    nodeJar + " completed no request in " + seconds + " s; use a quieter machine, or raise --seconds");
        }
        return report;
    }

    /**
     * Kills the leader under load and returns the longest time without an acknowledged write. Then it restarts the
     * node.
     */
    private double failoverMillis(double seconds) throws IOException, InterruptedException {
        Outage outage = new Outage();
        Load load = new Load(STEADY_WRITES, List.of(client), new Latencies(), operation -> {
            if (operation.outcome() == Operation.Outcome.OK) {
                outage.success();
            }
        });
        ProcessCluster.Leader leader;
        load.start();
        try {
            Await.pause(Duration.ofNanos((long) (seconds * 1e9)));
            awaitWrites(outage, 1);
            leader = cluster.awaitLeader(Await.TIMEOUT);
            outage.reset();
            cluster.kill(leader.id());
            awaitWrites(outage, WRITES_AFTER_FAILOVER);
        } finally {
            load.stop(Await.TIMEOUT);
        }
        requireSuccess(load.firstError());
        cluster.start(leader.id());
        cluster.awaitCaughtUp(leader.id(), Await.TIMEOUT);
        return outage.longestNanos() / 1e6;
    }

    private void awaitWrites(Outage outage, int count) throws InterruptedException {
        long target = outage.successes() + count;
        Await.until(
                () -> outage.successes() >= target,
                () -> "successful writes to " + nodeJar + ". " + cluster.describe());
    }

    private void requireSuccess(Throwable firstError) {
        if (firstError != null) {
            throw new IllegalStateException("a request to " + nodeJar + " failed: " + firstError, firstError);
        }
    }

    @Override
    public void close() {
        client.close();
        cluster.close();
    }
}
