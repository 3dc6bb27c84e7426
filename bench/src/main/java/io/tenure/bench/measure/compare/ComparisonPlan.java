package io.tenure.bench.measure.compare;

import io.tenure.bench.load.Workload;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a comparison consists of.
 *
 * @param rounds how often everything is measured; each time on fresh nodes and empty folders
 * @param settleSeconds of full load before anything is measured, in which compilers do most of their work
 * @param warmupSeconds of each load, before its window
 * @param seconds length of each load's window
 * @param steadySeconds length of the window of a load at a steady rate
 * @param preload keys that are written before anything is measured
 * @param kills leaders killed in each round
 * @param systems names, in the order of the first round
 * @param lines what is measured
 * @param measuresFloors whether the echo servers run too
 * @param folder for the nodes' files, on the disk in question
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
        List<Line> lines,
        boolean measuresFloors,
        Path folder) {
    /** Window of {@link Line#COLD}. */
    static final int COLD_SECONDS = 20;

    private static final int COLD1024_WINDOW_SECONDS = 10;

    ComparisonPlan {
        systems = List.copyOf(systems);
        // Some go by the figures of earlier ones.
        lines = lines.stream()
                .flatMap(line -> Stream.of(line, line.ofOtherSystems()))
                .distinct()
                .sorted()
                .toList();
    }

    /** The floors, then the systems: backwards in every second round, so that a machine's drift favours none. */
    List<String> order(int round) {
        List<String> names = new ArrayList<>(systems);
        if (round % 2 == 0) {
            Collections.reverse(names);
        }
        if (measuresFloors) {
            names.addAll(0, List.of(Systems.ECHO, Systems.FORCING_ECHO));
        }
        names.removeIf(name -> lines.stream().noneMatch(line -> Systems.runs(name, line)));
        return names;
    }

    /** How long a load is measured. */
    double windowSeconds(Line line) {
        return switch (line) {
            case COLD -> COLD_SECONDS;
            case COLD1024 -> COLD1024_WINDOW_SECONDS;
            default -> line.opsPerSecond() > 0 ? steadySeconds : seconds;
        };
    }

    /** How long a load runs before its window. */
    double warmupSeconds(Line line) {
        return switch (line) {
            case COLD -> 0;
            case COLD1024 -> COLD_SECONDS - COLD1024_WINDOW_SECONDS / 2.0;
            // The compilers have seen only small values so far.
            default -> line.hasLargeValues() && line.workload() == Workload.SET ? 2 * warmupSeconds : warmupSeconds;
        };
    }

    /** The same with another number of rounds. */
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
                lines,
                measuresFloors,
                folder);
    }
}
