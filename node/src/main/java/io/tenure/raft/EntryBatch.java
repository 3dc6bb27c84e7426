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
    int lineOffset(int place);

    /** Length of a line, line feed included. */
    int lineLength(int place);

    long keyHash(int place);

    long session(int place);

    long number(int place);

    long[] keyHashes(int place);

    /** How many keys an entry of {@link Entry#MANY_KEYS} changes. It reads the whole line, but does not check it. */
    int changeCount(int place);

    /** {@link Entry#configuration}, of an entry of {@link Entry#MANY_KEYS}. */
    Configuration configuration(int place);

    /** Whether an entry of {@link Entry#MANY_KEYS} changes the format, the members or the users, rather than keys. */
    boolean isAdministrative(int place);
}
