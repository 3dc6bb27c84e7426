package io.tenure.client;

import com.google.protobuf.ByteString;
import io.tenure.protocol.Messages;
import io.tenure.protocol.proto.KeyCondition;

/**
 * A test on one key that must succeed for a write to be applied. The leader evaluates it at the write's position in the
 * log, so no other write can come in between. It is immutable. The factory methods throw
 * {@link InvalidRequestException} for a string with an unpaired surrogate.
 */
public final class Condition {
    final KeyCondition wire;

    private Condition(KeyCondition.Builder wire) {
        this.wire = wire.build();
    }

    /** Returns a condition that succeeds if the key does not exist. */
    public static Condition absent(String key) {
        return new Condition(of(Utf8.encode("key", key)).setPresent(false));
    }

    /** Like {@link #absent(String)}, for binary data. */
    public static Condition absent(byte[] key) {
        return new Condition(of(Utf8.copy("key", key)).setPresent(false));
    }

    /** Returns a condition that succeeds if the key exists, even with an empty value. */
    public static Condition present(String key) {
        return new Condition(of(Utf8.encode("key", key)).setPresent(true));
    }

    /** Like {@link #present(String)}, for binary data. */
    public static Condition present(byte[] key) {
        return new Condition(of(Utf8.copy("key", key)).setPresent(true));
    }

    /** Returns a condition that succeeds if the key exists and has this value. */
    public static Condition hasValue(String key, String value) {
        return new Condition(of(Utf8.encode("key", key)).setValue(Utf8.encode("value", value)));
    }

    /** Like {@link #hasValue(String, String)}, for binary data. */
    public static Condition hasValue(byte[] key, byte[] value) {
        return new Condition(of(Utf8.copy("key", key)).setValue(Utf8.copy("value", value)));
    }

    /** Returns a condition that succeeds if the key still has this revision. An absent key has revision 0. */
    public static Condition hasRevision(String key, long revision) {
        return new Condition(of(Utf8.encode("key", key)).setRevision(revision));
    }

    /** Like {@link #hasRevision(String, long)}, for binary data. */
    public static Condition hasRevision(byte[] key, long revision) {
        return new Condition(of(Utf8.copy("key", key)).setRevision(revision));
    }

    /**
     * Returns a condition that succeeds if the key has no TTL, or is absent. A new TTL does not change a key's
     * revision.
     */
    public static Condition hasNoTimeToLive(String key) {
        return new Condition(of(Utf8.encode("key", key)).setDeadlineMillis(0));
    }

    /** Like {@link #hasNoTimeToLive(String)}, for binary data. */
    public static Condition hasNoTimeToLive(byte[] key) {
        return new Condition(of(Utf8.copy("key", key)).setDeadlineMillis(0));
    }

    /** Returns a condition that succeeds if the key still has this {@link KeyEntry#expiryMillis}. */
    public static Condition hasExpiry(byte[] key, long expiryMillis) {
        return new Condition(of(Utf8.copy("key", key)).setDeadlineMillis(expiryMillis));
    }

    private static KeyCondition.Builder of(ByteString key) {
        return KeyCondition.newBuilder().setKey(key);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Condition that && wire.equals(that.wire);
    }

    @Override
    public int hashCode() {
        return Messages.hash(wire);
    }

    /** Returns a description that omits the value, which may be long. */
    @Override
    public String toString() {
        return wire.getKey().toStringUtf8()
                + switch (wire.getTestCase()) {
                    case PRESENT -> wire.getPresent() ? " is present" : " is absent";
                    case VALUE -> " has the given value";
                    case DEADLINE_MILLIS ->
                        wire.getDeadlineMillis() == 0 ? " has no TTL" : " has the given expiry time";
                    default -> " has revision " + wire.getRevision();
                };
    }
}
