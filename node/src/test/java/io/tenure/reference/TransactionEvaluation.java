package io.tenure.reference;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.proto.Compare;
import io.tenure.api.etcd.proto.Kv;
import io.tenure.protocol.proto.Comparison;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.StepReply;
import io.tenure.protocol.proto.TransactionReply;
import io.tenure.protocol.proto.TransactionRequest;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What Tenure does with one of its own transactions. The store stays unchanged. If all conditions succeed, the steps
 * run in order, and each sees what those before it did.
 */
public final class TransactionEvaluation {
    private static final KeyVersion ABSENT = KeyVersion.getDefaultInstance();

    /**
     * When a transaction runs.
     *
     * @param revision that of the state which it sees
     * @param newRevision that of the keys which it writes
     * @param leaseEnds for each attached key, the expiry time of its lease
     */
    public record Moment(long revision, long newRevision, long nowMillis, Map<ByteString, Long> leaseEnds) {}

    private final Store store;
    private final Function<ByteString, KeyVersion> stored;
    private final Moment moment;
    private final Sizes sizes;
    private final Map<ByteString, KeyVersion> after = new LinkedHashMap<>();
    private final Set<ByteString> written = new HashSet<>();
    private final Map<Long, Long> leaseDeadlines = new HashMap<>();
    private final TransactionReply reply;
    private final ByteString rangeStart;
    private boolean isInvalid;
    private int rangeKeys;

    public TransactionEvaluation(Store store, TransactionRequest request, Moment moment, Sizes sizes) {
        this(store, key -> store.version(key, moment.revision()), request, moment, sizes);
    }

    /** Reads single keys from {@code stored}, for a cluster whose storage format has other revisions. */
    public TransactionEvaluation(
            Store store,
            Function<ByteString, KeyVersion> stored,
            TransactionRequest request,
            Moment moment,
            Sizes sizes) {
        this.store = store;
        this.stored = stored;
        this.moment = moment;
        this.sizes = sizes;
        boolean onlyDeletesRange = request.getConditionsCount() == 0
                && request.getStepsCount() == 1
                && request.getSteps(0).getKind() == StepKind.DELETE_RANGE;
        rangeStart = onlyDeletesRange ? request.getSteps(0).getKey() : null;
        isInvalid = !isWellFormed(request);
        TransactionReply.Builder result = isInvalid ? TransactionReply.newBuilder() : run(request);
        if (!result.getHeld()) {
            after.clear();
        }
        after.replaceAll((key, version) -> version.getLease() == 0
                ? version
                : version.toBuilder()
                        .setDeadlineMillis(leaseDeadlines.get(version.getLease()))
                        .build());
        isInvalid |=
                !onlyDeletesRange && (rangeKeys > sizes.changedKeysMax() || !sizes.fit(changed(), moment.revision()));
        reply = result.setChanged(!changed().isEmpty()).build();
    }

    /** Whether the request is refused, because it is malformed or exceeds a limit. It then has no reply. */
    public boolean isInvalid() {
        return isInvalid;
    }

    public TransactionReply reply() {
        return reply;
    }

    /** The resulting state of each key that the steps name, whether it has changed or not. */
    public Map<ByteString, KeyVersion> after() {
        return after;
    }

    public Effect effect() {
        return isInvalid ? Effect.NONE : new Effect(changed(), Map.of(), List.of(), rangeStart);
    }

    private Map<ByteString, KeyVersion> changed() {
        Map<ByteString, KeyVersion> changed = new LinkedHashMap<>(after);
        changed.entrySet().removeIf(each -> each.getValue().equals(stored.apply(each.getKey())));
        return changed;
    }

