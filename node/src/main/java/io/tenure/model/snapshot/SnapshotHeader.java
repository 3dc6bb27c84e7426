package io.tenure.model.snapshot;

import io.tenure.raft.EntryId;

/**
 * The header of a snapshot.
 *
 * @param last the last entry that the snapshot includes
 * @param leasePromisedMillisMax an upper bound of the remaining time of the writing node's lease promises
 * @param evictedUpTo the index up to which sessions were evicted, at most {@code last.index()}
 * @param tagsLostUpTo the index up to which session tags were lost, at most {@code last.index()}
 * @param timeMillis a lower bound of the cluster time
 * @param restoredAt the index at which the cluster was restored or recovered; 0 if it never was
 * @param cluster the storage format, the members and the users at {@code last}
 */
public record SnapshotHeader(
        EntryId last,
        long leasePromisedMillisMax,
        long evictedUpTo,
        long tagsLostUpTo,
        long timeMillis,
        long restoredAt,
        ClusterState cluster) {
    public StorageFormat format() {
        return cluster.format();
    }

    /** Returns a copy with the state that only the store knows. */
    public SnapshotHeader with(ClusterState state) {
        return new SnapshotHeader(
                last, leasePromisedMillisMax, evictedUpTo, tagsLostUpTo, timeMillis, restoredAt, state);
    }
}
