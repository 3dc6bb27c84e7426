package io.tenure.client;

import com.google.protobuf.InvalidProtocolBufferException;
import io.tenure.protocol.Messages;
import io.tenure.protocol.proto.TransactionRequest;
import java.io.InvalidObjectException;
import java.io.ObjectStreamException;
import java.io.Serializable;
import java.util.List;

/**
 * Steps that are taken all at once, or not at all: {@code Transaction.when(hasRevision("a", 7)).then(delete("a"), set("b", "1"))}. Up to 1,000
 * steps and as many conditions, which together write no more bytes than one SET may. Immutable; each method returns a longer one.
 */
public final class Transaction implements Serializable {
    private static final long serialVersionUID = 1L;

    final transient TransactionRequest wire;

    private Transaction(TransactionRequest wire) {
        this.wire = wire;
    }

    /** As {@code when(condition).then(step)}, without the one in between. */
    static Transaction conditional(Condition condition, Step step) {
        return new Transaction(TransactionRequest.newBuilder()
                .addConditions(condition.wire)
                .addSteps(step.wire)
                .build());
    }

    /** These steps, whatever the keys are. */
    public static Transaction of(Step... steps) {
        return when(List.of()).then(steps);
    }

    /** These steps, whatever the keys are. */
    public static Transaction of(List<Step> steps) {
        return when(List.of()).then(steps);
    }

    /** Only if all of these hold; without steps so far. */
    public static Transaction when(Condition... conditions) {
        return when(List.of(conditions));
    }

    /** Only if all of these hold; without steps so far. */
    public static Transaction when(List<Condition> conditions) {
        TransactionRequest.Builder made = TransactionRequest.newBuilder();
        conditions.forEach(condition -> made.addConditions(condition.wire));
        return new Transaction(made.build());
    }

    /** With these steps behind those that it has. */
    public Transaction then(Step... steps) {
        return then(List.of(steps));
    }

    /** With these steps behind those that it has. */
    public Transaction then(List<Step> steps) {
        TransactionRequest.Builder made = wire.toBuilder();
        steps.forEach(step -> made.addSteps(step.wire));
        return new Transaction(made.build());
    }

    /** The key of the first step, for people. */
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

    /** As on the wire, which every later release reads. */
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
                InvalidObjectException invalid = new InvalidObjectException("no transaction");
                invalid.initCause(e);
                throw invalid;
            }
        }
    }
}
