package io.tenure.bench.measure.geo;

import io.tenure.bench.harness.load.Workload;
import io.tenure.bench.measure.geo.network.LowerBound;
import io.tenure.client.ReadMode;
import io.tenure.client.ReadOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The features that make writes fast in every region, and the loads that measure them.
 *
 * @param prefixes those of the holders' read leases; empty if the leases cover all keys, or if there are none
 */
record FastWrites(boolean earlyCommit, List<String> prefixes) {
    static final FastWrites OFF = new FastWrites(false, List.of());

    /**
     * The write rate. It is low enough that all loads of a window run together on two cores without waiting for each
     * other.
     */
    private static final int WRITES_PER_SECOND = 10;

    private static final int READS_PER_SECOND = 40;

    private static final GeoLoadSpec.Access WRITTEN = GeoLoadSpec.Access.DEFAULT;
    private static final GeoLoadSpec.Access COUNTERS = GeoLoadSpec.Access.to("count-", GeoPlan.KEYS);
    private static final GeoLoadSpec.Access UNWRITTEN = GeoLoadSpec.Access.to("other-", 10);
    private static final GeoLoadSpec.Access HOT =
            GeoLoadSpec.Access.to("hot-", 1).atLeader();

    /** Key prefixes that no read lease may cover. */
    static final List<String> OTHER_PREFIXES = Stream.of(WRITTEN, COUNTERS, UNWRITTEN, HOT)
            .map(GeoLoadSpec.Access::keyPrefix)
            .toList();

    static final GeoLoadSpec OTHER_GET = spec("GET of other keys", Workload.GET, UNWRITTEN);
    static final GeoLoadSpec OTHER_SCAN =
            spec("Scan of other keys", Workload.GET, UNWRITTEN.atLeader().by(GeoLoadSpec.Client.SCAN));

    /**
     * Reads of a frequently written key. The rate differs from that of the writes, so that reads arrive at every phase
     * between two writes.
     */
    static final GeoLoadSpec HOT_GET =
            spec("GET of a hot key", Workload.GET, HOT).withRate(87);

    private static final GeoLoadSpec HOT_SET =
            spec("SET of a hot key", Workload.SET, HOT).withRate(100);

    static final List<GeoLoadSpec> WRITES = List.of(
            spec("SET", Workload.SET, WRITTEN),
            spec("INCR", Workload.ADD, COUNTERS),
            spec("SET Redis port", Workload.SET, WRITTEN.by(GeoLoadSpec.Client.REDIS)),
            spec("INCR Redis port", Workload.ADD, COUNTERS.by(GeoLoadSpec.Client.REDIS)));

    FastWrites {
        prefixes = List.copyOf(prefixes);
    }

    boolean inUse() {
        return !equals(OFF);
    }

    /** Returns the loads, grouped by measurement window. The loads of a group run at the same time. */
    List<List<GeoLoadSpec>> windows() {
        List<List<GeoLoadSpec>> windows = new ArrayList<>();
        windows.add(List.of(withoutWrites(OTHER_GET), withoutWrites(OTHER_SCAN)));
        windows.add(
                Stream.concat(WRITES.stream(), Stream.of(OTHER_GET, OTHER_SCAN)).toList());
        windows.add(List.of(
                HOT_GET, HOT_SET, WRITES.get(0).withSuffix(", with a hot key").withRate(20)));
        if (!prefixes.isEmpty()) {
            windows.add(Stream.of(writesWithLeasedWrites(), leasedReads(), List.of(leasedWrite()))
                    .flatMap(List::stream)
                    .toList());
        }
        return windows;
    }

    /** Returns those loads of {@link #windows} that a summary shows. etcd's API can run them. */
    List<List<GeoLoadSpec>> etcdWindows() {
        List<GeoLoadSpec> first = List.of(WRITES.get(0), OTHER_GET);
        return prefixes.isEmpty() ? List.of(first) : List.of(first, List.of(shownWrite(), shownRead(), leasedWrite()));
    }

    private GeoLoadSpec leasedWrite() {
        return spec("SET of leased keys", Workload.SET, leased().atLeader()).withRate(1);
    }

    List<GeoLoadSpec> specs() {
        return windows().stream().flatMap(List::stream).toList();
    }

    /** Returns the control for a read load. Without concurrent writes, early commit cannot delay a read. */
    static GeoLoadSpec withoutWrites(GeoLoadSpec read) {
        return read.withSuffix(", without writes");
    }

    static List<GeoLoadSpec> writesWithLeasedWrites() {
        return WRITES.stream()
                .map(spec -> spec.withSuffix(", with a leased write a second"))
                .toList();
    }

    /** Returns the loads that read the first leased prefix, through the SDK and through the Redis port. */
    List<GeoLoadSpec> leasedReads() {
        return List.of(
                spec("GET of leased keys", Workload.GET, leased()),
                spec("GET of leased keys, Redis port", Workload.GET, leased().by(GeoLoadSpec.Client.REDIS)));
    }

    /** Returns the writes that the summary and its chart show. They run in the same window as {@link #shownRead}. */
    GeoLoadSpec shownWrite() {
        return (prefixes.isEmpty() ? WRITES : writesWithLeasedWrites()).get(0);
    }

    GeoLoadSpec shownRead() {
        return prefixes.isEmpty() ? OTHER_GET : leasedReads().get(0);
    }

    /** Whether read leases, if there are any, cover the keys of this load. */
    boolean covers(GeoLoadSpec spec) {
        return prefixes.isEmpty() || prefixes.stream().anyMatch(spec.access().keyPrefix()::startsWith);
    }

    private GeoLoadSpec.Access leased() {
        return GeoLoadSpec.Access.to(prefixes.get(0), 10);
    }

    private static GeoLoadSpec spec(String name, Workload workload, GeoLoadSpec.Access access) {
        LowerBound lowerBound = workload == Workload.GET ? LowerBound.TO_LEADER : LowerBound.TO_LEADER_AND_MAJORITY;
        return new GeoLoadSpec(
                name,
                workload,
                ReadOptions.of(ReadMode.LEASE),
                workload == Workload.GET ? READS_PER_SECOND : WRITES_PER_SECOND,
                512,
                lowerBound,
                access);
    }
}
