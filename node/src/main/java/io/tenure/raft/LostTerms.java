package io.tenure.raft;

/**
 * Holds back the candidacy of a node that keeps losing its leadership. It has the longest log, so with a fault that
 * keeps coming back, it would win each election and fail again. It still votes, and takes over when a leader asks it
 * to.
 */
final class LostTerms {
    /** Losses within this many maximum election timeouts of each other form a series. */
    private static final int SERIES_TIMEOUTS = 50;

    /**
     * The wait after each loss of a series, in the same unit. The last one lets slow disks elect another node. The
     * series then begins again, because no other node may be able to lead.
     */
    private static final int[] WAIT_TIMEOUTS = {0, 1, 4};

    private final NodeState node;
    private int position;
    private long seriesEndNanos = Long.MIN_VALUE;
    private long heldUntilNanos = Long.MIN_VALUE;

    LostTerms(NodeState node) {
        this.node = node;
    }

    /** This leader has lost its majority, or has met a newer term without having handed over. */
    void onLost() {
        long timeoutNanos = node.timing().electionTimeoutMaxNanos();
        position = node.now < seriesEndNanos ? (position + 1) % WAIT_TIMEOUTS.length : 0;
        seriesEndNanos = node.now + SERIES_TIMEOUTS * timeoutNanos;
        heldUntilNanos = node.now + WAIT_TIMEOUTS[position] * timeoutNanos;
    }

    /** Ends the wait, which must not delay the replacement of the next leader. */
    void onLeaderKnown() {
        heldUntilNanos = Long.MIN_VALUE;
    }

    /** Without fast failover, a fault that deposes a leader usually lasts until another one is elected. */
    boolean holdsBack() {
        return node.parameters.fastFailover() && node.now < heldUntilNanos;
    }
}
