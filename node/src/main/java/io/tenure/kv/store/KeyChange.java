package io.tenure.kv.store;

import io.tenure.stage.HeapBytes;
import io.tenure.storage.entry.KeyValue;

/** One SET or DEL, with the records before and after it. They are {@link KeyValue}s, which nobody may modify. */
public final class KeyChange {
    /** What is known of a change, besides its key and whether it is a deletion. */
    public enum Known {
        ALL,
        ALL_BUT_OLD_VALUE,
        /** The log has the change, but no snapshot precedes it, so its version and its old record are lost. */
        NOTHING
    }

    private final long index;
    private final byte[] before;
    private final byte[] after;
    private final Known known;

    /** One of the records may be null, if the change has created or deleted the key. */
    public KeyChange(long index, byte[] before, byte[] after, Known known) {
        this.index = index;
        this.before = before;
        this.after = after;
        this.known = known;
    }

    /** The index of the log entry, which is the revision of the change. */
    public long index() {
        return index;
    }

    public boolean isDeletion() {
        return after == null;
    }

    /**
     * Returns the record before the change, or null if the change has created the key. Without {@code withValue}, it
     * may lack its value.
     *
     * @throws Versions.GoneException if that is not known
     */
    public byte[] before(boolean withValue) {
        if (known == Known.NOTHING || (withValue && known != Known.ALL)) {
            throw new Versions.GoneException();
        }
        return before;
    }

    /** Returns the record after the change, or null for a deletion. It is whole if {@link #before} succeeds. */
    public byte[] after() {
        return after;
    }

    /** One of the two records, to read the key without copying it. */
    public byte[] record() {
        return after == null ? before : after;
    }

    /** Returns 1 if the change has created the key, -1 if it has deleted it, and otherwise 0. */
    int growth() {
        return (before == null ? 1 : 0) - (after == null ? 1 : 0);
    }

    /** Returns the memory of both records, without the headers of small ones. */
    public long bytes() {
        return bytesOf(before) + bytesOf(after);
    }

    private static long bytesOf(byte[] record) {
        return record == null ? 0 : HeapBytes.ofArray(record.length);
    }
}
