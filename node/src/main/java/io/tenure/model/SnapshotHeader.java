package io.tenure.model;

import io.tenure.raft.EntryId;

/**
 * What stands at the beginning of a snapshot.
 *
 * @param last position of the last entry that it includes
 * @param leasePromisedMillisMax longest lease that the node which wrote it may have owed then
 * @param evictedUpTo mark of evicted sessions, at most {@code last.index()}
 * @param tagsLostUpTo mark of lost tags, at most {@code last.index()}
 * @param switchIndex where the log has its switch of formats; 0 if it has none up to {@code last}
 * @param timeMillis cluster time, or less
 */
public record SnapshotHeader(
        EntryId last,
        long leasePromisedMillisMax,
        long evictedUpTo,
        long tagsLostUpTo,
        long switchIndex,
        long timeMillis) {
    /** Before the switch of formats. */
    public SnapshotHeader(EntryId last, long leasePromisedMillisMax, long evictedUpTo, long tagsLostUpTo) {
        this(last, leasePromisedMillisMax, evictedUpTo, tagsLostUpTo, 0, 0);
    }

    /** The same with the switch there. */
    public SnapshotHeader withSwitchAt(long index) {
        return new SnapshotHeader(
                last, leasePromisedMillisMax, evictedUpTo, tagsLostUpTo, index, index == 0 ? 0 : timeMillis);
    }
}
