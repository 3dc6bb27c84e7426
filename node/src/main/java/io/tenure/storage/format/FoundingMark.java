package io.tenure.storage.format;

import io.tenure.storage.disk.Disk;
import io.tenure.storage.entry.Format;
import java.io.IOException;

/**
 * An empty file that shows that this node founded its cluster with a {@code dataFormat}. Its name has that format, so a
 * later change of the setting upgrades nothing. The upgrade must wait for all members, and meanwhile the cluster may
 * take writes and restart. Without the mark, it could then not be told from an older cluster, which a setting must
 * never upgrade. A new directory may belong to an older cluster too, so the mark has a provisional name until the node
 * has voted in the first election. A lost mark only leaves the upgrade to the operator. The methods throw
 * {@link StorageException} if the disk fails.
 */
public final class FoundingMark {
    private final Disk disk;
    private final String directory;
    private final int format;
    private final boolean isWanted;
    private final boolean isNewDirectory;
    private volatile boolean isProvisional;
    private volatile boolean isConfirmed;

    /**
     * Call it before recovery initializes the directory. A join, a rejoin or a restore has already done that.
     *
     * @param format the format that the settings ask for
     */
    public FoundingMark(Disk disk, String directory, int format) {
        this.disk = disk;
        this.directory = directory;
        this.format = format;
        isWanted = format >= Format.FOURTH;
        try {
            isNewDirectory = isWanted && !PendingJoin.isOfMember(disk, directory);
        } catch (IOException e) {
            throw StorageException.unusable(directory, e);
        }
    }

    /**
     * Creates the provisional marker file if this start has initialized the directory, and then reads which marker
     * exists.
     */
    public void markIfNew() {
        try {
            if (isNewDirectory) {
                disk.open(provisionalPath()).close();
                disk.syncDirectory(directory);
            }
            isProvisional = isWanted && disk.exists(provisionalPath());
            isConfirmed = isWanted && disk.exists(confirmedPath());
        } catch (IOException e) {
            throw StorageException.unusable(directory, e);
        }
    }

    /** Notes that this node has voted in the cluster's first election. Any thread may call it. */
    public void confirm() {
        if (isProvisional) {
            isConfirmed = true;
        }
    }

    /** Whether the settings may upgrade the cluster's storage format. Any thread may call it. */
    public boolean isConfirmed() {
        return isConfirmed;
    }

    /** Whether {@link #store} is due. */
    public boolean isUnstored() {
        return isProvisional && isConfirmed;
    }

    /** Makes the confirmation durable. Only the log stage may call it. */
    public void store() throws IOException {
        disk.rename(provisionalPath(), confirmedPath());
        isProvisional = false;
        disk.syncDirectory(directory);
    }

    private String provisionalPath() {
        return directory + "/created-for-format-" + format;
    }

    private String confirmedPath() {
        return directory + "/founded-for-format-" + format;
    }
}
