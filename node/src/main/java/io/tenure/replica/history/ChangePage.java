package io.tenure.replica.history;

import io.tenure.kv.store.KeyChange;
import io.tenure.model.request.KeyInterval;
import io.tenure.model.snapshot.StorageFormat;
import io.tenure.stage.HeapBytes;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.KeyValueView;
import io.tenure.storage.entry.LineParser;
import io.tenure.storage.entry.Operation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The changes that watches need, while they are rebuilt from the files. A line of the log has no version, creation
 * revision or old value. So the wanted lines are first noted, and then a snapshot and the log are replayed for only
 * their keys. A page that outgrows its memory ends at an earlier revision.
 */
final class ChangePage implements Pass.Target {
    /** The memory of a key or a change apart from its records: its objects, and its place in a collection. */
    private static final int OVERHEAD_BYTES = 160;

    /** A key with a change on this page. */
    private static final class Tracked {
        final byte[] key;
        int changeCount;
        boolean needsOldValues;

        /** Its record at the replayed index, or null if it is absent there. */
        byte[] record;

        boolean lacksValue;

        Tracked(byte[] key) {
            this.key = key;
        }
    }

    /** A change that the replay has not reached. {@code bytes} is the size of its new record. */
    private record Noted(long index, Tracked key, boolean isDeletion, long bytes) {}

    private final StorageFormat format;
    private final long bytesMax;

    /** The tracked keys, by a record without a value. */
    private final NavigableMap<byte[], Tracked> keys = new TreeMap<>(KeyValue::compareKeys);

    private final Deque<Noted> noted = new ArrayDeque<>();
    private final Deque<KeyChange> rebuilt = new ArrayDeque<>();
    private long firstRevision;
    private long lastRevision;
    private long bytes;

    ChangePage(StorageFormat format, long bytesMax) {
        this.format = format;
        this.bytesMax = bytesMax;
    }

    long bytes() {
        return bytes;
    }

    /** Whether no further revision should be noted. The other half of the memory is for old records. */
    boolean isFull() {
        return bytes > bytesMax / 2;
    }

    /** Returns the revision of the first change, or 0 if there is none. */
    long firstRevision() {
        return firstRevision;
    }

    @Override
    public long lastRevision() {
        return lastRevision;
    }

    /** Notes the SET or DEL that the parser is at. */
    void note(long index, LineParser line, boolean needsOldValue) {
        byte[] key = keyOf(line);
        Tracked tracked = keys.computeIfAbsent(key, Tracked::new);
        bytes += tracked.changeCount++ == 0 ? OVERHEAD_BYTES + key.length : 0;
        tracked.needsOldValues |= needsOldValue;
        boolean isDeletion = line.change() == Operation.DEL;
        noted.add(new Noted(
                index,
                tracked,
                isDeletion,
                isDeletion ? 0 : HeapBytes.ofArray((long) key.length + line.valueLength())));
        bytes += OVERHEAD_BYTES + noted.getLast().bytes();
        firstRevision = firstRevision == 0 ? index : firstRevision;
    }

    /** All wanted changes up to this revision are noted. */
    void endAt(long revision) {
        lastRevision = revision;
    }

    private static byte[] keyOf(LineParser line) {
        KeyValueView view = line.view();
        return KeyValue.copyOf(view.bytes, view.keyStart, view.keyEnd - view.keyStart, 0);
    }

    @Override
    public KeyInterval range() {
        return new KeyInterval(
                KeyValue.keyBytes(keys.firstKey()), KeyInterval.behind(KeyValue.keyBytes(keys.lastKey())));
    }

    @Override
    public void load(byte[] keyValue) {
        Tracked tracked = keys.get(keyValue);
        if (tracked != null) {
            long revision = Math.max(KeyValue.revision(keyValue), format.revisionsIndex());
            store(tracked, KeyValue.stamp(keyValue, revision, KeyValue.deadlineMillis(keyValue)));
        }
    }

