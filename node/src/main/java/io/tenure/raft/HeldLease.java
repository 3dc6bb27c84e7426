package io.tenure.raft;

import io.tenure.raft.lease.KeyPrefixes;
import io.tenure.raft.lease.Lease;
import io.tenure.raft.lease.OfferedKeys;
import io.tenure.raft.lease.ReadLease;
import java.util.Set;

/** Decides, from the log and the configuration, when a follower may use its {@link ReadLease}, and for which keys. */
final class HeldLease {
    /**
     * The most bytes of uncommitted transactions that a read-lease holder parses, which it does whenever its log
     * changes.
     */
    private static final long PARSED_BYTES_MAX = 32 << 10;

    private final int self;
    private final ConfigurationLog members;
    private final Stamps stamps;
    private final ReadLease lease;
    private final RaftLog log;
    private final LimboKeys keys;

    /** Tracks the uncommitted entries under the read lease's prefixes; null until a read lease has prefixes. */
    private ConcerningEntries concerning;

    /** Caches the keys of uncommitted entries, with the commit index and last entry for which they were computed. */
    private Lease.Limbo limbo;

    private long limboCommitIndex;
    private EntryId limboLast;

    HeldLease(Parameters parameters, ConfigurationLog members, Stamps stamps, RaftLog log) {
        this.log = log;
        keys = new LimboKeys(log, parameters.limboKeysMax(), PARSED_BYTES_MAX);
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

    /**
     * Drops the read lease if the new configuration gives this node none, because commits will stop waiting for this
     * node.
     */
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

    /**
     * Returns the valid lease for readers. Once the commit index is applied, it covers those of its keys without an
     * uncommitted write.
     */
    Lease forReaders(long term, long commitIndex, EntryId last) {
        KeyPrefixes prefixes = members.newest().member(self).readLeasePrefixes();
        if (limboCommitIndex != commitIndex || !last.equals(limboLast)) {
            limbo = prefixes.isAll() ? keys.after(commitIndex) : keysUnder(prefixes, commitIndex);
            limboCommitIndex = commitIndex;
            limboLast = last;
        }
        return new Lease(term, 0, lease.startNanos(), lease.endNanos(), commitIndex, limbo, OfferedKeys.NONE, prefixes);
    }

    /** Returns the keys of the uncommitted entries that affect this node's read-lease prefixes. */
    private Lease.Limbo keysUnder(KeyPrefixes prefixes, long commitIndex) {
        if (concerning == null || !concerning.prefixes().equals(prefixes)) {
            concerning = new ConcerningEntries(log, prefixes);
        }
        Set<Long> indexes = concerning.after(commitIndex);
        return keys.of(indexes.size(), indexes.iterator()::next);
    }
}
