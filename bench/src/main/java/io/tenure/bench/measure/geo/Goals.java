package io.tenure.bench.measure.geo;

import io.tenure.bench.measure.geo.FaultTimeline.Impact;
import io.tenure.bench.measure.geo.network.RttTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Compares a run that had read leases or early commit with what they are meant to achieve. */
final class Goals {
    private static final double READ_P50_MILLIS_MAX = 1.5;
    private static final double READ_P99_ABOVE_BOUNDED_MILLIS_MAX = 1;
    private static final double WRITE_ABOVE_FLOOR_MILLIS_MAX = 3;
    private static final double HOLDER_CRASH_MILLIS_MAX = 1_400;
    private static final double LEADER_CRASH_MILLIS_MAX = 2_800;
    private static final double FAST_WRITE_ABOVE_BOUND_MILLIS_MAX = 4;
    private static final double READ_SLOWDOWN_MILLIS_MAX = 1;
    private static final double HOT_READ_ABOVE_COMMIT_MILLIS_MAX = 12;

    /**
     * The limit for a failover without read-lease holders: the time measured on the gcp3 network with default settings,
     * rounded up.
     */
    private static final double LEADER_CRASH_WITHOUT_HOLDERS_MILLIS_MAX = 1_600;

    private static final String ALL_REGIONS = "all";

    private final SystemResults system;
    private final RttTable trips;
    private final List<Goal> goals = new ArrayList<>();

    private Goals(SystemResults system, RttTable trips) {
        this.system = system;
        this.trips = trips;
    }

    /** Returns the goals of read leases, if the run used them. Faults that did not run have no goal. */
    static List<Goal> of(SystemResults system, RttTable trips) {
        if (system.holders().isEmpty()) {
            return List.of();
        }
        Goals all = new Goals(system, trips);
        all.reads(GeoLoadSpec.DEFAULT_GET, "default get through the SDK");
        all.reads(GeoLoadSpec.REDIS_GET, "GET through the Redis port");
        all.writes();
        all.failures();
        all.fault(HolderCrash.NAME, "kill -9 of a holder", HOLDER_CRASH_MILLIS_MAX);
        all.fault(LeaderFault.label(LeaderFault.CRASH), "kill -9 of the leader", LEADER_CRASH_MILLIS_MAX);
        return all.goals;
    }

    /**
     * Returns the latency goals. Their limits come from the configured round trips, not the measured ones, so slow
     * relays cannot loosen them.
     */
    static List<Goal> ofFastWrites(SystemResults system, RttTable wanted) {
        Goals all = new Goals(system, wanted);
        FastWrites.WRITES.forEach(all::fastWrite);
        all.undisturbedRead(FastWrites.OTHER_GET);
        all.undisturbedRead(FastWrites.OTHER_SCAN);
        all.hotRead();
        if (!system.fastWrites().prefixes().isEmpty()) {
            FastWrites.writesWithLeasedWrites().forEach(all::fastWrite);
            for (GeoLoadSpec spec : system.fastWrites().leasedReads()) {
                system.holders().forEach(region -> all.median(spec, region, READ_P50_MILLIS_MAX));
            }
        }
        all.failures();
        boolean awaitsHolders =
                !system.holders().isEmpty() && system.fastWrites().covers(GeoLoadSpec.SET);
        all.fault(HolderCrash.NAME, "kill -9 of a holder", HOLDER_CRASH_MILLIS_MAX);
        all.fault(
                LeaderFault.label(LeaderFault.CRASH),
                "kill -9 of the leader",
                awaitsHolders ? LEADER_CRASH_MILLIS_MAX : LEADER_CRASH_WITHOUT_HOLDERS_MILLIS_MAX);
        return all.goals;
    }

    private void fastWrite(GeoLoadSpec spec) {
        for (String region : trips.regions()) {
            median(
                    spec,
                    region,
                    Math.rint(spec.lowerBoundMillis(trips, region, system)) + FAST_WRITE_ABOVE_BOUND_MILLIS_MAX);
        }
    }

    private void median(GeoLoadSpec spec, String region, double millisMax) {
        add(spec.name() + ": p50, ms", region, system.figures(region, spec).map(RegionFigures::p50Millis), millisMax);
    }

    private void undisturbedRead(GeoLoadSpec spec) {
        for (String region : spec.regions(trips.regions(), system.leader())) {
            Optional<Double> slowdown = system.figures(region, spec)
                    .flatMap(busy -> system.figures(region, FastWrites.withoutWrites(spec))
                            .map(quiet -> busy.p50Millis() - quiet.p50Millis()));
            add(spec.name() + ": p50 above that without writes, ms", region, slowdown, READ_SLOWDOWN_MILLIS_MAX);
        }
    }

    /** A read of a frequently written key should wait for at most one commit. */
    private void hotRead() {
        String leader = system.leader();
        add(
                FastWrites.HOT_GET.name() + ": p99, ms",
                leader,
                system.figures(leader, FastWrites.HOT_GET).map(RegionFigures::p99Millis),
                Math.rint(GeoLoadSpec.SET.lowerBoundMillis(trips, leader, system)) + HOT_READ_ABOVE_COMMIT_MILLIS_MAX);
    }

    /** Adds the goals for local reads, which apply only in the regions of the leader and the read-lease holders. */
    private void reads(GeoLoadSpec spec, String name) {
        for (String region : trips.regions()) {
            if (system.holders().contains(region) || region.equals(system.leader())) {
                Optional<RegionFigures> reads = system.figures(region, spec);
                Optional<Double> aboveBounded = reads.flatMap(own -> system.figures(region, GeoLoadSpec.BOUNDED_GET)
                        .map(bounded -> own.p99Millis() - bounded.p99Millis()));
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
            double lowerBound = GeoLoadSpec.SET.lowerBoundMillis(trips, region, system);
            Optional<Double> above =
                    system.figures(region, GeoLoadSpec.SET).map(writes -> writes.p50Millis() - lowerBound);
            add("write: p50 above its lower bound, ms", region, above, WRITE_ABOVE_FLOOR_MILLIS_MAX);
        }
    }

    private void failures() {
        double failed = system.figures().stream()
                .mapToDouble(each -> (double) (each.errors() + each.unknown()))
                .sum();
        add("without a fault: failed operations", ALL_REGIONS, Optional.of(failed), 0);
    }

    /**
     * Adds the goals for a fault: a limit on the longest write outage of any region and round, and no failed
     * operations.
     */
    private void fault(String fault, String name, double millisMax) {
        List<Impact> seen = system.timelines().stream()
                .filter(timeline -> timeline.fault().equals(fault))
                .flatMap(timeline -> timeline.regions().stream())
                .toList();
        if (!seen.isEmpty()) {
            Optional<Double> gap =
                    seen.stream().filter(Impact::writes).map(Impact::gapMillis).max(Double::compare);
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
