package io.tenure.generated.sdk;

import com.google.protobuf.ByteString;
import io.tenure.client.Condition;
import io.tenure.client.KeyRange;
import io.tenure.client.Step;
import io.tenure.client.Transaction;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.reference.Differences;
import io.tenure.reference.Scans;
import io.tenure.reference.random.Arguments;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Draws what the SDK's public types can express, and builds it with them, from text or from bytes. */
public record Typed(Arguments draw) {
    private static final List<StepKind> KINDS = List.of(
            StepKind.GET, StepKind.SET, StepKind.SET, StepKind.DELETE, StepKind.ADD, StepKind.APPEND, StepKind.EXPIRE);

    public static KeyStep.Builder step(StepKind kind, ByteString key) {
        return KeyStep.newBuilder().setKind(kind).setKey(key).setReturnPrevious(kind == StepKind.GET);
    }

    public static KeyStep.Builder set(ByteString key, ByteString value) {
        return step(StepKind.SET, key).setValue(value);
    }

    public static TransactionRequest.Builder only(KeyStep.Builder step) {
        return TransactionRequest.newBuilder().addSteps(step);
    }

    public static KeyCondition.Builder exists(ByteString key, boolean exists) {
        return KeyCondition.newBuilder().setKey(key).setPresent(exists);
    }

    public static TransactionRequest deleting(KeySpan span) {
        return only(step(StepKind.DELETE_RANGE, span.getStart())
                        .setEnd(span.hasEnd() ? span.getEnd() : Differences.FIRST_HIDDEN_KEY))
                .build();
    }

    /** Draws a test for presence, a value or a revision, which mostly succeeds. */
    public KeyCondition.Builder drawCondition(ByteString key) {
        KeyVersion known = draw.version(draw.oneIn(4) ? draw.key() : key);
        KeyCondition.Builder condition = KeyCondition.newBuilder().setKey(key);
        return switch (draw.random().nextInt(3)) {
            case 0 -> condition.setPresent(known.hasValue());
            case 1 -> condition.setValue(known.getValue());
            default -> condition.setRevision(Math.max(0, known.getRevision() + (draw.oneIn(3) ? draw.around(0) : 0)));
        };
    }

    /** Draws a transaction that {@code kv txn} can express too. */
    public TransactionRequest.Builder drawPlain() {
        TransactionRequest.Builder txn = TransactionRequest.newBuilder();
        while (draw.oneIn(3)) {
            txn.addConditions(drawCondition(draw.key()));
        }
        for (int left = draw.count(draw.sizes().changedKeysMax()); left > 0; left--) {
            KeyStep.Builder step = step(draw.pick(KINDS), draw.key());
            txn.addSteps(
                    switch (step.getKind()) {
                        case SET, APPEND -> step.setValue(draw.value());
                        case ADD -> step.setAmount(draw.amount());
                        case EXPIRE -> draw.oneIn(3) ? step : step.setMillisFromNow(draw.ttlMillis());
                        default -> step;
                    });
        }
        return txn;
    }

    TransactionRequest.Builder drawAny() {
        TransactionRequest.Builder txn = drawPlain();
        for (KeyStep.Builder step : txn.getStepsBuilderList()) {
            step.setReturnPrevious(step.getReturnPrevious() || draw.oneIn(2));
            long deadline =
                    draw.oneIn(2) ? 0 : Math.max(0, draw.version(step.getKey()).getDeadlineMillis());
            switch (draw.random().nextInt(8)) {
                case 0 -> step.addConditions(drawCondition(draw.key()));
                case 1 -> step.addConditions(exists(step.getKey(), true).setDeadlineMillis(deadline));
                default -> step.setKeeps(step.hasMillisFromNow() && draw.oneIn(2));
            }
            if (step.getConditionsCount() > 0 && draw.oneIn(2)) {
                step.addConditions(drawCondition(draw.key()));
            }
            if (step.getKind() == StepKind.SET && draw.oneIn(2)) {
                var _ = draw.oneIn(2) ? step.setMillisLater(0) : step.setMillisFromNow(draw.ttlMillis());
            }
        }
        return txn;
    }

