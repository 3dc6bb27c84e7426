package io.tenure.replica.placement;

import io.tenure.raft.Configuration;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * One way to configure a cluster, and the network time that it costs a client next to each member. A latency is
 * {@link Distances#UNKNOWN} if it depends on a round trip that has not been measured.
 *
 * @param holders the members whose read leases cover the keys in question; quorum reads leave them unused
 */
public record Layout(
        Distances distances,
        List<Integer> voters,
        int leader,
        List<Integer> holders,
        boolean earlyCommit,
        boolean quorumReads) {
    /** The leader uses early commit only if it saves at least this much latency. */
    private static final long GAIN_NANOS_MIN = 10_000_000;

    /** Stands for an unknown round trip. It sorts last, and sums of it do not overflow. */
    private static final long FAR = Long.MAX_VALUE / 16;

    public Layout {
        holders = quorumReads ? List.of() : holders;
    }

    /** Creates a layout whose reads use leases. */
    public Layout(Distances distances, List<Integer> voters, int leader, List<Integer> holders, boolean earlyCommit) {
        this(distances, voters, leader, holders, earlyCommit, false);
    }

    /** The members whose read leases are not limited to prefixes. */
    public static List<Integer> holdersOfAllKeys(Configuration members) {
        return members.idsOf(
                member -> member.holdsReadLease() && member.readLeasePrefixes().isAll());
    }

    /** Returns the latency of the SDK's linearizable read of a key that is not being written. */
    public long readNanos(int near) {
        long nanos = readAtLeaderNanos(near);
        for (int holder : holders) {
            nanos = Math.min(nanos, trip(near, holder));
        }
        return known(nanos);
    }

    /**
     * The same through this member's etcd, Redis or HTTP port. At the leader, no second clock vouches for the lease.
     */
    long portReadNanos(int member) {
        if (holders.contains(member)) {
            return 0;
        }
        return known(member == leader ? ofMajority(voter -> trip(leader, voter)) : readAtLeaderNanos(member));
    }

    private long readAtLeaderNanos(int near) {
        boolean confirmsItself = near != leader && voters.contains(near) && voters.size() <= 3;
        return trip(near, leader) + (quorumReads && !confirmsItself ? commitNanos() : 0);
    }

    public long writeNanos(int near) {
        return known(trip(near, leader) + commitNanos() - earlyGainNanos(near));
    }

    /** The longest time for which a read at the leader waits because its key is being written. */
    long readWaitNanosMax(List<Integer> members) {
        return members.stream().anyMatch(member -> earlyGainNanos(member) > 0) ? commitNanos() : 0;
    }

    /**
     * How much sooner this member confirms a write than the leader's response arrives there. It is 0 if that is
     * unknown.
     */
    long earlyGainNanos(int near) {
        if (!earlyCommit || near == leader || voters.size() < 3) {
            return 0;
        }
        long responseNanos = commitNanos() + trip(leader, near) / 2;
        long gainNanos = responseNanos - confirmationNanos(near);
        return known(responseNanos) == Distances.UNKNOWN || gainNanos < GAIN_NANOS_MIN ? 0 : gainNanos;
    }

    /** The time from the leader's append until this member has the entry, and knows that a majority has it. */
    private long confirmationNanos(int near) {
        // An early-commit offer waits for all read-lease holders but its recipient, so only the farthest holder gets it
        // sooner.
        int farthest = holders.stream()
                .max(Comparator.comparingLong(holder -> trip(leader, holder)))
                .orElse(leader);
        long toOthersNanos = farthestHolderNanos(farthest);
        boolean getsReports = voters.size() > 3 || !voters.contains(near);
        long reportedNanos = ofMajority(voter -> {
            int recipient = voter == leader || !getsReports ? near : voter;
            long offerNanos = recipient == farthest ? toOthersNanos : trip(leader, farthest);
            return offerNanos + (trip(leader, recipient) + trip(recipient, near)) / 2;
        });
        return Math.max(reportedNanos, trip(leader, near) / 2);
    }

    private long commitNanos() {
        return Math.max(ofMajority(voter -> trip(leader, voter)), farthestHolderNanos(leader));
    }

    private long farthestHolderNanos(int except) {
        return holders.stream()
                .filter(holder -> holder != except)
                .mapToLong(holder -> trip(leader, holder))
                .max()
                .orElse(0);
    }

    private long ofMajority(ToLongFunction<Integer> nanos) {
        return voters.stream().mapToLong(nanos).sorted().toArray()[voters.size() / 2];
    }

    private long trip(int from, int to) {
        long nanos = distances.between(from, to);
        return nanos == Distances.UNKNOWN ? FAR : nanos;
    }

    private static long known(long nanos) {
        return nanos >= FAR / 2 ? Distances.UNKNOWN : nanos;
    }
}
