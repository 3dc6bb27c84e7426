package io.tenure.replica.history;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenure.gateway.KeySpans;
import io.tenure.kv.store.DeletionRecord;
import io.tenure.kv.store.EndedLease;
import io.tenure.model.request.KeyInterval;
import io.tenure.model.snapshot.StorageFormat;
import io.tenure.protocol.HiddenKeys;
import io.tenure.protocol.Limits;
import io.tenure.protocol.Spans;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyState;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.PastScanReply;
import io.tenure.protocol.proto.PastScanRequest;
import io.tenure.stage.HeapBytes;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.LineParser;
import io.tenure.storage.entry.Operation;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * As many of the first keys of a scan as fit in memory, while snapshot and log are replayed into it, or
 * {@link RecentPast} fills it. When it is too large, it drops the key that the scan would reach last, and its range
 * shrinks for good. So it is always complete within its range.
 */
final class Slice implements Pass.Target {
    /** The memory overhead of a key: its map node, and its array's header and padding. */
    private static final int KEY_OVERHEAD_BYTES = 64;

    static final KeyInterval DELETION_KEY = KeyInterval.ofKey(HiddenKeys.DELETION.toByteArray());

    private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

    /** The large deletion that is unfinished in the replayed state, or null. */
    DeletionRecord deletion;

    /** The leases that are partly deleted in that state, each with the first entry that is known to have ended it. */
    final Map<Long, Long> endedLeases = new HashMap<>();

    /** The keys that are kept. */
    private KeyInterval range;

    private final PastScanRequest first;
    private final StorageFormat format;
    private final long bytesMax;
    /** Each {@link KeyValue} maps to itself. */
    private final NavigableMap<byte[], byte[]> records = new TreeMap<>(KeyValue::compareKeys);

    private long bytes;
    private boolean hasShrunk;

    Slice(PastScanRequest first, StorageFormat format, long bytesMax) {
        this.format = format;
        this.first = first;
        this.bytesMax = bytesMax;
        this.range = KeySpans.intervalOf(first.getSpan());
    }

    long bytes() {
        return bytes;
    }

    @Override
    public KeyInterval range() {
        return range;
    }

    @Override
    public long lastRevision() {
        return first.getRevision();
    }

    @Override
    public void load(byte[] keyValue) {
        if (KeyValue.isIn(keyValue, DELETION_KEY)) {
            deletion = DeletionRecord.in(keyValue);
        } else if (EndedLease.isMarkedBy(keyValue)) {
            endedLeases.put(EndedLease.idIn(keyValue), KeyValue.revision(keyValue));
        }
        if (KeyValue.isIn(keyValue, range)) {
            put(keyValue);
        }
    }

    @Override
    public void apply(long index, LineParser line) {
        for (boolean more = line.hasChange(); more; more = line.nextChange()) {
            if (line.isChangeIn(DELETION_KEY) && line.change() != Operation.EXPIRE) {
                deletion = line.change() == Operation.SET ? DeletionRecord.in(line.keyValue()) : null;
            } else if (line.isChangeIn(EndedLease.LEASE_KEYS)) {
                byte[] lease = line.keyValue();
                if (line.change() == Operation.DEL) {
                    endedLeases.remove(EndedLease.idIn(lease));
                } else if (line.change() == Operation.SET && EndedLease.isMarkedBy(lease)) {
                    endedLeases.putIfAbsent(EndedLease.idIn(lease), index);
                }
            }
            if (line.isChangeIn(range)) {
                byte[] changed = line.keyValue();
                byte[] before = remove(changed);
                if (line.change() == Operation.SET) {
                    put(KeyValue.stamp(changed, index, line.deadlineMillis()));
                } else if (line.change() == Operation.EXPIRE && before != null) {
                    put(KeyValue.stamp(before, KeyValue.revision(before), line.deadlineMillis()));
                }
            }
        }
    }

    private void put(byte[] keyValue) {
        if (format.isLatestAt(first.getRevision()) && KeyValue.isInHiddenRange(keyValue)) {
            return;
        }
        records.put(keyValue, keyValue);
        bytes += HeapBytes.ofArray(keyValue.length) + KEY_OVERHEAD_BYTES;
        while (bytes > bytesMax && records.size() > 1) {
            hasShrunk = true;
            if (first.getReverse()) {
                range = new KeyInterval(KeyInterval.behind(KeyValue.keyBytes(remove(records.firstKey()))), range.end());
            } else {
                range = new KeyInterval(range.start(), KeyValue.keyBytes(remove(records.lastKey())));
            }
        }
    }

