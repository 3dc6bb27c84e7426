package io.tenure.client;

import com.google.protobuf.ByteString;
import io.tenure.protocol.Messages;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.StepKind;
import java.time.Duration;
import java.util.Objects;

/**
 * One operation of a {@link Transaction}, on one key. It sees what the steps before it did, and has a {@link StepResult}. Immutable. Text with
 * half a surrogate pair is refused by {@link InvalidRequestException}.
 */
public final class Step {
    private static final Duration TIME_TO_LIVE_MAX = Duration.ofDays(36_525);

    final KeyStep wire;

    private Step(KeyStep.Builder wire) {
        this.wire = wire.build();
    }

    /** Reads the key; it is told as {@link StepResult#previous}. */
    public static Step get(String key) {
        return new Step(of(StepKind.GET, Utf8.encode("key", key)).setReturnPrevious(true));
    }

    /** The same, of any bytes. */
    public static Step get(byte[] key) {
        return new Step(of(StepKind.GET, Utf8.copy("key", key)).setReturnPrevious(true));
    }

    /** Gives the key this value. */
    public static Step set(String key, String value) {
        return new Step(of(StepKind.SET, Utf8.encode("key", key)).setValue(Utf8.encode("value", value)));
    }

    /** The same, of any bytes. */
    public static Step set(byte[] key, byte[] value) {
        return new Step(of(StepKind.SET, Utf8.copy("key", key)).setValue(Utf8.copy("value", value)));
    }

    /** Deletes the key, if it is there. */
    public static Step delete(String key) {
        return new Step(of(StepKind.DELETE, Utf8.encode("key", key)));
    }

    /** The same, of any bytes. */
    public static Step delete(byte[] key) {
        return new Step(of(StepKind.DELETE, Utf8.copy("key", key)));
    }

    /** Adds to a counter, as {@link TenureClient#add} does. If there is no sum, the whole transaction does not hold. */
    public static Step add(String key, long amount) {
        return new Step(of(StepKind.ADD, Utf8.encode("key", key)).setAmount(amount));
    }

    /** The same, of any bytes. */
    public static Step add(byte[] key, long amount) {
        return new Step(of(StepKind.ADD, Utf8.copy("key", key)).setAmount(amount));
    }

    /** Puts this behind the value; an absent key counts as empty. */
    public static Step append(String key, String value) {
        return new Step(of(StepKind.APPEND, Utf8.encode("key", key)).setValue(Utf8.encode("value", value)));
    }

    /** The same, of any bytes. */
    public static Step append(byte[] key, byte[] value) {
        return new Step(of(StepKind.APPEND, Utf8.copy("key", key)).setValue(Utf8.copy("value", value)));
    }

    /** Has the key expire after that time from now, if it is there. Its revision stays, and no watch is told. */
    public static Step expire(String key, Duration timeToLive) {
        return new Step(of(StepKind.EXPIRE, Utf8.encode("key", key))).expiringIn(timeToLive);
    }

    /** The same, of any bytes. */
    public static Step expire(byte[] key, Duration timeToLive) {
        return new Step(of(StepKind.EXPIRE, Utf8.copy("key", key))).expiringIn(timeToLive);
    }

    /** Has the key never expire. */
    public static Step persist(String key) {
        return new Step(of(StepKind.EXPIRE, Utf8.encode("key", key)));
    }

    /** The same, of any bytes. */
    public static Step persist(byte[] key) {
        return new Step(of(StepKind.EXPIRE, Utf8.copy("key", key)));
    }

    /**
     * The same {@code set}, whose key is deleted after that time, and never sooner. Any other {@code set} ends a time to live.
     *
     * @throws InvalidRequestException unless it is above 0 and at most 100 years
     */
    public Step expiringIn(Duration timeToLive) {
        if (Objects.requireNonNull(timeToLive, "timeToLive is null").compareTo(Duration.ZERO) <= 0
                || timeToLive.compareTo(TIME_TO_LIVE_MAX) > 0) {
            throw new InvalidRequestException("a time to live must be above 0 and at most 100 years", -1, -1);
        }
        return new Step(
                wire.toBuilder().setMillisFromNow(timeToLive.minusNanos(1).toMillis() + 1));
    }

    /** The same {@code set}, whose key expires when it would have without it. */
    public Step keepingTimeToLive() {
        return new Step(wire.toBuilder().setMillisLater(0));
    }

    /** The same step, but skipped unless this holds, too; the others are taken all the same. */
    public Step onlyIf(Condition condition) {
        return new Step(wire.toBuilder().addConditions(condition.wire));
    }

    /** The same step, whose result tells what the key was before. */
    public Step returningPrevious() {
        return new Step(wire.toBuilder().setReturnPrevious(true));
    }

    private static KeyStep.Builder of(StepKind kind, ByteString key) {
        return KeyStep.newBuilder().setKind(kind).setKey(key);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Step that && wire.equals(that.wire);
    }

    @Override
    public int hashCode() {
        return Messages.hash(wire);
    }

    /** Without the value, which may be long. */
    @Override
    public String toString() {
        return wire.getKind() + " " + wire.getKey().toStringUtf8();
    }
}
