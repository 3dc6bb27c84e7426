package io.tenure.raft;

import io.tenure.raft.lease.ReadGrants;
import java.util.SortedSet;
import java.util.TreeSet;

/** Decides, from the configuration, which followers get a read lease, and which may still have one from an earlier leader. */
final class ReadHolders {
    private final NodeState node;
    private final Followers followers;
    private final ReadGrants grants;

    ReadHolders(NodeState node, Followers followers) {
        this.node = node;
        this.followers = followers;
        // Until the newest configuration is committed, a follower may still use a read lease under the previous one.
        SortedSet<Integer> presumed = new TreeSet<>();
        node.members.inForce().forEach(each -> presumed.addAll(each.idsOf(member -> each.isHolder(member.id()))));
        presumed.remove(node.self());
        grants = new ReadGrants(node.parameters.clockDrift(), node.now, presumed, this::matchIndexOf);
    }

    /** Returns the follower's match index, or 0 if it was removed, in which case its read lease has already ended. */
    private long matchIndexOf(int holder) {
        Progress follower = followers.of(holder);
        return follower == null ? 0 : follower.matchIndex();
    }

    /** Returns whether a read lease was granted. Call it only under a leader lease, for a message that ends at the log's last index. */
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

    /** Returns the highest index up to {@code index} that read leases allow to offer to this follower. */
    long offerable(int recipient, long index) {
        return grants.offerable(node.now, recipient, index, node.commitIndex());
    }

    private void onSuspended(int holder) {
        node.event(Event.Kind.HOLDER_SUSPENDED, holder, node.term());
    }

    ReadGrants grants() {
        return grants;
    }
}
