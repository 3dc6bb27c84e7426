package io.tenure.raft;

import io.tenure.raft.lease.LeaderLease;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;

/**
 * A leader's rules for full disks, its own and its followers'. A leader with a full disk steps down if the others can
 * commit without it, so that one node cannot stall the cluster. A follower counts as having space only if it has
 * promised a lease recently, because a node that is down stores nothing either. Learners do not count.
 */
final class FullDisks {
    /** Even a node that writes nothing detects a full disk within this time. */
    static final long SEEN_WITHIN_NANOS = 1_250_000_000;

    private final NodeState node;
    private final Followers followers;
    private final LeaderLease lease;
    private boolean ready;
    private long readySinceNanos;

    /**
     * The index of this leader's latest NO-OP or administrative entry, which may use reserved disk space, and when it
     * was appended.
     */
    private Mark reserveEntry = new Mark(0, 0);

    /** For each full follower, the last index that it was asked to store in its disk reserve, and when. */
    private final Map<Integer, Mark> offers = new HashMap<>();

    private record Mark(long index, long nanos) {}

    FullDisks(NodeState node, Followers followers, LeaderLease lease) {
        this.node = node;
        this.followers = followers;
        this.lease = lease;
    }

    /**
     * Whether to refuse writes before appending them, because this node or a majority could not store them. Clients
     * then get a definite failure instead of a timeout.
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
        return anyFull && !followers.areQuorum(true, follower -> hasSpaceSince(follower, fresh));
    }

    /**
     * Whether to accept only deletions: some disk is {@link DiskRoom#SCARCE}, and no majority has plenty of space.
     * Unlike a full disk, a scarce disk can hold the snapshot that compacts its log, and still stores every entry, so
     * no deletion is blocked behind a write.
     */
    boolean areScarce() {
        long fresh = node.now - node.timing().electionTimeoutMinNanos();
        boolean any = node.diskRoom == DiskRoom.SCARCE;
        for (Progress follower : followers.voters()) {
            any |= hasSpaceSince(follower, fresh) && follower.diskRoom() == DiskRoom.SCARCE;
        }
        return any
                && !followers.areQuorum(
                        node.diskRoom == DiskRoom.PLENTY,
                        follower -> hasSpaceSince(follower, fresh) && follower.diskRoom() == DiskRoom.PLENTY);
    }

    /**
     * Whether this node's disk is full and the others can elect a leader and commit without it: a quorum of them
     * responds, has free space, and has the whole log. Nodes may share a disk, so each must have had time to recheck
     * its free space. Call this on every tick.
     */
    boolean othersAreReady() {
        boolean wereReady = ready;
        ready = node.diskFull && areReadySince(node.now - node.timing().electionTimeoutMinNanos());
        if (!wereReady) {
            readySinceNanos = node.now;
        }
        return ready && areReadySince(readySinceNanos + SEEN_WITHIN_NANOS);
    }

    /**
     * Records that the last entry may use the space that full disks keep in reserve: it is a NO-OP or an administrative
     * entry.
     */
    void onReserveEntry() {
        reserveEntry = new Mark(node.log.lastIndex(), node.now);
        offers.clear();
    }

    boolean isFull(int member) {
        return member == node.self() ? node.diskFull : followers.of(member).isDiskFull();
    }

    /**
     * Whether a member can be sent all that it lacks. With a full disk, it gets only entries that are still in memory.
     */
    boolean canCatchUp(int member) {
        Progress follower = followers.of(member);
        return follower == null
                || !follower.isDiskFull()
                || (follower.sending() == null && follower.nextIndex() >= node.log.firstInWindow());
    }

    /**
     * Returns the voters with full disks that lack {@link #reserveEntry}, if it cannot be committed without some of
     * them.
     */
    List<Integer> awaitedVoters() {
        long index = reserveEntry.index();
        if (index <= node.commitIndex()) {
            return List.of();
        }
        long fresh = node.now - node.timing().electionTimeoutMinNanos();
        IntPredicate stores = id -> id == node.self()
                ? !node.diskFull || node.durability.durableIndex() >= index
                : followers.of(id).matchIndex() >= index || hasSpaceSince(followers.of(id), fresh);
        return node.configuration().isQuorum(stores)
                ? List.of()
                : node.configuration()
                        .idsOf(member -> member.votes() && isFull(member.id()) && !stores.test(member.id()));
    }

    /**
     * Returns the entries to send to a follower despite its full disk, so that it can reach {@link #reserveEntry}. The
     * first batch waits an election timeout, so that voters with free space can respond. Later batches wait as long, or
     * until the previous batch is stored.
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
                false,
                follower -> follower.matchIndex() == node.log.lastIndex() && hasSpaceSince(follower, sinceNanos));
    }

    /**
     * Whether the follower last reported free space, and has promised a lease for a message sent at or after
     * {@code sinceNanos}.
     */
    private boolean hasSpaceSince(Progress follower, long sinceNanos) {
        return !follower.isDiskFull()
                && follower.hasAnsweredSince(sinceNanos)
                && lease.hasPromisedSince(follower.slot, sinceNanos);
    }
}
