package io.tenure.client;

import com.google.protobuf.ByteString;
import io.tenure.protocol.Limits;
import io.tenure.protocol.OneLine;
import io.tenure.protocol.proto.KeyState;
import java.util.Objects;
import java.util.OptionalLong;

/** A key and its value, as a scan found it or as a watched change left it. It is immutable. */
public final class KeyEntry {
    final KeyState wire;

    KeyEntry(KeyState wire) {
        this.wire = wire;
    }

    /**
     * Returns the key as text.
     *
     * @throws IllegalStateException if the key is not valid UTF-8; use {@link #keyBytes}
     */
    public String key() {
        return Utf8.decode("the key", wire.getKey());
    }

    /** Returns a copy of the key's bytes. */
    public byte[] keyBytes() {
        return wire.getKey().toByteArray();
    }

    /** Returns whether the change deleted the key, either on a client's request or because its TTL expired. */
    public boolean isDeleted() {
        return !wire.getVersion().hasValue();
    }

    /**
     * Returns whether the change deleted the key because its TTL expired. It is false in a listing, and for the last
     * changes before a power failure of the node that reports them.
     */
    public boolean isExpired() {
        return wire.getExpired();
    }

    /** Returns whether the key is valid UTF-8. */
    public boolean isKeyText() {
        return wire.getKey().isValidUtf8();
    }

    /** Returns whether the value is valid UTF-8. */
    public boolean isValueText() {
        return wire.getVersion().getValue().isValidUtf8();
    }

    /**
     * Returns the value as text. It is the empty string for a deleted key, and in a scan with {@link Scan#keysOnly}.
     *
     * @throws IllegalStateException if the value is not valid UTF-8; use {@link #valueBytes}
     */
    public String value() {
        ByteString value = wire.getVersion().getValue();
        if (isValueText()) {
            return value.toStringUtf8();
        }
        String key = OneLine.of(wire.getKey().toStringUtf8(), Limits.REASON_CHARS_MAX);
        return Utf8.decode("the value of key \"" + key + '"', value);
    }

    /** Returns a copy of the value's bytes, which is empty for a deleted key. */
    public byte[] valueBytes() {
        return wire.getVersion().getValue().toByteArray();
    }

    /**
     * Returns whether the key had a TTL when a scan found it. {@link TenureClient#timeToLive} returns how much of it
     * remains.
     */
    public boolean hasTimeToLive() {
        return wire.getVersion().getDeadlineMillis() > 0;
    }

    /**
     * Returns when the key expires, or 0 if it has no TTL. The value is in cluster time, not Unix time, so compare it
     * only with other expiry times.
     */
    public long expiryMillis() {
        return wire.getVersion().getDeadlineMillis();
    }

    /**
     * Returns whether a holder renews the key with {@link Step#keepAlive}. Only the leader knows those renewals, so
     * {@link #expiryMillis} is then the key's whole TTL from the moment of the scan.
     */
    public boolean isKept() {
        return wire.getVersion().getKept();
    }

    /**
     * Returns the ID of the etcd lease that the key was attached to when a scan found it. Such a key lives as long as
     * that lease, and counts as {@linkplain #isKept kept}. A watch reports it only in a listing.
     */
    public OptionalLong lease() {
        return wire.getVersion().getLease() == 0
                ? OptionalLong.empty()
                : OptionalLong.of(wire.getVersion().getLease());
    }

    /**
     * Returns the key's revision; see {@link Versioned#revision}. A delete has a higher revision than the value that it
     * removed.
     */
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

    /** Returns a description that omits the value, which may be long. */
    @Override
    public String toString() {
        return wire.getKey().toStringUtf8() + (isDeleted() ? " deleted" : "") + " at revision " + revision();
    }
}
