package io.tenure.raft;

import java.util.HashMap;
import java.util.Map;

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

    /** In the same unit. A voter that is silent for longer than a slow disk explains counts as down. */
    private static final int SILENCE_TIMEOUTS = 4;

    private final NodeState node;

    /** When each other member last sent a message. */
    private final Map<Integer, Long> heardNanos = new HashMap<>();

    private int lastLeader = NodeState.NO_LEADER;
    private long lastTerm;
    private int position;
    private long seriesEndNanos = Long.MIN_VALUE;
    private long heldUntilNanos = Long.MIN_VALUE;
    private long majorityLossCountsUntilNanos = Long.MIN_VALUE;
    private long suspectsLateUntilNanos = Long.MIN_VALUE;

    LostTerms(NodeState node) {
        this.node = node;
    }

    void onHeard(int peer) {
        if (node.hasFastFailover() && heardNanos.put(peer, node.now) == null) {
            heardNanos.keySet().retainAll(node.configuration().ids());
        }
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
        // A cluster that has yet to find its timing loses its majority without any slow disk.
        if (node.hasFastFailover()) {
            majorityLossCountsUntilNanos = seriesEndNanos;
        }
    }

    /** Returns how long a leadership that begins now waits for voters that have not responded yet. */
    long patienceNanos() {
        boolean isPatient = node.hasFastFailover() && node.now < majorityLossCountsUntilNanos;
        return isPatient ? PATIENCE_TIMEOUTS * node.timing().electionTimeoutMaxNanos() : 0;
    }

    /** Records the leader, which may be this node. The wait ends, or it would delay the replacement of that leader. */
    void onLeader(int leader) {
        heldUntilNanos = Long.MIN_VALUE;
        if (leader != lastLeader) {
            suspectsLateUntilNanos = Long.MIN_VALUE;
        } else if (node.term() != lastTerm) {
            suspectsLateUntilNanos = node.now + SERIES_TIMEOUTS * node.timing().electionTimeoutMaxNanos();
        }
        lastLeader = leader;
        lastTerm = node.term();
    }

    /** Suspecting a leader early has gained nothing if it became its own successor. */
    boolean suspectsEarly() {
        return node.now >= suspectsLateUntilNanos;
    }

    /** Whether this node must not campaign. It has the longest log, so it would win and then fail again. */
    boolean holdsBack() {
        return node.hasFastFailover() && node.now < heldUntilNanos && othersCanElect();
    }

    /** If the others need this node's vote, it may be the only one that can win, so waiting prolongs the outage. */
    private boolean othersCanElect() {
        long sinceNanos = node.now - SILENCE_TIMEOUTS * node.timing().electionTimeoutMaxNanos();
        return node.configuration().isQuorum(voter -> heardNanos.getOrDefault(voter, Long.MIN_VALUE) >= sinceNanos);
    }
}
