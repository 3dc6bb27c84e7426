package io.tenure.client;

import com.google.protobuf.InvalidProtocolBufferException;
import io.tenure.protocol.HiddenKeys;
import io.tenure.protocol.Messages;
import io.tenure.protocol.proto.Comparison;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import java.io.InvalidObjectException;
import java.io.ObjectStreamException;
import java.io.Serializable;
import java.util.List;

/**
 * A list of steps that run atomically if all conditions succeed, such as {@code Transaction.when(hasRevision("a",
 * 7)).then(delete("a"), set("b", "1"))}. Run it with {@link TenureClient#execute}. It is immutable.
 *
 * <p>A transaction can have up to 20,000 steps and 20,000 conditions, and can change 10,000 keys. The keys and values
 * that it writes can total the maximum size of one key and one value.
 */
public final class Transaction implements Serializable {
    private static final long serialVersionUID = 1L;

    final transient TransactionRequest wire;

    Transaction(TransactionRequest wire) {
        this.wire = wire;
    }

    /** Equals {@code when(condition).then(step)}, without allocating the intermediate transaction. */
    static Transaction conditional(Condition condition, Step step) {
        return new Transaction(TransactionRequest.newBuilder()
                .addConditions(condition.wire)
                .addSteps(step.wire)
                .build());
    }

    /** Returns a transaction with these steps and no conditions. */
    public static Transaction of(Step... steps) {
        return when(List.of()).then(steps);
    }

    /** Returns a transaction with these steps and no conditions. */
    public static Transaction of(List<Step> steps) {
        return when(List.of()).then(steps);
    }

    /** Returns a transaction with these conditions. Add its steps with {@link #then(Step...)}. */
    public static Transaction when(Condition... conditions) {
        return when(List.of(conditions));
    }

    /** Returns a transaction with these conditions. Add its steps with {@link #then(List)}. */
    public static Transaction when(List<Condition> conditions) {
        TransactionRequest.Builder made = TransactionRequest.newBuilder();
        conditions.forEach(condition -> made.addConditions(condition.wire));
        return new Transaction(made.build());
    }

    /** Returns a copy with these steps appended. */
    public Transaction then(Step... steps) {
        return then(List.of(steps));
    }

    /** Returns a copy with these steps appended. */
    public Transaction then(List<Step> steps) {
        TransactionRequest.Builder made = wire.toBuilder();
        steps.forEach(step -> made.addSteps(step.wire));
        return new Transaction(made.build());
    }

    /**
     * Returns a copy that does not hold if a key in one of the ranges was written after {@code revision}. A key that is
     * gone again does not count. The ranges may have 10,000 keys in all. The test appends two steps.
     */
    public Transaction unlessWrittenAfter(long revision, List<KeyRange> ranges) {
        KeyStep.Builder test = KeyStep.newBuilder().setKind(StepKind.IF).setElseCount(1);
        for (KeyRange range : ranges) {
            test.addConditions(KeyCondition.newBuilder()
                    .setKey(range.wire.getStart())
                    .setComparison(Comparison.newBuilder()
                            .setField(Comparison.Field.REVISION)
                            .setOperator(Comparison.Operator.LESS)
                            .setNumber(revision + 1)
                            .setEnd(range.wire.hasEnd() ? range.wire.getEnd() : HiddenKeys.START)));
        }
        return new Transaction(wire.toBuilder()
                .addSteps(test)
                .addSteps(KeyStep.newBuilder().setKind(StepKind.FAIL))
                .build());
    }

    /** Returns the key of the first step, for display. */
    String firstKey() {
        return wire.getStepsCount() == 0 ? "" : wire.getSteps(0).getKey().toStringUtf8();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Transaction that && wire.equals(that.wire);
    }

    @Override
    public int hashCode() {
        return Messages.hash(wire);
    }

    @Override
    public String toString() {
        return wire.getStepsCount() == 1
                ? wire.getSteps(0).getKind() + " " + firstKey()
                : "transaction of " + wire.getStepsCount() + " steps";
    }

    private Object writeReplace() {
        return new Stored(wire.toByteArray());
    }

    /** The serialized form. It uses the wire format, which every later release can read. */
    private static final class Stored implements Serializable {
        private static final long serialVersionUID = 1L;

        private final byte[] bytes;

        private Stored(byte[] bytes) {
            this.bytes = bytes;
        }

        private Object readResolve() throws ObjectStreamException {
            try {
                return new Transaction(TransactionRequest.parseFrom(bytes));
            } catch (InvalidProtocolBufferException e) {
                InvalidObjectException invalid = new InvalidObjectException("the serialized transaction is corrupt");
                invalid.initCause(e);
                throw invalid;
            }
        }
    }
}
