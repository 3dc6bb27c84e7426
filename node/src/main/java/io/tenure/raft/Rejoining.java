package io.tenure.raft;

import io.tenure.raft.lease.Releases;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Brings back a node that has lost its state, including its votes, lease promises and acknowledged entries
 * (docs/internals/lease.md, 7.2). Until it has caught up with a leader, it grants no vote or pre-vote and does not
 * campaign. Until every other member has reported its term, it also ignores leaders. This is safe while fewer than half
 * of the nodes have lost their state:
 *
 * <p><em>Lost votes.</em> A candidate persists its term before it requests votes, so the recipient of a lost vote in
 * term t reports at least t. If that node was elected and has lost its state too, another of its voters does. So once
 * all have reported, this node's term is at least that of its last vote. The exception is a vote for itself in a term
 * that no other node reached. That candidacy ended with the old process, and no node keeps a lease release for such a
 * term ({@link Releases#add}). If this node replied to leaders before all have reported, it could help a leader that
 * its lost vote had deposed to commit or to renew a lease, unknown to the newer leader. It does not vote in the term in
 * which rejoining ends ({@link HardState#FORGOTTEN_VOTE}), because it may have voted in that term before.
 *
 * <p><em>New acknowledgements and promises.</em> These describe the node's current state, in a term no older than any
 * lost vote. Commits and leases need nothing more, and withholding votes is always safe. So leaders count them at once,
 * and a cluster of three can commit with one node down and one rejoining.
 *
 * <p><em>Lost acknowledgements.</em> An entry may have been committed, or may yet be, only because this node
 * acknowledged it. This node does not vote, and any majority of the others includes a node that still has the entry, so
 * every leader has it. A leader that has committed in its own term has also committed that entry, unless it is from the
 * same term. This node votes again once its durable log reaches both such a leader's commit index and that leader's
 * match index for it, since a leader never sends from below the match index. No acknowledgement from before the loss
 * can reach the leader later: the new incarnation's connection closed the old one before the leader reported its term.
 * The node also waits for the leader's offered index, because a follower may have committed that far with its help.
 *
 * <p><em>Lost promises.</em> These were made before boot. So the node does not vote until the longest lease that any
 * member may request has passed since boot.
 *
 * <p><em>Changed members.</em> The node may have voted for a member that its settings and its log do not list. So each
 * reply reports the configurations in force, and the node waits for all voters and learners of the newest. Committing a
 * later configuration needed a majority of those, so one of them would report it.
 *
 * <p>A restart repeats the procedure, whose wait also covers the promises made meanwhile. Confined to the core's
 * thread.
 */
final class Rejoining {
    private static final long NOT_CAUGHT_UP = Long.MAX_VALUE;

    private final NodeState node;
    private final long promisesEndNanos;

    /** The configurations that each peer has reported with its latest answer, the newest last. */
    private final Map<Integer, List<Configuration>> replies = new TreeMap<>();

    /**
     * Peers that have connected to this node. They are asked for their terms too, because all members that it knows may
     * be gone.
     */
    private final Set<Integer> connected = new TreeSet<>();

    private List<Integer> awaited = List.of();
    private boolean isSilent = true;
    /** The term that this node's pre-votes carry. Replies for another term may predate a lost vote, and are ignored. */
    private final long preVoteTerm;

    private long askDueNanos;
    /** The index that must be durable for this node to have caught up with the leader of {@link #caughtUpTerm}. */
    private long caughtUpIndex = NOT_CAUGHT_UP;

    private long caughtUpTerm;

    Rejoining(NodeState node) {
        this.node = node;
        this.promisesEndNanos = node.now
                + node.parameters
                        .clockDrift()
                        .surelyPassedNanos(node.hardState().leasePromisedMillisMax());
        preVoteTerm = node.term() + 1;
        askDueNanos = node.now;
    }

    /**
     * Whether this node still ignores leaders: a member has yet to report its term, or this node was the only remaining
     * voter.
     */
    boolean isSilent() {
        return isSilent;
    }

    /** Returns the members that have yet to reply. It is empty before the first reply. */
    List<Integer> awaited() {
        return awaited;
    }

    long wakeAtNanos() {
        return asks() ? askDueNanos : Long.MAX_VALUE;
    }

    /**
     * Asks the peers for their terms with a pre-vote, repeatedly, because the members may change. The request claims an
     * empty log, so that candidates with entries do not yield to this node. The requests continue while there is no
     * leader, because in a new cluster the others wait to hear that this node is empty ({@link Bootstrap}).
     */
    void onTick() {
        if (asks() && node.now - askDueNanos >= 0) {
            askDueNanos = node.now + node.drawElectionTimeoutNanos();
            Set<Integer> peers =
                    new TreeSet<>(node.members.view(isSilent).contacts().keySet());
            peers.addAll(connected);
            if (!awaited.isEmpty()) {
                node.event(Event.Kind.AWAITS_MEMBERS, node.self(), node.term());
            }
            node.sendToAll(peers, new Message.RequestVote(preVoteTerm, true, EntryId.NONE));
        }
    }

    private boolean asks() {
        return isSilent() || node.leader == NodeState.NO_LEADER;
    }

    /** Records a peer's reply. The caller has already adopted the peer's term if it is newer. */
    void onReply(int peer, Message.RequestVoteReply reply) {
        if (!isSilent || reply.requestTerm() != preVoteTerm) {
            return;
        }
        replies.put(
                peer, reply.configurations().isEmpty() ? List.of(node.parameters.founding()) : reply.configurations());
        List<Configuration> inForce = replies.get(peer);
        for (List<Configuration> reported : replies.values()) {
            inForce = newer(inForce, reported);
        }
        inForce.forEach(node.members::addHint);
        awaited = new ArrayList<>(ConfigurationLog.everyone(inForce));
        awaited.removeIf(member -> member == node.self() || replies.containsKey(member));
        // A node that is a quorum by itself may have committed changes that nobody else knows of.
        Configuration newest = inForce.get(inForce.size() - 1);
        boolean wasAlone = newest.idsOf(Member::isInNewHalf).equals(List.of(node.self()));
        isSilent = wasAlone || !awaited.isEmpty();
    }

    /**
     * Returns the report whose last configuration is newer. In a tie the shorter report wins, because its sender knows
     * of the commit.
     */
    private static List<Configuration> newer(List<Configuration> one, List<Configuration> other) {
        Configuration ofOne = one.get(one.size() - 1);
        Configuration ofOther = other.get(other.size() - 1);
        return ofOther.isNewerThan(ofOne) || (!ofOne.isNewerThan(ofOther) && other.size() < one.size()) ? other : one;
    }

    void onLinkUp(int peer) {
        connected.add(peer);
    }

    /**
     * Sets the index to catch up to, after an AppendEntry that carried the leader's commit index or offered index in
     * its {@link Message.Echo}.
     *
     * @param verifiedIndex the last index known to match the leader's log, which is at least the end of the message
     */
    void onAppendEntry(long verifiedIndex, long committed) {
        if (isSilent() || node.now - promisesEndNanos < 0) {
            return;
        }
        boolean leaderHasCommitted = node.log.term(node.commitIndex()) == node.term();
        boolean known = caughtUpIndex != NOT_CAUGHT_UP && caughtUpTerm == node.term();
        if (!known && leaderHasCommitted && verifiedIndex >= committed) {
            caughtUpIndex = verifiedIndex;
            caughtUpTerm = node.term();
        }
    }

    /** Whether this node has caught up durably, and may vote again. */
    boolean isOver() {
        return caughtUpTerm == node.term() && node.durability.durableIndex() >= caughtUpIndex;
    }
}
