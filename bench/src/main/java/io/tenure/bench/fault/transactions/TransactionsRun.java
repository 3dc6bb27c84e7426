package io.tenure.bench.fault.transactions;

import io.tenure.bench.fault.check.OperationRecorder;
import io.tenure.bench.harness.load.Latencies;
import io.tenure.bench.harness.load.Load;
import io.tenure.bench.harness.load.LoadPlan;
import io.tenure.bench.harness.load.TenureTarget;
import io.tenure.bench.harness.load.Workload;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.LogArchive;
import io.tenure.bench.harness.process.NodeEnvironment;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.bench.harness.relay.Cut;
import io.tenure.bench.harness.relay.LinkConditions;
import io.tenure.bench.harness.relay.RelayNet;
import io.tenure.client.ClientOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/**
 * Runs a {@link MixedLoad} at full speed on a new cluster, while responses are lost, requests are delayed and leaders
 * are killed.
 */
public final class TransactionsRun {
    /**
     * Dedicated threads let reads race with the applier, which could expose half a transaction. Frequent snapshots test
     * that counter results survive them.
     */
    public static final List<String> SETTINGS = List.of(
            "threading: dedicated",
            "limits: {segmentBytes: 256 KiB}",
            "snapshots: {everyLogBytes: 2 MiB, keepLogBytes: 1 MiB}",
            "dump: {fileBytesMax: 8 MiB, filesKept: 1}");

    private static final Duration ATTEMPT = Duration.ofMillis(400);
    private static final Duration HOLD_TIME = Duration.ofMillis(60);
    private static final int CALM_MILLIS_MAX = 600;
    private static final int LOSSES_OF_ROUND = 3;
    /** A load of SET and GET, which continues throughout the run. */
    private static final LoadPlan PLAIN = new LoadPlan(Workload.MIXED, 2, 0, 100, "plain", 0, true);

    private static final String CLIENTS = "clients";
    private static final String NODES = "nodes";

    private static final NodeEnvironment BEHIND_RELAYS = new NodeEnvironment() {
        @Override
        public boolean hidesClientPorts() {
            return true;
        }
    };

    private final ProcessCluster cluster;
    private final RelayNet net;
    private final MixedLoad load;
    private int kills;
    private int losses;

    /** The run continues until it has reached all three minimums. */
    public record Goal(long adds, int kills, Duration time) {}

    private TransactionsRun(ProcessCluster cluster, RelayNet net, MixedLoad load) {
        this.cluster = cluster;
        this.net = net;
        this.load = load;
    }

    /** Returns the violations. {@code progress} receives a line for each round, and a final summary. */
    public static List<String> run(ClusterPlan plan, Goal goal, Consumer<String> progress)
            throws IOException, InterruptedException {
        try (RelayNet net = new RelayNet(1);
                ProcessCluster cluster = new ProcessCluster(plan, BEHIND_RELAYS);
                LogArchive archive = new LogArchive(cluster);
                MixedLoad load = new MixedLoad(cluster, Duration.ZERO, Await.TIMEOUT);
                TenureTarget direct = TenureTarget.connect(cluster.addresses())) {
            cluster.startAndAwaitLeader();
            OperationRecorder operations = new OperationRecorder();
            Load plain = new Load(PLAIN, List.of(direct), new Latencies(), operations::add);
            plain.start();
            Await.until(() -> plain.done() >= PLAIN.keys(), cluster::describe);
            List<String> relays = new ArrayList<>();
            for (int id : cluster.ids()) {
                relays.add("127.0.0.1:" + net.open(CLIENTS, NODES, cluster.clientPort(id)));
            }
            load.start(() -> ClientOptions.of(String.join(",", relays))
                    .withTimeout(Await.TIMEOUT)
                    .withAttemptTimeout(ATTEMPT));
            List<String> violations = new ArrayList<>();
            try {
                new TransactionsRun(cluster, net, load).reach(goal, progress);
            } catch (IllegalStateException e) {
                violations.add(e.getMessage());
            }
            load.stop();
            if (!plain.stop(Await.TIMEOUT)) {
                violations.add("operations without outcome after " + Await.TIMEOUT.toSeconds() + " s");
            }
            load.summary().forEach(progress);
            if (load.counter().unknown() > 0) {
                violations.add(load.counter().unknown() + " additions have no known outcome");
            }
            violations.addAll(load.problems(archive, operations.history()));
            return violations;
        }
    }

    private void reach(Goal goal, Consumer<String> progress) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        do {
            for (int i = 0; i < LOSSES_OF_ROUND; i++) {
                runWithoutFaults();
                holdResponses();
                dropResponses();
            }
            if (kills < goal.kills()) {
                runWithoutFaults();
                delayRequests();
                runWithoutFaults();
                killLeader();
            }
            progress.accept(String.format(
                    Locale.ROOT,
                    "%7.1f s  %d additions, %d leaders killed, responses lost %d times",
                    (System.nanoTime() - begin) / 1e9,
                    load.counter().done(),
                    kills,
                    losses));
        } while (!load.isViolated()
                && (kills < goal.kills()
                        || load.counter().done() < goal.adds()
                        || System.nanoTime() - begin < goal.time().toNanos()));
    }

    private void runWithoutFaults() throws InterruptedException {
        load.awaitProgress();
        Await.pause(Duration.ofMillis(ThreadLocalRandom.current().nextInt(CALM_MILLIS_MAX)));
    }

    private void holdResponses() throws InterruptedException {
        net.set(NODES, CLIENTS, LinkConditions.FREE.with(Cut.HOLD));
        Await.pause(HOLD_TIME);
    }

    private void dropResponses() {
        net.set(CLIENTS, NODES, LinkConditions.FREE.with(Cut.CLOSE));
        net.heal();
        losses++;
    }

    /**
     * Delays the clients' requests for a while. The delay exceeds the attempt timeout, so that a request may arrive
     * after its own retry.
     */
    private void delayRequests() throws InterruptedException {
        Duration delay = ATTEMPT.multipliedBy(2);
        net.set(CLIENTS, NODES, LinkConditions.delayed(delay));
        Await.pause(HOLD_TIME);
        net.heal();
        Await.pause(delay);
    }

    /**
     * Kills the leader. Before every other kill, the leader's responses are held back, so that its successor must
     * deduplicate the retries.
     */
    private void killLeader() throws IOException, InterruptedException {
        ProcessCluster.Leader leader = cluster.awaitLeader(Await.TIMEOUT);
        if (kills % 2 == 0) {
            holdResponses();
        }
        cluster.kill(leader.id());
        dropResponses();
        kills++;
        cluster.start(leader.id());
        cluster.awaitLeader(Await.TIMEOUT, leader.term());
        cluster.awaitCaughtUp(leader.id(), Await.TIMEOUT);
    }
}
