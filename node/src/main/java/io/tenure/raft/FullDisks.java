package io.tenure.raft;

import io.tenure.raft.lease.LeaderLease;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;

/**
 * What a leader concludes from full disks, its own and those that followers tell of. It steps down before its own is full: a
 * cluster must not stand still for want of room on one node. A follower counts as having room only while its promises are
 * fresh: one that is gone stores nothing either. Learners do not count.
 */
final class FullDisks {
    /** Within this time a node sees that its disk has become full though it writes nothing; it looks more often. */
    static final long SEEN_WITHIN_NANOS = 1_250_000_000;

    private final NodeState node;
    private final Followers followers;
    private final LeaderLease lease;
    private boolean ready;
    private long readySinceNanos;

    /** This leader's latest entry that uses the disk reserve, and when it was appended. */
    private Mark reserveEntry = new Mark(0, 0);

    /** By full follower: the end of the writes that it was last asked to store in its reserve, and when. */
    private final Map<Integer, Mark> offers = new HashMap<>();

    private record Mark(long index, long nanos) {}

    FullDisks(NodeState node, Followers followers, LeaderLease lease) {
        this.node = node;
        this.followers = followers;
        this.lease = lease;
    }

    /**
     * Whether writes are refused before they are appended, hence certainly not done: this node could not store them, or full
     * disks leave no majority that could, so that they would wait until their clients give up without an answer.
     */
    boolean refuseWrites() {
        if (node.diskFull) {
            return true;
        }
        long fresh = node.now - node.timing().electionTimeoutMinNanos();
        boolean anyFull = false;
        for (Progress follower : followers.voters()) {
            anyFull |= follower.isDiskFull();
        }
        return anyFull && !followers.areQuorum(true, follower -> hasRoomSince(follower, fresh));
    }

    /**
     * Whether only deletions are taken: from the first scarce disk on, while that can still take the snapshot that frees its log. Unless a majority
     * has plenty, which does not stand still for one small disk. Scarce ones store all that they are sent, so no deletion waits behind a write.
     */
    boolean areScarce() {
        long fresh = node.now - node.timing().electionTimeoutMinNanos();
        boolean any = node.diskRoom == DiskRoom.SCARCE;
        for (Progress follower : followers.voters()) {
            any |= hasRoomSince(follower, fresh) && follower.diskRoom() == DiskRoom.SCARCE;
        }
        return any
                && !followers.areQuorum(
                        node.diskRoom == DiskRoom.PLENTY,
                        follower -> hasRoomSince(follower, fresh) && follower.diskRoom() == DiskRoom.PLENTY);
    }

    /**
     * Whether this node is of no use for writes, and the others are a majority without it: they have room, answer, and hold the
     * whole log, so that each of them can win an election and then commit without this node's disk. Disks may become full at
     * once and have room at once, being one perhaps: it counts only if all have looked since. To be asked at every tick.
     */
    boolean othersAreReady() {
        boolean wereReady = ready;
        ready = node.diskFull && areReadySince(node.now - node.timing().electionTimeoutMinNanos());
        if (!wereReady) {
            readySinceNanos = node.now;
        }
        return ready && areReadySince(readySinceNanos + SEEN_WITHIN_NANOS);
    }

    /** The log now ends with a NO-OP or an administrative entry. */
    void onReserveEntry() {
        reserveEntry = new Mark(node.log.lastIndex(), node.now);
        offers.clear();
    }

    boolean isFull(int member) {
        return member == node.self() ? node.diskFull : followers.of(member).isDiskFull();
    }

    /** Whether a member can be sent all that it lacks. A full one gets only entries that are still in memory. */
    boolean canCatchUp(int member) {
        Progress follower = followers.of(member);
        return follower == null
                || !follower.isDiskFull()
                || (follower.sending() == null && follower.nextIndex() >= node.log.firstInWindow());
    }

    /** The full voters that lack the latest reserve entry, if it cannot be committed without some of them. */
    List<Integer> awaitedVoters() {
        long index = reserveEntry.index();
        if (index <= node.commitIndex()) {
            return List.of();
        }
        long fresh = node.now - node.timing().electionTimeoutMinNanos();
        IntPredicate stores = id -> id == node.self()
                ? !node.diskFull || node.durability.durableIndex() >= index
                : followers.of(id).matchIndex() >= index || hasRoomSince(followers.of(id), fresh);
        return node.configuration().isQuorum(stores)
                ? List.of()
                : node.configuration()
                        .idsOf(member -> member.votes() && isFull(member.id()) && !stores.test(member.id()));
    }

    /**
     * The writes to send to a full follower now, because a reserve entry waits behind them. The first batch waits for an election timeout, in
     * which voters with free space may respond. So does a batch after one that the follower has not stored.
     */
    List<Entry> takeWritesForReserve(Progress follower) {
        long count = Math.min(reserveEntry.index() - follower.nextIndex() + 1, Parameters.BATCH_ENTRIES_MAX);
        Mark last = offers.getOrDefault(follower.peer, reserveEntry);
        boolean isDue = follower.matchIndex() >= last.index()
                || node.now - last.nanos() >= node.timing().electionTimeoutMinNanos();
        if (count <= 0 || !isDue || !awaitedVoters().contains(follower.peer)) {
            return List.of();
        }
        List<Entry> entries = node.log.entries(follower.nextIndex(), node.parameters.batchBytesMax(), (int) count);
        offers.put(follower.peer, new Mark(follower.nextIndex() + entries.size() - 1, node.now));
        return entries;
    }

    private boolean areReadySince(long sinceNanos) {
        return followers.areQuorum(
                false, follower -> follower.matchIndex() == node.log.lastIndex() && hasRoomSince(follower, sinceNanos));
    }

    /** Whether the follower has last told that it has room, and has answered what left at {@code sinceNanos} or later. */
    private boolean hasRoomSince(Progress follower, long sinceNanos) {
        return !follower.isDiskFull() && lease.hasPromisedSince(follower.slot, sinceNanos);
    }
}
