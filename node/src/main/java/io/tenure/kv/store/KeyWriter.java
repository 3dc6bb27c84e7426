package io.tenure.kv.store;

import io.tenure.model.snapshot.StorageFormat;
import io.tenure.storage.entry.KeptTtl;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.KeyValueView;
import io.tenure.storage.entry.LineParser;
import java.util.Arrays;

/**
 * Changes one key at a time for the {@link StateMachine}, and keeps its table, its indexes and the ring of changes in
 * step. A method that returns a number returns how many bytes it has copied. Confined to the writer's thread.
 */
final class KeyWriter implements KeyTable.Overwrite {
    /** From this size on, finding a replaced value in the ring costs less than a copy that the GC must move. */
    private static final int SHARED_BYTES_MIN = 1 << 10;

    private final KeyTable values;
    private final Versions versions;
    private final SortedKeys keys;
    private final ExpiryIndex deadlines;
    private final SettledKeys settled;
    private final EscapeSample escapes;

    private final KeyValueView given = new KeyValueView();
    private final RecordNumbers numbers = new RecordNumbers();
    private StorageFormat format = StorageFormat.OLDEST;

    /** The revision of the entry that is being applied. */
    private long revision;
    /** Whether a leader has made that entry by itself, and not for a client. */
    private boolean isEntryOfLeader;

    // These describe the record that the current SET replaces. The copy is made only for the ring.
    private long replacedLease;
    private long replacedDeadlineMillis;
    private byte[] replaced;

    KeyWriter(
            KeyTable values,
            Versions versions,
            SortedKeys keys,
            ExpiryIndex deadlines,
            SettledKeys settled,
            EscapeSample escapes) {
        this.values = values;
        this.versions = versions;
        this.keys = keys;
        this.deadlines = deadlines;
        this.settled = settled;
        this.escapes = escapes;
    }

    /** Sets the storage format, which decides whether a SET gives its key a revision and a version. */
    void use(StorageFormat next) {
        format = next;
        values.chargeCounts(next.isLatest());
    }

    void beginEntry(long index, boolean isOfLeader) {
        revision = format.revisionAt(index, index);
        isEntryOfLeader = isOfLeader;
    }

    /** The revision of the entry that is being applied. */
    long revision() {
        return revision;
    }

    /**
     * Adds a {@link KeyValue} of a snapshot, with the numbers that it has. Its key must be new, and the caller adds it
     * to the sorted keys.
     */
    void load(long keyHash, byte[] keyValue) {
        escapes.sample(given.of(keyValue));
        values.set(keyHash, keyValue);
        forgetReplaced();
        long deadlineMillis = KeyValue.deadlineMillis(keyValue);
        moveInIndexes(keyHash, keyValue, given.keyStart, given.keyEnd, deadlineMillis, KeyValue.lease(keyValue));
    }

    /** Sets a key from a {@link KeyValue} that stays unchanged. */
    void setCopyOf(long keyHash, byte[] keyValue) {
        set(keyHash, given.of(keyValue), KeyValue.deadlineMillis(keyValue), KeyValue.lease(keyValue));
    }

    /** Applies the SET that {@code line} has just parsed. */
    int set(long keyHash, LineParser line) {
        set(keyHash, line.view(), line.deadlineMillis(), line.lease());
        return line.valueLength() + (replaced == null ? 0 : replaced.length);
    }

    private void set(long keyHash, KeyValueView view, long deadlineMillis, long lease) {
        escapes.sample(view);
        if (!recordsChanges()) {
            store(keyHash, view, deadlineMillis, lease);
            return;
        }
        byte[] after = view.copy();
        synchronized (versions) {
            store(keyHash, view, deadlineMillis, lease);
            versions.add(revision, replaced, numbers.copyTo(after));
        }
    }

    private void store(long keyHash, KeyValueView view, long deadlineMillis, long lease) {
        forgetReplaced();
        if (!values.set(keyHash, view, numbers.of(revision, deadlineMillis, lease), this)) {
            keys.add(view.bytes, view.keyStart, view.keyEnd);
        }
        moveInIndexes(keyHash, view.bytes, view.keyStart, view.keyEnd, deadlineMillis, lease);
    }

