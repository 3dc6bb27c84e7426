package io.tenure.raft;

import io.tenure.raft.lease.OldLeaseWait;
import io.tenure.raft.lease.Release;
import java.util.HashSet;
import java.util.Set;

/**
 * Asks for votes: first in a pre-vote, which changes nobody's term or vote (thesis, 9.6), then in earnest in a new term. While
 * votes come in it collects what old leases the voters know of (docs/internals/lease.md, 4); elections never wait for a lease.
 */
final class Candidate implements RoleState {
    private final NodeState node;
    private final boolean preVote;
    private final long sinceNanos;
    private long deadlineNanos;
    private final Set<Integer> votes = new HashSet<>();
    private final Set<Integer> denials = new HashSet<>();
    private final OldLeaseWait wait;

    private Candidate(NodeState node, boolean preVote) {
        this.node = node;
        this.preVote = preVote;
        this.sinceNanos = node.now;
        this.deadlineNanos = node.now + node.drawCandidacyNanos(preVote);
        Set<Integer> possibleHolders = ConfigurationLog.everyone(node.members.inForce());
        this.wait = new OldLeaseWait(node.self(), possibleHolders, node.parameters.clockDrift(), node.releases);
    }

    /** Asks whether an election would have a chance. */
    static Candidate inPreVote(NodeState node) {
        Candidate candidate = new Candidate(node, true);
        candidate.votes.add(node.self());
        node.sendToAll(node.configuration().voters(), new Message.RequestVote(node.term() + 1, true, node.log.last()));
        return candidate;
    }

    /**
     * Stands for election in a new term; the requests leave once term and own vote are durable.
     *
     * @param release of the leader that asked this node to stand; null if none did
     */
    static Candidate inElection(NodeState node, Release release) {
        node.enterTerm(node.term() + 1);
        node.voteFor(node.self());
        Candidate candidate = new Candidate(node, false);
        candidate.wait.merge(node.now, node.promises.remaining(node.now));
        node.sendToAll(
                node.configuration().voters(), new Message.RequestVote(node.term(), false, node.log.last(), release));
        return candidate;
    }

    @Override
    public Role role() {
        return Role.CANDIDATE;
    }

    @Override
    public long wakeAtNanos() {
        return deadlineNanos;
    }

    boolean isPreVote() {
        return preVote;
    }

    boolean isTimedOut() {
        return node.now - deadlineNanos >= 0;
    }

    /** Whether too few have said in time if they vote for this node. */
    boolean isUnanswered() {
        return !preVote && !node.configuration().isQuorum(voter -> votes.contains(voter) || denials.contains(voter));
    }

    /** This node has won. Returns what the new leader must wait for. */
    OldLeaseWait win() {
        node.quickElection.end();
        node.adaptiveTiming.onElected(node.now - sinceNanos);
        return wait;
    }

    /** Counts a pre-vote; whether a majority would vote. */
    boolean onPreVoteReply(int from, Message.RequestVoteReply reply) {
        if (preVote && reply.granted() && reply.requestTerm() == node.term() + 1) {
            votes.add(from);
        }
        return preVote && hasMajority();
    }

    /** Counts a vote of this term; whether a majority has voted. The answer itself proves its sender's lease stopped. */
    boolean onVoteReply(int from, Message.RequestVoteReply reply) {
        if (preVote) {
            return false; // of an election that this node has given up
        }
        wait.heardFrom(from);
        if (reply.time().term() == node.log.last().term()) {
            // Who was away while nothing was written has the whole log, but not the time.
            node.time.catchUp(reply.time().term(), reply.time().millis());
        }
        if (reply.granted()) {
            wait.merge(node.now, reply.oldLeases());
            votes.add(from);
        } else {
            onDenied(from);
        }
        return hasMajority();
    }

    /** A leader that is gone has no vote to give: then it may be clear that there is nothing to wait for. */
    private void onDenied(int from) {
        denials.add(from);
        Configuration configuration = node.configuration();
        boolean mayWinWithOneAbsent = false;
        for (int absent : configuration.voters()) {
            mayWinWithOneAbsent |= absent != node.self()
                    && !denials.contains(absent)
                    && configuration.isQuorum(voter -> voter != absent && !denials.contains(voter));
        }
        if (!mayWinWithOneAbsent) {
            deadlineNanos = Math.min(deadlineNanos, node.now + node.quickElection.drawRetryNanos());
        }
    }

    /** Counts the own vote once it is durable; whether a majority has voted. */
    boolean onPersisted() {
        if (!preVote && node.durability.isHardStateDurable()) {
            votes.add(node.self());
        }
        return !preVote && hasMajority();
    }

    /** Whether a majority has voted; right at the beginning, whether this node alone is one. */
    boolean hasMajority() {
        return node.configuration().isQuorum(votes::contains);
    }
}
