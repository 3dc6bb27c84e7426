package io.tenure.bench.measure.geo;

import io.tenure.bench.measure.geo.Timeline.Seen;
import io.tenure.bench.measure.geo.network.RoundTrips;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Compares a run that had read leases with what they are meant to achieve. */
final class ReadLeaseGoals {
    private static final double READ_P50_MILLIS_MAX = 1.5;
    private static final double READ_P99_ABOVE_BOUNDED_MILLIS_MAX = 1;
    private static final double WRITE_ABOVE_FLOOR_MILLIS_MAX = 3;
    private static final double HOLDER_CRASH_MILLIS_MAX = 1_400;
    private static final double LEADER_CRASH_MILLIS_MAX = 2_800;
    private static final String ALL_REGIONS = "all";

    private final SystemResults system;
    private final RoundTrips trips;
    private final List<Goal> goals = new ArrayList<>();

    private ReadLeaseGoals(SystemResults system, RoundTrips trips) {
        this.system = system;
        this.trips = trips;
    }

    /** Returns no goal if there were no holders, and none for a fault that was not played. */
    static List<Goal> of(SystemResults system, RoundTrips trips) {
        if (system.holders().isEmpty()) {
            return List.of();
        }
        ReadLeaseGoals all = new ReadLeaseGoals(system, trips);
        all.reads(Line.DEFAULT_GET, "default get through the SDK");
        all.reads(Line.REDIS_GET, "GET through the Redis port");
        all.writes();
        all.fault(HolderCrash.NAME, "kill -9 of a holder", HOLDER_CRASH_MILLIS_MAX);
        all.fault(Faults.label(Faults.CRASH), "kill -9 of the leader", LEADER_CRASH_MILLIS_MAX);
        return all.goals;
    }

    /** Reads are local only in the regions of the holders and of the leader. */
    private void reads(Line line, String name) {
        for (String region : trips.regions()) {
            if (system.holders().contains(region) || region.equals(system.leader())) {
                Optional<RegionFigures> reads = system.figures(region, line);
                Optional<Double> aboveBounded = reads.flatMap(own ->
                        system.figures(region, Line.BOUNDED_GET).map(bounded -> own.p99Millis() - bounded.p99Millis()));
                add(name + ": p50, ms", region, reads.map(RegionFigures::p50Millis), READ_P50_MILLIS_MAX);
                add(
                        name + ": p99 above that of bounded reads, ms",
                        region,
                        aboveBounded,
                        READ_P99_ABOVE_BOUNDED_MILLIS_MAX);
            }
        }
    }

    private void writes() {
        for (String region : trips.regions()) {
            double floor = Line.SET.floorMillis(trips, region, system);
            Optional<Double> above = system.figures(region, Line.SET).map(writes -> writes.p50Millis() - floor);
            add("write: p50 above its floor, ms", region, above, WRITE_ABOVE_FLOOR_MILLIS_MAX);
        }
        double failed = system.figures().stream()
                .mapToDouble(each -> (double) (each.errors() + each.unknown()))
                .sum();
        add("without a fault: failed operations", ALL_REGIONS, Optional.of(failed), 0);
    }

    /** The worst region of the worst round counts. */
    private void fault(String fault, String name, double millisMax) {
        List<Seen> seen = system.timelines().stream()
                .filter(timeline -> timeline.fault().equals(fault))
                .flatMap(timeline -> timeline.regions().stream())
                .toList();
        if (!seen.isEmpty()) {
            Optional<Double> gap =
                    seen.stream().filter(Seen::writes).map(Seen::gapMillis).max(Double::compare);
            double failed = seen.stream()
                    .mapToDouble(each -> (double) (each.errors() + each.unknown()))
                    .sum();
            add(name + ": time until writes resume, ms", ALL_REGIONS, gap, millisMax);
            add(name + ": failed operations", ALL_REGIONS, Optional.of(failed), 0);
        }
    }

    private void add(String name, String region, Optional<Double> measured, double limit) {
        goals.add(Goal.of(name, region, measured.orElse(null), limit));
    }
}
