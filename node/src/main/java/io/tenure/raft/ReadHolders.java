package io.tenure.raft;

import io.tenure.raft.lease.ReadGrants;
import java.util.SortedSet;
import java.util.TreeSet;

/** Applies the configuration to a leader's {@link ReadGrants}: who gets a grant, and who may have one from an earlier leader. */
final class ReadHolders {
    private final NodeState node;
    private final Followers followers;
    private final ReadGrants grants;

    ReadHolders(NodeState node, Followers followers) {
        this.node = node;
        this.followers = followers;
        // Until the newest configuration is known to be committed, a holder of the one before may not have heard of it.
        SortedSet<Integer> presumed = new TreeSet<>();
        node.members.inForce().forEach(each -> presumed.addAll(each.idsOf(member -> each.isHolder(member.id()))));
        presumed.remove(node.self());
        grants = new ReadGrants(node.parameters.clockDrift(), node.now, presumed, this::matchIndexOf);
    }

    /** A removed holder needs no index, because the joint configuration before its removal has ended its read lease. */
    private long matchIndexOf(int holder) {
        Progress follower = followers.of(holder);
        return follower == null ? 0 : follower.matchIndex();
    }

    /** Whether a message that ends at the last index may grant a lease. The caller must hold the leader's lease. */
    boolean grant(Progress follower) {
        return node.members.isHolderInAll(follower.peer)
                && !follower.isLagging()
                && !follower.isDiskFull()
                && !follower.isProbing()
                && grants.grant(follower.peer, node.now, follower.stampReceivedNanos());
    }

    /** Returns the highest index that read leases allow to commit. Call it only once no earlier leader's lease can be valid. */
    long committable(long majorityIndex) {
        if (!grants.isEmpty()) {
            Configuration newest = node.configuration();
            grants.forgetFormerHolders(
                    node.now,
                    newest::isHolder,
                    holder -> matchIndexOf(holder) >= newest.position().index());
        }
        return grants.committable(node.now, majorityIndex, node.commitIndex(), this::onSuspended);
    }

    private void onSuspended(int holder) {
        node.event(Event.Kind.HOLDER_SUSPENDED, holder, node.term());
    }

    ReadGrants grants() {
        return grants;
    }
}
