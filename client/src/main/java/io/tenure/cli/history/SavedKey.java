package io.tenure.cli.history;

import io.tenure.client.KeyEntry;
import java.util.Arrays;

/**
 * A key in one state of the store.
 *
 * @param value null if the key is absent
 * @param revision 0 if the key is absent
 * @param expiryMillis as {@link KeyEntry#expiryMillis}
 * @param ttlMillis the TTL that the key had left, or {@link #NO_TTL}
 * @param hasLease whether that TTL is the one of an etcd lease
 */
@SuppressWarnings("ArrayRecordComponent") // The SDK takes arrays, and these records are never compared.
record SavedKey(byte[] key, byte[] value, long revision, long expiryMillis, long ttlMillis, boolean hasLease) {
    static final long NO_TTL = -1;

    static SavedKey absent(byte[] key) {
        return new SavedKey(key, null, 0, 0, NO_TTL, false);
    }

    boolean hasTtl() {
        return ttlMillis != NO_TTL;
    }

    boolean isPermanent() {
        return value != null && !hasTtl();
    }

    SavedKey withVersion(long newRevision, long newExpiryMillis, boolean hasLeaseNow) {
        return new SavedKey(key, value, newRevision, newExpiryMillis, ttlMillis, hasLeaseNow);
    }

    /** Whether the key is in this state. {@code current} is null if it is absent. */
    boolean matches(KeyEntry current) {
        return current == null
                ? value == null
                : current.hasTimeToLive() == hasTtl() && Arrays.equals(current.valueBytes(), value);
    }
}
