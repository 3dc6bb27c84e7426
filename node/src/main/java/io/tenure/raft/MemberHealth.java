package io.tenure.raft;

import io.tenure.raft.lease.LeaderLease;
import io.tenure.raft.lease.Lease;

/**
 * A member as the leader sees it.
 *
 * @param lagEntries how many entries of the leader's log it has not acknowledged
 * @param promiseLeftNanos how long its lease promise still holds, or {@link #NONE}
 * @param lastHeardNanos the age of the newest message that it has answered, or {@link #NONE}
 * @param snapshotStoredBytes how much it has stored of a snapshot of {@code snapshotTotalBytes}; both are 0 if no
 *     snapshot is being sent
 * @param readLeaseLeftNanos for how long commits would still wait for it because of its read lease, or {@link #NONE}
 */
public record MemberHealth(
        long lagEntries,
        long promiseLeftNanos,
        long lastHeardNanos,
        long snapshotStoredBytes,
        long snapshotTotalBytes,
        long readLeaseLeftNanos) {
    public static final long NONE = -1;

    static MemberHealth of(NodeState node, Leader leader, int member) {
        Progress follower = leader.followers.of(member);
        if (follower == null) {
            long lag = node.log.lastIndex() - node.durability.durableIndex();
            Lease own = leader.currentLease();
            return new MemberHealth(lag, own == null ? NONE : own.endNanos() - node.now, 0, 0, 0, NONE);
        }
        long promiseEnd = leader.lease.promiseEndNanos(follower.slot);
        long sampled = follower.lastAnsweredSendNanos;
        long readLeaseLeft = leader.holders.grants().leftNanos(member, node.now);
        SnapshotSending sending = follower.sending();
        return new MemberHealth(
                node.log.lastIndex() - follower.matchIndex(),
                promiseEnd == LeaderLease.NEVER || promiseEnd - node.now <= 0 ? NONE : promiseEnd - node.now,
                sampled == LeaderLease.NEVER ? NONE : node.now - sampled,
                sending == null ? 0 : sending.storedBytes(),
                sending == null ? 0 : sending.totalBytes(),
                readLeaseLeft > 0 ? readLeaseLeft : NONE);
    }
}
