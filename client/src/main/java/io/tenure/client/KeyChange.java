package io.tenure.client;

import io.tenure.protocol.proto.PastChange;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/** One change of a key in a {@link KeyHistory}. It is immutable. */
public final class KeyChange {
    /** What happened to the key. */
    public enum Kind {
        /** The key was set to a value. */
        SET,
        /** A client deleted the key. */
        DELETED,
        /** The key expired. */
        EXPIRED,
        /** Only the key's TTL was set or removed. */
        TTL_CHANGED
    }

    private final PastChange wire;

    KeyChange(PastChange wire) {
        this.wire = wire;
    }

    static PastChange.Kind wireOf(Kind kind) {
        return switch (kind) {
            case SET -> PastChange.Kind.WRITTEN;
            case DELETED -> PastChange.Kind.DELETED;
            case EXPIRED -> PastChange.Kind.EXPIRED;
            case TTL_CHANGED -> PastChange.Kind.TTL_CHANGED;
        };
    }

    /** Returns what happened to the key. */
    public Kind kind() {
        return switch (wire.getKind()) {
            case WRITTEN -> Kind.SET;
            case DELETED -> Kind.DELETED;
            case EXPIRED -> Kind.EXPIRED;
            case TTL_CHANGED -> Kind.TTL_CHANGED;
            case UNRECOGNIZED -> throw new IllegalStateException("this kind of change needs a newer client");
        };
    }

    /** Returns the log index of the change. The state just before it has the revision that is one lower. */
    public long revision() {
        return wire.getRevision();
    }

    /**
     * Returns when the node saw the change, by its clock and at most 3 seconds after the write. It is empty if the node
     * does not know.
     */
    public Optional<Instant> time() {
        return wire.getTimeMillis() == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(wire.getTimeMillis()));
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

    /**
     * Returns the new value as text. It is the empty string unless the kind is {@link Kind#SET}.
     *
     * @throws IllegalStateException if the value is not valid UTF-8, or is truncated inside a character; use
     *     {@link #valueBytes}
     */
    public String value() {
        return Utf8.decode("the value", wire.getValue());
    }

    /** Returns a copy of the new value's bytes, up to {@link KeyHistory#withValueBytesMax}. */
    public byte[] valueBytes() {
        return wire.getValue().toByteArray();
    }

    /** Returns the length in bytes of the complete new value. */
    public int valueLength() {
        return wire.getValueBytes();
    }

    /** Returns whether the key had a TTL after the change. */
    public boolean hasTimeToLive() {
        return wire.getDeadlineMillis() > 0;
    }

    /** Returns the ID of the etcd lease that the key was attached to after the change. */
    public OptionalLong lease() {
        return wire.getLease() == 0 ? OptionalLong.empty() : OptionalLong.of(wire.getLease());
    }

    /** Returns whether one of the sessions that were passed to {@link KeyHistory#withOrigins} made the change. */
    public boolean isInSession() {
        return wire.getInSession();
    }

    /** Returns whether {@code kv revert} or another undo made the change. It needs {@link KeyHistory#withOrigins}. */
    public boolean isUndo() {
        return wire.getUndo();
    }

    /**
     * Returns the revision whose state an {@linkplain #isUndo undo} gave the key. It is empty if the undo did not
     * record it.
     */
    public OptionalLong restoredRevision() {
        return wire.hasRestoredRevision() ? OptionalLong.of(wire.getRestoredRevision()) : OptionalLong.empty();
    }

    /**
     * Returns the user who made the change. It is empty unless {@link #showsUser} is true and the log names the user.
     * The log names none for root, for expiry, for Redis, and for HTTP writes without a request ID.
     */
    public Optional<String> user() {
        return Optional.of(wire.getUser()).filter(name -> !name.isEmpty());
    }

    /** Returns whether the node reports users to this caller, who must be root or an admin of a secured cluster. */
    public boolean showsUser() {
        return wire.hasUser();
    }

    /** Returns a description that omits the value, which may be long. */
    @Override
    public String toString() {
        return kind() + " " + wire.getKey().toStringUtf8() + " at revision " + revision();
    }
}
