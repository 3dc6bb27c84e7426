package io.tenure.storage.entry;

/**
 * How the memory holds a kept key, whose renewals only the leader knows. It has a TTL but no expiry time, so the field
 * of the expiry time holds the negative TTL. No file and no response may show that number.
 */
public final class KeptTtl {
    private KeptTtl() {}

    /** Returns what the field holds for a key that is kept with this TTL. */
    public static long stored(long ttlMillis) {
        return -ttlMillis;
    }

    /** Returns the TTL in the field of a kept key, and 0 for any other key. */
    public static long in(long storedMillis) {
        return Math.max(0, -storedMillis);
    }

    /** Returns the expiry time to report for a field. A kept key has its whole TTL left at {@code clusterMillis}. */
    public static long expiryAt(long clusterMillis, long storedMillis) {
        return storedMillis < 0 ? clusterMillis + in(storedMillis) : storedMillis;
    }
}
