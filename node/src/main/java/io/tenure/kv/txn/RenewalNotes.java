package io.tenure.kv.txn;

import com.google.protobuf.ByteString;
import io.tenure.protocol.MapKey;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/**
 * One leader's notes of when it has last renewed each kept key (docs/internals/renewals.md). A kept key without a note
 * counts as renewed just now, so losing a note can only delay an expiry. Confined to the Raft agent's thread.
 */
public final class RenewalNotes {
    /** The memory of a note and its places in the two collections, apart from the key's bytes. */
    static final int NOTE_BYTES = 192;

    /** Only {@link #renewedMillis} decides whether the key expires. {@link #dueMillis} says when to look at it. */
    private static final class Note {
        final MapKey key;
        final long number;
        long renewedMillis;
        long dueMillis;

        Note(MapKey key, long number) {
            this.key = key;
            this.number = number;
        }
    }

    private final TreeSet<Note> byDue = new TreeSet<>(
            Comparator.<Note>comparingLong(note -> note.dueMillis).thenComparingLong(note -> note.number));
    private final LongSupplier nowMillis;
    private final long bytesMax;
    private Map<MapKey, Note> byKey = new HashMap<>();
    private long bytes;
    private long numbers;

    /** {@code nowMillis} supplies the cluster time, rounded up. */
    public RenewalNotes(LongSupplier nowMillis, long bytesMax) {
        this.nowMillis = nowMillis;
        this.bytesMax = bytesMax;
    }

    public boolean has(ByteString key) {
        return byKey.containsKey(MapKey.of(key));
    }

    /** One transaction may exceed the limit, because its notes are added after all its steps have asked. */
    boolean hasRoomFor(ByteString key) {
        return bytes < bytesMax || has(key);
    }

    long renewedMillis(ByteString key) {
        Note note = byKey.get(MapKey.of(key));
        return note == null ? nowMillis.getAsLong() : note.renewedMillis;
    }

    /** The key is looked at again after {@code ttlMillis}, so that must not exceed the TTL in the log. */
    void onRenewed(ByteString key, long millis, long ttlMillis) {
        MapKey mapKey = MapKey.of(key);
        Note note = byKey.get(mapKey);
        if (note == null) {
            note = new Note(mapKey, numbers++);
            byKey.put(note.key, note);
            bytes += NOTE_BYTES + key.size();
        }
        note.renewedMillis = Math.max(note.renewedMillis, millis);
        schedule(note, millis + ttlMillis);
    }

    /** Returns when the first key may expire, or {@link Long#MAX_VALUE}. */
    public long firstDueMillis() {
        return byDue.isEmpty() ? Long.MAX_VALUE : byDue.first().dueMillis;
    }

    /** Returns keys that may have expired. Each is returned again until it is postponed or forgotten. */
    public List<ByteString> due(long millis, int countMax) {
        return byDue.stream()
                .takeWhile(note -> note.dueMillis <= millis)
                .limit(countMax)
                .map(note -> note.key.bytes())
                .toList();
    }

    public void postpone(ByteString key, long dueMillis) {
        schedule(byKey.get(MapKey.of(key)), dueMillis);
    }

    private void schedule(Note note, long dueMillis) {
        byDue.remove(note);
        note.dueMillis = dueMillis;
        byDue.add(note);
    }

    public void forget(ByteString key) {
        byDue.remove(byKey.remove(MapKey.of(key)));
        bytes -= NOTE_BYTES + key.size();
    }

    public void clear() {
        byKey = new HashMap<>();
        byDue.clear();
        bytes = 0;
    }
}
