package io.tenure.kv.txn;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenure.model.request.TemporaryKeys;
import io.tenure.model.request.TxnResult;
import io.tenure.model.request.VersionedValue;
import io.tenure.protocol.Limits;
import io.tenure.protocol.MapKey;
import io.tenure.protocol.Transactions;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.stage.TurnBudget;
import io.tenure.storage.entry.Change;
import io.tenure.storage.entry.KeyValue;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A transaction that is built up over several reads. Its steps run against private copies of keys. Its {@link #commit}
 * writes their net effect, on the condition that each key that a step has read is unchanged. One thread at a time.
 */
public final class OptimisticTransaction extends KeySource {
    /** The most keys that a transaction may read, present or not. Each needs up to two conditions in the commit. */
    public static final int READ_KEYS_MAX = Limits.orShrunk(Limits.KEYS_A_REQUEST_MAX / 2, 4);

    /**
     * The clock is fixed at this value, and the expiry time of each copy is shifted to keep its remaining TTL. The
     * commit sends TTLs, so they count from the leader's cluster time.
     */
    private static final long NOW_MILLIS = 1L << 40;

    /** The most bytes that a condition or a step uses on the wire, apart from its key and value. */
    private static final int FRAMING_BYTES = 28;

    /** Leaves space in a frame for the request ID and the caller. */
    private static final int HEADER_BYTES = 4 << 10;

    /**
     * The private copy of a key.
     *
     * @param read what the leader has reported; null if the key was overwritten without being read
     * @param state null if the key is absent now
     * @param isValidated whether a result depends on {@code read}
     */
    private record Copy(
            KeyVersion read, long readDeadlineMillis, KeyState state, boolean isValidated, boolean isWritten) {
        int conditions() {
            return !isValidated ? 0 : read.hasValue() ? 2 : 1;
        }

        boolean hasNewValue() {
            return state != null && state.revision == VersionedValue.OWN_REVISION;
        }
    }

    private final int valueBytesMax;

    /** The private copies, by key. It is a tree map, because a client can choose keys whose hash codes collide. */
    private final Map<ByteString, Copy> copies = new TreeMap<>(ByteString.unsignedLexicographicalComparator());

    /** This budget's clock never advances, so it limits only bytes. */
    private final TurnBudget budget = new TurnBudget(() -> 0);

    /**
     * For each open savepoint, the innermost last: each changed key's copy from before the change, or null if it had no
     * copy.
     */
    private final List<Map<ByteString, Copy>> savepoints = new ArrayList<>();

    private int validatedKeys;
    private int steps;
    private long writtenBytes;
    private long wireBytes;

    public OptimisticTransaction(int valueBytesMax) {
        this.valueBytesMax = valueBytesMax;
    }

    /** Returns the keys to fetch and pass to {@link #add} before these steps and conditions can be evaluated. */
    public List<ByteString> missing(TransactionRequest request) {
        return keysRead(request).stream()
                .filter(key -> !copies.containsKey(key))
                .map(MapKey::of)
                .distinct()
                .map(MapKey::bytes)
                .toList();
    }

    /** Adds a missing key, as the leader has reported it at cluster time {@code timeMillis}. */
    public void add(ByteString key, KeyVersion read, long timeMillis) {
        long deadline = read.getDeadlineMillis() == 0 ? 0 : shifted(read.getDeadlineMillis() - timeMillis);
        KeyState state = read.hasValue()
                ? new KeyState(read.getRevision(), deadline, false, read.getValue(), 0, read.getLease())
                : null;
        copies.put(key, new Copy(read, deadline, state, false, false));
    }

    private static long shifted(long leftMillis) {
        return NOW_MILLIS + Math.min(Math.max(0, leftMillis), Long.MAX_VALUE - NOW_MILLIS);
    }

    /** Whether a key still has the revision or the expiry time that WATCH has seen. The key must have been added. */
    public boolean isUnchanged(KeyCondition watched) {
        validate(watched.getKey());
        Copy copy = copies.get(watched.getKey());
        return !copy.isWritten
                && (watched.hasRevision()
                        ? copy.read.getRevision() == watched.getRevision()
                        : copy.read.getDeadlineMillis() == watched.getDeadlineMillis());
    }

    /**
     * Runs well-formed steps, once all keys from {@link #missing} have been added. If it throws, the steps have changed
     * nothing.
     */
    public TxnResult apply(TransactionRequest request) throws TooLargeException {
        keysRead(request).forEach(this::validate);
        TransactionEvaluator evaluator = new TransactionEvaluator(request, this, valueBytesMax, NOW_MILLIS);
        do {
            budget.beginTurn();
        } while (!evaluator.proceed(budget));
        evaluator.changes().forEach(this::write);
        return evaluator.result();
    }

    /**
     * Returns the keys that the request depends on: none if it has only SETs without options, which cannot conflict. A
     * temporary key is known to be absent.
     */
    private static List<ByteString> keysRead(TransactionRequest request) {
        boolean onlyOverwrites = request.getConditionsCount() == 0
                && request.getStepsList().stream().allMatch(OptimisticTransaction::onlyOverwrites);
        return onlyOverwrites
                ? List.of()
                : Transactions.keys(request).stream()
                        .filter(key -> !TemporaryKeys.contains(key))
                        .toList();
    }

    private static boolean onlyOverwrites(KeyStep step) {
        return step.getKind() == StepKind.SET
                && step.getConditionsCount() == 0
                && !step.getReturnPrevious()
                && (step.getDeadlineCase() == KeyStep.DeadlineCase.DEADLINE_NOT_SET || step.getMillisFromNow() > 0);
    }

    private void validate(ByteString key) {
        Copy copy = copies.get(key);
        if (!copy.isValidated && !copy.isWritten) {
            change(key, new Copy(copy.read, copy.readDeadlineMillis, copy.state, true, false));
        }
    }

    private void write(Change change) {
        byte[] keyValue = change.keyValue();
        ByteString key = UnsafeByteOperations.unsafeWrap(KeyValue.keyBytes(keyValue));
        Copy copy = copies.getOrDefault(key, new Copy(null, 0, null, false, false));
        long deadline = KeyValue.deadlineMillis(keyValue);
        KeyState state = switch (change.operation()) {
            case SET ->
                new KeyState(
                        VersionedValue.OWN_REVISION,
                        deadline,
                        false,
                        UnsafeByteOperations.unsafeWrap(
                                keyValue, KeyValue.valueStart(keyValue), KeyValue.valueLength(keyValue)),
                        0,
                        KeyValue.lease(keyValue));
            case EXPIRE -> new KeyState(copy.state.revision, deadline, false, copy.state.written);
            default -> null;
        };
        change(key, new Copy(copy.read, copy.readDeadlineMillis, state, copy.isValidated, true));
    }

    private void change(ByteString key, Copy copy) {
        Copy before = replace(key, copy);
        for (Map<ByteString, Copy> savepoint : savepoints) {
            if (!savepoint.containsKey(key)) {
                savepoint.put(key, before);
            }
        }
    }

    private Copy replace(ByteString key, Copy copy) {
        Copy before = copy == null ? copies.remove(key) : copies.put(key, copy);
        count(key, before, -1);
        count(key, copy, 1);
        return before;
    }

    private void count(ByteString key, Copy copy, int sign) {
        if (copy != null) {
            int ownSteps = copy.isWritten ? 1 : 0;
            long valueBytes = copy.hasNewValue() ? copy.state.written.size() : 0;
            validatedKeys += copy.isValidated ? sign : 0;
            steps += sign * ownSteps;
            writtenBytes += sign * ((long) ownSteps * key.size() + valueBytes);
            wireBytes += sign * ((long) (copy.conditions() + ownSteps) * (key.size() + FRAMING_BYTES) + valueBytes);
        }
    }

    /** Opens a savepoint. Savepoints nest, and each must be closed by {@link #keep} or {@link #rollBack}. */
    public void begin() {
        savepoints.add(new TreeMap<>(ByteString.unsignedLexicographicalComparator()));
    }

    /** Closes the innermost savepoint, and keeps what was done since. */
    public void keep() {
        savepoints.remove(savepoints.size() - 1);
    }

    /**
     * Closes the innermost savepoint, and undoes the writes since. With {@code keepsReads}, the commit still validates
     * the reads.
     */
    public void rollBack(boolean keepsReads) {
        savepoints.remove(savepoints.size() - 1).forEach((key, before) -> {
            Copy undone = replace(key, before);
            if (keepsReads && undone != null && undone.isValidated) {
                validate(key);
            }
        });
    }

    /** Returns which limit the commit would exceed, or null if it would exceed none. */
    public String excess() {
        if (validatedKeys > READ_KEYS_MAX) {
            return "reads more than " + READ_KEYS_MAX + " keys";
        }
        if (steps > Limits.ATOMIC_KEYS_MAX) {
            return "writes more than " + Limits.ATOMIC_KEYS_MAX + " keys";
        }
        int bytesMax = valueBytesMax + Limits.KEY_BYTES_MAX;
        return writtenBytes > bytesMax || wireBytes > Limits.clientFrameBytesMax(valueBytesMax) - HEADER_BYTES
                ? "needs a transaction of more than " + bytesMax + " bytes"
                : null;
    }

    public boolean hasWrites() {
        return steps > 0;
    }

    /** The conditions on what was read, and the steps that write what has changed. */
    public TransactionRequest.Builder commit() {
        TransactionRequest.Builder commit = TransactionRequest.newBuilder();
        copies.forEach((key, copy) -> {
            KeyCondition.Builder condition = KeyCondition.newBuilder().setKey(key);
            if (copy.isValidated) {
                // An absent key has revision 0.
                commit.addConditions(
                        condition.setRevision(copy.read.getRevision()).build());
            }
            if (copy.isValidated && copy.read.hasValue()) {
                // Also check the expiry time, because EXPIRE and PERSIST do not change the revision.
                commit.addConditions(condition
                        .setDeadlineMillis(copy.read.getDeadlineMillis())
                        .build());
            }
            if (copy.isWritten) {
                commit.addSteps(netStep(copy).setKey(key));
            }
        });
        return commit;
    }

    private static KeyStep.Builder netStep(Copy copy) {
        KeyStep.Builder step = KeyStep.newBuilder();
        if (copy.state == null) {
            return step.setKind(StepKind.DELETE);
        }
        if (copy.hasNewValue()) {
            step.setKind(StepKind.SET).setValue(copy.state.written);
        } else {
            step.setKind(StepKind.EXPIRE);
        }
        long deadline = copy.state.deadlineMillis;
        if (deadline == 0) {
            return step;
        }
        long lease = copy.state.lease;
        if (copy.isValidated && lease == copy.read.getLease() && deadline == copy.readDeadlineMillis) {
            return step.setMillisLater(0);
        }
        // A copied or renamed key has the lease of its source, which only a PUT can state.
        return lease == 0
                ? step.setMillisFromNow(deadline - NOW_MILLIS)
                : step.setKind(StepKind.PUT).setLease(lease);
    }

    @Override
    Found find(byte[] key) {
        Copy copy = copies.get(UnsafeByteOperations.unsafeWrap(key));
        return new Found(copy == null ? null : copy.state, 0);
    }

    @Override
    ByteBuffer value(byte[] key) {
        return ByteBuffer.wrap(find(key).state().written.toByteArray());
    }

    @Override
    int valueLength(byte[] key) {
        return find(key).state().written.size();
    }
}
