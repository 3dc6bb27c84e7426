package io.tenure.raft;

/**
 * Counts what early commit has done on this node since its start. The core's thread writes, and others may read
 * slightly old values.
 */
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

    /** The number of early-commit offers that this node has sent as the leader, counting each recipient. */
    public long offers() {
        return offers;
    }

    /** The entries that this node has committed as a follower, by counting the majority itself. */
    public long committedEntries() {
        return committedEntries;
    }

    /** The number of reads that have waited for an entry that followers were allowed to commit early. */
    public long readWaits() {
        return readWaits;
    }

    /** The total time that reads have waited for entries that followers were allowed to commit early. */
    public long readWaitNanos() {
        return readWaitNanos;
    }

    /** The number of reads whose wait for an early-commit entry ended in a timeout or a change of leader. */
    public long failedReads() {
        return failedReads;
    }
}
