package io.tenure.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * Guards a cluster's first election. A majority of empty nodes could elect a leader and hide the data of a member that
 * has not started yet. So a node with an empty log campaigns only once every other voter is known to be empty: that
 * voter has requested a vote or pre-vote with an empty log, has granted this node a pre-vote, or was declared empty by
 * the operator.
 *
 * <p>Members that are all empty may have lost their disks, so a node can also be made to wait for the operator. It does
 * not record the permission: a node that restarts before it has an entry waits again.
 *
 * <p>A {@link Rejoining} voter also claims an empty log. That is safe: each committed entry that it had is on another
 * voter too, which never shows an empty log. A node with an entry needs no check, because there has been a leader
 * before. Confined to the core's thread.
 */
final class Bootstrap {
    private final RaftLog log;
    private final TreeSet<Integer> awaited;
    private boolean needsInit;

    Bootstrap(Parameters parameters, RaftLog log) {
        this.log = log;
        this.awaited = new TreeSet<>(parameters.founding().ids());
        awaited.remove(parameters.nodeId());
    }

    /** Records that the node has an empty log. */
    void onEmpty(int node) {
        awaited.remove(node);
    }

    void requireInit() {
        needsInit = true;
    }

    void onInit() {
        needsInit = false;
    }

    /** Whether this node may not even ask for pre-votes, because it is empty and the operator has not allowed that. */
    boolean awaitsInit() {
        return needsInit && log.last().equals(EntryId.NONE);
    }

    /** Returns the members that must still show an empty log before this node may campaign. */
    List<Integer> awaited() {
        return log.last().equals(EntryId.NONE) ? new ArrayList<>(awaited) : List.of();
    }

    boolean mayCampaign() {
        return awaited.isEmpty() || !log.last().equals(EntryId.NONE);
    }
}
