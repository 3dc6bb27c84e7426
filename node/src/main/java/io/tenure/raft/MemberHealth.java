package io.tenure.raft;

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
}
