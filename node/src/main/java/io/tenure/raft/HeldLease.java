package io.tenure.raft;

import io.tenure.raft.lease.Lease;
import io.tenure.raft.lease.ReadLease;

/** Applies the log and the configuration to a follower's {@link ReadLease}: when it may be used, and which keys it does not cover. */
final class HeldLease {
    /** The limbo is found again whenever the log changes, so this is less than a new leader parses once. */
    private static final long PARSED_BYTES_MAX = 32 << 10;

    private final NodeState node;
    private final ReadLease lease;

    /** The limbo, and the commit index and end of the log that it was found for. */
    private Lease.Limbo limbo;

    private long limboCommitIndex;
    private EntryId limboLast;

    HeldLease(NodeState node) {
        this.node = node;
        lease = new ReadLease(node.parameters.clockDrift());
    }

    /** This node has taken a whole message with a grant. */
    void onGrant(long stamp) {
        if (node.configuration().isHolder(node.self()) && node.stamps.isRemembered(stamp)) {
            lease.onGrant(stamp, node.stamps.sentNanos(stamp));
        }
    }

    /** A leader stops waiting for a node that has acknowledged a configuration in which it is no holder. */
    void onConfigurationChanged() {
        if (!node.configuration().isHolder(node.self())) {
            drop();
        }
    }

    void drop() {
        lease.drop(node.stamps.last());
    }

    boolean isValid() {
        return lease.isValid(node.now);
    }

    /** The lease as readers may use it from now on, or null. It covers a key once all that is committed here has been applied. */
    Lease current() {
        if (!isValid()) {
            return null;
        }
        EntryId last = node.log.last();
        if (limboCommitIndex != node.commitIndex() || !last.equals(limboLast)) {
            limbo = node.limboOfUncommitted(PARSED_BYTES_MAX);
            limboCommitIndex = node.commitIndex();
            limboLast = last;
        }
        return new Lease(node.term(), 0, lease.endNanos(), node.commitIndex(), limbo);
    }
}
