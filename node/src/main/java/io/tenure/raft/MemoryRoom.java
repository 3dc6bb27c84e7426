package io.tenure.raft;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * How much memory the members have for keys and values. Each tells what these may come to there, in a measure that all share, and a
 * leader lets them grow no further than the least of that: what a member has no room for it would lack for ever. A member that is
 * gone counts with what it told last, as it is to come back. Nothing about safety rests on it.
 */
final class MemoryRoom {
    /** A follower takes new entries until its data are so much more than it told: a leader that asks for room never gets there. */
    private static final int SPARE_SHARE = 4;

    private final int self;
    private final ConfigurationLog members;

    /** What each follower has told last, and the most that it has told, by ID. */
    private final Map<Integer, Told> told = new TreeMap<>();

    private record Told(long bytesMax, long mostBytesMax) {}

    private long ownBytesMax = Long.MAX_VALUE;
    private long dataBytes;
    private MemoryUse use = MemoryUse.UNKNOWN;

    MemoryRoom(int self, ConfigurationLog members) {
        this.self = self;
        this.members = members;
    }

    /** What keys and values take here, as of the applied index, and what they may come to. */
    void onApplied(Input.Applied applied) {
        dataBytes = applied.dataBytes();
        ownBytesMax = applied.dataBytesMax();
    }

    /** A follower has told what they may come to there; 0 if it does not know. */
    void onTold(int peer, long bytes) {
        long bytesMax = bytes == 0 ? Long.MAX_VALUE : bytes;
        if (bytesMax != bytesMaxOf(peer)) {
            Told before = told.get(peer);
            told.put(peer, new Told(bytesMax, Math.max(bytes, before == null ? 0 : before.mostBytesMax)));
        }
    }

    /** A follower may be gone: what it had less room for in the end, as it wrote a snapshot perhaps, is no matter when it is back. */
    void onLinkLost(int peer) {
        told.computeIfPresent(peer, (id, last) -> new Told(last.mostBytesMax, last.mostBytesMax));
    }

    private long bytesMaxOf(int member) {
        Told last = told.get(member);
        return member == self ? ownBytesMax : last == null ? Long.MAX_VALUE : last.bytesMax;
    }

    /** Whether the member has room for the data as they are here. */
    boolean hasRoomAt(int peer) {
        return dataBytes <= bytesMaxOf(peer);
    }

    /** Whether a learner has room to become a voter. Writes in flight fit into the smallest voter, so they count only for a smaller learner. */
    boolean hasRoomToVote(int learner, long unappliedBytes) {
        boolean isSmallest = bytesMaxOf(learner) < use(true).dataBytesMax();
        return dataBytes + (isSmallest ? Entry.APPLIED_TIMES_MAX * unappliedBytes : 0) <= bytesMaxOf(learner);
    }

    /** What this node has told its core, for others; 0 if nothing. */
    long toTell() {
        return ownBytesMax == Long.MAX_VALUE ? 0 : Math.max(1, ownBytesMax);
    }

    /** What this node has told its core. */
    long ownBytesMax() {
        return ownBytesMax;
    }

    /**
     * What is left once all is applied that the log holds; less than nothing if there is too much.
     *
     * @param leads whether this node leads: then it is what the member has left that has least
     * @param unappliedBytes the memory of the entries that are in the log and not applied here yet
     */
    long leftBytes(boolean leads, long unappliedBytes) {
        MemoryUse now = use(leads);
        return now.dataBytesMax() == Long.MAX_VALUE
                ? Long.MAX_VALUE
                : now.dataBytesMax() - now.dataBytes() - unappliedBytes;
    }

    /** What keys and values take, and may take: at a leader on the member that has room for least, else on this node. */
    MemoryUse use(boolean leads) {
        int least = self;
        long bytesMax = ownBytesMax;
        List<Member> all = members.newest().members();
        for (int slot = 0; leads && slot < all.size(); slot++) {
            // A learner with a small heap must not stop all writes.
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
     * Whether this node, as a follower, can take no new writes: only if its leader asks nobody for room, as older ones do, or if it
     * was away while the data outgrew it. What waits to be committed does not count: else followers could keep from being committed
     * what they wait for.
     */
    boolean isExhausted() {
        long most = ownBytesMax;
        return most != Long.MAX_VALUE && dataBytes > most + most / SPARE_SHARE;
    }
}