    @Override
    public void apply(long index, LineParser line) {
        for (boolean more = line.hasChange(); more && index <= lastRevision; more = line.nextChange()) {
            Tracked tracked = line.change() == Operation.EXPIRE ? null : keys.get(keyOf(line));
            if (tracked != null) {
                byte[] after = line.change() == Operation.DEL ? null : successor(tracked.record, index, line);
                if (!noted.isEmpty()
                        && noted.getFirst().index() == index
                        && noted.getFirst().key().equals(tracked)) {
                    rebuild(noted.removeFirst(), after);
                }
                store(tracked, after);
            }
        }
    }

    /** Returns the record that the applier has made of a SET. */
    private byte[] successor(byte[] before, long index, LineParser line) {
        byte[] after = KeyValue.stamp(line.keyValue(), Math.max(index, format.revisionsIndex()), line.deadlineMillis());
        return before == null || !format.isLatestAt(index)
                ? after
                : KeyValue.count(after, KeyValue.createRevision(before), KeyValue.version(before) + 1);
    }

    private void rebuild(Noted change, byte[] after) {
        Tracked key = change.key();
        bytes -= OVERHEAD_BYTES + change.bytes();
        // The deletion of an absent key is no event.
        if (key.record != null || after != null) {
            KeyChange.Known known = key.lacksValue ? KeyChange.Known.ALL_BUT_OLD_VALUE : KeyChange.Known.ALL;
            rebuilt.add(new KeyChange(change.index(), key.record, after, known));
            bytes += OVERHEAD_BYTES + rebuilt.getLast().bytes();
        }
        key.changeCount--;
    }

    private void store(Tracked key, byte[] record) {
        hold(key, record, key.needsOldValues);
        while (bytes > bytesMax && lastRevision > firstRevision) {
            dropLastRevision();
        }
        // Only a watch that needs this value is then compacted.
        hold(key, key.record, key.needsOldValues && bytes <= bytesMax && !key.lacksValue);
    }

    /** Replaces a key's record, and forgets the key once it has no change left to rebuild. */
    private void hold(Tracked key, byte[] record, boolean withValue) {
        bytes -= key.record == null ? 0 : HeapBytes.ofArray(key.record.length);
        boolean isNeeded = record != null && key.changeCount > 0;
        key.lacksValue = isNeeded && !withValue;
        key.record = !isNeeded ? null : withValue ? record : KeyValue.withoutValue(record);
        bytes += isNeeded ? HeapBytes.ofArray(key.record.length) : 0;
    }

    private void dropLastRevision() {
        long dropped = !noted.isEmpty()
                ? noted.getLast().index()
                : rebuilt.isEmpty() ? 0 : rebuilt.getLast().index();
        lastRevision = Math.max(firstRevision, dropped - 1);
        while (!noted.isEmpty() && noted.getLast().index() > lastRevision) {
            Noted change = noted.removeLast();
            bytes -= OVERHEAD_BYTES + change.bytes();
            if (--change.key().changeCount == 0) {
                hold(change.key(), null, false);
                keys.remove(change.key().key);
                bytes -= OVERHEAD_BYTES + change.key().key.length;
            }
        }
        while (!rebuilt.isEmpty() && rebuilt.getLast().index() > lastRevision) {
            bytes -= OVERHEAD_BYTES + rebuilt.removeLast().bytes();
        }
    }

    /** Returns the changes, after a complete replay or without any. */
    List<KeyChange> changes() {
        List<KeyChange> changes = new ArrayList<>(rebuilt);
        for (Noted change : noted) {
            byte[] key = change.key().key;
            changes.add(new KeyChange(change.index(), key, change.isDeletion() ? null : key, KeyChange.Known.NOTHING));
        }
        return changes;
    }

    /** Ends the page at an earlier revision. Nothing must have been replayed. */
    void cutAt(long revision) {
        noted.removeIf(change -> change.index() > revision);
        lastRevision = Math.min(lastRevision, revision);
    }
}
