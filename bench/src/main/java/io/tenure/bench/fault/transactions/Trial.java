package io.tenure.bench.fault.transactions;

import io.tenure.bench.load.Latencies;
import io.tenure.bench.load.Load;
import io.tenure.bench.load.LoadPlan;
import io.tenure.bench.load.TenureTarget;
import io.tenure.bench.load.Workload;
import io.tenure.bench.process.Await;
import io.tenure.bench.process.ClusterPlan;
import io.tenure.bench.process.LogArchive;
import io.tenure.bench.process.ProcessCluster;
import io.tenure.bench.relay.Cut;
import io.tenure.bench.relay.LinkConditions;
import io.tenure.bench.relay.RelayNet;
import io.tenure.client.ClientOptions;
import io.tenure.history.History;
import io.tenure.history.Operation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/** A {@link MixedLoad} at full speed on a cluster of its own, while answers get lost, requests come late and leaders are killed. */
public final class Trial {
    /** Readers beside the applier's thread, which is where half a transaction could be seen; and snapshots, which must keep the sums. */
    public static final List<String> SETTINGS = List.of(
            "threading: dedicated",
            "limits: {segmentBytes: 256 KiB}",
            "snapshots: {everyLogBytes: 2 MiB, keepLogBytes: 1 MiB}",
            "dump: {fileBytesMax: 8 MiB, filesKept: 1}");

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration ATTEMPT = Duration.ofMillis(400);
    private static final Duration ANSWERS_HELD = Duration.ofMillis(60);
    private static final int CALM_MILLIS_MAX = 600;
    private static final int LOSSES_OF_ROUND = 3;
    /** SET and GET go on beside it, from before the switch of formats. */
    private static final LoadPlan PLAIN = new LoadPlan(Workload.MIXED, 2, 0, 100, "plain", 0, true);

    private static final String CLIENTS = "clients";
    private static final String NODES = "nodes";

    private final ProcessCluster cluster;
    private final RelayNet net;
    private final MixedLoad load;
    private int kills;
    private int losses;

    /** It goes on until all three are reached. */
    public record Goal(long adds, int kills, Duration time) {}

    private Trial(ProcessCluster cluster, RelayNet net, MixedLoad load) {
        this.cluster = cluster;
        this.net = net;
        this.load = load;
    }

    /**
     * Does it all.
     *
     * @param progress takes a line for each round, and what was done in the end
     * @return the violations, a sentence each
     */
    public static List<String> run(ClusterPlan plan, Goal goal, Consumer<String> progress)
            throws IOException, InterruptedException {
        try (RelayNet net = new RelayNet(1);
                ProcessCluster cluster = new ProcessCluster(plan);
                LogArchive archive = new LogArchive(cluster);
                MixedLoad load = new MixedLoad(cluster, Duration.ZERO, PATIENCE);
                TenureTarget direct = TenureTarget.connect(cluster.addresses())) {
            cluster.startAll();
            cluster.awaitLeader(PATIENCE);
            Queue<Operation> history = new ConcurrentLinkedQueue<>();
            Load plain = new Load(PLAIN, List.of(direct), new Latencies(), history::add);
            plain.start();
            Await.await(PATIENCE, () -> plain.done() >= PLAIN.keys() ? Boolean.TRUE : null, cluster::describe);
            List<String> relays = new ArrayList<>();
            for (int id : cluster.ids()) {
                relays.add("127.0.0.1:" + net.open(CLIENTS, NODES, cluster.clientPort(id)));
            }
            load.start(() -> ClientOptions.of(String.join(",", relays))
                    .withTimeout(PATIENCE)
                    .withAttemptTimeout(ATTEMPT));
            List<String> violations = new ArrayList<>();
            try {
                new Trial(cluster, net, load).reach(goal, progress);
            } catch (IllegalStateException e) {
                violations.add(e.getMessage());
            }
            load.stop();
            if (!plain.stop(PATIENCE)) {
                violations.add("operations without outcome after " + PATIENCE.toSeconds() + " s");
            }
            load.summary().forEach(progress);
            if (load.counter().unknown() > 0) {
                violations.add(load.counter().unknown() + " additions have no known outcome");
            }
            violations.addAll(load.problems(archive, History.of(history.toArray(Operation[]::new))));
            return violations;
        }
    }

    private void reach(Goal goal, Consumer<String> progress) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        do {
            for (int i = 0; i < LOSSES_OF_ROUND; i++) {
                calm();
                holdAnswers();
                dropAnswers();
            }
            if (kills < goal.kills()) {
                calm();
                delayRequests();
                calm();
                killLeader();
            }
            progress.accept(String.format(
                    Locale.ROOT,
                    "%7.1f s  %d additions, %d leaders killed, answers lost %d times",
                    (System.nanoTime() - begin) / 1e9,
                    load.counter().done(),
                    kills,
                    losses));
        } while (!load.isViolated()
                && (kills < goal.kills()
                        || load.counter().done() < goal.adds()
                        || System.nanoTime() - begin < goal.time().toNanos()));
    }

    private void calm() throws InterruptedException {
        load.awaitProgress();
        Await.pause(Duration.ofMillis(ThreadLocalRandom.current().nextInt(CALM_MILLIS_MAX)));
    }

    private void holdAnswers() throws InterruptedException {
        net.set(NODES, CLIENTS, LinkConditions.FREE.with(Cut.HOLD));
        Await.pause(ANSWERS_HELD);
    }

    private void dropAnswers() {
        net.set(CLIENTS, NODES, LinkConditions.FREE.with(Cut.CLOSE));
        net.heal();
        losses++;
    }

    /** For longer than an attempt lasts, so that a request may arrive after the copy that was sent in its place. */
    private void delayRequests() throws InterruptedException {
        Duration delay = ATTEMPT.multipliedBy(2);
        net.set(CLIENTS, NODES, LinkConditions.delayed(delay));
        Await.pause(ANSWERS_HELD);
        net.heal();
        Await.pause(delay);
    }

    /** In turn with answers that only its successor can give again, and in the middle of its work. */
    private void killLeader() throws IOException, InterruptedException {
        ProcessCluster.Leader leader = cluster.awaitLeader(PATIENCE);
        if (kills % 2 == 0) {
            holdAnswers();
        }
        cluster.kill(leader.id());
        dropAnswers();
        kills++;
        cluster.start(leader.id());
        cluster.awaitLeader(PATIENCE, leader.term());
        cluster.awaitCaughtUp(leader.id(), PATIENCE);
    }
}
