package io.tenure.raft;

/**
 * Remembers recently lost leaderships, so that a fault which keeps coming back does not cause elections without end
 * (docs/internals/lease.md, 10.1). It acts only with fast failover, whose timeouts are shorter than many such faults.
 */
final class LostTerms {
    /** Losses within this many maximum election timeouts of each other form a series. */
    private static final int SERIES_TIMEOUTS = 50;

    /**
     * The wait after each loss of a series, in the same unit. The last one lets slow disks elect another node. The
     * series then begins again, because no other node may be able to lead.
     */
    private static final int[] WAIT_TIMEOUTS = {0, 1, 4};

    /** In the same unit. A voter with a slow disk may need this long to sync a new term, after its earlier writes. */
    private static final int PATIENCE_TIMEOUTS = 3;

    private final NodeState node;
    private int position;
    private long seriesEndNanos = Long.MIN_VALUE;
    private long heldUntilNanos = Long.MIN_VALUE;
    private long patientUntilNanos = Long.MIN_VALUE;
    private long trustedUntilNanos = Long.MIN_VALUE;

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

    /** This leader steps down because no majority has responded. */
    void onMajorityLost() {
        onLost();
        patientUntilNanos = seriesEndNanos;
    }

    /** Returns how long a leadership that begins now lasts even without a majority. It serves nothing without one. */
    long patienceNanos() {
        boolean isPatient = node.parameters.fastFailover() && node.now < patientUntilNanos;
        return isPatient ? PATIENCE_TIMEOUTS * node.timing().electionTimeoutMaxNanos() : 0;
    }

    /** Call it for each message of a leader, before the node records whom it follows. */
    void onFollowing(int leader) {
        onLeaderKnown();
        if (leader != node.followedLeader) {
            trustedUntilNanos = Long.MIN_VALUE;
        } else if (node.term() != node.followedTerm) {
            trustedUntilNanos = node.now + SERIES_TIMEOUTS * node.timing().electionTimeoutMaxNanos();
        }
    }

    /** Suspecting a leader early has gained nothing if it became its own successor. */
    boolean suspectsEarly() {
        return node.parameters.fastFailover() && node.now >= trustedUntilNanos;
    }

    /** Ends the wait, which must not delay the replacement of the next leader. */
    void onLeaderKnown() {
        heldUntilNanos = Long.MIN_VALUE;
    }

    /** Whether this node must not campaign. It has the longest log, so it would win and then fail again. */
    boolean holdsBack() {
        return node.parameters.fastFailover() && node.now < heldUntilNanos;
    }
}
