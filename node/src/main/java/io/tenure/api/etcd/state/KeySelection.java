package io.tenure.api.etcd.state;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenure.kv.store.DeletionRecord;
import io.tenure.model.request.KeyInterval;
import io.tenure.protocol.HiddenKeys;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.storage.entry.KeyValue;
import java.util.Arrays;

/** The keys that a request selects, from a start to an exclusive end. Its arrays must not be modified. */
public final class KeySelection implements Comparable<KeySelection> {
    private final byte[] start;
    private final byte[] end;

    private KeySelection(byte[] start, byte[] end) {
        this.start = start;
        this.end = end;
    }

    /** Translates a request's {@code key} and {@code range_end}. The result has no hidden keys. */
    public static KeySelection of(ByteString key, ByteString rangeEnd) {
        byte[] start = bound(key);
        if (rangeEnd.isEmpty()) {
            boolean canExist = start.length <= Limits.KEY_BYTES_MAX && !HiddenKeys.contains(start);
            return new KeySelection(start, canExist ? Arrays.copyOf(start, start.length + 1) : start);
        }
        return new KeySelection(start, HiddenKeys.visibleEnd(isUnbounded(rangeEnd) ? null : bound(rangeEnd)));
    }

    /** The prefix must not end with the byte 0xff. It may be hidden. */
    public static KeySelection ofPrefix(byte[] prefix) {
        byte[] end = prefix.clone();
        end[end.length - 1]++;
        return new KeySelection(prefix, end);
    }

    public static boolean isUnbounded(ByteString rangeEnd) {
        return rangeEnd.size() == 1 && rangeEnd.byteAt(0) == 0;
    }

    /** No key is long enough to tell a bound from its first bytes. */
    private static byte[] bound(ByteString bytes) {
        return bytes.substring(0, Math.min(bytes.size(), Limits.BOUND_BYTES_MAX))
                .toByteArray();
    }

    public byte[] start() {
        return start;
    }

    public byte[] end() {
        return end;
    }

    public KeySpan span() {
        return KeySpan.newBuilder()
                .setStart(UnsafeByteOperations.unsafeWrap(start))
                .setEnd(UnsafeByteOperations.unsafeWrap(end))
                .build();
    }

    public boolean isEmpty() {
        return Arrays.compareUnsigned(start, end) >= 0;
    }

    public boolean isOneKey() {
        return end.length == start.length + 1
                && end[start.length] == 0
                && Arrays.equals(start, 0, start.length, end, 0, start.length);
    }

    public boolean contains(byte[] key) {
        return contains(key, 0, key.length);
    }

    /** Whether some of these keys are in the range of a deletion, which may be null. */
    public boolean meets(DeletionRecord deletion) {
        return deletion != null && deletion.range().overlaps(new KeyInterval(start, end));
    }

    public boolean containsKeyOf(byte[] record) {
        return contains(record, KeyValue.keyStart(), KeyValue.valueStart(record));
    }

    private boolean contains(byte[] bytes, int from, int to) {
        return Arrays.compareUnsigned(bytes, from, to, start, 0, start.length) >= 0
                && Arrays.compareUnsigned(bytes, from, to, end, 0, end.length) < 0;
    }

    @Override
    public int compareTo(KeySelection other) {
        int order = Arrays.compareUnsigned(start, other.start);
        return order != 0 ? order : Arrays.compareUnsigned(end, other.end);
    }
}
