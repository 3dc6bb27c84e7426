package io.tenure.bench.fault.members;

import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.ProcessCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * Takes a cluster under load from 1 to 3 to 5 to 3 members, replaces each member, and then restarts each for
 * comparison.
 */
public final class Resizing {
    /** Settings with frequent snapshots, so that nodes that join later must catch up from a snapshot. */
    public static final List<String> SETTINGS = List.of(
            "profile: lan", "limits: {segmentBytes: 1 MiB}", "snapshots: {everyLogBytes: 4 MiB, keepLogBytes: 2 MiB}");

    /**
     * The result of a run.
     *
     * @param problems failed operations, and violations in the history or the logs
     * @param inChanges the longest write latency while the members changed
     * @param inRestart the longest write latency during the rolling restart
     */
    public record Result(List<String> problems, Duration inChanges, Duration inRestart) {}

    private interface Phase {
        void run() throws IOException, InterruptedException;
    }

    private final LoadedCluster loaded;
    private final double settleSeconds;
    private final Consumer<String> progress;

    private Resizing(LoadedCluster loaded, double settleSeconds, Consumer<String> progress) {
        this.loaded = loaded;
        this.settleSeconds = settleSeconds;
        this.progress = progress;
    }

    /**
     * Runs all phases.
     *
     * @param plan of a cluster of one node
     * @param settleSeconds how long the load goes on after each phase; the warm-up is three times as long
     * @throws IllegalStateException if a phase does not end in time
     */
    public static Result run(ClusterPlan plan, double writesPerSecond, double settleSeconds, Consumer<String> progress)
            throws IOException, InterruptedException {
        try (ProcessCluster cluster = new ProcessCluster(plan);
                LoadedCluster loaded = new LoadedCluster(cluster, writesPerSecond)) {
            return new Resizing(loaded, settleSeconds, progress).run();
        }
    }

    private Result run() throws IOException, InterruptedException {
        measure("warm-up (not counted)", () -> loaded.awaitWrites(2 * settleSeconds));
        List<Duration> waits = new ArrayList<>();
        waits.add(measure("1 to 3 members", () -> loaded.grow(2)));
        waits.add(measure("3 to 5 members", () -> loaded.grow(2)));
        List<Integer> five = loaded.leaderLast();
        waits.add(measure("5 to 3 members", () -> loaded.remove(five.get(0), five.get(1))));
        for (int id : loaded.leaderLast()) {
            String who = id == loaded.leader() ? "leader " : "follower ";
            waits.add(measure("replace " + who + id, () -> loaded.replace(id)));
        }
        Duration inRestart = measure("rolling restart", loaded::restartInTurn);
        return new Result(loaded.finish(false, progress), Collections.max(waits), inRestart);
    }

    private Duration measure(String name, Phase phase) throws IOException, InterruptedException {
        long start = System.nanoTime();
        phase.run();
        double seconds = (System.nanoTime() - start) / 1e9;
        loaded.awaitWrites(settleSeconds);
        Duration longest = loaded.takeLongestWait();
        progress.accept(String.format(
                Locale.ROOT,
                "%-22s took %5.1f s; the longest wait of a write was %,5d ms",
                name,
                seconds,
                longest.toMillis()));
        return longest;
    }
}
