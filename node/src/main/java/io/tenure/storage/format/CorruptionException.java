package io.tenure.storage.format;

import io.tenure.storage.snapshot.CorruptSnapshotException;

/**
 * Data that was synced to disk is corrupt or missing. Until it is repaired, the node must not act as if the data had
 * never existed. It is thrown at startup or by any reader in a running node; a journal that throws it has failed.
 */
public final class CorruptionException extends StorageException {
    private static final long serialVersionUID = 1L;

    private final String location;

    public CorruptionException(String message) {
        this(message, message);
    }

    private CorruptionException(String message, String location) {
        super(message);
        this.location = location;
    }

    /**
     * Reports corruption that a running node has found.
     *
     * @param line counted from 1, or 0 if the whole file is affected
     * @param entryIndex 0 if no particular entry is affected
     */
    public static CorruptionException found(String file, long line, long entryIndex, String problem) {
        String where =
                file + (line > 0 ? ", line " + line : "") + (entryIndex > 0 ? " (entry " + entryIndex + ")" : "");
        return new CorruptionException(
                "Corrupt data: " + where + ": " + problem
                        + ". The entry had been synced to disk, so it is neither served"
                        + " nor truncated, and must be fetched from a peer",
                where);
    }

    /** Reports corruption in the node's own snapshot. */
    public static CorruptionException found(CorruptSnapshotException corruption) {
        return found(corruption.file(), corruption.line(), 0, corruption.problem());
    }

    /** Returns the file and the line, if known. Repeated reports of the same corruption return the same text. */
    public String location() {
        return location;
    }
}
