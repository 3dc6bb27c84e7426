package io.tenure.client;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.KeyVersion;
import java.util.Objects;
import java.util.Optional;

/** The state of a key at one moment: its value, if it existed, and its revision. It is immutable. */
public final class Versioned {
    /**
     * The revision of an existing key that has none: it was read from data of storage format 1, before its conversion
     * or from its history. A condition on this revision always fails, and its {@link Conflict} has the key's real
     * revision.
     */
    public static final long NO_REVISION = -1;

    private final ByteString value;
    private final long revision;

    Versioned(ByteString value, long told) {
        this.value = value;
        this.revision = revisionOf(value, told);
    }

    static Versioned of(KeyVersion wire) {
        return new Versioned(wire.hasValue() ? wire.getValue() : null, wire.getRevision());
    }

    static long revisionOf(ByteString value, long told) {
        return value != null && told == 0 ? NO_REVISION : told;
    }

    /** Returns whether the key existed. */
    public boolean isPresent() {
        return value != null;
    }

    /**
     * Returns the value as text, or empty if the key was absent.
     *
     * @throws IllegalStateException if the value is not valid UTF-8; use {@link #bytes}
     */
    public Optional<String> value() {
        return Optional.ofNullable(value).map(bytes -> Utf8.decode("the value", bytes));
    }

    /** Returns a copy of the value's bytes, or empty if the key was absent. */
    public Optional<byte[]> bytes() {
        return Optional.ofNullable(value).map(ByteString::toByteArray);
    }

    /**
     * Returns the key's revision, which grows with each change of the key and is never reused. It is 0 if the key was
     * absent, and can be {@link #NO_REVISION} in data of storage format 1. Do not compare the revisions of different
     * keys.
     */
    public long revision() {
        return revision;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Versioned that && Objects.equals(value, that.value) && revision == that.revision;
    }

    @Override
    public int hashCode() {
        return Objects.hash(value, revision);
    }

    @Override
    public String toString() {
        return value == null ? "absent" : value.size() + " bytes at revision " + revision;
    }
}
