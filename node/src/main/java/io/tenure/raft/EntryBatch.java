package io.tenure.raft;

/**
 * What entries of one term that came together share, so that an entry takes little memory besides what was received. An entry
 * has a place in it, which means something to the batch only. Immutable.
 */
public interface EntryBatch {
    /** Term of all its entries. */
    long term();

    /** Holds the lines, one after the other. */
    byte[] text();

    /** Where a line begins in {@link #text}. */
    int lineOffset(int place);

    /** Length of a line, line feed included. */
    int lineLength(int place);

    /** {@link Entry#keyHash}. */
    long keyHash(int place);

    /** {@link Entry#session}. */
    long session(int place);

    /** {@link Entry#number}. */
    long number(int place);

    /** See {@link Entry#keyHashes}. */
    long[] keyHashes(int place);

    /** How many keys an entry of {@link Entry#MANY_KEYS} changes. It reads the whole line, but does not check it. */
    int changeCount(int place);

    /** {@link Entry#configuration}, of an entry of {@link Entry#MANY_KEYS}. */
    Configuration configuration(int place);

    /** Whether an entry of {@link Entry#MANY_KEYS} changes the format, the members or the users, rather than keys. */
    boolean isAdministrative(int place);
}
