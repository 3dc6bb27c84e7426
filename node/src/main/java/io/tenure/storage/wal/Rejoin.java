package io.tenure.storage.wal;

import io.tenure.raft.Configuration;
import io.tenure.raft.HardState;
import io.tenure.raft.MemberView;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.format.ConfigurationFile;
import io.tenure.storage.format.DirectoryIdentity;
import io.tenure.storage.format.FoundingFile;
import io.tenure.storage.format.LogDirectory;
import io.tenure.storage.format.Metadata;
import io.tenure.storage.format.MetadataFiles;
import io.tenure.storage.format.RefusalFile;
import io.tenure.storage.format.StorageException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Resets a stopped node to an empty member that knows it has lost its votes, promises and acknowledgements
 * (docs/internals/lease.md, 7.2). The new data directory is created next to the old one, which is renamed and kept.
 * After a crash, {@link #resume} finds a {@link RejoinMarker} in the old directory, or only the new one.
 *
 * <p>A directory stays in place if it is a mount point, a symbolic link, or in a parent that is not writable. Its
 * metadata is then marked as rejoining first, and its files are moved into a subdirectory.
 */
public final class Rejoin {
    private static final int COPY_BYTES = 64 << 10;

    /** The suffix of the new directory, until it replaces the old one. */
    public static final String NEW = ".new";

    private static final String OLD = ".old-";
    private static final String OLD_INSIDE = "/old-";

    private final Disk disk;
    private final String directory;
    private final DirectoryIdentity identity;
    private long leaseMillisMax;

    private Rejoin(Disk disk, String directory, DirectoryIdentity identity, long leaseMillisMax) {
        this.disk = disk;
        this.directory = directory;
        this.identity = identity;
        this.leaseMillisMax = leaseMillisMax;
    }

    /**
     * Durably replaces the data directory with an empty one that is marked as rejoining.
     *
     * @param leaseMillisMax the longest lease that any member may have asked this node to promise
     * @param random generates the new incarnation
     * @return the new path of the old directory, or null if there was none
     * @throws StorageException with a message for the operator, if the directory is in use or another node's, or the
     *     disk fails
     */
    public static String begin(
            Disk disk, String directory, DirectoryIdentity identity, long leaseMillisMax, RandomGenerator random) {
        Rejoin rejoin = new Rejoin(disk, directory, identity, leaseMillisMax);
        try {
            if (!disk.exists(directory)) {
                if (disk.isLink(directory)) {
                    throw new StorageException(directory
                            + " is a symbolic link whose target does not exist. Nothing was changed. If a disk"
                            + " belongs there, mount it first: it may still have this node's data");
                }
                if (!rejoin.hasNew()) {
                    rejoin.makeNew(random);
                }
                rejoin.rename(directory + NEW, directory);
                return null;
            }
            // The lock is held across the rename, so that no node starts from the old directory meanwhile.
            Closeable lock = disk.lock(directory);
            try {
                return rejoin.replace(random);
            } finally {
                lock.close();
            }
        } catch (IOException e) {
            throw StorageException.unusable(directory, e);
        }
    }

    /** Finishes a {@link #begin} that was interrupted, and returns whether there was one. It throws as that does. */
    public static boolean resume(
            Disk disk, String directory, DirectoryIdentity identity, long leaseMillisMax, RandomGenerator random) {
        try {
            boolean isUnfinished = disk.exists(directory)
                    ? RejoinMarker.find(disk, directory).isPresent()
                    : new Rejoin(disk, directory, identity, leaseMillisMax).hasNew();
            if (isUnfinished) {
                begin(disk, directory, identity, leaseMillisMax, random);
            }
            return isUnfinished;
        } catch (IOException e) {
            throw StorageException.unusable(directory, e);
        }
    }

    /** Whether this node's new directory is complete. Its metadata is written last. */
    private boolean hasNew() throws IOException {
        Metadata made = disk.exists(directory + NEW) ? new MetadataFiles(disk, directory + NEW).readIfValid() : null;
        return made != null
                && made.identity().plain().equals(identity)
                && made.hardState().rejoining();
    }

    private String replace(RandomGenerator random) throws IOException {
        Metadata last = new MetadataFiles(disk, directory).readIfValid();
        takeOver(last);
        Optional<RejoinMarker> found = RejoinMarker.find(disk, directory);
        RejoinMarker marker = found.isPresent() ? found.get() : RejoinMarker.create(disk, directory, last);
        if (marker.isMovingFiles() || disk.isLink(directory)) {
            return replaceInside(marker, random);
        }
        String old = directory + OLD + freeNumber(directory + OLD);
        try {
            makeNew(random);
            rename(directory, old);
        } catch (FileSystemException e) {
            dropNew();
            return replaceInside(marker, random);
        }
        rename(directory + NEW, directory);
        marker.delete(disk, old);
        return old;
    }

    /** Resets the directory in place. A repetition moves the remaining files into the same subdirectory. */
    private String replaceInside(RejoinMarker marker, RandomGenerator random) throws IOException {
        RejoinMarker moving = marker.isMovingFiles() ? marker : marker.beginMoving(disk, directory, keepMetadata());
        String old = directory + OLD_INSIDE + moving.subdirectory();
        disk.createDirectory(old); // The operator may have deleted it since a crash.
        new MetadataFiles(disk, directory).write(newMetadata(random));
        LogDirectory files = new LogDirectory(disk, directory);
        for (String name : disk.list(directory)) {
            boolean isOld = LogDirectory.isOfLog(name)
                    || name.startsWith("snapshot.")
                    || name.equals(RefusalFile.NAME)
                    || name.equals(FoundingFile.NAME);
            // A new, empty log must not replace the old one.
            if (isOld && (files.size(directory + '/' + name) > 0 || !disk.exists(old + '/' + name))) {
                disk.rename(directory + '/' + name, old + '/' + name);
            }
        }
        disk.syncDirectory(old);
        files.createFiles();
        disk.syncDirectory(directory);
        moving.delete(disk, directory);
        return old;
    }

    /** Copies the metadata into a new subdirectory, and returns its number. */
    private int keepMetadata() throws IOException {
        int number = freeNumber(directory + OLD_INSIDE);
        String old = directory + OLD_INSIDE + number;
        disk.createDirectory(old);
        for (String name : MetadataFiles.NAMES) {
            if (disk.exists(directory + '/' + name)) {
                copy(directory + '/' + name, old + '/' + name);
            }
        }
        disk.syncDirectory(old);
        disk.syncDirectory(directory);
        return number;
    }

    private void copy(String from, String to) throws IOException {
        try (DiskFile source = disk.openForReading(from);
                DiskFile target = disk.open(to)) {
            ByteBuffer chunk = ByteBuffer.allocate(COPY_BYTES);
            long size = source.size();
            for (long at = 0; at < size; at += COPY_BYTES) {
                source.readFully(at, chunk.clear().limit((int) Math.min(COPY_BYTES, size - at)));
                target.write(at, chunk.rewind());
            }
            target.sync();
        }
    }

    /** Returns the first number that gives an unused name, so that nothing is overwritten. */
    private int freeNumber(String begin) throws IOException {
        int number = 1;
        while (disk.exists(begin + number)) {
            number++;
        }
        return number;
    }

    private void dropNew() throws IOException {
        if (disk.exists(directory + NEW)) {
            for (String name : disk.list(directory + NEW)) {
                disk.delete(directory + NEW + '/' + name);
            }
            disk.delete(directory + NEW);
        }
    }

    /**
     * Keeps the longest promised lease from the old metadata. The peers' directory IDs are dropped, because they may be
     * stale.
     */
    private void takeOver(Metadata last) {
        if (last == null) {
            return;
        }
        if (!last.identity().plain().equals(identity)) {
            throw StorageException.foreign(directory, last.identity(), identity);
        }
        leaseMillisMax = Math.max(leaseMillisMax, last.hardState().leasePromisedMillisMax());
    }

    private void makeNew(RandomGenerator random) throws IOException {
        LogDirectory made = new LogDirectory(disk, directory + NEW);
        made.create();
        for (String name : disk.list(made.path())) {
            disk.delete(made.path() + '/' + name);
        }
        made.createFiles();
        // Keep the latest configuration, because the settings may list only members that were removed long ago.
        Configuration members = ConfigurationFile.read(disk, directory).configuration();
        if (members != null) {
            ConfigurationFile.read(disk, made.path()).write(MemberView.of(members));
        }
        new MetadataFiles(disk, made.path()).write(newMetadata(random));
        made.syncWithParent();
        made.syncDataDirParent();
    }

    private Metadata newMetadata(RandomGenerator random) {
        return Metadata.first(identity, random.nextLong(1, Long.MAX_VALUE))
                .withHardState(HardState.forgotten(leaseMillisMax));
    }

    private void rename(String from, String to) throws IOException {
        disk.rename(from, to);
        disk.syncDirectory(Disk.parent(directory));
    }
}
