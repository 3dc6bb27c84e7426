package io.tenure.bench.measure.geo;

import io.tenure.bench.load.Workload;
import io.tenure.bench.measure.geo.network.Floor;
import io.tenure.bench.measure.geo.network.RoundTrips;
import io.tenure.client.ReadMode;
import io.tenure.client.ReadOptions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A load that runs in all regions at the same time.
 *
 * @param opsPerSecond the open-loop rate in each region, or 0 for a closed loop
 * @param outstanding the most operations in flight in each region
 */
record Line(
        String name,
        Workload workload,
        ReadOptions reads,
        double opsPerSecond,
        int outstanding,
        Floor floor,
        Access access) {
    enum Client {
        SDK,
        /** The SDK, with a scan of all keys of the load in place of each read. */
        SCAN,
        /** The Redis port of the node in the client's region. */
        REDIS
    }

    /** Which keys a load uses, how it reaches them, and whether it runs in the leader's region only. */
    record Access(String keyPrefix, int keys, Client client, boolean isOnlyAtLeader) {
        static final Access DEFAULT = to("key-", GeoPlan.KEYS);

        static Access to(String keyPrefix, int keys) {
            return new Access(keyPrefix, keys, Client.SDK, false);
        }

        Access by(Client other) {
            return new Access(keyPrefix, keys, other, isOnlyAtLeader);
        }

        Access atLeader() {
            return new Access(keyPrefix, keys, client, true);
        }
    }

    private static final int MANY = 256;
    private static final ReadOptions BY_LEASE = ReadOptions.of(ReadMode.LEASE);

    /** Writes at a fixed rate. The clients that run during faults use this load's options too. */
    static final Line SET = steady("SET", Workload.SET, BY_LEASE, Floor.TO_LEADER_AND_MAJORITY);

    /** Writes at full speed. */
    static final Line MANY_SETS = busy("SET", Workload.SET, Floor.TO_LEADER_AND_MAJORITY);

    /** Reads in the SDK's default mode. */
    static final Line DEFAULT_GET = get("GET lease", BY_LEASE, Floor.TO_LEADER);

    /** A read through the Redis port of the client's own region. */
    static final Line REDIS_GET = new Line(
            "GET Redis port",
            Workload.GET,
            BY_LEASE,
            100,
            4_096,
            Floor.TO_NEAREST_AND_LEADER,
            Access.DEFAULT.by(Client.REDIS));

    static final Line BOUNDED_GET =
            get("GET bounded 2 s", ReadOptions.notOlderThan(Duration.ofSeconds(2)), Floor.TO_NEAREST);

    static final Line QUORUM_GET = get("GET quorum", ReadOptions.of(ReadMode.QUORUM), Floor.TO_LEADER_AND_MAJORITY);

    /** Tenure's default loads. Add a load here for each new read mode. */
    static final List<Line> TENURE = List.of(
            SET,
            DEFAULT_GET,
            QUORUM_GET,
            get("GET follower", ReadOptions.of(ReadMode.FOLLOWER), Floor.TO_NEAREST_AND_LEADER),
            BOUNDED_GET,
            get("GET session", ReadOptions.of(ReadMode.SESSION), Floor.TO_NEAREST),
            MANY_SETS,
            busy("GET", Workload.GET, Floor.TO_LEADER));

    /** The reads that the holder of a read lease answers from its own memory. */
    static final List<Line> LOCAL_READS = List.of(DEFAULT_GET, REDIS_GET, BOUNDED_GET);

    /** Tenure's loads in a run with read leases. */
    static final List<Line> WITH_READ_LEASES = List.of(SET, DEFAULT_GET, REDIS_GET, BOUNDED_GET, QUORUM_GET);

    /** The loads for systems that confirm linearizable reads with a majority. */
    static final List<Line> QUORUM_READS = TENURE.stream()
            .filter(line -> line.opsPerSecond > 0 && line.floor == Floor.TO_LEADER_AND_MAJORITY)
            .toList();

    /** Returns a load that measures latency, at a rate so low that operations do not queue. */
    private static Line steady(String name, Workload workload, ReadOptions reads, Floor floor) {
        return new Line(name, workload, reads, 100, 4_096, floor, Access.DEFAULT);
    }

    private static Line get(String name, ReadOptions reads, Floor floor) {
        return steady(name, Workload.GET, reads, floor);
    }

    /** Returns a load that measures throughput, with many operations in flight. */
    private static Line busy(String name, Workload workload, Floor floor) {
        return new Line(name + " x" + MANY, workload, BY_LEASE, 0, MANY, floor, Access.DEFAULT);
    }

    /**
     * Returns the network latency for a client in this region. Holders of read leases delay writes, and serve default
     * reads.
     */
    double floorMillis(RoundTrips trips, String client, SystemResults system) {
        String leader = system.leader();
        List<String> holders = system.fastWrites().covers(this) ? system.holders() : List.of();
        if (workload != Workload.GET) {
            return trips.writeMillis(
                    client, leader, holders, system.fastWrites().earlyCommit());
        }
        double millis = floor.millis(trips, client, leader);
        for (String holder : holders) {
            if (reads.mode() == ReadMode.LEASE && (access.client() != Client.REDIS || holder.equals(client))) {
                millis = Math.min(millis, trips.between(client, holder));
            }
        }
        return millis;
    }

    Line withSuffix(String suffix) {
        return new Line(name + suffix, workload, reads, opsPerSecond, outstanding, floor, access);
    }

    Line withPace(double perSecond) {
        return new Line(name, workload, reads, perSecond, outstanding, floor, access);
    }

    /**
     * Slows the load down for more than three regions. Every node works for the clients of every region, and all share one machine, so
     * the full pace would measure waits for its cores instead of distances.
     */
    Line scaledTo(int regions) {
        return regions <= 3 || access.isOnlyAtLeader()
                ? this
                : withPace(Math.ceil(opsPerSecond * 9 / (regions * regions)));
    }

    /** Returns the regions in which this load runs. */
    List<String> regions(List<String> all, String leader) {
        return access.isOnlyAtLeader() ? List.of(leader) : all;
    }

    /** Describes the rate or the concurrency for a report. */
    String pace() {
        return opsPerSecond > 0 ? (long) opsPerSecond + "/s" : outstanding + " in flight";
    }

    static Optional<Line> named(String name) {
        return TENURE.stream().filter(line -> line.name.equals(name)).findFirst();
    }
}
