package io.tenure.raft;

import io.tenure.raft.lease.ClockDrift;

/**
 * The core's fixed parameters. The settings have validated them, so an invalid value here is a bug.
 *
 * @param founding the configuration that applies until the log contains one; it does not list nodes that joined later
 * @param timing the timing, unless the node chooses it; messages carry the lease length, so it may differ between nodes
 * @param fastFailover whether followers suspect a silent leader before their election timeout, and a leader outlasts a
 *     short gap in its lease (docs/internals/lease.md, 10); a node that chooses its timing decides this too
 * @param clockDrift how far off this node's own clock may run; other nodes have their own bounds
 * @param strictLease whether a leader refuses requests without a lease, and appends its NO-OP only after earlier
 *     leaders' leases end
 * @param quorumReads whether a majority confirms every read, so that none relies on a lease (docs/internals/lease.md,
 *     16)
 * @param diskDeadlineNanos how long a write may wait before the disk counts as stalled; see {@link Input.Fsynced}
 * @param batchBytesMax bytes of entries in one AppendEntry (one larger entry travels alone)
 * @param inflightBytesMax bytes of entries sent to a follower and not yet durable there
 * @param uncommittedBytesMax bytes of entries not yet committed, beyond which writes are refused as BUSY
 * @param logWindowBytesMax bytes of entries kept in memory for followers that lag
 * @param snapshotBytesPerSecondMax how fast a snapshot is sent to a follower
 * @param limboKeysMax with more uncommitted keys than this, a new leader's lease or a follower's read lease covers no
 *     key
 * @param sentMax how many send times a leader remembers, a power of two; a reply to an older message does not renew the
 *     lease
 */
public record Parameters(
        int nodeId,
        Configuration founding,
        Timing timing,
        TimingMode timingMode,
        boolean fastFailover,
        ClockDrift clockDrift,
        boolean strictLease,
        boolean quorumReads,
        long diskDeadlineNanos,
        int batchBytesMax,
        long inflightBytesMax,
        long uncommittedBytesMax,
        long logWindowBytesMax,
        long snapshotBytesPerSecondMax,
        int limboKeysMax,
        int sentMax) {
    /** Where the timing comes from. */
    public enum TimingMode {
        /** The node chooses between the timings of {@code lan} and {@code geo}. */
        AUTO,
        /** It is fixed, and based on the profile {@code geo}. */
        GEO,
        /** It is fixed, and based on another profile. */
        OTHER
    }

    /** The most entries in one AppendEntry. */
    public static final int BATCH_ENTRIES_MAX = 4096;

    /** How many send times a leader remembers: enough for the longest lease at two messages per millisecond. */
    public static final int SENT_MAX = 8192;

    public Parameters {
        if (timing.electionTimeoutMinNanos() <= 0
                || timing.electionTimeoutMaxNanos() <= timing.electionTimeoutMinNanos()) {
            throw new IllegalArgumentException("election timeout must be a range");
        }
        if (Integer.bitCount(sentMax) != 1) {
            throw new IllegalArgumentException(sentMax + " is no power of two");
        }
    }

    public Parameters withSentMax(int messages) {
        return new Parameters(
                nodeId,
                founding,
                timing,
                timingMode,
                fastFailover,
                clockDrift,
                strictLease,
                quorumReads,
                diskDeadlineNanos,
                batchBytesMax,
                inflightBytesMax,
                uncommittedBytesMax,
                logWindowBytesMax,
                snapshotBytesPerSecondMax,
                limboKeysMax,
                messages);
    }
}
