package io.tenure.bench.measure.geo;

import io.tenure.bench.load.Workload;
import io.tenure.bench.measure.geo.network.Floor;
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

    /** Low enough that all loads of a window run together on two cores without waiting for each other. */
    private static final int WRITES_PER_SECOND = 10;

    private static final int READS_PER_SECOND = 40;

    private static final Line.Access WRITTEN = Line.Access.DEFAULT;
    private static final Line.Access COUNTERS = Line.Access.to("count-", GeoPlan.KEYS);
    private static final Line.Access UNWRITTEN = Line.Access.to("other-", 10);
    private static final Line.Access HOT = Line.Access.to("hot-", 1).atLeader();

    /** No read lease may cover the keys that begin with these. */
    static final List<String> OTHER_PREFIXES = Stream.of(WRITTEN, COUNTERS, UNWRITTEN, HOT)
            .map(Line.Access::keyPrefix)
            .toList();

    static final Line OTHER_GET = line("GET of other keys", Workload.GET, UNWRITTEN);
    static final Line OTHER_SCAN =
            line("Scan of other keys", Workload.GET, UNWRITTEN.atLeader().by(Line.Client.SCAN));

    /** The rate differs from that of the writes, so that reads arrive at every phase between two writes. */
    static final Line HOT_GET = line("GET of a hot key", Workload.GET, HOT).withPace(87);

    private static final Line HOT_SET =
            line("SET of a hot key", Workload.SET, HOT).withPace(100);

    static final List<Line> WRITES = List.of(
            line("SET", Workload.SET, WRITTEN),
            line("INCR", Workload.ADD, COUNTERS),
            line("SET Redis port", Workload.SET, WRITTEN.by(Line.Client.REDIS)),
            line("INCR Redis port", Workload.ADD, COUNTERS.by(Line.Client.REDIS)));

    FastWrites {
        prefixes = List.copyOf(prefixes);
    }

    boolean inUse() {
        return !equals(OFF);
    }

    /** The loads of each window run at the same time. */
    List<List<Line>> windows() {
        List<List<Line>> windows = new ArrayList<>();
        windows.add(List.of(withoutWrites(OTHER_GET), withoutWrites(OTHER_SCAN)));
        windows.add(
                Stream.concat(WRITES.stream(), Stream.of(OTHER_GET, OTHER_SCAN)).toList());
        windows.add(List.of(
                HOT_GET, HOT_SET, WRITES.get(0).withSuffix(", with a hot key").withPace(20)));
        if (!prefixes.isEmpty()) {
            Line write = line("SET of leased keys", Workload.SET, leased().atLeader())
                    .withPace(1);
            windows.add(Stream.of(writesWithLeasedWrites(), leasedReads(), List.of(write))
                    .flatMap(List::stream)
                    .toList());
        }
        return windows;
    }

    List<Line> lines() {
        return windows().stream().flatMap(List::stream).toList();
    }

    /** Returns the control for a read load. Without concurrent writes, early commit cannot delay a read. */
    static Line withoutWrites(Line read) {
        return read.withSuffix(", without writes");
    }

    static List<Line> writesWithLeasedWrites() {
        return WRITES.stream()
                .map(line -> line.withSuffix(", with a leased write a second"))
                .toList();
    }

    /** Returns the loads that read the first leased prefix, through the SDK and through the Redis port. */
    List<Line> leasedReads() {
        return List.of(
                line("GET of leased keys", Workload.GET, leased()),
                line("GET of leased keys, Redis port", Workload.GET, leased().by(Line.Client.REDIS)));
    }

    /** Whether read leases, if there are any, cover the keys of this load. */
    boolean covers(Line line) {
        return prefixes.isEmpty() || prefixes.stream().anyMatch(line.access().keyPrefix()::startsWith);
    }

    private Line.Access leased() {
        return Line.Access.to(prefixes.get(0), 10);
    }

    private static Line line(String name, Workload workload, Line.Access access) {
        Floor floor = workload == Workload.GET ? Floor.TO_LEADER : Floor.TO_LEADER_AND_MAJORITY;
        return new Line(
                name,
                workload,
                ReadOptions.of(ReadMode.LEASE),
                workload == Workload.GET ? READS_PER_SECOND : WRITES_PER_SECOND,
                512,
                floor,
                access);
    }
}
