package io.tenure.client;

import com.google.protobuf.ByteString;
import io.tenure.protocol.Messages;
import io.tenure.protocol.proto.KeyCondition;

/**
 * Something about one key that must hold for a write to be made. The leader judges it where the write would stand in its log, so nothing comes
 * in between. Immutable. Text with half a surrogate pair is refused by {@link InvalidRequestException}.
 */
public final class Condition {
    final KeyCondition wire;

    private Condition(KeyCondition.Builder wire) {
        this.wire = wire.build();
    }

    /** There is no such key. */
    public static Condition absent(String key) {
        return new Condition(of(Utf8.encode("key", key)).setPresent(false));
    }

    /** The same, of any bytes. */
    public static Condition absent(byte[] key) {
        return new Condition(of(Utf8.copy("key", key)).setPresent(false));
    }

    /** The key is there, with any value, the empty one too. */
    public static Condition present(String key) {
        return new Condition(of(Utf8.encode("key", key)).setPresent(true));
    }

    /** The same, of any bytes. */
    public static Condition present(byte[] key) {
        return new Condition(of(Utf8.copy("key", key)).setPresent(true));
    }

    /** The key is there with this value. */
    public static Condition hasValue(String key, String value) {
        return new Condition(of(Utf8.encode("key", key)).setValue(Utf8.encode("value", value)));
    }

    /** The same, of any bytes. */
    public static Condition hasValue(byte[] key, byte[] value) {
        return new Condition(of(Utf8.copy("key", key)).setValue(Utf8.copy("value", value)));
    }

    /** The key has not changed since an answer told this revision of it; 0 is that of an absent key. */
    public static Condition hasRevision(String key, long revision) {
        return new Condition(of(Utf8.encode("key", key)).setRevision(revision));
    }

    /** The same, of any bytes. */
    public static Condition hasRevision(byte[] key, long revision) {
        return new Condition(of(Utf8.copy("key", key)).setRevision(revision));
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

    /** Without the value, which may be long. */
    @Override
    public String toString() {
        return wire.getKey().toStringUtf8()
                + (wire.hasPresent()
                        ? (wire.getPresent() ? " is present" : " is absent")
                        : wire.hasValue() ? " has the given value" : " has revision " + wire.getRevision());
    }
}
