package io.tenure.bench.measure.compare;

import io.tenure.bench.harness.load.Workload;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * The parameters of a comparison.
 *
 * @param rounds how often everything is measured, each time on a new cluster
 * @param settleSeconds the JIT warm-up of each new cluster
 * @param warmupSeconds the warm-up before each measured window
 * @param seconds the length of a measured window
 * @param steadySeconds the length of a window at a fixed rate
 * @param preload the number of keys that are written first
 * @param kills the number of leaders that are killed in each round
 * @param systems the names of the systems, in the order of the first round
 * @param measuresBaselines whether the echo servers run too
 * @param directory where the nodes store their data
 */
record ComparisonPlan(
        int rounds,
        double settleSeconds,
        double warmupSeconds,
        double seconds,
        double steadySeconds,
        int preload,
        int kills,
        List<String> systems,
        List<LoadSpec> specs,
        boolean measuresBaselines,
        Path directory) {
    /** Window of {@link LoadSpec#COLD}. */
    static final int COLD_SECONDS = 20;

    private static final int COLD1024_WINDOW_SECONDS = 10;

    ComparisonPlan {
        systems = List.copyOf(systems);
        // The loads are sorted because some use the results of earlier ones.
        specs = specs.stream()
                .flatMap(spec -> Stream.of(spec, spec.ofOtherSystems()))
                .distinct()
                .sorted()
                .toList();
    }

    /**
     * Returns the baselines, followed by the systems. Every second round reverses the systems, so that a drift in the
     * machine's speed favours none.
     */
    List<String> order(int round) {
        List<String> names = new ArrayList<>(systems);
        if (round % 2 == 0) {
            Collections.reverse(names);
        }
        if (measuresBaselines) {
            names.addAll(0, List.of(Systems.ECHO, Systems.SYNCING_ECHO));
        }
        names.removeIf(name -> specs.stream().noneMatch(spec -> Systems.runs(name, spec)));
        return names;
    }

    /** How long a load is measured. */
    double windowSeconds(LoadSpec spec) {
        return switch (spec) {
            case COLD -> COLD_SECONDS;
            case COLD1024 -> COLD1024_WINDOW_SECONDS;
            default -> spec.opsPerSecond() > 0 ? steadySeconds : seconds;
        };
    }

    /** How long a load runs before its window. */
    double warmupSeconds(LoadSpec spec) {
        return switch (spec) {
            case COLD -> 0;
            case COLD1024 -> COLD_SECONDS - COLD1024_WINDOW_SECONDS / 2.0;
            // A new cluster's warm-up has no reads, and these loads' many clients have only just connected.
            case R1, R64, Q64, M64, M256, MR64 -> settleSeconds / 4 + warmupSeconds;
            // The JIT compilers have seen only small values so far, so large writes are as cold as a new cluster.
            default ->
                spec.hasLargeValues() && spec.workload() == Workload.SET
                        ? settleSeconds + warmupSeconds
                        : warmupSeconds;
        };
    }

    ComparisonPlan withRounds(int count) {
        return new ComparisonPlan(
                count,
                settleSeconds,
                warmupSeconds,
                seconds,
                steadySeconds,
                preload,
                kills,
                systems,
                specs,
                measuresBaselines,
                directory);
    }
}
