package io.tenure.bench.fault.chaos;

import io.tenure.bench.fault.check.ClusterCheck;
import io.tenure.bench.fault.check.OperationRecorder;
import io.tenure.bench.harness.load.Latencies;
import io.tenure.bench.harness.load.Load;
import io.tenure.bench.harness.load.LoadPlan;
import io.tenure.bench.harness.load.TenureTarget;
import io.tenure.bench.harness.load.Workload;
import io.tenure.bench.harness.process.LogArchive;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.history.History;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Consumer;

/**
 * Flips one bit at a time in the files of one node, under load. Both {@code tenure verify} and the node must detect
 * each flip, and the node must repair it from its peers. Finally, the same log entry is corrupted on two nodes.
 */
public final class BitFlips {
    private static final int CLIENTS = 8;
    private static final int OUTSTANDING = 32;
    private static final long OPERATIONS_BETWEEN_FAULTS = 20;
    private static final double SECONDS_MAX = 60;
    private static final FileCorrupter.Target[] TARGETS = {
        FileCorrupter.Target.LOG,
        FileCorrupter.Target.INDEX,
        FileCorrupter.Target.SNAPSHOT,
        FileCorrupter.Target.METADATA
    };

    private final ProcessCluster cluster;
    private final OperationRecorder recorder = new OperationRecorder();
    private final Random random;
    private final Consumer<String> progress;
    private final List<String> problems = new ArrayList<>();
    private double longestSeconds;

    /** The result of a run. {@code longestSeconds} is the longest time from a restart until the node had caught up. */
    public record Result(History history, double longestSeconds, List<String> problems) {}

    /** The cluster must have been started. {@code progress} receives a line for each flip. */
    public BitFlips(ProcessCluster cluster, long seed, Consumer<String> progress) {
        this.cluster = cluster;
        this.random = new Random(seed);
        this.progress = progress;
    }

    /**
     * Flips {@code times} bits in the files of {@code node}.
     *
     * @throws IllegalStateException if the cluster is unavailable, or a node does not recover within a minute
     */
    public Result run(int times, int node, double opsPerSecond, int keys) throws IOException, InterruptedException {
        cluster.awaitLeader(ChaosEnvironment.RECOVERY_TIME_MAX);
        LoadPlan plan = new LoadPlan(Workload.MIXED, OUTSTANDING, opsPerSecond, keys, "k", 0, true);
        List<TenureTarget> targets = new ArrayList<>();
        try (LogArchive archive = new LogArchive(cluster)) {
            for (int i = 0; i < CLIENTS; i++) {
                targets.add(TenureTarget.connect(cluster.addresses()));
            }
            Load load = new Load(plan, targets, new Latencies(), recorder::add);
            load.start();
            for (int number = 1; number <= times; number++) {
                recorder.awaitMore(OPERATIONS_BETWEEN_FAULTS, ChaosEnvironment.RECOVERY_TIME_MAX, cluster::describe);
                flip(number, node, archive);
            }
            stopAndVerify(node, "has not repaired the last flip");
            cluster.start(node);
            cluster.awaitCaughtUp(node, ChaosEnvironment.RECOVERY_TIME_MAX);
            corruptOnTwoNodes(node, (node + 1) % cluster.ids().size(), archive);
            recorder.awaitMore(OPERATIONS_BETWEEN_FAULTS, ChaosEnvironment.RECOVERY_TIME_MAX, cluster::describe);
            if (!load.stop(ChaosEnvironment.RECOVERY_TIME_MAX)) {
                problems.add(
                        "operations without outcome after " + ChaosEnvironment.RECOVERY_TIME_MAX.toSeconds() + " s");
            }
            History history = recorder.history();
            problems.addAll(ClusterCheck.problems(cluster, archive, history, ChaosEnvironment.RECOVERY_TIME_MAX));
            return new Result(history, longestSeconds, problems);
        } finally {
            targets.forEach(TenureTarget::close);
        }
    }

    private void flip(int number, int node, LogArchive archive) throws IOException, InterruptedException {
        stopAndVerify(node, "is corrupt before flip " + number);
        cluster.awaitCommittedWithout(node, ChaosEnvironment.RECOVERY_TIME_MAX);
        FileCorrupter corrupter = corrupter(node, archive);
        FileCorrupter.Target target = TARGETS[number % TARGETS.length];
        if (corrupter.files(target).isEmpty()) {
            target = FileCorrupter.Target.LOG;
        }
        FileCorrupter.Flip flip = corrupter.flip(target);
        if (cluster.verify(node).isEmpty()) {
            problems.add("verify did not find " + flip);
        }
        double seconds = restart(List.of(node));
        progress.accept(String.format(Locale.ROOT, "%3d  %-60s recovered after %.1f s", number, flip, seconds));
    }

    private FileCorrupter corrupter(int node, LogArchive archive) {
        return new FileCorrupter(cluster.dataFolder(node), random, archive::beforeCorruption);
    }

    /** Stops a node and verifies its files. */
    private void stopAndVerify(int node, String otherwise) throws IOException, InterruptedException {
        cluster.terminate(node);
        List<String> findings = cluster.verify(node);
        if (!findings.isEmpty()) {
            problems.add("node " + node + " " + otherwise + ": " + findings);
        }
    }

    private double restart(List<Integer> nodes) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        for (int node : nodes) {
            cluster.start(node);
        }
        for (int node : nodes) {
            cluster.awaitCaughtUp(node, Duration.ofSeconds((long) SECONDS_MAX));
        }
        double seconds = (System.nanoTime() - begin) / 1e9;
        longestSeconds = Math.max(longestSeconds, seconds);
        return seconds;
    }

    /** Corrupts the same entry on two of the three nodes. Only the third node still has an intact copy. */
    private void corruptOnTwoNodes(int one, int other, LogArchive archive) throws IOException, InterruptedException {
        cluster.terminate(one);
        cluster.awaitCommittedWithout(one, ChaosEnvironment.RECOVERY_TIME_MAX);
        cluster.terminate(other);
        long first = Math.max(cluster.log(one).firstIndex(), cluster.log(other).firstIndex());
        long last = Math.min(cluster.log(one).lastIndex(), cluster.log(other).lastIndex());
        long index = first + (long) (random.nextDouble() * (last - first));
        corrupter(one, archive).flipEntry(index);
        corrupter(other, archive).flipEntry(index);
        double seconds = restart(List.of(one, other));
        progress.accept(String.format(
                Locale.ROOT, "entry %d on nodes %d and %d, both recovered after %.1f s", index, one, other, seconds));
    }
}
