package io.tenure.raft;

import io.tenure.raft.lease.Lease;
import io.tenure.raft.lease.ReadLease;
import java.util.function.Supplier;

/** Applies the log and the configuration to a follower's {@link ReadLease}: when it may be used, and which keys it does not cover. */
final class HeldLease {
    private final int self;
    private final ConfigurationLog members;
    private final Stamps stamps;
    private final ReadLease lease;

    /** The limbo, and the commit index and end of the log that it was found for. */
    private Lease.Limbo limbo;

    private long limboCommitIndex;
    private EntryId limboLast;

    HeldLease(Parameters parameters, ConfigurationLog members, Stamps stamps) {
        this.self = parameters.nodeId();
        this.members = members;
        this.stamps = stamps;
        lease = new ReadLease(parameters.clockDrift());
    }

    /** This node has taken a whole message with a grant. */
    void onGrant(long stamp) {
        if (members.newest().isHolder(self) && stamps.isRemembered(stamp)) {
            lease.onGrant(stamp, stamps.sentNanos(stamp));
        }
    }

    /** A leader stops waiting for a node that has acknowledged a configuration in which it is no holder. */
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

    /** The valid lease as readers may use it. It covers a key outside its limbo once all that is committed has been applied. */
    Lease forReaders(long term, long commitIndex, EntryId last, Supplier<Lease.Limbo> uncommittedKeys) {
        if (limboCommitIndex != commitIndex || !last.equals(limboLast)) {
            limbo = uncommittedKeys.get();
            limboCommitIndex = commitIndex;
            limboLast = last;
        }
        return new Lease(term, 0, lease.endNanos(), commitIndex, limbo);
    }
}
