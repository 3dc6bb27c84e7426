package io.tenure.raft;

import io.tenure.raft.lease.OldLeaseWait;
import io.tenure.raft.lease.Release;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The candidate role. It runs a pre-vote, which changes no term or vote (thesis, 9.6), and then an election in a new
 * term. It collects the earlier leaders' leases that voters report (docs/internals/lease.md, 4), but the election never
 * waits for them.
 *
 * <p>An election that times out stays open during the following pre-votes, until the term changes. So votes count
 * however long the voters' disks take.
 */
final class Candidate implements RoleState {
    private final NodeState node;
    private final boolean preVote;
    private final long sinceNanos;
    private long deadlineNanos;
    private final Set<Integer> votes = new HashSet<>();
    private final Set<Integer> denials = new HashSet<>();
    private final OldLeaseWait wait;

    /** The memory limits that voters have reported, by node ID. They would be outdated in a later term. */
    private final Map<Integer, Long> memoryLimits = new TreeMap<>();

    /** For a pre-vote, the election of this term that has timed out, or null. */
    private Candidate overdue;

    private Candidate(NodeState node, boolean preVote) {
        this.node = node;
        this.preVote = preVote;
        this.sinceNanos = node.now;
        this.deadlineNanos = node.now + node.drawCandidacyNanos(preVote);
        Set<Integer> possibleHolders = ConfigurationLog.everyone(node.members.inForce());
        this.wait = new OldLeaseWait(node.self(), possibleHolders, node.parameters.clockDrift(), node.releases);
    }

    /** Starts a pre-vote. {@code overdue} is this node's open election, or null. */
    static Candidate inPreVote(NodeState node, Candidate overdue) {
        Candidate candidate = new Candidate(node, true);
        candidate.overdue = overdue;
        candidate.votes.add(node.self());
        node.sendToAll(node.configuration().voters(), candidate.preVoteRequest());
        return candidate;
    }

    Message preVoteRequest() {
        return new Message.RequestVote(node.term() + 1, true, node.log.last());
    }

    /** Returns the election for which votes count, or null if there is only a pre-vote. */
    Candidate election() {
        return preVote ? overdue : this;
    }

    /** Gives the election a full timeout from now. */
    void restartTimer() {
        deadlineNanos = node.now + node.drawElectionTimeoutNanos();
    }

    /**
     * Starts an election in a new term. The requests are sent once the term and this node's vote are durable.
     *
     * @param release from the leader that is transferring leadership to this node, or null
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

    /** Ends a successful election, and returns the old leases that the new leader must wait for. */
    OldLeaseWait win() {
        node.quickElection.end();
        // The leader takes writes before any follower replies. An overfilled follower refuses even deletions.
        memoryLimits.forEach(node.memory::onLimitReported);
        return wait;
    }

    /** Counts a pre-vote, and returns whether a majority would vote for this node. */
    boolean onPreVoteReply(int from, Message.RequestVoteReply reply) {
        if (preVote && reply.granted() && reply.requestTerm() == node.term() + 1) {
            votes.add(from);
        }
        return preVote && hasMajority();
    }

    /**
     * Counts a vote, and returns whether the election is won. Any reply in this term proves that its sender's lease has
     * ended. Call it only on the {@link #election}.
     */
    boolean onVoteReply(int from, Message.RequestVoteReply reply) {
        wait.heardFrom(from);
        if (reply.dataBytesMax() > 0) {
            memoryLimits.put(from, reply.dataBytesMax());
        }
        if (reply.time().term() == node.log.last().term()) {
            // Adopt the voter's time: a node that was down while nothing was written has the whole log, but an outdated
            // cluster time.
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

    /**
     * Counts a denied vote. A {@link QuickElection} retries early if winning needs every remaining voter, since one may
     * be down.
     */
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
            // A leader that was only paused denies its vote, and may be much nearer than the voter that decides.
            long awaitedUntilNanos = node.hasFastFailover() ? sinceNanos + node.suspicionNanos() : node.now;
            long retryNanos = Math.max(node.now, awaitedUntilNanos) + node.quickElection.drawRetryNanos();
            deadlineNanos = Math.min(deadlineNanos, retryNanos);
        }
    }

    /** Counts this node's own vote once it is durable, which is when its requests leave. Returns whether it has won. */
    boolean onPersisted() {
        if (!preVote && node.durability.isHardStateDurable() && votes.add(node.self())) {
            restartTimer();
        }
        return !preVote && hasMajority();
    }

    boolean hasMajority() {
        return node.configuration().isQuorum(votes::contains);
    }
}