    Transaction of(TransactionRequest.Builder txn) {
        List<Condition> conditions =
                txn.getConditionsList().stream().map(this::of).toList();
        List<Step> steps = txn.getStepsList().stream().map(this::of).toList();
        int split = draw.random().nextInt(steps.size() + 1);
        return (conditions.isEmpty() && split > 0
                        ? Transaction.of(steps.subList(0, split))
                        : Transaction.when(conditions).then(steps.subList(0, split)))
                .then(steps.subList(split, steps.size()));
    }

    Condition of(KeyCondition condition) {
        ByteString key = condition.getKey();
        long revision = condition.getRevision();
        return switch (condition.getTestCase()) {
            case PRESENT ->
                condition.getPresent()
                        ? from(key, Condition::present, Condition::present)
                        : from(key, Condition::absent, Condition::absent);
            case VALUE -> from(key, condition.getValue(), Condition::hasValue, Condition::hasValue);
            case REVISION ->
                from(
                        key,
                        text -> Condition.hasRevision(text, revision),
                        bytes -> Condition.hasRevision(bytes, revision));
            default ->
                condition.getDeadlineMillis() == 0
                        ? from(key, Condition::hasNoTimeToLive, Condition::hasNoTimeToLive)
                        : Condition.hasExpiry(key.toByteArray(), condition.getDeadlineMillis());
        };
    }

    private Step of(KeyStep wire) {
        ByteString key = wire.getKey();
        Duration ttl = Duration.ofMillis(wire.getMillisFromNow());
        Step step = switch (wire.getKind()) {
            case GET -> from(key, Step::get, Step::get);
            case DELETE -> from(key, Step::delete, Step::delete);
            case ADD -> from(key, text -> Step.add(text, wire.getAmount()), bytes -> Step.add(bytes, wire.getAmount()));
            case APPEND -> from(key, wire.getValue(), Step::append, Step::append);
            case SET -> from(key, wire.getValue(), Step::set, Step::set);
            default ->
                ttl.isZero()
                        ? from(key, Step::persist, Step::persist)
                        : wire.getKeeps()
                                ? from(key, text -> Step.keepAlive(text, ttl), bytes -> Step.keepAlive(bytes, ttl))
                                : from(key, text -> Step.expire(text, ttl), bytes -> Step.expire(bytes, ttl));
        };
        List<UnaryOperator<Step>> options = new ArrayList<>();
        wire.getConditionsList().forEach(condition -> options.add(each -> each.onlyIf(of(condition))));
        if (wire.getReturnPrevious() && wire.getKind() != StepKind.GET) {
            options.add(Step::returningPrevious);
        }
        if (wire.getKind() == StepKind.SET && (wire.hasMillisLater() || !ttl.isZero())) {
            options.add(each -> ttl.isZero() ? each.keepingTimeToLive() : each.expiringIn(ttl));
        }
        return inAnyOrder(step, options);
    }

    /** Applies the options of an immutable builder, each of which must keep those before it. */
    <T> T inAnyOrder(T plain, List<UnaryOperator<T>> options) {
        Collections.shuffle(options, draw.random());
        T built = plain;
        for (UnaryOperator<T> option : options) {
            built = option.apply(built);
        }
        return built;
    }

    KeyRange of(KeySpan span) {
        ByteString start = span.getStart();
        if (span.equals(Scans.only(start))) {
            return from(start, KeyRange::key, KeyRange::key);
        } else if (span.equals(Scans.prefix(start))) {
            return from(start, KeyRange::prefix, KeyRange::prefix);
        }
        return span.hasEnd()
                ? from(start, span.getEnd(), KeyRange::between, KeyRange::between)
                : from(start, KeyRange::from, KeyRange::from);
    }

    private <T> T from(ByteString key, Function<String, T> ofText, Function<byte[], T> ofBytes) {
        return from(key, key, (text, _) -> ofText.apply(text), (bytes, _) -> ofBytes.apply(bytes));
    }

    private <T> T from(
            ByteString one,
            ByteString two,
            BiFunction<String, String, T> ofText,
            BiFunction<byte[], byte[], T> ofBytes) {
        return one.isValidUtf8() && two.isValidUtf8() && draw.oneIn(2)
                ? ofText.apply(one.toStringUtf8(), two.toStringUtf8())
                : ofBytes.apply(one.toByteArray(), two.toByteArray());
    }
}
