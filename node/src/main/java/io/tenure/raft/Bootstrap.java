package io.tenure.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * Guards a cluster's first election. A majority of empty nodes could elect a leader and hide the data of a member that
 * has not started yet. So a node with an empty log campaigns only once every other voter has shown an empty log, by
 * granting or requesting a vote or pre-vote for one, or the operator has declared that voter empty.
 *
 * <p>A rejoining voter requests votes like an empty one. That is safe: another voter also has whatever it knew to be
 * committed, and that voter never shows an empty log. A node with an entry needs no check, because there has been a
 * leader before. Confined to the core's thread.
 */
final class Bootstrap {
    private final RaftLog log;
    private final TreeSet<Integer> awaited;

    Bootstrap(Parameters parameters, RaftLog log) {
        this.log = log;
        this.awaited = new TreeSet<>(parameters.founding().ids());
        awaited.remove(parameters.nodeId());
    }

    /** Records that the node has an empty log. */
    void onEmpty(int node) {
        awaited.remove(node);
    }

    /** Returns the members that must still show an empty log before this node may campaign. */
    List<Integer> awaited() {
        return log.last().equals(EntryId.NONE) ? new ArrayList<>(awaited) : List.of();
    }

    boolean mayCampaign() {
        return awaited.isEmpty() || !log.last().equals(EntryId.NONE);
    }
}
