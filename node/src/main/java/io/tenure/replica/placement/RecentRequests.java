package io.tenure.replica.placement;

import io.tenure.cluster.PortLoad;
import io.tenure.model.status.ClientGroup;
import io.tenure.model.status.PortRequests;

/** Weighs the requests of this node's ports by their age, as the leader does for SDK clients. It has no clock. */
final class RecentRequests {
    private final PortRequests counted;
    private long seenReads;
    private long seenWrites;
    private long seenNanos;
    private double reads;
    private double writes;

    RecentRequests(PortRequests counted) {
        this.counted = counted;
    }

    /** Requests count as made at the first call after them. */
    PortLoad load(long now) {
        double factor = reads + writes > 0 ? Math.exp(-(now - seenNanos) / ClientGroup.DECAY_NANOS) : 0;
        long allReads = counted.reads();
        long allWrites = counted.writes();
        reads = reads * factor + (allReads - seenReads);
        writes = writes * factor + (allWrites - seenWrites);
        seenReads = allReads;
        seenWrites = allWrites;
        seenNanos = now;
        return new PortLoad(Math.round(reads), Math.round(writes));
    }
}
