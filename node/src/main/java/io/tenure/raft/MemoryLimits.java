package io.tenure.raft;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Tracks each member's memory limit for keys and values, which all members measure in the same way. The leader enforces
 * the smallest limit that it knows among the voters, because a voter could never catch up with data that does not fit.
 * The limit of a voter that is down still counts, since that voter is expected back. Safety does not depend on this.
 */
final class MemoryLimits {
    /**
     * A follower accepts writes until it exceeds its limit by 1/4. A leader that enforces the limits never fills it
     * that far.
     */
    private static final int SPARE_SHARE = 4;

    private final int self;
    private final ConfigurationLog members;

    /** The latest and the highest limit that each follower has reported, by node ID. */
    private final Map<Integer, Limit> reported = new TreeMap<>();

    private record Limit(long bytesMax, long highestBytesMax) {}

    private long ownBytesMax = Long.MAX_VALUE;
    private long dataBytes;
    private MemoryUse use = MemoryUse.UNKNOWN;

    MemoryLimits(int self, ConfigurationLog members) {
        this.self = self;
        this.members = members;
    }

    void onApplied(Input.Applied applied) {
        dataBytes = applied.dataBytes();
        ownBytesMax = applied.dataBytesMax();
    }

    /** Records a follower's limit. 0 means unknown. */
    void onLimitReported(int peer, long bytes) {
        long bytesMax = bytes == 0 ? Long.MAX_VALUE : bytes;
        if (bytesMax != bytesMaxOf(peer)) {
            Limit before = reported.get(peer);
            reported.put(peer, new Limit(bytesMax, Math.max(bytes, before == null ? 0 : before.highestBytesMax)));
        }
    }

    /**
     * Restores the follower's highest limit. A temporary reduction, as during a snapshot, should be over when the
     * follower reconnects.
     */
    void onLinkLost(int peer) {
        reported.computeIfPresent(peer, (id, last) -> new Limit(last.highestBytesMax, last.highestBytesMax));
    }

    private long bytesMaxOf(int member) {
        Limit last = reported.get(member);
        return member == self ? ownBytesMax : last == null ? Long.MAX_VALUE : last.bytesMax;
    }

    /** Whether this node's data would fit into the peer's memory. */
    boolean fitsInto(int peer) {
        return dataBytes <= bytesMaxOf(peer);
    }

    /**
     * Whether a learner has enough memory to become a voter. Unapplied writes count only if its limit is below that of
     * every voter, because they were already checked against the voters' limits.
     */
    boolean hasMemoryToVote(int learner, long unappliedBytes) {
        boolean isSmallest = bytesMaxOf(learner) < use(true).dataBytesMax();
        return dataBytes + (isSmallest ? Entry.APPLIED_TIMES_MAX * unappliedBytes : 0) <= bytesMaxOf(learner);
    }

    /** Returns the limit to report to the leader, or 0 if there is none. */
    long limitToReport() {
        return ownBytesMax == Long.MAX_VALUE ? 0 : Math.max(1, ownBytesMax);
    }

    long ownBytesMax() {
        return ownBytesMax;
    }

    /**
     * Estimates the memory that will be free once the whole log is applied. The result is negative if the limit will be
     * exceeded.
     *
     * @param leads whether to use the smallest limit of all voters instead of this node's
     * @param unappliedBytes the memory of the log entries that are not applied yet
     */
    long leftBytes(boolean leads, long unappliedBytes) {
        MemoryUse now = use(leads);
        return now.dataBytesMax() == Long.MAX_VALUE
                ? Long.MAX_VALUE
                : now.dataBytesMax() - now.dataBytes() - unappliedBytes;
    }

    /** Returns the memory use and its limit: the smallest of all voters on a leader, and this node's own otherwise. */
    MemoryUse use(boolean leads) {
        int least = self;
        long bytesMax = ownBytesMax;
        List<Member> all = members.newest().members();
        for (int slot = 0; leads && slot < all.size(); slot++) {
            // Skip learners, so that a learner with a small heap cannot stop all writes.
            Member member = all.get(slot);
            if (member.votes() && bytesMaxOf(member.id()) < bytesMax) {
                least = member.id();
                bytesMax = bytesMaxOf(least);
            }
        }
        boolean same = use.dataBytes() == dataBytes && use.dataBytesMax() == bytesMax && use.node() == least;
        use = same ? use : new MemoryUse(dataBytes, bytesMax, least);
        return use;
    }

    /**
     * Whether this follower must reject new writes, as when the leader did not know or enforce its limit. Only applied
     * data counts: if uncommitted entries did, followers could block the commit that they wait for.
     */
    boolean isExhausted() {
        long most = ownBytesMax;
        return most != Long.MAX_VALUE && dataBytes > most + most / SPARE_SHARE;
    }
}
