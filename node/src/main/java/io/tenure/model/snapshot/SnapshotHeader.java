package io.tenure.model.snapshot;

import io.tenure.raft.EntryId;

/**
 * The header of a snapshot.
 *
 * @param last the last entry that the snapshot includes
 * @param leasePromisedMillisMax an upper bound of the remaining time of the writing node's lease promises
 * @param evictedUpTo the index up to which sessions were evicted, at most {@code last.index()}
 * @param tagsLostUpTo the index up to which session tags were lost, at most {@code last.index()}
 * @param switchIndex the index of the upgrade to format 2; 0 if there is none up to {@code last}
 * @param timeMillis a lower bound of the cluster time
 * @param restoredAt the index at which the cluster was restored or recovered; 0 if it never was
 * @param cluster the members and the users at {@code last}
 */
public record SnapshotHeader(
        EntryId last,
        long leasePromisedMillisMax,
        long evictedUpTo,
        long tagsLostUpTo,
        long switchIndex,
        long timeMillis,
        long restoredAt,
        ClusterState cluster) {
    /** A header without members and users. A restored cluster begins in format 3. */
    public SnapshotHeader(
            EntryId last,
            long leasePromisedMillisMax,
            long evictedUpTo,
            long tagsLostUpTo,
            long switchIndex,
            long timeMillis,
            long restoredAt) {
        this(
                last,
                leasePromisedMillisMax,
                evictedUpTo,
                tagsLostUpTo,
                switchIndex,
                timeMillis,
                restoredAt,
                ClusterState.NONE.upgradedAt(restoredAt));
    }

    /** A header of a cluster that was never restored. */
    public SnapshotHeader(
            EntryId last,
            long leasePromisedMillisMax,
            long evictedUpTo,
            long tagsLostUpTo,
            long switchIndex,
            long timeMillis) {
        this(last, leasePromisedMillisMax, evictedUpTo, tagsLostUpTo, switchIndex, timeMillis, 0);
    }

    /** A header from before the format upgrade. */
    public SnapshotHeader(EntryId last, long leasePromisedMillisMax, long evictedUpTo, long tagsLostUpTo) {
        this(last, leasePromisedMillisMax, evictedUpTo, tagsLostUpTo, 0, 0);
    }

    /**
     * Returns a copy with what only the store knows: the index of the upgrade to format 2, and the state of format 3.
     */
    public SnapshotHeader withStoreState(long index, ClusterState state) {
        return new SnapshotHeader(
                last,
                leasePromisedMillisMax,
                evictedUpTo,
                tagsLostUpTo,
                index,
                index == 0 ? 0 : timeMillis,
                restoredAt,
                state);
    }
}
