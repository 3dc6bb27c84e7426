package io.tenure.bench.measure.geo;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.tenure.bench.measure.geo.network.RoundTrips;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * All that came of a run.
 *
 * @param network what lay between the regions, in a phrase
 * @param wanted round trips that the matrix asks for; null between hosts
 * @param measured round trips as they were
 * @param machine facts by name
 * @param plan facts on how it was measured, by name
 * @param leftOut what was asked for and is not here, and why, a sentence each
 * @param goals the goals of read leases and early commit; empty in a run without them
 */
record GeoResults(
        String title,
        String network,
        RoundTrips wanted,
        RoundTrips measured,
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

    /** The lines that a report can show, in its order. */
    List<Line> lines() {
        FastWrites fastWrites = systems.get(0).fastWrites();
        if (fastWrites.inUse()) {
            return Stream.concat(fastWrites.lines().stream(), Stream.of(Line.QUORUM_GET))
                    .toList();
        }
        return systems.get(0).holders().isEmpty() ? Line.TENURE : Line.WITH_READ_LEASES;
    }

    /** What the goals are about. */
    String subjectOfGoals() {
        return systems.get(0).fastWrites().inUse() ? "fast writes" : "read leases";
    }
}
