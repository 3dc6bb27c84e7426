package io.tenure.storage.format;

import io.tenure.storage.snapshot.CorruptSnapshotException;

/**
 * Data that was synced to disk is corrupt or missing. Until it is repaired, the node must not act as if the data had
 * never existed. It is thrown at startup or by any reader in a running node; a journal that throws it has failed.
 */
public final class CorruptionException extends StorageException {
    private static final long serialVersionUID = 1L;

    private final String place;

    public CorruptionException(String message) {
        this(message, message);
    }

    private CorruptionException(String message, String place) {
        super(message);
        this.place = place;
    }

    /**
     * Rot under a running node.
     *
     * @param line counted from 1; 0 if it is about the file as a whole
     * @param entryIndex 0 if it is about no entry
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

    /** The same, of a snapshot that counts. */
    public static CorruptionException found(CorruptSnapshotException damage) {
        return found(damage.file(), damage.line(), 0, damage.problem());
    }

    /** File and line where that can be told: damage at the same place has the same one. */
    public String place() {
        return place;
    }
}
