package io.tenure.raft;

/**
 * Admits the reads that the published lease could not serve, and decides for each whether the lease or only a majority
 * may confirm it. They then wait in {@link LeaderReads}.
 */
final class ReadRequests {
    private final NodeState node;
    private final LeaderState leader;
    private final LeaderReads reads;

    ReadRequests(NodeState node, LeaderState leader, LeaderReads reads) {
        this.node = node;
        this.leader = leader;
        this.reads = reads;
    }

    void read(long ticket, long keyHash) {
        Outcome refusal = leader.refusal();
        if (refusal != null) {
            node.refuse(ticket, refusal);
        } else {
            reads.add(
                    ticket,
                    !leader.hasCommittedOwnEntry()
                            && keyHash != Entry.NO_KEY
                            && !leader.uncovered().contains(keyHash));
        }
    }

    void confirm(Input.Confirm confirm) {
        Outcome refusal = leader.refusal();
        if (refusal != null) {
            node.refuse(confirm.ticket(), refusal);
        } else {
            reads.addUnconfirmed(confirm);
        }
    }

    void readOffered(Input.ReadOffered read) {
        Outcome refusal = leader.refusal();
        if (refusal != null) {
            node.refuse(read.ticket(), refusal);
        } else {
            reads.addOffered(read);
        }
    }

    /** Handles a follower's ReadIndex request of this term. It usually needs no round of heartbeats. */
    void readIndex(int from, Message.ReadIndex request, boolean isVouched) {
        if (leader.refusal() != null) {
            node.send(from, Message.ReadIndexReply.refusal(node.term(), request.number()));
        } else {
            boolean mayUseLease = isVouched && !request.needsMajority() && !node.parameters.quorumReads();
            reads.addFor(
                    from,
                    request.number(),
                    (mayUseLease && leader.currentLease() != null) || isQuorumWith(from),
                    leader.hasCommittedOwnEntry());
        }
    }

    /**
     * Whether a follower's message is proof enough for the reads behind it. Both nodes were in this term after those
     * reads began. If the two are a quorum, no later leader had been elected by then (docs/internals/lease.md, 16.1).
     * The response must wait for the first commit of this term.
     */
    boolean isQuorumWith(int sender) {
        return node.configuration().isQuorum(member -> member == node.self() || member == sender);
    }
}
