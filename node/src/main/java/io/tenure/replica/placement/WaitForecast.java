package io.tenure.replica.placement;

import io.tenure.model.status.ClientGroup;
import io.tenure.model.status.Placement.ReadLeaseEffect;
import io.tenure.model.status.Placement.Waits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Predicts the network latency for clients if a given member led. A read costs the round trip to the leader or to a
 * nearer follower with a read lease. A write costs the round trip to the leader, plus the leader's round trip to its
 * nearest majority or to the farthest follower with a read lease, whichever is longer. Early commit shortens it as
 * {@link Layout} predicts. With {@code quorumReads}, a read at the leader also waits for that majority. Disk and queue
 * times are assumed to be the same for any leader.
 */
final class WaitForecast {
    private final List<Integer> members;
    private final List<Integer> holders;
    private final Distances distances;
    private final List<ClientGroup> groups;
    private final double reads;
    private final double writes;
    private final boolean earlyCommit;
    private final boolean quorumReads;

    /**
     * If the client groups have made no requests, the forecast assumes one client next to each member whose distances
     * are known.
     */
    WaitForecast(
            List<Integer> members,
            List<Integer> holders,
            Distances distances,
            List<ClientGroup> groups,
            boolean earlyCommit,
            boolean quorumReads) {
        this.quorumReads = quorumReads;
        this.earlyCommit = earlyCommit;
        this.holders = quorumReads ? List.of() : holders;
        this.members = members;
        this.distances = distances;
        this.reads = groups.stream().mapToDouble(ClientGroup::reads).sum();
        this.writes = groups.stream().mapToDouble(ClientGroup::writes).sum();
        this.groups = reads + writes > 0 ? groups : oneAtEach(members, distances);
    }

    private static List<ClientGroup> oneAtEach(List<Integer> members, Distances distances) {
        List<ClientGroup> groups = new ArrayList<>();
        for (int member : members) {
            if (distances.toMajority(member, members) != Distances.UNKNOWN) {
                groups.add(new ClientGroup(member, 1, 1, new TreeMap<>()));
            }
        }
        return groups;
    }

    double reads() {
        return reads;
    }

    double writes() {
        return writes;
    }

    /** Returns the latencies with this leader, or null if a round-trip time is unknown. */
    Waits of(int leader) {
        long commitNanos = commitNanos(leader, holders);
        if (commitNanos == Distances.UNKNOWN) {
            return null;
        }
        Layout layout = new Layout(distances, members, leader, holders, earlyCommit);
        Latencies forReads = new Latencies();
        Latencies forWrites = new Latencies();
        for (ClientGroup group : groups) {
            long nanos = nanosTo(leader, group);
            if (nanos == Distances.UNKNOWN) {
                return null;
            }
            // If there have been only reads or only writes, assume that the other kind comes from the same clients.
            forReads.add(
                    quorumReads ? nanos + commitNanos : Math.min(nanos, nanosToNearestHolder(group)),
                    reads > 0 ? group.reads() : group.reads() + group.writes());
            forWrites.add(
                    nanos - layout.earlyGainNanos(group.nearest()),
                    writes > 0 ? group.writes() : group.reads() + group.writes());
        }
        return new Waits(
                forReads.meanNanos(),
                forReads.p99Nanos(),
                forWrites.meanNanos() + commitNanos,
                forWrites.p99Nanos() + commitNanos);
    }

    /**
     * Returns how a read lease for this member changes the latencies, or null if it would be unused or a round-trip
     * time is unknown.
     */
    ReadLeaseEffect ofReadLease(int leader, int member) {
        List<Integer> others =
                holders.stream().filter(holder -> holder != member).toList();
        long withoutNanos = commitNanos(leader, others);
        long distanceNanos = distances.between(leader, member);
        if (quorumReads || withoutNanos == Distances.UNKNOWN || distanceNanos == Distances.UNKNOWN) {
            return null;
        }
        long readNanos = distanceNanos;
        for (int other : others) {
            long toOther = distances.between(member, other);
            readNanos = toOther == Distances.UNKNOWN ? readNanos : Math.min(readNanos, toOther);
        }
        return new ReadLeaseEffect(readNanos, Math.max(0, distanceNanos - withoutNanos));
    }

    private long commitNanos(int leader, List<Integer> awaited) {
        long nanos = distances.toMajority(leader, members);
        for (int holder : awaited) {
            long toHolder = distances.between(leader, holder);
            nanos = nanos == Distances.UNKNOWN || toHolder == Distances.UNKNOWN
                    ? Distances.UNKNOWN
                    : Math.max(nanos, toHolder);
        }
        return nanos;
    }

    private long nanosToNearestHolder(ClientGroup group) {
        return holders.stream()
                .mapToLong(holder -> nanosTo(holder, group))
                .filter(nanos -> nanos != Distances.UNKNOWN)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** A distribution of latencies, weighted by the number of requests. */
    private static final class Latencies {
        private static final double P99 = 0.99;

        private final NavigableMap<Long, Double> requests = new TreeMap<>();
        private double sumNanos;
        private double count;

        void add(long nanos, double requestsOfGroup) {
            requests.merge(nanos, requestsOfGroup, Double::sum);
            sumNanos += requestsOfGroup * nanos;
            count += requestsOfGroup;
        }

        long meanNanos() {
            return Math.round(sumNanos / count);
        }

        long p99Nanos() {
            double counted = 0;
            for (Map.Entry<Long, Double> each : requests.entrySet()) {
                counted += each.getValue();
                if (counted >= P99 * count) {
                    return each.getKey();
                }
            }
            return requests.lastKey();
        }
    }

    /** The mean latency of reads and writes together. Without recorded requests, both have the same weight. */
    double meanNanos(Waits waits) {
        return reads + writes > 0
                ? (reads * waits.readMeanNanos() + writes * waits.writeMeanNanos()) / (reads + writes)
                : (waits.readMeanNanos() + waits.writeMeanNanos()) / 2.0;
    }

    /** The round trip that the clients have measured, or otherwise an estimate through their nearest member. */
    private long nanosTo(int leader, ClientGroup group) {
        Long measured = group.roundTripNanos().get(leader);
        if (measured != null) {
            return measured;
        }
        long rest = distances.between(group.nearest(), leader);
        return rest == Distances.UNKNOWN ? rest : rest + group.roundTripNanos().getOrDefault(group.nearest(), 0L);
    }
}
