package io.tenure.replica.history;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.KeyValueView;
import io.tenure.storage.entry.LineParser;
import java.util.Arrays;

/** A key range that can shrink, and that tests keys where they are, without a copy. */
final class KeyFilter {
    private byte[] start;
    /** The exclusive end of the key range, or null if it is unbounded. */
    private byte[] end;

    KeyFilter(KeySpan span) {
        start = span.getStart().toByteArray();
        end = span.hasEnd() ? span.getEnd().toByteArray() : null;
    }

    KeySpan span() {
        KeySpan.Builder span = KeySpan.newBuilder().setStart(ByteString.copyFrom(start));
        return (end == null ? span : span.setEnd(ByteString.copyFrom(end))).build();
    }

    void endBefore(byte[] key) {
        end = key;
    }

    void startAfter(byte[] key) {
        start = Arrays.copyOf(key, key.length + 1);
    }

    /** Whether the range has the key of the parser's current change. */
    boolean contains(LineParser change) {
        KeyValueView view = change.view();
        return contains(view.bytes, view.keyStart, view.keyEnd);
    }

    boolean contains(byte[] keyValue) {
        return contains(keyValue, KeyValue.keyStart(), KeyValue.valueStart(keyValue));
    }

    private boolean contains(byte[] bytes, int from, int to) {
        return Arrays.compareUnsigned(bytes, from, to, start, 0, start.length) >= 0
                && (end == null || Arrays.compareUnsigned(bytes, from, to, end, 0, end.length) < 0);
    }

    boolean endsBefore(byte[] keyValue) {
        return end != null && KeyValue.compareKey(keyValue, end, 0, end.length) >= 0;
    }
}
