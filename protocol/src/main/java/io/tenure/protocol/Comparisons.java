package io.tenure.protocol;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.Comparison;
import java.util.function.Supplier;

/** Evaluates etcd's comparisons. The leader and the etcd port share it, because they must take the same branch. */
public final class Comparisons {
    private Comparisons() {}

    /** Whether the comparison succeeds for an absent key, or for a range without keys. */
    public static boolean holdsForAbsent(Comparison test) {
        return test.getField() != Comparison.Field.VALUE && accepts(test, Long.compare(0, test.getNumber()));
    }

    /** Whether the comparison succeeds for a key that exists. The value is requested only if it is compared. */
    public static boolean holds(
            Comparison test, long version, long createRevision, long revision, long lease, Supplier<ByteString> value) {
        int order = switch (test.getField()) {
            case VERSION -> Long.compare(version, test.getNumber());
            case CREATE_REVISION -> Long.compare(createRevision, test.getNumber());
            case REVISION -> Long.compare(revision, test.getNumber());
            case LEASE -> Long.compare(lease, test.getNumber());
            case VALUE -> ByteString.unsignedLexicographicalComparator().compare(value.get(), test.getValue());
            case UNRECOGNIZED -> throw new IllegalArgumentException("a comparison of no field");
        };
        return accepts(test, order);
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
