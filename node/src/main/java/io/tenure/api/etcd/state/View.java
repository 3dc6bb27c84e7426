package io.tenure.api.etcd.state;

import io.tenure.kv.store.RangeAt;
import io.tenure.kv.store.RingSearch;
import io.tenure.kv.store.StateMachine;
import io.tenure.kv.store.UnfinishedDeletions;
import io.tenure.model.request.KeyInterval;
import io.tenure.protocol.HiddenKeys;
import io.tenure.protocol.LeaseKeys;
import io.tenure.stage.TurnBudget;
import io.tenure.storage.entry.KeyValue;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The keys at an applied revision. Reading throws {@code Versions.GoneException} once the ring no longer reaches it.
 *
 * @param seesNext the keys that are read at the following revision, because their transaction has written them
 */
public record View(StateMachine store, long revision, Predicate<byte[]> seesNext) {
    /** As in etcd, so that the first compaction may name revision 0. */
    static final long NEVER_COMPACTED = -1;

    private static final byte[] COMPACTED_KEY = HiddenKeys.COMPACTED.toByteArray();

    public View(StateMachine store, long revision) {
        this(store, revision, RangeAt.EXACT);
    }

    /** Returns a key's record, or null if it is absent. */
    public byte[] find(byte[] key, boolean withValue) {
        return RangeAt.find(store, key, revision, seesNext, withValue);
    }

    /** Returns the work of looking at the changes since this revision, or enough of it to have its time measured. */
    public long searchBytes() {
        long changeCount = store.versions().end() - store.versions().positionAfter(revision);
        return Math.min(changeCount * RingSearch.COMPARISON_BYTES, TurnBudget.STEP_BYTES);
    }

    /** Returns the record of a lease, even if it has ended, or null. */
    public byte[] findLease(long id) {
        return find(LeaseKeys.of(id).toByteArray(), true);
    }

    /** Returns the granted TTL in such a record, or 0 if the lease is absent or has ended. */
    public static long ttlMillisOf(byte[] lease) {
        return lease == null ? 0 : LeaseKeys.ttlMillisIn(Records.value(lease));
    }

    /** Returns what is partly deleted at this revision. */
    public UnfinishedDeletions deletions() {
        return store.deletions().at(revision);
    }

    /** Whether a read of these keys must wait for the end of a deletion. */
    public boolean holdsBack(Supplier<Stream<KeyInterval>> keys) {
        return deletions().holdsBackAny(keys, key -> find(key, false));
    }

    /** Returns the record of the last compaction, or null. */
    public byte[] findCompaction() {
        return find(COMPACTED_KEY, true);
    }

    public static long revisionOf(byte[] compaction) {
        return compaction == null ? NEVER_COMPACTED : Long.parseLong(KeyValue.value(compaction));
    }

    long compactedRevision() {
        return revisionOf(findCompaction());
    }
}
