package io.tenure.client;

import com.google.protobuf.ByteString;
import io.tenure.protocol.Limits;
import io.tenure.protocol.Messages;
import io.tenure.protocol.Spans;
import io.tenure.protocol.proto.KeySpan;

/**
 * A range of keys to scan, watch or delete. Keys are ordered as unsigned bytes, which for text is the order of code
 * points. It is immutable.
 *
 * <p>The factory methods throw {@link InvalidRequestException} if a bound is longer than the maximum key size allows,
 * or if the end is before the start.
 */
public final class KeyRange {
    final KeySpan wire;

    KeyRange(KeySpan wire) {
        this.wire = wire;
    }

    /** Returns the range of all keys. */
    public static KeyRange all() {
        return of(ByteString.EMPTY, null);
    }

    /** Returns the range that contains only this key. */
    public static KeyRange key(String key) {
        return ofKey(Utf8.encode("key", key));
    }

    /** Like {@link #key(String)}, for binary data. */
    public static KeyRange key(byte[] key) {
        return ofKey(Utf8.copy("key", key));
    }

    /** Returns the range of the keys that start with this prefix. */
    public static KeyRange prefix(String prefix) {
        return ofPrefix(Utf8.encode("prefix", prefix));
    }

    /** Like {@link #prefix(String)}, for binary data. */
    public static KeyRange prefix(byte[] prefix) {
        return ofPrefix(Utf8.copy("prefix", prefix));
    }

    /** Returns the range from {@code start}, inclusive, to the last key. */
    public static KeyRange from(String start) {
        return of(Utf8.encode("start", start), null);
    }

    /** Like {@link #from(String)}, for binary data. */
    public static KeyRange from(byte[] start) {
        return of(Utf8.copy("start", start), null);
    }

    /** Returns the range from {@code start}, inclusive, to {@code end}, exclusive. */
    public static KeyRange between(String start, String end) {
        return of(Utf8.encode("start", start), Utf8.encode("end", end));
    }

    /** Like {@link #between(String, String)}, for binary data. */
    public static KeyRange between(byte[] start, byte[] end) {
        return of(Utf8.copy("start", start), Utf8.copy("end", end));
    }

    private static KeyRange ofKey(ByteString key) {
        return of(key, Spans.behind(key));
    }

    private static KeyRange ofPrefix(ByteString prefix) {
        KeySpan span = Spans.ofPrefix(prefix);
        return of(prefix, span.hasEnd() ? span.getEnd() : null);
    }

    private static KeyRange of(ByteString start, ByteString end) {
        String wrong =
                Limits.tooLong("bound", Math.max(start.size(), end == null ? 0 : end.size()), Limits.BOUND_BYTES_MAX);
        if (end != null && ByteString.unsignedLexicographicalComparator().compare(start, end) > 0) {
            wrong = "the range ends before it starts; give the lower key first, even for a reverse scan";
        }
        if (wrong != null) {
            throw new InvalidRequestException(wrong, -1, -1);
        }
        KeySpan.Builder span = KeySpan.newBuilder().setStart(start);
        return new KeyRange((end == null ? span : span.setEnd(end)).build());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof KeyRange that && wire.equals(that.wire);
    }

    @Override
    public int hashCode() {
        return Messages.hash(wire);
    }

    @Override
    public String toString() {
        return "keys from '" + wire.getStart().toStringUtf8()
                + (wire.hasEnd() ? "' before '" + wire.getEnd().toStringUtf8() : "") + "'";
    }
}
