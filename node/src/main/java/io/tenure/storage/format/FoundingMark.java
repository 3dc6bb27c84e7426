package io.tenure.storage.format;

import io.tenure.storage.disk.Disk;
import java.io.IOException;

/**
 * An empty file that marks a data directory which a founding member created with {@code dataFormat: 4}. The upgrade must wait for all
 * members, and meanwhile the cluster may take writes and restart. Without the mark, it could then not be told from an older cluster, which a
 * setting must never upgrade. A lost mark only leaves the upgrade to the operator. The methods throw {@link StorageException} if the disk fails.
 */
public final class FoundingMark {
    private final Disk disk;
    private final String directory;
    private final boolean isNewDirectory;

    /** Call it before recovery initializes the directory. A join, a rejoin or a restore has already done that. */
    public FoundingMark(Disk disk, String directory) {
        this.disk = disk;
        this.directory = directory;
        try {
            isNewDirectory = !PendingJoin.isOfMember(disk, directory);
        } catch (IOException e) {
            throw StorageException.unusable(directory, e);
        }
    }

    /** Marks the directory if this start has initialized it, and returns whether it has the mark. */
    public boolean markIfNew() {
        String path = directory + "/founded-for-format-4";
        try {
            if (isNewDirectory) {
                disk.open(path).close();
                disk.syncDirectory(directory);
            }
            return disk.exists(path);
        } catch (IOException e) {
            throw StorageException.unusable(directory, e);
        }
    }
}
