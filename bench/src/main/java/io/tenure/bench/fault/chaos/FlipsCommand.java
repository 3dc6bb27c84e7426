package io.tenure.bench.fault.chaos;

import io.tenure.bench.fault.check.ClusterCheck;
import io.tenure.bench.harness.process.ClusterOptions;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.history.Operation;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code bench.jar flips}. */
@Command(
        name = "flips",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Starts a local cluster under load, and flips single bits in the log, index, snapshot and"
                    + " metadata of a stopped node. 'tenure verify' must detect each flip, and the node must recover"
                    + " by itself within a minute. Finally, the same log entry is corrupted on two nodes.",
            "The exit code is 1 if a check fails, and the data is then kept."
        })
public final class FlipsCommand implements Callable<Integer> {
    private static final int SEEDS = 1_000_000;
    private static final int NODE = 1;
    private static final List<String> JVM_OPTIONS = List.of("-XX:+UseSerialGC", "-Xmx256m");
    private static final List<String> SETTINGS =
            List.of("limits: {segmentBytes: 64 KiB}", "snapshots: {everyLogBytes: 256 KiB, keepLogBytes: 128 KiB}");

    @Mixin
    private ClusterOptions cluster;

    @Option(names = "--times", paramLabel = "N", description = "number of flips (${DEFAULT-VALUE})")
    private int times = 50;

    @Option(names = "--seed", paramLabel = "S", description = "seed for the choice of bits (random)")
    private Long seed;

    @Option(names = "--rate", paramLabel = "R", description = "operations per second (${DEFAULT-VALUE})")
    private double rate = 500;

    @Option(names = "--keys", paramLabel = "N", description = "keys that all clients share (${DEFAULT-VALUE})")
    private int keys = 1000;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (times < 1 || keys < 1 || !(rate > 0)) {
            throw cluster.usageError("--times, --keys and --rate must be greater than 0");
        }
        if (cluster.nodes() != 3) {
            throw cluster.usageError("--nodes must be 3, because an entry is corrupted on two of three nodes");
        }
        long drawn = seed != null ? seed : ThreadLocalRandom.current().nextInt(SEEDS);
        ClusterPlan plan = cluster.plan("flips", SETTINGS, JVM_OPTIONS);
        System.out.println("seed " + drawn + ", data in " + plan.folder());
        BitFlips.Result result;
        try (ProcessCluster processes = new ProcessCluster(plan)) {
            processes.startAll();
            result = new BitFlips(processes, drawn, System.out::println).run(times, NODE, rate, keys);
        }
        System.out.printf(
                Locale.ROOT,
                "%d flips, longest recovery %.1f s; %d writes and %d reads acknowledged%n",
                times,
                result.longestSeconds(),
                result.history().count(Operation.Kind.WRITE, Operation.Outcome.OK),
                result.history().count(Operation.Kind.READ, Operation.Outcome.OK));
        return cluster.finish(
                plan.folder(), "PROBLEM", result.problems(), "Each flip was repaired, " + ClusterCheck.PASSED);
    }
}
