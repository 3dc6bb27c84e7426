package io.tenure.raft;

import io.tenure.raft.lease.OldLease;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Replies to vote and pre-vote requests (paper, 5.2 and 5.4.1; docs/internals/lease.md, 4 and 10). */
final class Voter {
    private final NodeState node;
    private final Bootstrap bootstrap;
    /** Whether a leader has made contact and is not suspected to be gone. */
    private boolean hasHeard;

    private long lastHeardNanos;

    /** The last entry that each voter has named in a pre-vote request for {@link #preVoteTerm}. */
    private final Map<Integer, EntryId> lastEntries = new TreeMap<>();

    private long preVoteTerm;

    Voter(NodeState node) {
        this.node = node;
        this.bootstrap = new Bootstrap(node.parameters, node.log);
    }

    Bootstrap bootstrap() {
        return bootstrap;
    }

    void onLeaderHeard() {
        hasHeard = true;
        lastHeardNanos = node.now;
        node.quickElection.end();
    }

    /** Stops rejecting pre-votes on behalf of a leader that seems to be gone. */
    void forgetLeader() {
        hasHeard = false;
    }

    /** Answers whether this node would give its vote. That changes neither term nor vote. */
    boolean answerPreVote(int from, Message.RequestVote request, boolean leads) {
        recordIfEmpty(from, request);
        recordLastEntry(from, request);
        boolean leaderIsAlive =
                leads || (hasHeard && node.now - lastHeardNanos < node.timing().electionTimeoutMinNanos());
        // While a vote waits for the disk, its candidate can still win, and must not be overtaken.
        boolean wouldVote = !leaderIsAlive
                && !isVoting()
                && !node.isRejoining()
                && request.term() > node.term()
                && request.last().isAtLeastAsUpToDateAs(node.log.last());
        List<Configuration> members = new ArrayList<>();
        if (request.last().equals(EntryId.NONE)) {
            // The sender claims an empty log, so it may be rejoining and must learn which members to ask. The founding
            // configuration is left out, because the first change still lists all its voters.
            members.addAll(node.members.inForce());
            members.removeIf(Configuration::isFounding);
        }
        node.send(
                from,
                new Message.RequestVoteReply(
                        node.term(), true, wouldVote, request.term(), List.of(), TimeReading.ZERO, members, 0));
        return wouldVote;
    }

    /** Whether this node has cast a vote that is not durable yet. */
    boolean isVoting() {
        return node.votedFor() >= 0 && node.leader == NodeState.NO_LEADER && !node.durability.isHardStateDurable();
    }

    private void recordLastEntry(int from, Message.RequestVote request) {
        // A rejoining node claims an empty log, whatever it has.
        if (request.last().equals(EntryId.NONE) || !node.configuration().isVoter(from)) {
            return;
        }
        if (request.term() != preVoteTerm) {
            preVoteTerm = request.term();
            lastEntries.clear();
        }
        lastEntries.put(from, request.last());
    }

    /** Returns where the logs of other voters ended when they asked for pre-votes for the current term. */
    Map<Integer, EntryId> lastEntries() {
        return preVoteTerm == node.term() ? lastEntries : Map.of();
    }

    /**
     * Whether this node should abandon its own pre-vote in favor of the sender's. Otherwise both nodes would campaign
     * and split the vote, which costs two more round trips between regions.
     */
    boolean givesWayTo(int from, Message.RequestVote request) {
        return from < node.self() || !node.log.last().isAtLeastAsUpToDateAs(request.last());
    }

    /**
     * Replies to a vote request, and returns whether the vote was granted. Either way, the reply lists this node's
     * unexpired lease promises (docs/internals/lease.md, 4).
     */
    boolean answer(int from, Message.RequestVote request) {
        recordIfEmpty(from, request);
        if (request.release() != null) {
            node.releases.add(request.release(), node.term());
        }
        boolean granted = request.term() == node.term()
                && !node.isRejoining()
                && (node.votedFor() == HardState.NO_VOTE || node.votedFor() == from)
                && request.last().isAtLeastAsUpToDateAs(node.log.last());
        if (granted) {
            node.voteFor(from);
            if (node.hasFastFailover()) {
                // Otherwise the first promise could need a write of its own, for which the winner would not wait.
                node.ensureLeasePromised(node.timing().leaseMillis());
            }
        }
        node.event(granted ? Event.Kind.VOTE_GRANTED : Event.Kind.VOTE_DENIED, from, request.term());
        List<OldLease> oldLeases = node.promises.remaining(node.now);
        node.send(
                from,
                new Message.RequestVoteReply(
                        node.term(),
                        false,
                        granted,
                        request.term(),
                        oldLeases,
                        node.time.reading(),
                        List.of(),
                        node.memory.limitToReport()));
        return granted;
    }

    /**
     * Records that the peer's log is empty if it granted a pre-vote while this log is empty. A peer with entries would
     * refuse.
     */
    void onPreVoteReply(int from, Message.RequestVoteReply reply) {
        if (reply.granted() && node.log.last().equals(EntryId.NONE)) {
            bootstrap.onEmpty(from);
        }
    }

    private void recordIfEmpty(int from, Message.RequestVote request) {
        if (request.last().equals(EntryId.NONE)) {
            bootstrap.onEmpty(from);
        }
    }
}
