package io.tenure.storage.wal;

import io.tenure.storage.format.StorageException;
import java.io.IOException;

/**
 * The disk failed while the node was running. The state on disk is unknown, so nothing is retried and the node stops.
 * Recovery at the next start determines what survived.
 */
public final class JournalFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public JournalFailure(String message, Throwable cause) {
        super(message, cause);
    }

    public static JournalFailure of(String what, String directory, IOException cause) {
        return new JournalFailure(
                "Can't " + what + " in " + directory + ": " + StorageException.describe(cause), cause);
    }
}
