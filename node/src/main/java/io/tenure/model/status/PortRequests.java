package io.tenure.model.status;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the linearizable reads and the writes of this node's etcd, Redis and HTTP clients, for leader placement. Only
 * the network thread counts, and any thread may read.
 */
public final class PortRequests {
    private final AtomicLong reads = new AtomicLong();
    private final AtomicLong writes = new AtomicLong();

    public void onRead() {
        reads.setRelease(reads.getPlain() + 1);
    }

    public void onWrite() {
        writes.setRelease(writes.getPlain() + 1);
    }

    public long reads() {
        return reads.get();
    }

    public long writes() {
        return writes.get();
    }
}