    private boolean isWellFormed(TransactionRequest request) {
        List<KeyCondition> conditions = new ArrayList<>(request.getConditionsList());
        request.getStepsList().forEach(step -> conditions.addAll(step.getConditionsList()));
        return Math.max(conditions.size(), request.getStepsCount()) <= sizes.stepsMax()
                && conditions.stream()
                        .allMatch(each -> each.getKey().size() <= sizes.keyBytesMax() + (each.hasComparison() ? 1L : 0)
                                && each.getComparison().getEnd().size() <= sizes.keyBytesMax() + 1L)
                && request.getStepsList().stream()
                        .allMatch(step -> step.getKey().size()
                                        <= sizes.keyBytesMax() + (step.getKind() == StepKind.DELETE_RANGE ? 1L : 0)
                                && step.getEnd().size() <= sizes.keyBytesMax() + 1L
                                && step.getSource().size() <= sizes.keyBytesMax()
                                && step.getValue().size() <= sizes.valueBytesMax()
                                && !(hasSource(step) && step.getSource().equals(step.getKey()))
                                && (step.getKind() != StepKind.SET_RANGE
                                        || (step.getAmount() >= 0 && step.getAmount() <= sizes.valueBytesMax())));
    }

    private static boolean hasSource(KeyStep step) {
        return step.getKind() == StepKind.COPY || step.getKind() == StepKind.MOVE;
    }

    /** Returns a key before the transaction. An attached key has the expiry time of its lease. */
    private KeyVersion initial(ByteString key) {
        KeyVersion version = stored.apply(key);
        leaseDeadlines.put(version.getLease(), version.getDeadlineMillis());
        Long end = moment.leaseEnds().get(key);
        return end == null
                ? version
                : version.toBuilder().setDeadlineMillis(end).build();
    }

    private KeyVersion current(ByteString key) {
        return after.containsKey(key) ? after.get(key) : initial(key);
    }

    private TransactionReply.Builder run(TransactionRequest request) {
        for (int i = 0; i < request.getConditionsCount(); i++) {
            if (!holds(request.getConditions(i))) {
                return failed(i, initial(request.getConditions(i).getKey()));
            }
        }
        TransactionReply.Builder result = TransactionReply.newBuilder().setHeld(true);
        Set<Integer> skipped = new HashSet<>();
        for (int i = 0; i < request.getStepsCount(); i++) {
            KeyStep step = request.getSteps(i);
            StepReply done;
            if (skipped.contains(i)) {
                done = StepReply.newBuilder().setSkipped(true).build();
            } else if (step.getKind() == StepKind.IF) {
                boolean succeeds = step.getConditionsList().stream().allMatch(this::compares);
                int first = i + 1 + (succeeds ? step.getThenCount() : 0);
                IntStream.range(first, first + (succeeds ? step.getElseCount() : step.getThenCount()))
                        .forEach(skipped::add);
                done = StepReply.newBuilder().setNumber(succeeds ? 1 : 0).build();
            } else {
                done = step.getKind() == StepKind.DELETE_RANGE ? deleteRange(step) : run(step);
            }
            if (done == null) {
                return failed(
                        request.getConditionsCount() + i,
                        step.getKind() == StepKind.FAIL ? ABSENT : initial(step.getKey()));
            }
            result.addSteps(done);
        }
        return result;
    }

    private static TransactionReply.Builder failed(int position, KeyVersion key) {
        return TransactionReply.newBuilder().setFailedAt(position).setFailedKey(key);
    }

    private StepReply deleteRange(KeyStep step) {
        List<ByteString> found = Stream.concat(
                        store.keysAt(moment.revision()).keySet().stream(), after.keySet().stream())
                .distinct()
                .filter(key -> Scans.contains(Scans.between(step.getKey(), step.getEnd()), key)
                        && current(key).hasValue())
                .toList();
        found.forEach(key -> after.put(key, ABSENT));
        rangeKeys += found.size();
        return StepReply.newBuilder()
                .setChanged(!found.isEmpty())
                .setNumber(found.size())
                .build();
    }

