package io.tenure.protocol;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.Comparison;

/** Evaluates etcd's comparisons. The leader and the etcd port share it, because they must take the same branch. */
public final class Comparisons {
    /**
     * The most bytes of stored values that one transaction may compare. That is more than a request can state, so only
     * ranges reach it, and enough for 1 KiB of each of their {@link Limits#ATOMIC_KEYS_MAX} keys.
     */
    public static final int VALUE_BYTES_MAX = 16 << 20;

    public static final String TOO_LARGE = "nothing was changed, because a transaction may compare at most "
            + (VALUE_BYTES_MAX >> 20) + " MiB of values. Compare revisions, or use smaller ranges";

    private Comparisons() {}

    /** Returns how many bytes at the start of a stored value decide the comparison. */
    public static int valueBytesOf(Comparison test) {
        return test.getField() == Comparison.Field.VALUE ? test.getValue().size() + 1 : 0;
    }

    /** Whether the comparison succeeds for an absent key, or for a range without keys. */
    public static boolean holdsForAbsent(Comparison test) {
        return test.getField() != Comparison.Field.VALUE && accepts(test, Long.compare(0, test.getNumber()));
    }

    /** Whether the comparison succeeds for a key that exists. It needs only {@link #valueBytesOf} the value. */
    public static boolean holds(
            Comparison test, long version, long createRevision, long revision, long lease, ByteString value) {
        int order = switch (test.getField()) {
            case VERSION -> Long.compare(version, test.getNumber());
            case CREATE_REVISION -> Long.compare(createRevision, test.getNumber());
            case REVISION -> Long.compare(revision, test.getNumber());
            case LEASE -> Long.compare(lease, test.getNumber());
            case VALUE -> compare(value, test.getValue());
            case UNRECOGNIZED -> throw new IllegalArgumentException("a comparison of no field");
        };
        return accepts(test, order);
    }

    /** Protobuf's own comparator reads one byte at a time. */
    private static int compare(ByteString a, ByteString b) {
        int at = a.asReadOnlyByteBuffer().mismatch(b.asReadOnlyByteBuffer());
        return at < 0 || at == Math.min(a.size(), b.size())
                ? Integer.compare(a.size(), b.size())
                : Byte.compareUnsigned(a.byteAt(at), b.byteAt(at));
    }

    /** Whether the comparison needs the version or the creation revision. */
    public static boolean needsCounts(Comparison test) {
        return test.getField() == Comparison.Field.VERSION || test.getField() == Comparison.Field.CREATE_REVISION;
    }

    private static boolean accepts(Comparison test, int order) {
        return switch (test.getOperator()) {
            case EQUAL -> order == 0;
            case GREATER -> order > 0;
            case LESS -> order < 0;
            case NOT_EQUAL -> order != 0;
            case UNRECOGNIZED -> throw new IllegalArgumentException("a comparison without an operator");
        };
    }
}
