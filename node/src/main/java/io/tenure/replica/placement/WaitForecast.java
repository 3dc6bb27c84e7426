package io.tenure.replica.placement;

import io.tenure.cluster.PortLoad;
import io.tenure.model.status.ClientGroup;
import io.tenure.model.status.Placement.ReadLeaseEffect;
import io.tenure.model.status.Placement.Waits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Predicts the network latency for clients if a given member led. The SDK's read costs the round trip to the leader or
 * to a nearer follower with a read lease. Its write costs the round trip to the leader, plus the leader's round trip to
 * its nearest majority or to the farthest follower with a read lease, whichever is longer. Early commit shortens it as
 * {@link Layout} predicts. With {@code quorumReads}, a read at the leader also waits for that majority. The clients of
 * the other ports count as next to their member. Disk and queue times are assumed to be the same for any leader.
 */
final class WaitForecast {
    /**
     * So many requests are added, half of them reads, and spread evenly over the ports of the voters. An idle cluster
     * thus finds its center, and a few requests do not move it.
     */
    private static final double EVEN_REQUESTS = 100;

    /** The requests through the etcd, Redis and HTTP ports of one member. */
    private record Site(int member, double reads, double writes) {}

    private final List<Integer> members;
    private final List<Integer> holders;
    private final Distances distances;
    private final List<ClientGroup> groups;
    private final List<Site> sites = new ArrayList<>();
    private final double reads;
    private final double writes;
    private final boolean earlyCommit;
    private final boolean quorumReads;

    /** {@code members} are the voters, and {@code ports} may include learners. */
    WaitForecast(
            List<Integer> members,
            List<Integer> holders,
            Distances distances,
            List<ClientGroup> groups,
            SortedMap<Integer, PortLoad> ports,
            boolean earlyCommit,
            boolean quorumReads) {
        this.quorumReads = quorumReads;
        this.earlyCommit = earlyCommit;
        this.holders = quorumReads ? List.of() : holders;
        this.members = members;
        this.distances = distances;
        this.groups = groups.stream()
                .filter(group -> group.reads() + group.writes() > 0)
                .toList();
        ports.forEach((member, load) -> sites.add(new Site(member, load.reads(), load.writes())));
        sites.removeIf(site -> site.reads() + site.writes() == 0);
        this.reads = groups.stream().mapToDouble(ClientGroup::reads).sum()
                + sites.stream().mapToDouble(Site::reads).sum();
        this.writes = groups.stream().mapToDouble(ClientGroup::writes).sum()
                + sites.stream().mapToDouble(Site::writes).sum();
        List<Integer> measured = members.stream()
                .filter(member -> distances.toMajority(member, members) != Distances.UNKNOWN)
                .toList();
        double share = EVEN_REQUESTS / 2 / measured.size();
        measured.forEach(member -> sites.add(new Site(member, share, share)));
    }

    /** The recent reads of real clients. */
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
        Layout layout = new Layout(distances, members, leader, holders, earlyCommit, quorumReads);
        Latencies forReads = new Latencies();
        Latencies forWrites = new Latencies();
        for (ClientGroup group : groups) {
            long nanos = nanosTo(leader, group);
            if (nanos == Distances.UNKNOWN) {
                return null;
            }
            forReads.add(
                    quorumReads ? nanos + commitNanos : Math.min(nanos, nanosToNearestHolder(group)), group.reads());
            forWrites.add(nanos + commitNanos - layout.earlyGainNanos(group.nearest()), group.writes());
        }
        for (Site site : sites) {
            long writeNanos = layout.writeNanos(site.member());
            if (writeNanos == Distances.UNKNOWN) {
                return null;
            }
            forReads.add(layout.portReadNanos(site.member()), site.reads());
            forWrites.add(writeNanos, site.writes());
        }
        return new Waits(forReads.meanNanos(), forReads.p99Nanos(), forWrites.meanNanos(), forWrites.p99Nanos());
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
        // The leader's own ports gain, because they no longer wait for a majority.
        readNanos = member == leader ? distances.toMajority(leader, members) : readNanos;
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

    /** The mean latency of reads and writes together. */
    double meanNanos(Waits waits) {
        double allReads = reads + EVEN_REQUESTS / 2;
        double allWrites = writes + EVEN_REQUESTS / 2;
        return (allReads * waits.readMeanNanos() + allWrites * waits.writeMeanNanos()) / (allReads + allWrites);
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
