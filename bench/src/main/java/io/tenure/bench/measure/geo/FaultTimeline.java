package io.tenure.bench.measure.geo;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Stream;

/**
 * The effect of a fault on the clients. Times are milliseconds since the start of the fault.
 *
 * @param leader the leader's region before the fault
 * @param beginMillis the start of the recording
 * @param struckMillis when the injection finished
 * @param mendedMillis when the fault was healed
 * @param endMillis the end of the recording
 * @param nextLeader the leader's region just before the fault was healed, or empty if there was none
 * @param bulk null unless the fault was a bulk writer
 */
record FaultTimeline(
        String fault,
        String description,
        String leader,
        double beginMillis,
        double struckMillis,
        double mendedMillis,
        double endMillis,
        String nextLeader,
        List<Impact> regions,
        @JsonInclude(JsonInclude.Include.NON_NULL) BulkWriter.Figures bulk) {
    /** Width of a {@link Step}. */
    static final double STEP_MILLIS = 100;

    FaultTimeline {
        regions = List.copyOf(regions);
    }

    /** Returns what reports and charts call a fault. */
    static String title(String fault) {
        return switch (fault) {
            case "partition" -> "Loss of the leader's region";
            case BulkWriter.NAME -> "A bulk writer fills narrow links";
            case CutLink.NAME -> "One link of the leader is cut";
            default -> fault;
        };
    }

    /** Returns the writes of all regions, except for a region that was lost with its clients. */
    Stream<Impact> survivingWrites() {
        boolean isRegionLost = fault.equals(LeaderFault.label(LeaderFault.PARTITION));
        return regions.stream()
                .filter(seen -> seen.writes() && !(isRegionLost && seen.region().equals(leader)));
    }

    OptionalDouble outageMillis() {
        return survivingWrites().mapToDouble(Impact::gapMillis).max();
    }

    Optional<Impact> seen(String region, boolean writes) {
        return regions.stream()
                .filter(each -> each.region().equals(region) && each.writes() == writes)
                .findFirst();
    }

    /**
     * The effect of a fault on one region's reads or writes.
     *
     * @param gapMillis the longest time without a success that began before the fault was healed
     * @param mendGapMillis the longest such gap after the fault was healed
     * @param usualGapMillis the longest such gap before the fault
     */
    record Impact(
            String region,
            boolean writes,
            double gapMillis,
            double mendGapMillis,
            double usualGapMillis,
            long errors,
            long unknown,
            String firstError,
            List<Step> steps) {
        Impact {
            steps = List.copyOf(steps);
        }
    }

    /** The number of successful operations in a tenth of a second, and their highest latency. */
    record Step(double atMillis, long succeeded, double latencyMillisMax) {}
}
