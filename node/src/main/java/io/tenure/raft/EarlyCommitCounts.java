package io.tenure.raft;

/** Counts what early commit has done on this node since its start. The core's thread writes, and others may read slightly old values. */
public final class EarlyCommitCounts {
    private long offers;
    private long committedEntries;
    private long readWaits;
    private long readWaitNanos;
    private long failedReads;

    EarlyCommitCounts() {}

    void onOffer() {
        offers++;
    }

    void onCommitted(long entries) {
        committedEntries += entries;
    }

    void onReadWaited(long nanos, boolean hasFailed) {
        readWaits++;
        readWaitNanos += nanos;
        failedReads += hasFailed ? 1 : 0;
    }

    /** The offers that this node has sent as the leader, counting each recipient. */
    public long offers() {
        return offers;
    }

    /** The entries that this node has committed as a follower, by counting the majority itself. */
    public long committedEntries() {
        return committedEntries;
    }

    /** The reads that have waited for an offered entry. */
    public long readWaits() {
        return readWaits;
    }

    /** The total time of those waits. */
    public long readWaitNanos() {
        return readWaitNanos;
    }

    /** The waits that a timeout or a change of leader has ended. */
    public long failedReads() {
        return failedReads;
    }
}
