package io.tenure.raft;

import io.tenure.raft.lease.KeyPrefixes;

/**
 * Storage shared by entries of one term that arrived together, so that an entry uses little memory beyond the received
 * bytes. An entry is identified by its slot, and consecutive slots have adjacent lines. See {@link Entry} for the
 * accessors. Immutable.
 */
public interface EntryBatch {
    long term();

    /** Returns the entries' lines, concatenated. */
    byte[] text();

    /** Where a line begins in {@link #text}. */
    int lineOffset(int slot);

    /** Length of a line, line feed included. */
    int lineLength(int slot);

    /** The memory of a line, which exceeds its length if it is so large that it has regions of the heap to itself. */
    long lineMemoryBytes(int slot);

    long keyHash(int slot);

    long session(int slot);

    long number(int slot);

    /** Returns the hashes of the keys that the entry changes, or none if it may change any key. */
    long[] keyHashes(int slot);

    /** Whether the entry changes a key under the prefixes, or its TTL. It must be an entry that changes keys. */
    boolean changesKeyUnder(int slot, KeyPrefixes prefixes);

    /**
     * Counts the keys changed by an entry whose key hash is {@link Entry#MANY_KEYS}. The first call scans the whole
     * line.
     */
    int changeCount(int slot);

    /**
     * Returns the new configuration if the entry is a membership change, or null. Its key hash must be
     * {@link Entry#MANY_KEYS}.
     */
    Configuration configuration(int slot);

    /**
     * Whether the entry changes the format, the members or the users, rather than keys. Its key hash must be
     * {@link Entry#MANY_KEYS}.
     */
    boolean isAdministrative(int slot);

    /** Copies {@code count} entries into a batch that holds nothing else, and whose slots begin at 0. */
    EntryBatch copy(int firstSlot, int count);
}
