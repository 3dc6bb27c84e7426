package io.tenure.storage.wal;

import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.model.snapshot.SnapshotVisitor;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.format.CorruptionException;
import io.tenure.storage.format.LogDirectory;
import io.tenure.storage.format.StorageException;
import io.tenure.storage.snapshot.CorruptSnapshotException;
import io.tenure.storage.snapshot.SnapshotReader;
import java.io.IOException;

/** Reads a data directory's current snapshot without the journal. Any thread may call it. */
public final class Snapshots {
    private Snapshots() {}

    /** Reads {@code snapshot.txt}, and throws {@link CorruptionException} if it is corrupt. */
    public static SnapshotHeader readInstalled(Disk disk, String directory, SnapshotVisitor visitor)
            throws IOException {
        try {
            return new SnapshotReader(disk, new LogDirectory(disk, directory).snapshot()).read(visitor);
        } catch (CorruptSnapshotException e) {
            throw CorruptionException.found(e);
        }
    }

    /** Returns the exception that stops the node after a disk error in a snapshot. */
    public static JournalFailure failure(String directory, IOException cause) {
        return new JournalFailure(
                "Can't read or write a snapshot in " + directory + ": " + StorageException.describe(cause)
                        + ". This node stops",
                cause);
    }
}
