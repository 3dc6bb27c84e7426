package io.tenure.bench.measure.geo;

import io.tenure.bench.harness.load.Workload;
import io.tenure.bench.measure.geo.network.LowerBound;
import io.tenure.bench.measure.geo.network.RttTable;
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
record GeoLoadSpec(
        String name,
        Workload workload,
        ReadOptions reads,
        double opsPerSecond,
        int outstanding,
        LowerBound lowerBound,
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
    static final GeoLoadSpec SET = steady("SET", Workload.SET, BY_LEASE, LowerBound.TO_LEADER_AND_MAJORITY);

    /** Writes at full speed. */
    static final GeoLoadSpec MANY_SETS = busy("SET", Workload.SET, LowerBound.TO_LEADER_AND_MAJORITY);

    /** Reads in the SDK's default mode. */
    static final GeoLoadSpec DEFAULT_GET = get("GET lease", BY_LEASE, LowerBound.TO_LEADER);

    /** A read through the Redis port of the client's own region. */
    static final GeoLoadSpec REDIS_GET = new GeoLoadSpec(
            "GET Redis port",
            Workload.GET,
            BY_LEASE,
            100,
            4_096,
            LowerBound.THROUGH_PORT,
            Access.DEFAULT.by(Client.REDIS));

    /** A read through the etcd port of the client's own region. */
    static final GeoLoadSpec RANGE = get("GET etcd port", BY_LEASE, LowerBound.THROUGH_PORT);

    static final GeoLoadSpec BOUNDED_GET =
            get("GET bounded 2 s", ReadOptions.notOlderThan(Duration.ofSeconds(2)), LowerBound.TO_NEAREST);

    static final GeoLoadSpec QUORUM_GET =
            get("GET quorum", ReadOptions.of(ReadMode.QUORUM), LowerBound.TO_LEADER_AND_MAJORITY);

    /** Tenure's default loads. Add a load here for each new read mode. */
    static final List<GeoLoadSpec> TENURE = List.of(
            SET,
            DEFAULT_GET,
            QUORUM_GET,
            get("GET follower", ReadOptions.of(ReadMode.FOLLOWER), LowerBound.TO_NEAREST_AND_LEADER),
            BOUNDED_GET,
            get("GET session", ReadOptions.of(ReadMode.SESSION), LowerBound.TO_NEAREST),
            MANY_SETS,
            busy("GET", Workload.GET, LowerBound.TO_LEADER));

    /** The reads that the holder of a read lease answers from its own memory. */
    static final List<GeoLoadSpec> LOCAL_READS = List.of(DEFAULT_GET, REDIS_GET, BOUNDED_GET);

    /** Tenure's loads in a run with read leases. */
    static final List<GeoLoadSpec> WITH_READ_LEASES = List.of(SET, DEFAULT_GET, REDIS_GET, BOUNDED_GET, QUORUM_GET);

    static final GeoLoadSpec REDIS_QUORUM_GET = new GeoLoadSpec(
            "GET Redis port, quorumReads",
            Workload.GET,
            BY_LEASE,
            100,
            4_096,
            LowerBound.TO_NEAREST_AND_QUORUM,
            REDIS_GET.access);

    /** A read through the etcd port of the client's own region, with the setting {@code quorumReads}. */
    static final GeoLoadSpec QUORUM_RANGE =
            get("GET etcd port, quorumReads", BY_LEASE, LowerBound.TO_NEAREST_AND_QUORUM);

    /** Tenure's loads in a run with the setting {@code quorumReads}. */
    static final List<GeoLoadSpec> WITH_QUORUM_READS = List.of(SET, QUORUM_GET, REDIS_QUORUM_GET);

    /** The loads for systems that confirm linearizable reads with a majority. */
    static final List<GeoLoadSpec> QUORUM_READS = TENURE.stream()
            .filter(spec -> spec.opsPerSecond > 0 && spec.lowerBound == LowerBound.TO_LEADER_AND_MAJORITY)
            .toList();

    /** Returns a load that measures latency, at a rate so low that operations do not queue. */
    private static GeoLoadSpec steady(String name, Workload workload, ReadOptions reads, LowerBound lowerBound) {
        return new GeoLoadSpec(name, workload, reads, 100, 4_096, lowerBound, Access.DEFAULT);
    }

    private static GeoLoadSpec get(String name, ReadOptions reads, LowerBound lowerBound) {
        return steady(name, Workload.GET, reads, lowerBound);
    }

    /** Returns a load that measures throughput, with many operations in flight. */
    private static GeoLoadSpec busy(String name, Workload workload, LowerBound lowerBound) {
        return new GeoLoadSpec(name + " x" + MANY, workload, BY_LEASE, 0, MANY, lowerBound, Access.DEFAULT);
    }

    /**
     * Returns the network latency for a client in this region. Holders of read leases delay writes, and serve default
     * reads.
     */
    double lowerBoundMillis(RttTable trips, String client, SystemResults system) {
        String leader = system.leader();
        List<String> holders = system.fastWrites().covers(this) ? system.holders() : List.of();
        if (workload != Workload.GET) {
            // Tenure commits early wherever the distances make that worthwhile.
            return trips.writeMillis(
                    client, leader, holders, system.note().name().equals(TenureSystem.NAME));
        }
        LowerBound bound = system.hasFastWritesThroughEtcdPort() ? LowerBound.THROUGH_PORT : lowerBound;
        double millis = bound.millis(trips, client, leader);
        for (String holder : holders) {
            boolean usesPort = access.client() == Client.REDIS || bound == LowerBound.THROUGH_PORT;
            if (reads.mode() == ReadMode.LEASE && (!usesPort || holder.equals(client))) {
                millis = Math.min(millis, trips.between(client, holder));
            }
        }
        return millis;
    }

    GeoLoadSpec withSuffix(String suffix) {
        return new GeoLoadSpec(name + suffix, workload, reads, opsPerSecond, outstanding, lowerBound, access);
    }

    GeoLoadSpec withRate(double perSecond) {
        return new GeoLoadSpec(name, workload, reads, perSecond, outstanding, lowerBound, access);
    }

    /**
     * Slows the load down for more than three regions. Every node works for the clients of every region, and all share
     * one machine, so the full pace would measure waits for its cores instead of distances.
     */
    GeoLoadSpec scaledTo(int regions) {
        return regions <= 3 || access.isOnlyAtLeader()
                ? this
                : withRate(Math.ceil(opsPerSecond * 9 / (regions * regions)));
    }

    /** Returns the regions in which this load runs. */
    List<String> regions(List<String> all, String leader) {
        return access.isOnlyAtLeader() ? List.of(leader) : all;
    }

    /** Describes the rate or the concurrency for a report. */
    String pace() {
        return opsPerSecond > 0 ? (long) opsPerSecond + "/s" : outstanding + " in flight";
    }

    static Optional<GeoLoadSpec> named(String name) {
        return TENURE.stream().filter(spec -> spec.name.equals(name)).findFirst();
    }
}