    private byte[] remove(byte[] keyValue) {
        byte[] removed = records.remove(keyValue);
        bytes -= removed == null ? 0 : HeapBytes.ofArray(removed.length) + KEY_OVERHEAD_BYTES;
        return removed;
    }

    /** Returns where a large deletion has begun of which the request would show a part, if there is one. */
    OptionalLong partialDeletionIndex(PastScanRequest request) {
        KeyInterval keys = KeySpans.intervalOf(request.getSpan());
        if (deletion != null && format.isLatestAt(request.getRevision()) && deletion.isPartialIn(keys)) {
            return OptionalLong.of(deletion.firstIndex());
        }
        return endedLeases.isEmpty()
                ? OptionalLong.empty()
                : records.values().stream()
                        .filter(record ->
                                KeyValue.isIn(record, keys) && endedLeases.containsKey(KeyValue.lease(record)))
                        .mapToLong(record -> endedLeases.get(KeyValue.lease(record)))
                        .findAny();
    }

    /** Whether the request belongs to the same scan, and its page begins within this slice. */
    boolean covers(PastScanRequest request) {
        if (request.getRevision() != first.getRevision() || request.getReverse() != first.getReverse()) {
            return false;
        }
        KeySpan span = request.getSpan();
        KeySpan whole = first.getSpan();
        if (span.equals(whole)) {
            return true;
        }
        if (request.getReverse()) {
            return span.getStart().equals(whole.getStart())
                    && span.hasEnd()
                    && (!whole.hasEnd() || ORDER.compare(span.getEnd(), whole.getEnd()) <= 0)
                    && ORDER.compare(span.getEnd(), ByteString.copyFrom(range.start())) > 0;
        }
        return span.hasEnd() == whole.hasEnd()
                && span.getEnd().equals(whole.getEnd())
                && range.contains(span.getStart().toByteArray());
    }

    /** Returns the page for a request that this slice {@link #covers}, once the replay is complete. */
    PastScanReply.Builder page(PastScanRequest request) {
        KeySpan.Builder rest = request.getSpan().toBuilder();
        PastScanReply.Builder page = PastScanReply.newBuilder();
        long pageBytes = 0;
        for (byte[] record : recordsOf(request)) {
            KeyState key = stateOf(record, request.getKeysOnly());
            pageBytes += key.getSerializedSize();
            if (page.getKeysCount() == request.getLimit()
                    || (pageBytes > Limits.PAGE_BYTES_MAX && page.getKeysCount() > 0)) {
                return page.setRest(
                        request.getReverse() ? rest.setEnd(Spans.behind(key.getKey())) : rest.setStart(key.getKey()));
            }
            page.addKeys(key);
        }

        return hasShrunk
                ? page.setRest(
                        request.getReverse()
                                ? rest.setEnd(ByteString.copyFrom(range.start()))
                                : rest.setStart(ByteString.copyFrom(range.end())))
                : page;
    }

    private Collection<byte[]> recordsOf(PastScanRequest request) {
        KeySpan span = request.getSpan();
        if (!request.getReverse()) {
            return records.tailMap(withoutValue(span.getStart()), true).values();
        }
        return (span.hasEnd() ? records.headMap(withoutValue(span.getEnd()), false) : records)
                .descendingMap()
                .values();
    }

    private KeyState stateOf(byte[] record, boolean isKeyOnly) {
        return KeyState.newBuilder()
                .setKey(UnsafeByteOperations.unsafeWrap(record, KeyValue.keyStart(), KeyValue.keyLength(record)))
                .setVersion(KeyVersion.newBuilder()
                        .setValue(UnsafeByteOperations.unsafeWrap(
                                record, KeyValue.valueStart(record), isKeyOnly ? 0 : KeyValue.valueLength(record)))
                        .setRevision(format.revisionAt(first.getRevision(), KeyValue.revision(record)))
                        .setDeadlineMillis(KeyValue.deadlineMillis(record))
                        .setLease(KeyValue.lease(record)))
                .build();
    }

    private static byte[] withoutValue(ByteString key) {
        return KeyValue.copyOf(key.toByteArray(), 0, key.size(), 0);
    }
}
