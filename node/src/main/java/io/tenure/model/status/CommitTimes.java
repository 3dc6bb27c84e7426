package io.tenure.model.status;

/**
 * The timing of the oldest write in one commit, on this node's clock.
 *
 * @param ownFsyncNanos the time from the append to the leader's fsync; {@link #NOT_SYNCED} if followers were faster
 * @param closedBy the member whose fsync completed the majority, or the holder of a read lease that the commit waited
 *     for
 */
public record CommitTimes(
        long ticket, long index, long appendedAtNanos, long ownFsyncNanos, long committedAtNanos, int closedBy) {
    /** The fsync time of a write that committed before the leader's own fsync finished. */
    public static final long NOT_SYNCED = -1;
}
