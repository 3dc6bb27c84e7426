package io.tenure.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * The first election of a cluster. To a node with an empty log any other empty one is as good a leader as a member with data that
 * is not up yet, and a majority of them would answer "absent" for what that member holds. So such a node stands only once it has heard
 * of every other voter that it holds nothing: by a vote or pre-vote for an empty log, or by a request for one; or once the operator has
 * said so of a silent one. A voter that has forgotten what it held and rejoins asks likewise: what it knew to be committed, another one
 * holds as well, and that one says neither. Whoever has an entry needs none of this: there has been a leader before. Confined to the
 * core's thread.
 */
final class Bootstrap {
    private final RaftLog log;
    private final TreeSet<Integer> awaited;

    Bootstrap(Parameters parameters, RaftLog log) {
        this.log = log;
        this.awaited = new TreeSet<>(parameters.voters());
        awaited.remove(parameters.nodeId());
    }

    /** The node holds nothing. */
    void onEmpty(int node) {
        awaited.remove(node);
    }

    /** Members that must be heard before this node may stand; empty once it may. */
    List<Integer> awaited() {
        return log.last().equals(EntryId.NONE) ? new ArrayList<>(awaited) : List.of();
    }

    /** Whether this node may stand for election. */
    boolean mayStand() {
        return awaited.isEmpty() || !log.last().equals(EntryId.NONE);
    }
}
