package io.tenure.storage.repair;

import io.tenure.raft.Configuration;
import io.tenure.raft.MemberView;
import io.tenure.storage.format.StorageException;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.IntPredicate;

/**
 * The members as a node knows them while its own log cannot be trusted. The node asks the members that its data
 * directory lists, and any that connect, for data. Quorums come from the newest configuration that a peer has reported,
 * or until then from the stored configuration. Confined to the repair stage's thread, except for {@link #onRemoved}.
 */
public final class RepairMembers {
    private final int self;
    private final MemberView stored;
    private final SortedSet<Integer> others = new TreeSet<>();
    private Configuration reported;
    private volatile boolean isRemoved;

    /** {@code stored} is the membership that the data directory records. */
    public RepairMembers(int self, MemberView stored) {
        this.self = self;
        this.stored = stored;
        stored.current().ids().forEach(this::onHeard);
    }

    /** Returns the peers to ask for data. */
    public List<Integer> others() {
        return List.copyOf(others);
    }

    /** Whether the other voters can elect a leader without this node. */
    public boolean othersLead() {
        return areQuorumWithoutSelf(id -> true);
    }

    /**
     * Whether the other voters can elect a leader without this node, now or after the change of members that is in
     * progress. The others can complete that change without this node, so only they know whether it has ended.
     */
    public boolean othersMayLead() {
        return othersLead() || stored.current().leaveJoint().isQuorum(id -> id != self);
    }

    /** Records a peer's report that this node was removed from the cluster. Any thread may call it. */
    public void onRemoved() {
        isRemoved = true;
    }

    /**
     * Like {@link #othersLead}, but a configuration that a peer has reported is ignored if the stored configuration is
     * newer.
     */
    boolean othersLeadByNewest() {
        return view().current().isQuorum(id -> id != self);
    }

    VoterSurvey newSurvey() {
        return new VoterSurvey(self, Configuration.ofVoters(stored.current().founders()));
    }

    /** Returns the index of the newest committed configuration that a peer has reported, or 0. */
    long reportedIndex() {
        return reported == null ? 0 : reported.position().index();
    }

    void requireNotRemoved() {
        if (isRemoved) {
            throw new StorageException(
                    "Node " + self + " has been removed from the cluster, so its corrupt data is not repaired."
                            + " To use this machine again, delete its data directory and run \"tenure join\" (docs/members.md)");
        }
    }

    boolean areQuorumWithoutSelf(IntPredicate id) {
        return (reported == null ? stored.current() : reported).isQuorum(each -> each != self && id.test(each));
    }

    /** Adds a node to the peers to ask, unless it is this node or was removed. Returns whether it was added. */
    boolean onHeard(int node) {
        return node != self && (reported == null || !reported.hasRemoved(node)) && others.add(node);
    }

    /**
     * Adopts a configuration that a peer has reported, and returns true, unless it is null or no newer than an earlier
     * report.
     */
    boolean onReport(Configuration committed) {
        if (committed == null || (reported != null && !committed.isNewerThan(reported))) {
            return false;
        }
        reported = committed;
        others.removeIf(committed::hasRemoved);
        committed.ids().forEach(this::onHeard);
        return true;
    }

    /** Returns the members to keep connections to. */
    public MemberView view() {
        if (reported == null) {
            return stored;
        }
        Configuration current = stored.current().isNewerThan(reported) ? stored.current() : reported;
        return MemberView.of(current, reported, List.of(stored.current(), reported), false);
    }
}
