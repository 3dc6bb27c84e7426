package io.tenure.kv.store;

/** Accounts for the memory of keys and values, independently of how they are stored. Any thread may call it. */
public interface DataMemory {
    /** Returns the memory of all keys and values. Members with the same data report the same number. */
    long dataBytes();

    /**
     * Returns this node's limit for {@link #dataBytes}, or {@link Long#MAX_VALUE} if there is none. The limit drops
     * while overhead, such as old values that a snapshot still needs, uses the same memory.
     */
    long dataBytesMax();

    /** Returns the most memory that a new key and value of these lengths add. */
    long addedBytes(int keyLength, int valueLength);

    /**
     * Whether the key's current value, with any expiry time, is at least this long, so that overwriting it adds no
     * memory.
     */
    boolean hasValueOfAtLeast(byte[] key, int valueLength);

    /**
     * Returns the memory that is charged for the key's version, and that its next overwrite will really take. That
     * matters only while the data exceeds its limit.
     */
    int unusedChargeBytes(byte[] key);

    /** Returns the memory that a key of this length adds when it gets a TTL. */
    long deadlineBytes(int keyLength);
}
