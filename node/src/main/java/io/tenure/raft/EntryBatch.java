package io.tenure.raft;

/**
 * Storage shared by entries of one term that arrived together, so that an entry uses little memory beyond the received bytes. An entry is
 * identified by a slot that only the batch interprets. See {@link Entry} for the accessors. Immutable.
 */
public interface EntryBatch {
    long term();

    /** Returns the entries' lines, concatenated. */
    byte[] text();

    /** Where a line begins in {@link #text}. */
    int lineOffset(int slot);

    /** Length of a line, line feed included. */
    int lineLength(int slot);

    long keyHash(int slot);

    long session(int slot);

    long number(int slot);

    long[] keyHashes(int slot);

    /** How many keys an entry of {@link Entry#MANY_KEYS} changes. It reads the whole line, but does not check it. */
    int changeCount(int slot);

    /** Returns the members that an entry of {@link Entry#MANY_KEYS} sets, or null if it is not a membership change. */
    Configuration configuration(int slot);

    /** Whether an entry of {@link Entry#MANY_KEYS} changes the format, the members or the users, rather than keys. */
    boolean isAdministrative(int slot);
}
