package io.tenure.storage.format;

import java.io.IOException;

/**
 * A data directory is unusable: it is corrupt, in use, or belongs to another node. A disk error at startup counts too.
 * The message is for the operator and gives, as far as they are known, the file, the line and how to recover.
 */
public class StorageException extends RuntimeException {
    /**
     * Advice for corruption that the node cannot repair by itself. Leave it out while an automatic repair may still
     * succeed.
     */
    public static final String HOW_TO_RECOVER =
            "To recover: restore an intact copy of the corrupt file. If there is none and all"
                    + " other members are healthy, run \"tenure rejoin --conf FILE\" and start the"
                    + " node. It comes back empty, and votes only after it has caught up. If the majority is lost, see docs/backup.md";

    /** Advice for corruption of which no peer has an intact copy. */
    public static final String RESTORE = "To recover: restore a backup, as docs/backup.md#restore-a-backup describes";

    private static final long serialVersionUID = 1L;

    public StorageException(String message) {
        super(message);
    }

    private StorageException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Reports that the directory belongs to another node or cluster. */
    public static StorageException foreign(String directory, DirectoryIdentity owner, DirectoryIdentity identity) {
        return new StorageException(directory + " belongs to " + owner.plain() + ", not to " + identity
                + ". Correct nodeId and clusterId in the settings, or set dataDir to another directory");
    }

    public static StorageException unusable(String directory, IOException cause) {
        String advice = isPermissionDenied(cause)
                ? ". Run Tenure as the owner of the directory, or change the owner with chown -R."
                        + " The Docker image runs as user 10001 by default"
                : "";
        return new StorageException("Can't use " + directory + ": " + describe(cause) + advice, cause);
    }

    /** Compares the name, because this package must not depend on the file system's classes. */
    private static boolean isPermissionDenied(IOException error) {
        return error.getClass().getSimpleName().equals("AccessDeniedException");
    }

    /** Formats an error for the operator. File system exceptions often give only the path, so their type is added. */
    public static String describe(IOException error) {
        if (isPermissionDenied(error)) {
            return "permission denied for " + error.getMessage();
        }
        boolean plain = error.getClass() == IOException.class;
        return plain ? error.getMessage() : error.getClass().getSimpleName() + ": " + error.getMessage();
    }

    /** Closes the non-null resources after a failure, and adds any errors to {@code cause} as suppressed. */
    public static void closeAfter(Exception cause, AutoCloseable... resources) {
        for (AutoCloseable resource : resources) {
            try {
                if (resource != null) {
                    resource.close();
                }
            } catch (Exception e) {
                cause.addSuppressed(e);
            }
        }
    }
}
