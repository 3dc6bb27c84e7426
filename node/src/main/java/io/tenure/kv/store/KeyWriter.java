package io.tenure.kv.store;

import io.tenure.storage.entry.KeptTtl;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.KeyValueSink;
import java.util.Arrays;
import java.util.function.UnaryOperator;

/**
 * Changes one key at a time for the {@link StateMachine}, and keeps its table, its indexes and the ring of changes in
 * step. A method that returns a number returns how many bytes it has copied. Confined to the writer's thread.
 */
final class KeyWriter implements KeyValueSink {
    private final KeyTable values;
    private final Versions versions;
    private final SortedKeys keys;
    private final ExpiryIndex deadlines;
    private final SettledKeys settled;
    private final EscapeSample escapes;

    /** Gives a record of storage format 1 the revision that all nodes report for it. It accepts null. */
    private final UnaryOperator<byte[]> withRevision;

    private boolean countsVersions;
    private boolean hasDeleted;

    /** The revision of the entry that is being applied. */
    private long revision;
    /** Whether a leader has made that entry by itself, and not for a client. */
    private boolean isEntryOfLeader;

    KeyWriter(
            KeyTable values,
            Versions versions,
            SortedKeys keys,
            ExpiryIndex deadlines,
            SettledKeys settled,
            EscapeSample escapes,
            UnaryOperator<byte[]> withRevision) {
        this.values = values;
        this.versions = versions;
        this.keys = keys;
        this.deadlines = deadlines;
        this.settled = settled;
        this.escapes = escapes;
        this.withRevision = withRevision;
    }

    /** Sets whether each SET adds a version, as it does from storage format 6 on. */
    void countVersions(boolean counts) {
        countsVersions = counts;
        values.chargeCounts(counts);
    }

    boolean countsVersions() {
        return countsVersions;
    }

    /** Whether it has ever deleted a key. */
    boolean hasDeleted() {
        return hasDeleted;
    }

    void beginEntry(long entryRevision, boolean isOfLeader) {
        revision = entryRevision;
        isEntryOfLeader = isOfLeader;
    }

    /** Adds a {@link KeyValue} of a snapshot, with the numbers that it has. Its key must be new. */
    void load(long keyHash, byte[] keyValue) {
        sampleEscapes(keyValue);
        replace(keyHash, null, keyValue);
    }

    /** Sets a key in any storage format, from a {@link KeyValue} that stays unchanged. */
    void setCopyOf(long keyHash, byte[] keyValue) {
        if (countsVersions) {
            setNextVersion(keyHash, keyValue.clone());
        } else {
            int keyEnd = KeyValue.valueStart(keyValue);
            long deadlineMillis = KeyValue.deadlineMillis(keyValue);
            set(keyHash, keyValue, KeyValue.keyStart(), keyEnd, keyEnd, keyValue.length, deadlineMillis);
        }
    }

    /** Sets a key in storage format 6. The ring keeps the array, so the caller must not use it again. */
    int setNextVersion(long keyHash, byte[] after) {
        sampleEscapes(after);
        byte[] before = findBeforeChange(keyHash, KeyValue.keyBytes(after));
        KeyValue.stamp(after, revision, KeyValue.deadlineMillis(after));
        if (before != null) {
            KeyValue.count(after, KeyValue.createRevision(before), KeyValue.version(before) + 1);
        }
        synchronized (versions) {
            replace(keyHash, before, after);
            return KeyValue.valueLength(after) + addToRing(keyHash, before, after);
        }
    }

    int delete(long keyHash, byte[] key) {
        byte[] before = findBeforeChange(keyHash, key);
        if (before == null) {
            return 0;
        }
        hasDeleted = true;
        synchronized (versions) {
            values.delete(keyHash, key);
            keys.remove(key);
            moveInIndexes(keyHash, before, null);
            return addToRing(keyHash, before, null);
        }
    }

    /** Changes only a key's expiry time, which makes no version. A leader never logs that for an attached key. */
    int expire(long keyHash, byte[] key, long deadlineMillis) {
        byte[] found = values.get(keyHash, key);
        if (found == null || KeyValue.lease(found) != 0) {
            return 0;
        }
        boolean settles = isEntryOfLeader && KeptTtl.in(KeyValue.deadlineMillis(found)) > 0;
        long deadlineBefore = values.set(keyHash, KeyValue.stamp(found, KeyValue.revision(found), deadlineMillis));
        moveInExpiryIndex(keyHash, key, 0, key.length, deadlineBefore, deadlineMillis);
        if (settles) {
            settled.add(keyHash);
        }
        return KeyValue.valueLength(found);
    }

    private boolean recordsChanges() {
        return countsVersions && versions.isOn();
    }

    /** Only the ring needs the old value. */
    private byte[] findBeforeChange(long keyHash, byte[] key) {
        return withRevision.apply(recordsChanges() ? values.get(keyHash, key) : values.getStamped(keyHash, key));
    }

    private int addToRing(long keyHash, byte[] before, byte[] after) {
        return recordsChanges() ? (int) versions.add(revision, keyHash, before, after) : 0;
    }

    /** Sets a key before storage format 6, without copying it first. */
    @Override
    public void set(
            long keyHash, byte[] bytes, int keyStart, int keyEnd, int valueStart, int valueEnd, long deadlineMillis) {
        escapes.onKey(bytes, keyStart, keyEnd);
        escapes.onValue(bytes, valueStart, valueEnd);
        long before = values.set(keyHash, bytes, keyStart, keyEnd, valueStart, valueEnd, revision, deadlineMillis);
        if (before == KeyTable.ABSENT) {
            keys.add(bytes, keyStart, keyEnd);
        }
        moveInExpiryIndex(
                keyHash,
                bytes,
                keyStart,
                keyEnd,
                before == KeyTable.ABSENT ? ExpiryIndex.NONE : before,
                deadlineMillis);
    }

    /** Stores a record in place of another one, which is null if the key is new. */
    private void replace(long keyHash, byte[] before, byte[] after) {
        values.set(keyHash, after);
        if (before == null) {
            keys.add(after, KeyValue.keyStart(), KeyValue.valueStart(after));
        }
        moveInIndexes(keyHash, before, after);
    }

    /** Updates the indexes of leases and of expiry times. One of the records may be null. */
    private void moveInIndexes(long keyHash, byte[] before, byte[] after) {
        byte[] record = after == null ? before : after;
        if (leaseOf(before) != leaseOf(after)) {
            keys.move(KeyValue.keyBytes(record), leaseOf(before), leaseOf(after));
        }
        int keyEnd = KeyValue.valueStart(record);
        moveInExpiryIndex(keyHash, record, KeyValue.keyStart(), keyEnd, ownDeadline(before), ownDeadline(after));
    }

    private static long leaseOf(byte[] record) {
        return record == null ? 0 : KeyValue.lease(record);
    }

    /** An attached key never expires by itself. The entry that deletes its lease deletes it too. */
    private static long ownDeadline(byte[] record) {
        return record == null || KeyValue.lease(record) != 0 ? ExpiryIndex.NONE : KeyValue.deadlineMillis(record);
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

    private void sampleEscapes(byte[] keyValue) {
        escapes.onKey(keyValue, KeyValue.keyStart(), KeyValue.valueStart(keyValue));
        escapes.onValue(keyValue, KeyValue.valueStart(keyValue), keyValue.length);
    }
}
