package io.tenure.kv.store;

/** Accounts for the memory of keys and values, independently of how they are stored. Any thread may call it. */
public interface DataMemory {
    /** What all of them take, in a measure in which members with the same data count the same. */
    long dataBytes();

    /**
     * What they may come to on this node, in the same measure; {@link Long#MAX_VALUE} if nobody looks. Changes while others of
     * their traces, as values that a snapshot still needs, take of the same memory.
     */
    long dataBytesMax();

    /** What a new key adds with its value, both of so many bytes, at most. */
    long addedBytes(int keyLength, int valueLength);

    /** Whether the key has a value of that length or more, so that the next one adds nothing. */
    boolean holdsAsLong(byte[] key, int valueLength);

    /** What a key of so many bytes adds when it gets a deadline. */
    long deadlineBytes(int keyLength);
}
