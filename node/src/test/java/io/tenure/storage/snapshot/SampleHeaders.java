package io.tenure.storage.snapshot;

import io.tenure.model.snapshot.ClusterState;
import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.model.snapshot.StorageFormat;
import io.tenure.raft.EntryId;

/** Snapshot headers of a cluster that has had the latest storage format from its first entry. */
public final class SampleHeaders {
    public static final ClusterState NEW_CLUSTER = ClusterState.NONE.with(StorageFormat.FROM_START);

    private SampleHeaders() {}

    public static SnapshotHeader of(EntryId last, long leasePromisedMillisMax, long evictedUpTo, long tagsLostUpTo) {
        return new SnapshotHeader(last, leasePromisedMillisMax, evictedUpTo, tagsLostUpTo, 0, 0, NEW_CLUSTER);
    }
}
