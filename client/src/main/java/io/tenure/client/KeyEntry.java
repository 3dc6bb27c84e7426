package io.tenure.client;

import com.google.protobuf.ByteString;
import io.tenure.protocol.Limits;
import io.tenure.protocol.OneLine;
import io.tenure.protocol.proto.KeyState;
import java.util.Objects;

/** A key as a scan has found it, or as a change has left it. Immutable. */
public final class KeyEntry {
    final KeyState wire;

    KeyEntry(KeyState wire) {
        this.wire = wire;
    }

    /**
     * The key as text.
     *
     * @throws IllegalStateException if it is no UTF-8
     */
    public String key() {
        return Utf8.decode("the key", wire.getKey());
    }

    /** A copy of the key. */
    public byte[] keyBytes() {
        return wire.getKey().toByteArray();
    }

    /** Whether the change was a deletion, by a client or by expiry. */
    public boolean isDeleted() {
        return !wire.getVersion().hasValue();
    }

    /** Whether the key is UTF-8. */
    public boolean isKeyText() {
        return wire.getKey().isValidUtf8();
    }

    /** Whether the value is UTF-8. */
    public boolean isValueText() {
        return wire.getVersion().getValue().isValidUtf8();
    }

    /**
     * The value as text; empty for a deletion, and in a scan of keys only.
     *
     * @throws IllegalStateException if it is no UTF-8
     */
    public String value() {
        ByteString value = wire.getVersion().getValue();
        if (isValueText()) {
            return value.toStringUtf8();
        }
        String key = OneLine.of(wire.getKey().toStringUtf8(), Limits.REASON_CHARS_MAX);
        return Utf8.decode("the value of key \"" + key + '"', value);
    }

    /** A copy of the value; empty for a deletion. */
    public byte[] valueBytes() {
        return wire.getVersion().getValue().toByteArray();
    }

    /** As {@link Versioned#revision}; a deletion has one above that of the value which it ends. */
    public long revision() {
        return Versioned.of(wire.getVersion()).revision();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof KeyEntry that
                && wire.getKey().equals(that.wire.getKey())
                && Versioned.of(wire.getVersion()).equals(Versioned.of(that.wire.getVersion()));
    }

    @Override
    public int hashCode() {
        return Objects.hash(wire.getKey(), revision());
    }

    /** Without the value, which may be long. */
    @Override
    public String toString() {
        return wire.getKey().toStringUtf8() + (isDeleted() ? " deleted" : "") + " at revision " + revision();
    }
}
