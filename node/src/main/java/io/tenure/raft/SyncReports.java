package io.tenure.raft;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A follower's side of early commit, for one term (docs/internals/early-commit.md). It collects how far the voters have
 * synced the leader's log, and reports its own progress to the nodes that need it for a majority.
 */
final class SyncReports {
    /** With at most this many voters, the leader and one follower are a majority, so only learners need reports. */
    private static final int VOTERS_WITHOUT_REPORTS_MAX = 3;

    private final NodeState node;

    /**
     * The highest synced index that each other member has reported. For the leader, that is the index of its
     * early-commit offer.
     */
    private final Map<Integer, Long> syncedByMember = new TreeMap<>();

    private int leader = NodeState.NO_LEADER;
    private long offeredIndex;
    private long reportedIndex;
    private long highestIndex;

    SyncReports(NodeState node) {
        this.node = node;
    }

    void onSynced(int from, Message.Synced synced) {
        if (!node.configuration().has(from)) {
            return;
        }
        syncedByMember.merge(from, synced.index(), Math::max);
        highestIndex = Math.max(highestIndex, synced.index());
        if (synced.isOffer()) {
            leader = from;
            offeredIndex = Math.max(offeredIndex, synced.index());
        }
    }

    /**
     * Reports how far this node has synced the leader's log. A report never exceeds the offer: if this node lost its
     * directory, it would vote again as soon as it had reached the offered index, while others still counted the
     * report.
     */
    void report(long syncedIndex) {
        long index = Math.min(syncedIndex, offeredIndex);
        if (index <= reportedIndex) {
            return;
        }
        reportedIndex = index;
        Configuration configuration = node.configuration();
        if (configuration.isVoter(node.self())) {
            boolean votersNeedIt = configuration.voters().size() > VOTERS_WITHOUT_REPORTS_MAX;
            node.sendToAll(
                    configuration.idsOf(member -> member.id() != leader && (votersNeedIt || !member.votes())),
                    new Message.Synced(node.term(), index, false));
        }
    }

    /** Commits what a quorum of voters has reported, as far as this log is known to match the leader's. */
    void commit(long verifiedIndex) {
        if (Math.min(highestIndex, verifiedIndex) <= node.commitIndex()) {
            return;
        }
        long index = Math.min(quorumIndex(), verifiedIndex);
        if (index > node.commitIndex()) {
            node.earlyCommits.onCommitted(index - node.commitIndex());
            node.commitTo(index);
        }
    }

    private long quorumIndex() {
        List<Member> members = node.configuration().members();
        long[] synced = new long[members.size()];
        for (int slot = 0; slot < synced.length; slot++) {
            int id = members.get(slot).id();
            synced[slot] = id == node.self() ? reportedIndex : syncedByMember.getOrDefault(id, 0L);
        }
        return node.configuration().quorum().reached(synced);
    }
}
