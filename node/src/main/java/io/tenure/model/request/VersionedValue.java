package io.tenure.model.request;

import io.tenure.stage.HeapBytes;
import java.nio.ByteBuffer;

/**
 * A key's value and metadata at one moment, for a response.
 *
 * @param value null if the key is absent; neither its position nor its contents may be changed
 * @param revision 0 if the key is absent
 * @param deadlineMillis the expiry time in cluster time; 0 if there is none
 * @param lease the ID of the key's etcd lease; 0 if there is none
 */
public record VersionedValue(ByteBuffer value, long revision, long deadlineMillis, long lease) {
    public static final VersionedValue ABSENT = new VersionedValue(null, 0, 0, 0);

    /** A placeholder for the revision of the current transaction, which has no log index yet. */
    public static final long OWN_REVISION = Long.MAX_VALUE;

    /** Returns the value's length, or 0 if the key is absent. */
    public int bytes() {
        return value == null ? 0 : value.remaining();
    }

    /** Returns the memory of the value's backing array, which also holds the key. */
    long heldBytes() {
        return value == null ? 0 : HeapBytes.ofArray(value.capacity());
    }
}