    /** Runs a step on one key. Returns null if it makes the transaction fail. */
    private StepReply run(KeyStep step) {
        KeyVersion before = current(step.getKey());
        KeyVersion next = null;
        if (step.getConditionsList().stream().allMatch(this::holds)
                && (!hasSource(step) || current(step.getSource()).hasValue())) {
            next = take(step, before);
            if (next == null && !step.getSkipIfNoSum()) {
                return null;
            }
        }
        // A change of only the TTL is a write too, if it detaches the key.
        boolean writes = next != null
                && next.hasValue()
                && step.getKind() != StepKind.GET
                && (step.getKind() != StepKind.EXPIRE || next.getLease() != before.getLease());
        if (writes) {
            next = next.toBuilder().setRevision(moment.newRevision()).build();
            written.add(step.getKey());
            isInvalid |= next.getValue().size() > sizes.valueBytesMax();
        }
        KeyVersion result = next == null ? before : next;
        after.put(step.getKey(), result);
        StepReply.Builder done = StepReply.newBuilder()
                .setSkipped(next == null)
                .setChanged(writes || !result.equals(before))
                .setRevision(result.getRevision())
                .setDeadlineMillis(result.getDeadlineMillis())
                .setLease(result.getLease());
        switch (next == null ? StepKind.STEP_KIND_UNSPECIFIED : step.getKind()) {
            case ADD -> done.setNumber(Long.parseLong(result.getValue().toStringUtf8()));
            case ADD_DECIMAL -> done.setDecimalBytes(result.getValue());
            case GET, APPEND, SET_RANGE -> done.setNumber(result.getValue().size());
            default -> {}
        }
        return (step.getReturnPrevious() ? done.setPrevious(before) : done).build();
    }

    /** Returns the key after a step, or null if the step fails. A step keeps the lifetime unless it states one. */
    private KeyVersion take(KeyStep step, KeyVersion before) {
        return switch (step.getKind()) {
            case GET -> before;
            case DELETE -> ABSENT;
            case SET -> withLifetime(step, withValue(before, step.getValue()));
            case EXPIRE -> before.hasValue() ? withLifetime(step, before) : ABSENT;
            case APPEND -> withValue(before, before.getValue().concat(step.getValue()));
            case SET_RANGE -> {
                int offset = (int) step.getAmount();
                byte[] bytes = Arrays.copyOf(
                        before.getValue().toByteArray(),
                        Math.max(
                                before.getValue().size(),
                                offset + step.getValue().size()));
                step.getValue().copyTo(bytes, offset);
                yield withValue(before, ByteString.copyFrom(bytes));
            }
            case COPY, MOVE -> {
                KeyVersion source = current(step.getSource());
                after.put(step.getSource(), step.getKind() == StepKind.MOVE ? ABSENT : source);
                yield source;
            }
            case ADD, ADD_DECIMAL -> {
                String sum = sum(step, before.hasValue() ? before.getValue().toStringUtf8() : "0");
                yield sum == null ? null : withValue(before, ByteString.copyFromUtf8(sum));
            }
            case FAIL -> null;
            default -> throw new IllegalArgumentException("EtcdEvaluation has the rules of " + step.getKind());
        };
    }

    private static KeyVersion withValue(KeyVersion key, ByteString value) {
        return key.toBuilder().setValue(value).build();
    }

    /** A deadline that is not in the future deletes the key. */
    private KeyVersion withLifetime(KeyStep step, KeyVersion key) {
        boolean hasDeadline = step.hasMillisFromNow() || (step.hasMillisLater() && key.getDeadlineMillis() > 0);
        long deadline = step.hasMillisFromNow()
                ? moment.nowMillis() + step.getMillisFromNow()
                : key.getDeadlineMillis() + step.getMillisLater();
        if (hasDeadline && deadline <= moment.nowMillis() && (step.hasMillisFromNow() || step.getMillisLater() < 0)) {
            return ABSENT;
        }
        boolean keepsLease = step.hasMillisLater() && step.getMillisLater() == 0;
        return key.toBuilder()
                .setDeadlineMillis(hasDeadline ? deadline : 0)
                .setLease(keepsLease ? key.getLease() : 0)
                .build();
    }

