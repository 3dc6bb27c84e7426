package io.tenure.raft;

import io.tenure.raft.lease.OldLease;
import java.util.ArrayList;
import java.util.List;

/** What this node answers those that stand for election (paper, 5.2 and 5.4.1; docs/internals/lease.md, 4 and 10). */
final class Voter {
    private final NodeState node;
    private final Bootstrap bootstrap;
    /** Whether there is no reason to think that the leader which was heard last is gone. */
    private boolean hasHeard;

    private long lastHeardNanos;

    Voter(NodeState node) {
        this.node = node;
        this.bootstrap = new Bootstrap(node.parameters, node.log);
    }

    /** What the first election of a cluster waits for. */
    Bootstrap bootstrap() {
        return bootstrap;
    }

    /** The leader of this term was heard of. */
    void onLeaderHeard() {
        hasHeard = true;
        lastHeardNanos = node.now;
        node.quickElection.end();
    }

    /** The leader seems to be gone: nobody is kept from standing for its sake. */
    void forgetLeader() {
        hasHeard = false;
    }

    /** Answers whether this node would give its vote. That changes neither term nor vote. */
    boolean answerPreVote(int from, Message.RequestVote request, boolean leads) {
        noteEmpty(from, request);
        boolean leaderIsAlive =
                leads || (hasHeard && node.now - lastHeardNanos < node.timing().electionTimeoutMinNanos());
        boolean wouldVote = !leaderIsAlive
                && !node.isRejoining()
                && request.term() > node.term()
                && request.last().isAtLeastAsUpToDateAs(node.log.last());
        List<Configuration> members = new ArrayList<>();
        if (request.last().equals(EntryId.NONE)) {
            // A rejoining node asks like this, and must learn whom else to ask. The first change still lists all
            // founding voters.
            members.addAll(node.members.inForce());
            members.removeIf(Configuration::isFounding);
        }
        node.send(
                from,
                new Message.RequestVoteReply(
                        node.term(), true, wouldVote, request.term(), List.of(), TimeReading.ZERO, members));
        return wouldVote;
    }

    /**
     * Of two nodes that ask each other at the same time one gives way, though a pre-vote changes nothing else: or both would stand and
     * split the votes, which across regions costs an election of two more round trips.
     */
    boolean givesWayTo(int from, Message.RequestVote request) {
        return from < node.self() || !node.log.last().isAtLeastAsUpToDateAs(request.last());
    }

    /**
     * Gives this term's vote, or not. Either way the answer says what this voter still owes earlier leaders (docs/internals/lease.md, 4).
     *
     * @return whether it was given
     */
    boolean answer(int from, Message.RequestVote request) {
        noteEmpty(from, request);
        if (request.release() != null) {
            node.releases.add(request.release(), node.term());
        }
        boolean granted = request.term() == node.term()
                && !node.isRejoining()
                && (node.votedFor() == HardState.NO_VOTE || node.votedFor() == from)
                && request.last().isAtLeastAsUpToDateAs(node.log.last());
        if (granted) {
            node.voteFor(from);
        }
        node.event(granted ? Event.Kind.VOTE_GRANTED : Event.Kind.VOTE_DENIED, from, request.term());
        List<OldLease> oldLeases = node.promises.remaining(node.now);
        node.send(
                from,
                new Message.RequestVoteReply(
                        node.term(), false, granted, request.term(), oldLeases, node.time.reading()));
        return granted;
    }

    /** Whoever would vote for an empty log has an empty one. */
    void onPreVoteReply(int from, Message.RequestVoteReply reply) {
        if (reply.granted() && node.log.last().equals(EntryId.NONE)) {
            bootstrap.onEmpty(from);
        }
    }

    private void noteEmpty(int from, Message.RequestVote request) {
        if (request.last().equals(EntryId.NONE)) {
            bootstrap.onEmpty(from);
        }
    }
}
