package io.tenure.raft;

import io.tenure.raft.lease.Lease;
import io.tenure.raft.lease.ReadLease;
import java.util.function.Supplier;

/** Decides, from the log and the configuration, when a follower may use its {@link ReadLease}, and for which keys. */
final class HeldLease {
    private final int self;
    private final ConfigurationLog members;
    private final Stamps stamps;
    private final ReadLease lease;

    /** Caches the keys of uncommitted entries, with the commit index and last entry for which they were computed. */
    private Lease.Limbo limbo;

    private long limboCommitIndex;
    private EntryId limboLast;

    HeldLease(Parameters parameters, ConfigurationLog members, Stamps stamps) {
        this.self = parameters.nodeId();
        this.members = members;
        this.stamps = stamps;
        lease = new ReadLease(parameters.clockDrift());
    }

    /** Accepts a read lease. This node must have appended all entries of the message that granted it. */
    void onGrant(long stamp) {
        if (members.newest().isHolder(self) && stamps.isRemembered(stamp)) {
            lease.onGrant(stamp, stamps.sentNanos(stamp));
        }
    }

    /** Drops the read lease if the new configuration gives this node none, because commits will stop waiting for this node. */
    void onConfigurationChanged() {
        if (!members.newest().isHolder(self)) {
            drop();
        }
    }

    void drop() {
        lease.drop(stamps.last());
    }

    boolean isValid(long now) {
        return lease.isValid(now);
    }

    /** Returns the valid lease for readers. Once the commit index is applied, it covers all keys without an uncommitted write. */
    Lease forReaders(long term, long commitIndex, EntryId last, Supplier<Lease.Limbo> uncommittedKeys) {
        if (limboCommitIndex != commitIndex || !last.equals(limboLast)) {
            limbo = uncommittedKeys.get();
            limboCommitIndex = commitIndex;
            limboLast = last;
        }
        return new Lease(term, 0, lease.endNanos(), commitIndex, limbo);
    }
}
