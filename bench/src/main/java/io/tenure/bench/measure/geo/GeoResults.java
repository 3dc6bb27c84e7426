package io.tenure.bench.measure.geo;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.tenure.bench.harness.process.Progress;
import io.tenure.bench.measure.geo.network.RttTable;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The results of a multi-region run.
 *
 * @param network a short description of the network
 * @param wanted the round-trip times in the matrix, or null on real hosts
 * @param machine labelled facts about the machine
 * @param plan labelled facts about the method
 * @param leftOut one sentence for each measurement that was skipped
 * @param goals the checks of read leases and early commit, or empty if neither was used
 */
record GeoResults(
        String title,
        String network,
        RttTable wanted,
        RttTable measured,
        Map<String, String> machine,
        Map<String, String> plan,
        List<SystemResults> systems,
        List<String> leftOut,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Goal> goals) {
    GeoResults {
        systems = List.copyOf(systems);
        leftOut = List.copyOf(leftOut);
        goals = goals == null ? List.of() : List.copyOf(goals);
    }

    /** Returns the loads in the order of the report. */
    List<GeoLoadSpec> specs() {
        FastWrites fastWrites = systems.get(0).fastWrites();
        if (fastWrites.inUse()) {
            return Stream.concat(fastWrites.specs().stream(), Stream.of(GeoLoadSpec.QUORUM_GET))
                    .toList();
        }
        if (systems.get(0)
                .figures(systems.get(0).leader(), GeoLoadSpec.REDIS_QUORUM_GET)
                .isPresent()) {
            return GeoLoadSpec.WITH_QUORUM_READS;
        }
        for (GeoLoadSpec range : List.of(GeoLoadSpec.RANGE, GeoLoadSpec.QUORUM_RANGE)) {
            if (systems.get(0).figures(systems.get(0).leader(), range).isPresent()) {
                return List.of(GeoLoadSpec.SET, range, GeoLoadSpec.QUORUM_GET);
            }
        }
        return systems.get(0).holders().isEmpty() ? GeoLoadSpec.TENURE : GeoLoadSpec.WITH_READ_LEASES;
    }

    /** Returns Tenure's reads that the summary shows. */
    GeoLoadSpec shownRead() {
        FastWrites fastWrites = systems.get(0).fastWrites();
        return fastWrites.inUse() ? fastWrites.shownRead() : specs().get(1);
    }

    /** Prints whether each goal was met. */
    void printGoals() {
        goals.forEach(goal -> Progress.print(goal.describe()));
        if (!goals.isEmpty()) {
            String feature = systems.get(0).fastWrites().inUse() ? "fast writes" : "read leases";
            long met = goals.stream().filter(Goal::met).count();
            Progress.print(met + " of " + goals.size() + " goals of " + feature + " are met");
        }
    }
}
