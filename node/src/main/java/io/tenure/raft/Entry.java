package io.tenure.raft;

/**
 * One log entry. The core carries {@link #bytes}, the entry's line in {@code logs.txt}, without looking into it: it is
 * encoded once, on the leader, and the same bytes travel and are stored everywhere. Entries that came together share an
 * {@link EntryBatch}. Immutable: nobody writes to its arrays once an entry refers to them.
 */
public final class Entry {
    /** What an entry is for. */
    public enum Kind {
        /** Opens a leader's term; changes nothing. */
        NO_OP,
        /** Any other: it changes keys, the format or the members, or spends the number of a client's request. */
        WRITE
    }

    /** Session of an entry that no client asked for, or whose tag was lost. */
    public static final long NO_SESSION = 0;

    /** Key hash of a NO-OP, and of no key. */
    public static final long NO_KEY = 0;

    /** Key hash of an entry that concerns several keys, or all. */
    public static final long MANY_KEYS = -1;

    /** Keys that one entry changes. */
    public static final int KEYS_MAX = 10_000;

    private static final int CHANGE_BYTES_MIN = "DEL k ".length();

    /**
     * The changes of a line are counted if its length is between these. For a shorter or a longer line, assuming the most changes that fit
     * adds little to its memory.
     */
    private static final int COUNTED_BYTES_MIN = 6000;

    private static final int COUNTED_BYTES_MAX = 2 << 20;

    /** Applying an entry takes at most this multiple of {@link #memoryBytes()}: a line may be all key, and the store keeps a key three times. */
    public static final int APPLIED_TIMES_MAX = 3;

    /** What a key takes in the store beyond what it takes in a line. */
    private static final long CHANGE_OVERHEAD_BYTES = 40;

    /** What an entry takes of memory beside its line: itself, its places in lists and tables, the tags it came with. */
    static final long OVERHEAD_BYTES = 128;

    private final EntryBatch batch;
    private final int place;

    /** 0 until they are counted. Threads that race compute the same number. */
    private int countedChanges;

    /** Makes the entry at {@code place} of {@code batch}. */
    public Entry(EntryBatch batch, int place) {
        this.batch = batch;
        this.place = place;
    }

    public Kind kind() {
        return keyHash() == NO_KEY && session() == NO_SESSION ? Kind.NO_OP : Kind.WRITE;
    }

    /** Whether it is the NO-OP that a leader begins with. Every other entry has a tag, or has lost it. */
    public boolean opensTerm(long termBefore) {
        return kind() == Kind.NO_OP && term() != termBefore;
    }

    public long term() {
        return batch.term();
    }

    /** 64-bit hash of the key of a {@link Kind#WRITE}; the core compares hashes only, for limbo. */
    public long keyHash() {
        return batch.keyHash(place);
    }

    /** Hashes of the keys of an entry of {@link #MANY_KEYS}; none if it concerns all. */
    public long[] keyHashes() {
        return batch.keyHashes(place);
    }

    /** The configuration that this entry puts in force, without its position; null for any other entry. */
    public Configuration configuration() {
        return keyHash() == MANY_KEYS ? batch.configuration(place) : null;
    }

    /** Whether a node accepts it with a full disk. Such entries are few and small, and a cluster cannot recover without them. */
    boolean usesDiskReserve() {
        return kind() == Kind.NO_OP || (keyHash() == MANY_KEYS && batch.isAdministrative(place));
    }

    /** As its tag has it: of a transaction, with two bits that the core does not look at. */
    public long session() {
        return batch.session(place);
    }

    public long number() {
        return batch.number(place);
    }

    /** The shared backing array; read {@link #length} bytes from {@link #offset}, never write. */
    public byte[] bytes() {
        return batch.text();
    }

    public int offset() {
        return batch.lineOffset(place);
    }

    /** Length of the line in bytes, line feed included. */
    public int length() {
        return batch.lineLength(place);
    }

    /** What it takes of memory, about; limits on memory count this, as many entries are shorter than what is kept of them. */
    public long memoryBytes() {
        return OVERHEAD_BYTES + length() + (keyHash() == MANY_KEYS ? changesMax() * CHANGE_OVERHEAD_BYTES : 0);
    }

    private int changesMax() {
        int length = length();
        if (length <= COUNTED_BYTES_MIN || length > COUNTED_BYTES_MAX) {
            return Math.min(KEYS_MAX, length / CHANGE_BYTES_MIN);
        }
        int counted = countedChanges;
        if (counted == 0) {
            counted = batch.changeCount(place);
            countedChanges = counted;
        }
        return counted;
    }

    @Override
    public String toString() {
        return kind() + "(term " + term() + ", session " + session() + ", number " + number() + ")";
    }
}
