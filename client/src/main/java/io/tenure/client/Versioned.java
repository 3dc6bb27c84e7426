package io.tenure.client;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.KeyVersion;
import java.util.Objects;
import java.util.Optional;

/** What a key was at one moment: its value, if it had one, and its revision. Immutable. */
public final class Versioned {
    /** Of a key in a cluster that has seen nothing but SET so far. No condition holds with it, but the one that fails tells the real one. */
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

    /** Whether the key was there. */
    public boolean isPresent() {
        return value != null;
    }

    /**
     * Empty if the key was absent.
     *
     * @throws IllegalStateException if the value is no UTF-8
     */
    public Optional<String> value() {
        return Optional.ofNullable(value).map(bytes -> Utf8.decode("the value", bytes));
    }

    /** A copy of the value; empty if the key was absent. */
    public Optional<byte[]> bytes() {
        return Optional.ofNullable(value).map(ByteString::toByteArray);
    }

    /** Grows with every change of this key and never comes again; says nothing about other keys. 0 if it was absent; or {@link #NO_REVISION}. */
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