    @Override
    public void before(byte[] slab, int offset, RecordNumbers next) {
        replacedLease = RecordNumbers.lease(slab, offset);
        replacedDeadlineMillis = RecordNumbers.deadlineMillis(slab, offset);
        if (format.isLatest()) {
            next.follow(slab, offset, format.revisionsIndex());
        }
        if (recordsChanges()) {
            replaced = Slabs.valueLength(slab, offset) < SHARED_BYTES_MIN
                    ? null
                    : versions.onlyResultOf(RecordNumbers.revision(slab, offset));
            if (replaced == null || KeyValue.deadlineMillis(replaced) != replacedDeadlineMillis) {
                replaced = withRevision(Slabs.keyValue(slab, offset), format);
            }
        }
    }

    private void forgetReplaced() {
        replacedLease = 0;
        replacedDeadlineMillis = ExpiryIndex.NONE;
        replaced = null;
    }

    int delete(long keyHash, byte[] key) {
        // Only the ring needs the old value.
        byte[] before =
                withRevision(recordsChanges() ? values.get(keyHash, key) : values.getStamped(keyHash, key), format);
        if (before == null) {
            return 0;
        }
        replacedLease = KeyValue.lease(before);
        replacedDeadlineMillis = KeyValue.deadlineMillis(before);
        synchronized (versions) {
            values.delete(keyHash, key);
            keys.remove(key);
            moveInIndexes(keyHash, key, 0, key.length, ExpiryIndex.NONE, 0);
            if (recordsChanges()) {
                versions.add(revision, before, null);
            }
        }
        return before.length;
    }

    /** Changes only a key's expiry time, which makes no version. A leader never logs that for an attached key. */
    int expire(long keyHash, byte[] key, long deadlineMillis) {
        byte[] found = values.get(keyHash, key);
        if (found == null || KeyValue.lease(found) != 0) {
            return 0;
        }
        long deadlineBefore = KeyValue.deadlineMillis(found);
        boolean settles = isEntryOfLeader && KeptTtl.in(deadlineBefore) > 0;
        versions.onNewExpiry(found, revision);
        values.set(keyHash, KeyValue.stamp(found, KeyValue.revision(found), deadlineMillis));
        moveInExpiryIndex(keyHash, key, 0, key.length, deadlineBefore, deadlineMillis);
        if (settles) {
            settled.add(keyHash);
        }
        return KeyValue.valueLength(found);
    }

    private boolean recordsChanges() {
        return format.isLatest() && versions.isOn();
    }

    /**
     * Gives a copy of a record from before keys had revisions the one that all nodes report for it. It accepts null.
     */
    static byte[] withRevision(byte[] found, StorageFormat format) {
        boolean isFromBefore = found != null && KeyValue.revision(found) == 0;
        return isFromBefore ? KeyValue.stamp(found, format.revisionsIndex(), KeyValue.deadlineMillis(found)) : found;
    }

    /** Moves a key from the replaced record's lease and expiry time to these. */
    private void moveInIndexes(long keyHash, byte[] bytes, int keyStart, int keyEnd, long deadlineMillis, long lease) {
        if (replacedLease != lease) {
            keys.move(Arrays.copyOfRange(bytes, keyStart, keyEnd), replacedLease, lease);
        }
        // An attached key never expires by itself. The entry that deletes its lease deletes it too.
        long fromMillis = replacedLease == 0 ? replacedDeadlineMillis : ExpiryIndex.NONE;
        long toMillis = lease == 0 ? deadlineMillis : ExpiryIndex.NONE;
        moveInExpiryIndex(keyHash, bytes, keyStart, keyEnd, fromMillis, toMillis);
    }

    /** Overwriting a key without changing its expiry time seldom touches the index. */
    private void moveInExpiryIndex(
            long keyHash, byte[] bytes, int keyStart, int keyEnd, long fromMillis, long toMillis) {
        if (fromMillis != ExpiryIndex.NONE) {
            settled.remove(keyHash);
        }
        if (fromMillis != toMillis || deadlines.hasSeen(toMillis)) {
            deadlines.move(Arrays.copyOfRange(bytes, keyStart, keyEnd), fromMillis, toMillis);
        }
    }
}
