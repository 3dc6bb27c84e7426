package io.tenure.model.request;

import java.nio.ByteBuffer;

/**
 * A key's value and metadata at one moment, for a response.
 *
 * @param value null if the key is absent; neither its position nor its contents may be changed
 * @param revision 0 if the key is absent
 * @param deadlineMillis the expiry time in cluster time; 0 if there is none
 */
public record VersionedValue(ByteBuffer value, long revision, long deadlineMillis) {
    /** Of a key that is not there. */
    public static final VersionedValue ABSENT = new VersionedValue(null, 0, 0);

    /** Stands for the revision of the transaction at hand, which has no place in the log yet. */
    public static final long OWN_REVISION = Long.MAX_VALUE;

    /** Of the value; 0 if there is none. */
    public int bytes() {
        return value == null ? 0 : value.remaining();
    }

    /** Of the array that the value lies in, beside its key. */
    int heldBytes() {
        return value == null ? 0 : value.capacity();
    }
}
