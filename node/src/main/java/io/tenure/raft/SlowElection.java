package io.tenure.raft;

/**
 * Holds back a candidacy while slow disks may still be writing the votes of another one. If a vote takes longer to
 * write than the election timers differ, candidates do not hear of each other in time, and split the vote again and
 * again. The other disks are assumed to be as slow as this node's. The wait is bounded in each term, so a peer that
 * keeps asking for pre-votes cannot prevent an election.
 */
final class SlowElection {
    private final NodeState node;

    /** How long the last term or vote took to write. It is 0 if that was fast, or once a rival has had its wait. */
    private long writeNanos;

    private long heldUntilNanos = Long.MIN_VALUE;

    SlowElection(NodeState node) {
        this.node = node;
    }

    /** A term or vote has become durable after this long. The other voters may need as long again. */
    void onWritten(long nanos) {
        boolean isSlow =
                node.leader == NodeState.NO_LEADER && nanos > node.timing().electionTimeoutMaxNanos() / 3;
        // The limit keeps a disk that hung once from delaying the election for as long again.
        writeNanos = isSlow ? Math.min(nanos, 2 * node.timing().electionTimeoutMaxNanos()) : 0;
        if (node.votedFor() == node.self()) {
            hold();
        }
    }

    /** The rival must write its own vote before it can ask for this node's. */
    void onPreVoteGranted() {
        hold();
        writeNanos = 0;
    }

    private void hold() {
        if (writeNanos > 0) {
            long messagesNanos = node.timing().electionTimeoutMinNanos() / 2;
            heldUntilNanos = node.now + writeNanos + messagesNanos;
        }
    }

    /** Call it when a leader is known. */
    void end() {
        writeNanos = 0;
        heldUntilNanos = Long.MIN_VALUE;
    }

    boolean holdsBack() {
        return node.now < heldUntilNanos;
    }
}