    private static String sum(KeyStep step, String before) {
        if (step.getKind() == StepKind.ADD_DECIMAL) {
            return before.matches("[+-]?(\\d+\\.?\\d*|\\.\\d+)([eE][+-]?\\d{1,2})?")
                    ? new BigDecimal(before)
                            .add(new BigDecimal(step.getValue().toStringUtf8()))
                            .setScale(17, RoundingMode.HALF_EVEN)
                            .stripTrailingZeros()
                            .toPlainString()
                    : null;
        }
        if (!before.matches("0|-?[1-9]\\d*") || new BigInteger(before).bitLength() >= Long.SIZE) {
            return null;
        }
        BigInteger sum = new BigInteger(before).add(BigInteger.valueOf(step.getAmount()));
        return sum.bitLength() < Long.SIZE ? sum.toString() : null;
    }

    private boolean holds(KeyCondition condition) {
        KeyVersion key = current(condition.getKey());
        long revision = written.contains(condition.getKey()) && key.hasValue() ? Long.MAX_VALUE : key.getRevision();
        long endMillis = key.getDeadlineMillis() == 0 ? Long.MAX_VALUE : key.getDeadlineMillis();
        return switch (condition.getTestCase()) {
            case PRESENT -> key.hasValue() == condition.getPresent();
            case VALUE -> key.hasValue() && key.getValue().equals(condition.getValue());
            case REVISION -> revision == condition.getRevision();
            case REVISION_AT_MOST -> revision <= condition.getRevisionAtMost();
            case REVISION_NOT -> revision != condition.getRevisionNot();
            case EXPIRES_WITHIN_MILLIS -> endMillis < moment.nowMillis() + condition.getExpiresWithinMillis();
            case OUTLASTS_MILLIS -> endMillis > moment.nowMillis() + condition.getOutlastsMillis();
            default -> key.getDeadlineMillis() == condition.getDeadlineMillis() || isOfScan(condition, key);
        };
    }

    /** A scan reports an attached key with its lease's whole TTL, and that time matches until the next renewal. */
    private boolean isOfScan(KeyCondition condition, KeyVersion key) {
        return key.getLease() != 0
                && condition.getDeadlineMillis() > key.getDeadlineMillis()
                && condition.getDeadlineMillis() <= moment.nowMillis() - leaseDeadlines.get(key.getLease());
    }

    /** A comparison sees the state before the transaction, and has the rules and the numbering of etcd's. */
    private boolean compares(KeyCondition condition) {
        Comparison comparison = condition.getComparison();
        Compare.Builder compare = Compare.newBuilder()
                .setTargetValue(comparison.getFieldValue())
                .setResultValue(comparison.getOperatorValue());
        switch (comparison.getField()) {
            case VERSION -> compare.setVersion(comparison.getNumber());
            case CREATE_REVISION -> compare.setCreateRevision(comparison.getNumber());
            case REVISION -> compare.setModRevision(comparison.getNumber());
            case LEASE -> compare.setLease(comparison.getNumber());
            default -> compare.setValue(comparison.getValue());
        }
        List<Kv> found = store.keysAt(moment.revision()).values().stream()
                .filter(kv -> Scans.contains(Scans.comparedBy(condition), kv.getKey()))
                .toList();
        // The first key that fails ends the comparison.
        long passed = found.stream()
                .takeWhile(kv -> EtcdEvaluation.holds(compare.build(), List.of(kv)))
                .count();
        rangeKeys += comparison.hasEnd() ? (int) Math.min(found.size(), passed + 1) : 0;
        return EtcdEvaluation.holds(compare.build(), found);
    }
}
