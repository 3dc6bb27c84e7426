package io.tenure.kv.store;

import io.tenure.model.snapshot.StorageFormat;
import io.tenure.storage.entry.KeptTtl;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.KeyValueSink;
import io.tenure.storage.entry.LineParser;
import java.util.Arrays;

/**
 * Changes one key at a time for the {@link StateMachine}, and keeps its table, its indexes and the ring of changes in
 * step. A method that returns a number returns how many bytes it has copied. Confined to the writer's thread.
 */
final class KeyWriter implements KeyValueSink, KeyTable.Overwrite {
    private final KeyTable values;
    private final Versions versions;
    private final SortedKeys keys;
    private final ExpiryIndex deadlines;
    private final SettledKeys settled;
    private final EscapeSample escapes;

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

    /** Adds a {@link KeyValue} of a snapshot, with the numbers that it has. Its key must be new. */
    void load(long keyHash, byte[] keyValue) {
        int keyEnd = KeyValue.valueStart(keyValue);
        escapes.sample(keyValue, KeyValue.keyStart(), keyEnd, keyEnd, keyValue.length);
        values.set(keyHash, keyValue);
        keys.add(keyValue, KeyValue.keyStart(), keyEnd);
        forgetReplaced();
        moveInIndexes(
                keyHash,
                keyValue,
                KeyValue.keyStart(),
                keyEnd,
                KeyValue.deadlineMillis(keyValue),
                KeyValue.lease(keyValue));
    }

    /** Sets a key from a {@link KeyValue} that stays unchanged. */
    void setCopyOf(long keyHash, byte[] keyValue) {
        int keyEnd = KeyValue.valueStart(keyValue);
        set(
                keyHash,
                keyValue,
                KeyValue.keyStart(),
                keyEnd,
                keyEnd,
                keyValue.length,
                KeyValue.deadlineMillis(keyValue),
                KeyValue.lease(keyValue));
    }

    /** Applies the SET that {@code line} has just parsed. */
    int set(long keyHash, LineParser line) {
        line.giveKeyValue(keyHash, this);
        return line.valueLength() + (replaced == null ? 0 : replaced.length);
    }

    @Override
    public void set(
            long keyHash,
            byte[] bytes,
            int keyStart,
            int keyEnd,
            int valueStart,
            int valueEnd,
            long deadlineMillis,
            long lease) {
        escapes.sample(bytes, keyStart, keyEnd, valueStart, valueEnd);
        int valueLength = valueEnd - valueStart;
        if (!recordsChanges()) {
            store(keyHash, bytes, keyStart, keyEnd, valueStart, valueEnd, deadlineMillis, lease);
            return;
        }
        byte[] after = KeyValue.allocate(keyEnd - keyStart, valueLength);
        System.arraycopy(bytes, keyStart, after, KeyValue.keyStart(), keyEnd - keyStart);
        System.arraycopy(bytes, valueStart, after, KeyValue.valueStart(after), valueLength);
        synchronized (versions) {
            store(keyHash, bytes, keyStart, keyEnd, valueStart, valueEnd, deadlineMillis, lease);
            versions.add(revision, keyHash, replaced, numbers.copyTo(after));
        }
    }

    private void store(
            long keyHash,
            byte[] bytes,
            int keyStart,
            int keyEnd,
            int valueStart,
            int valueEnd,
            long deadlineMillis,
            long lease) {
        forgetReplaced();
        numbers.of(revision, deadlineMillis, lease);
        if (!values.set(keyHash, bytes, keyStart, keyEnd, valueStart, valueEnd, numbers, this)) {
            keys.add(bytes, keyStart, keyEnd);
        }
        moveInIndexes(keyHash, bytes, keyStart, keyEnd, deadlineMillis, lease);
    }

    @Override
    public void before(byte[] slab, int offset, RecordNumbers next) {
        replacedLease = RecordNumbers.lease(slab, offset);
        replacedDeadlineMillis = RecordNumbers.deadlineMillis(slab, offset);
        if (format.isLatest()) {
            next.follow(slab, offset, format.revisionsIndex());
        }
        if (recordsChanges()) {
            replaced = withRevision(Slabs.keyValue(slab, offset), format);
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
            return recordsChanges() ? (int) versions.add(revision, keyHash, before, null) : 0;
        }
    }

    /** Changes only a key's expiry time, which makes no version. A leader never logs that for an attached key. */
    int expire(long keyHash, byte[] key, long deadlineMillis) {
        byte[] found = values.get(keyHash, key);
        if (found == null || KeyValue.lease(found) != 0) {
            return 0;
        }
        long deadlineBefore = KeyValue.deadlineMillis(found);
        boolean settles = isEntryOfLeader && KeptTtl.in(deadlineBefore) > 0;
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
