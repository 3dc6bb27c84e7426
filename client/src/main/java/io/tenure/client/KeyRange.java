package io.tenure.client;

import com.google.protobuf.ByteString;
import io.tenure.protocol.Limits;
import io.tenure.protocol.Messages;
import io.tenure.protocol.Spans;
import io.tenure.protocol.proto.KeySpan;

/**
 * Keys to scan or to watch. Their order is that of unsigned bytes, which for text is that of code points. Immutable. A bound that is
 * longer than any key, or an end before the start, is refused by {@link InvalidRequestException}.
 */
public final class KeyRange {
    final KeySpan wire;

    KeyRange(KeySpan wire) {
        this.wire = wire;
    }

    /** Every key. */
    public static KeyRange all() {
        return of(ByteString.EMPTY, null);
    }

    /** This key alone. */
    public static KeyRange key(String key) {
        return ofKey(Utf8.encode("key", key));
    }

    /** The same, of any bytes. */
    public static KeyRange key(byte[] key) {
        return ofKey(Utf8.copy("key", key));
    }

    /** The keys that begin so. */
    public static KeyRange prefix(String prefix) {
        return ofPrefix(Utf8.encode("prefix", prefix));
    }

    /** The same, of any bytes. */
    public static KeyRange prefix(byte[] prefix) {
        return ofPrefix(Utf8.copy("prefix", prefix));
    }

    /** {@code start} and all keys behind it. */
    public static KeyRange from(String start) {
        return of(Utf8.encode("start", start), null);
    }

    /** The same, of any bytes. */
    public static KeyRange from(byte[] start) {
        return of(Utf8.copy("start", start), null);
    }

    /** From {@code start} up to, but without, {@code end}. */
    public static KeyRange between(String start, String end) {
        return of(Utf8.encode("start", start), Utf8.encode("end", end));
    }

    /** The same, of any bytes. */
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
            wrong = "the range ends before it starts; the lower key comes first, also for a scan in reverse";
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
