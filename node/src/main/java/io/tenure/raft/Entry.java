package io.tenure.raft;

import io.tenure.raft.lease.KeyPrefixes;

/**
 * One log entry. The core carries {@link #bytes}, the entry's line in {@code logs.txt}, without parsing it: it is
 * encoded once, on the leader, and the same bytes travel and are stored everywhere. It is an immutable view of one slot
 * of an {@link EntryBatch}, and is created on demand, so compare entries with {@code equals}. Stages keep and exchange
 * {@link EntryRange}s.
 */
public record Entry(EntryBatch batch, int slot) {
    public enum Kind {
        /** Opens a leader's term; changes nothing. */
        NO_OP,
        /** Changes keys, the format or the members, or only records a client's request ID as used. */
        WRITE
    }

    /** The session of an entry that no client requested, or whose request ID was lost. */
    public static final long NO_SESSION = 0;

    /** The key hash of a NO-OP. No real key has this hash. */
    public static final long NO_KEY = 0;

    /** Key hash of an entry that concerns several keys, or all. */
    public static final long MANY_KEYS = -1;

    /** The most keys that one entry can change. */
    public static final int KEYS_MAX = 10_000;

    private static final int CHANGE_BYTES_MIN = "DEL k ".length();

    /**
     * An entry's changes are counted only if its length is between these bounds. For other lengths, assuming the most
     * changes that fit overestimates its memory only slightly.
     */
    private static final int COUNTED_BYTES_MIN = 6000;

    private static final int COUNTED_BYTES_MAX = 2 << 20;

    /**
     * Applying an entry uses at most this multiple of {@link #memoryBytes()}: an entry may be all key, and the store
     * keeps a key three times.
     */
    public static final int APPLIED_TIMES_MAX = 3;

    /** The memory that a key uses in the store, beyond its bytes in the entry. */
    private static final long CHANGE_OVERHEAD_BYTES = 40;

    /** The memory that an entry uses besides its text if it is alone in its batch: its tag, the batch and its range. */
    static final long OVERHEAD_BYTES = 128;

    public Kind kind() {
        return keyHash() == NO_KEY && session() == NO_SESSION ? Kind.NO_OP : Kind.WRITE;
    }

    /**
     * Whether this is the NO-OP that opens a term. The term is compared because a client's NO-OP that lost its request
     * ID looks alike.
     */
    public boolean opensTerm(long termBefore) {
        return kind() == Kind.NO_OP && term() != termBefore;
    }

    public long term() {
        return batch.term();
    }

    /**
     * Returns the 64-bit hash of the written key, {@link #NO_KEY} or {@link #MANY_KEYS}. Hashes suffice to exclude keys
     * from a lease.
     */
    public long keyHash() {
        return batch.keyHash(slot);
    }

    /** Returns the key hashes of a {@link #MANY_KEYS} entry, or none if the entry concerns all keys. */
    public long[] keyHashes() {
        return batch.keyHashes(slot);
    }

    /**
     * Whether the holder of a read lease for these prefixes must have the entry before it commits. It scans all of a
     * transaction.
     */
    public boolean concerns(KeyPrefixes prefixes) {
        if (keyHash() == MANY_KEYS && batch.isAdministrative(slot)) {
            return true;
        }
        return keyHash() != NO_KEY && batch.changesKeyUnder(slot, prefixes);
    }

    /** The configuration that this entry puts in force, without its position; null for any other entry. */
    public Configuration configuration() {
        return keyHash() == MANY_KEYS ? batch.configuration(slot) : null;
    }

    /**
     * Whether a node accepts this entry even with a full disk. Such entries are few and small, and a cluster cannot
     * recover without them.
     */
    boolean usesDiskReserve() {
        return kind() == Kind.NO_OP || (keyHash() == MANY_KEYS && batch.isAdministrative(slot));
    }

    /**
     * Returns the client's session as it is stored. For a transaction it includes two flag bits, which the core
     * ignores.
     */
    public long session() {
        return batch.session(slot);
    }

    public long number() {
        return batch.number(slot);
    }

    /** The shared backing array; read {@link #length} bytes from {@link #offset}, never write. */
    public byte[] bytes() {
        return batch.text();
    }

    public int offset() {
        return batch.lineOffset(slot);
    }

    /** Length of the line in bytes, line feed included. */
    public int length() {
        return batch.lineLength(slot);
    }

    /**
     * Estimates the entry's memory. Memory limits use this instead of the length, because the overhead often exceeds
     * the text.
     */
    public long memoryBytes() {
        return OVERHEAD_BYTES + batch.lineMemoryBytes(slot) + (keyHash() == MANY_KEYS ? changesBytes() : 0);
    }

    /** Estimates the memory that the keys of a {@link #MANY_KEYS} entry use in the store, beyond their text. */
    long changesBytes() {
        int length = length();
        boolean isCounted = length > COUNTED_BYTES_MIN && length <= COUNTED_BYTES_MAX;
        return CHANGE_OVERHEAD_BYTES
                * (isCounted ? batch.changeCount(slot) : Math.min(KEYS_MAX, length / CHANGE_BYTES_MIN));
    }

    @Override
    public String toString() {
        return kind() + "(term " + term() + ", session " + session() + ", number " + number() + ")";
    }
}
