package io.tenure.raft;

import io.tenure.raft.lease.Releases;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A node that has lost its files, or whose operator has it begin anew: it may have voted, promised leases and acknowledged
 * entries, and has forgotten all of it (docs/internals/lease.md, 7.2). While this lasts the node gives no vote and no pre-vote and does
 * not stand; and until every other member has told it its term, it does not answer leaders either. From then on it follows like
 * any other: what it acknowledges and promises counts. It ends when it has caught up with a leader. Why that is sound, as long
 * as those who have forgotten are fewer than half:
 *
 * <p><em>Forgotten votes.</em> A candidate's term is durable before it asks for a vote, so whoever got a forgotten vote of term
 * t tells a term of at least t; if it has forgotten as well and was elected, some other of its voters does. Once all others have
 * told theirs, this node's term is that of its latest vote, or later; but for a vote for itself in a term that nobody joined: that
 * candidacy ended with the life that stood, and nobody keeps what that life may have released of the term
 * ({@link Releases#add}). Before, it could acknowledge an entry, or promise a lease, to the leader of a term that its own forgotten
 * vote has ended, and the leader that it elected would know of neither: hence it keeps silent until then. In the term in which
 * it ends nobody gets a vote ({@link HardState#FORGOTTEN_VOTE}), as one may have been given; later terms are free.
 *
 * <p><em>New acknowledgements and promises.</em> They speak of what is durable here now, and of what is kept from now on, in a
 * term that no forgotten vote is later than. That is all that a commit or a lease builds on; whether this node would vote does
 * not matter, as to vote less harms no safety. So leaders count them at once, and a cluster of three with one node down and one
 * that rejoins can commit.
 *
 * <p><em>Forgotten acknowledgements.</em> An entry may be committed only because this node had it, or may be called committed
 * later by a leader that counts on it. This node gives no vote meanwhile, and any majority of the others shares with those who
 * committed the entry a node that still has it; so all leaders hold it. One that has committed an entry of its own term has
 * committed it, too, unless it is of this very term. This node votes again when all that such a leader called committed is
 * durable here, and so is all that it believes of this node: what it sends begins where it believes this log to end, at least.
 * It speaks with full knowledge of what the forgotten life had told it: another incarnation is another connection, which ends
 * the old one, so the answer that ended the silence came after all that the old one carried, and before what this leader has
 * sent since.
 *
 * <p><em>Forgotten promises.</em> No vote is given until the longest lease that any member may ask for would be over, counted
 * from boot on this node's clock: the promise was made before that.
 *
 * <p><em>Changed members.</em> The node may have voted for a member that its settings and its log do not list. So each answer reports the
 * configurations in force, and the members are all voters and learners of the newest that any peer has reported. Whoever
 * committed a later one needed a majority of those, so one of them reports it.
 *
 * <p>A restart in between begins anew; what was promised meanwhile is shorter. Confined to the core's thread.
 */
final class Rejoining {
    private static final long NOT_CAUGHT_UP = Long.MAX_VALUE;

    private final NodeState node;
    private final long promisesEndNanos;

    /** The configurations that each peer has reported with its latest answer, the newest last. */
    private final Map<Integer, List<Configuration>> answers = new TreeMap<>();

    /** Peers that have connected. They may be the only ones left that this node can ask. */
    private final Set<Integer> connected = new TreeSet<>();

    private List<Integer> awaited = List.of();
    private boolean isSilent = true;
    /** What this life asks for; an answer to a former one, which may still be under way, tells nothing of what that one did. */
    private final long questionTerm;

    private long askDueNanos;
    /** Durable up to here, this node has caught up with the leader of {@link #caughtUpTerm}. */
    private long caughtUpIndex = NOT_CAUGHT_UP;

    private long caughtUpTerm;

    Rejoining(NodeState node) {
        this.node = node;
        this.promisesEndNanos = node.now
                + node.parameters
                        .clockDrift()
                        .surelyPassedNanos(node.hardState().leasePromisedMillisMax());
        questionTerm = node.term() + 1;
        askDueNanos = node.now;
    }

    /** Whether leaders get no answer yet: someone has not told its term since this boot. */
    boolean isSilent() {
        return isSilent;
    }

    /** The members that have yet to answer, once any has. */
    List<Integer> awaited() {
        return awaited;
    }

    /** When to call {@link #onTick}. */
    long wakeAtNanos() {
        return asks() ? askDueNanos : Long.MAX_VALUE;
    }

    /**
     * Asks the peers for their terms, again and again, as the members may change: any answer to a pre-vote tells it. With an empty log it is not taken for one who
     * stands, to whom others would give way. It goes on while there is no leader: there may never have been one, and then the others
     * wait to hear that this node knows of no data ({@link Bootstrap}).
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
            node.sendToAll(peers, new Message.RequestVote(questionTerm, true, EntryId.NONE));
        }
    }

    private boolean asks() {
        return isSilent() || node.leader == NodeState.NO_LEADER;
    }

    /** A peer has answered, with its real term, which this node has adopted if it is later. */
    void onAnswer(int peer, Message.RequestVoteReply reply) {
        if (!isSilent || reply.requestTerm() != questionTerm) {
            return;
        }
        answers.put(
                peer, reply.configurations().isEmpty() ? List.of(node.parameters.founding()) : reply.configurations());
        List<Configuration> inForce = answers.get(peer);
        for (List<Configuration> reported : answers.values()) {
            inForce = newer(inForce, reported);
        }
        inForce.forEach(node.members::addHint);
        awaited = new ArrayList<>(ConfigurationLog.everyone(inForce));
        awaited.removeIf(member -> member == node.self() || answers.containsKey(member));
        // A node that is a quorum by itself may have committed changes that nobody else knows of.
        Configuration newest = inForce.get(inForce.size() - 1);
        boolean wasAlone = newest.idsOf(Member::isInNewHalf).equals(List.of(node.self()));
        isSilent = wasAlone || !awaited.isEmpty();
    }

    /** Of two reports of the same configuration, the one that knows it to be committed is newer. */
    private static List<Configuration> newer(List<Configuration> one, List<Configuration> other) {
        Configuration ofOne = one.get(one.size() - 1);
        Configuration ofOther = other.get(other.size() - 1);
        return ofOther.isNewerThan(ofOne) || (!ofOne.isNewerThan(ofOther) && other.size() < one.size()) ? other : one;
    }

    void onLinkUp(int peer) {
        connected.add(peer);
    }

    /**
     * A message of the leader of this term has been taken in, one that tells what is committed, not only what followers may read.
     *
     * @param verifiedIndex up to here this log is the leader's; at least up to the end of the message
     * @param committed the leader's commit index then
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

    /** Whether all that was missing is on this node's disk. */
    boolean isOver() {
        return caughtUpTerm == node.term() && node.durability.durableIndex() >= caughtUpIndex;
    }
}
