package io.tenure.reference.random;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.Comparison;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.reference.Differences;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Draws Tenure's own transactions, with every kind of step and condition. PUT, the branches of an IF and most
 * comparisons come only from etcd's requests.
 *
 * @param hasExactTime whether the judge knows the cluster time, so that keys may expire within milliseconds
 */
public record RandomTransactions(Arguments draw, boolean hasExactTime) {
    private static final List<StepKind> KINDS = List.of(
            StepKind.GET,
            StepKind.SET,
            StepKind.SET,
            StepKind.SET,
            StepKind.DELETE,
            StepKind.ADD,
            StepKind.ADD_DECIMAL,
            StepKind.APPEND,
            StepKind.EXPIRE,
            StepKind.COPY,
            StepKind.MOVE,
            StepKind.SET_RANGE);
    private static final long BETWEEN_TTLS_MILLIS = 5_000_000;

    private static final List<Long> SHORT_TTLS_MILLIS = List.of(1L, 8L, 30L, 100L, 300L, 3000L);
    private static final List<Long> SHORT_EXTENSIONS_MILLIS = List.of(-(1L << 40), 1L, 2L);

    public RandomTransactions(Arguments draw) {
        this(draw, false);
    }

    public TransactionRequest next() {
        TransactionRequest.Builder txn = TransactionRequest.newBuilder();
        if (draw.oneIn(15)) {
            KeySpan span = draw.span();
            return txn.addSteps(KeyStep.newBuilder()
                            .setKind(StepKind.DELETE_RANGE)
                            .setKey(span.getStart())
                            .setEnd(endOf(span)))
                    .build();
        }
        while (draw.oneIn(4)) {
            txn.addConditions(condition());
        }
        if (draw.oneIn(8)) {
            txn.addSteps(
                    KeyStep.newBuilder().setKind(StepKind.IF).setElseCount(1).addConditions(comparison()));
            txn.addSteps(KeyStep.newBuilder().setKind(StepKind.FAIL));
        }
        int steps = draw.count(
                draw.oneIn(4) ? draw.sizes().stepsMax() : draw.sizes().changedKeysMax());
        boolean onlySets = draw.oneIn(4);
        IntStream.range(0, steps).forEach(_ -> txn.addSteps(step(onlySets ? StepKind.SET : draw.pick(KINDS))));
        return txn.build();
    }

    /** Returns steps of two kinds on one key, so that each kind builds on itself and on every other one. */
    public TransactionRequest onOneKey() {
        ByteString key = draw.presentKey();
        List<StepKind> kinds = List.of(draw.pick(KINDS), draw.pick(KINDS));
        TransactionRequest.Builder txn = TransactionRequest.newBuilder();
        IntStream.range(0, 4)
                .forEach(_ -> txn.addSteps(step(draw.pick(kinds)).toBuilder().setKey(key)));
        return txn.build();
    }

    private static ByteString endOf(KeySpan span) {
        return span.hasEnd() ? span.getEnd() : Differences.FIRST_HIDDEN_KEY;
    }

    public KeyStep step(StepKind kind) {
        KeyStep.Builder step =
                KeyStep.newBuilder().setKind(kind).setKey(draw.key()).setReturnPrevious(draw.oneIn(2));
        switch (kind) {
            case SET -> lifetime(step.setValue(draw.value()));
            case EXPIRE -> lifetime(step);
            case APPEND -> step.setValue(draw.value());
            case ADD -> step.setAmount(draw.amount()).setSkipIfNoSum(draw.oneIn(2));
            case ADD_DECIMAL -> step.setValue(Arguments.text(draw.decimal())).setSkipIfNoSum(draw.oneIn(2));
            case COPY, MOVE -> step.setSource(draw.presentKey());
            case SET_RANGE ->
                step.setValue(draw.value())
                        .setAmount(
                                draw.oneIn(6)
                                        ? draw.around(draw.sizes().valueBytesMax() - 1)
                                        : draw.random().nextInt(4));
            default -> {}
        }
        return (draw.oneIn(5) ? step.addConditions(condition()) : step).build();
    }

    private void lifetime(KeyStep.Builder step) {
        switch (draw.random().nextInt(10)) {
            case 0, 1, 2 -> step.setMillisFromNow(ttlMillis(0));
            case 3, 4 -> step.setMillisLater(0);
            case 5 -> step.setMillisLater(hasExactTime ? draw.pick(SHORT_EXTENSIONS_MILLIS) : draw.ttlMillis());
            case 6 -> step.setMillisFromNow(-draw.random().nextInt(2));
            default -> {}
        }
    }

    /** Without the exact time, a condition must keep a margin from the TTLs that steps set. */
    private long ttlMillis(long marginMillis) {
        return hasExactTime ? draw.pick(SHORT_TTLS_MILLIS) : draw.ttlMillis() + marginMillis;
    }

    public KeyCondition condition() {
        ByteString key = draw.key();
        KeyVersion known = draw.version(draw.oneIn(4) ? draw.key() : key);
        long revision = Math.max(0, known.getRevision() + (draw.oneIn(3) ? draw.around(0) : 0));
        KeyCondition.Builder condition = KeyCondition.newBuilder().setKey(key);
        return (switch (draw.random().nextInt(8)) {
                    case 0 -> condition.setPresent(known.hasValue());
                    case 1 -> condition.setValue(known.getValue());
                    case 2 -> condition.setRevision(revision);
                    case 3 -> condition.setRevisionAtMost(revision);
                    case 4 -> condition.setRevisionNot(revision);
                    case 5 ->
                        condition
                                .setKey(hasExactTime ? expiringKey() : key)
                                .setExpiresWithinMillis(ttlMillis(BETWEEN_TTLS_MILLIS));
                    case 6 -> condition.setOutlastsMillis(ttlMillis(-BETWEEN_TTLS_MILLIS));
                    default ->
                        condition.setDeadlineMillis(draw.oneIn(4) ? 1 : hasExactTime ? known.getDeadlineMillis() : 0);
                })
                .build();
    }

    /** Returns a key with a TTL, if there is one. */
    private ByteString expiringKey() {
        List<ByteString> found = draw.allKeys().stream()
                .filter(key -> draw.version(key).getDeadlineMillis() > 0)
                .toList();
        return found.isEmpty() ? draw.key() : draw.pick(found);
    }

    private KeyCondition comparison() {
        KeySpan span = draw.span();
        Comparison.Builder comparison = Comparison.newBuilder()
                .setField(Comparison.Field.REVISION)
                .setOperator(Comparison.Operator.LESS)
                .setNumber(draw.revision() + 1)
                .setEnd(endOf(span));
        return KeyCondition.newBuilder()
                .setKey(span.getStart())
                .setComparison(comparison)
                .build();
    }
}
