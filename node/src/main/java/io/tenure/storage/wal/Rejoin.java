package io.tenure.storage.wal;

import io.tenure.raft.Configuration;
import io.tenure.raft.HardState;
import io.tenure.raft.MemberView;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.format.ConfigurationFile;
import io.tenure.storage.format.DirectoryIdentity;
import io.tenure.storage.format.LogDirectory;
import io.tenure.storage.format.Metadata;
import io.tenure.storage.format.MetadataFiles;
import io.tenure.storage.format.RefusalFile;
import io.tenure.storage.format.StorageException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.util.random.RandomGenerator;

/**
 * Resets a stopped node to an empty member that knows it has lost its votes, promises and acknowledgements
 * (docs/internals/lease.md, 7.2). The new data directory is created next to the old one, which is renamed and kept. A
 * crash leaves the old directory, the new one or none, and the reset can be repeated in each case.
 *
 * <p>A directory stays in place if it is a mount point, a symbolic link, or in a parent that is not writable. Its
 * metadata is then marked as rejoining first, and its files are moved into a subdirectory.
 */
public final class Rejoin {
    private static final int COPY_BYTES = 64 << 10;

    private static final String NEW = ".new";
    private static final String OLD = ".old-";
    private static final String OLD_INSIDE = "/old-";

    private final Disk disk;
    private final String folder;
    private final DirectoryIdentity identity;
    private long leaseMillisMax;

    private Rejoin(Disk disk, String folder, DirectoryIdentity identity, long leaseMillisMax) {
        this.disk = disk;
        this.folder = folder;
        this.identity = identity;
        this.leaseMillisMax = leaseMillisMax;
    }

    /**
     * Durably replaces the data directory with an empty one that is marked as rejoining.
     *
     * @param leaseMillisMax the longest lease that any member may have asked this node to promise
     * @param random generates the new incarnation
     * @return the new path of the old directory, or null if there was none
     * @throws StorageException with a message for the operator, if the directory is in use or another node's, or the disk fails
     */
    public static String begin(
            Disk disk, String folder, DirectoryIdentity identity, long leaseMillisMax, RandomGenerator random) {
        Rejoin rejoin = new Rejoin(disk, folder, identity, leaseMillisMax);
        try {
            if (!disk.exists(folder)) {
                if (disk.isLink(folder)) {
                    throw new StorageException(
                            folder + " is a symbolic link whose target does not exist. Nothing was changed. If a disk"
                                    + " belongs there, mount it first: it may still have this node's data");
                }
                rejoin.makeNew(random);
                rejoin.rename(folder + NEW, folder);
                return null;
            }
            // The lock is held across the rename, so that no node starts from the old directory meanwhile.
            Closeable lock = disk.lock(folder);
            try {
                return rejoin.replace(random);
            } finally {
                lock.close();
            }
        } catch (IOException e) {
            throw StorageException.unusable(folder, e);
        }
    }

    private String replace(RandomGenerator random) throws IOException {
        takeOver(new MetadataFiles(disk, folder).readIfValid());
        if (disk.isLink(folder)) {
            return replaceInside(random);
        }
        String old = free(folder + OLD);
        try {
            makeNew(random);
            rename(folder, old);
        } catch (FileSystemException e) {
            dropNew();
            return replaceInside(random);
        }
        rename(folder + NEW, folder);
        return old;
    }

    /** Resets the directory in place. After a crash, it either has its old state, or is marked as rejoining with some old files left. */
    private String replaceInside(RandomGenerator random) throws IOException {
        LogDirectory files = new LogDirectory(disk, folder);
        String old = free(folder + OLD_INSIDE);
        disk.createFolder(old);
        for (String name : MetadataFiles.NAMES) {
            if (disk.exists(folder + '/' + name)) {
                copy(folder + '/' + name, old + '/' + name);
            }
        }
        disk.forceFolder(old);
        disk.forceFolder(folder);
        new MetadataFiles(disk, folder).write(newMetadata(random));
        for (String name : disk.list(folder)) {
            if (LogDirectory.isOfLog(name) || name.startsWith("snapshot.") || name.equals(RefusalFile.NAME)) {
                disk.rename(folder + '/' + name, old + '/' + name);
            }
        }
        disk.forceFolder(old);
        files.createFiles();
        disk.forceFolder(folder);
        return old;
    }

    private void copy(String from, String to) throws IOException {
        try (DiskFile source = disk.openForReading(from);
                DiskFile target = disk.open(to)) {
            ByteBuffer piece = ByteBuffer.allocate(COPY_BYTES);
            long size = source.size();
            for (long at = 0; at < size; at += COPY_BYTES) {
                source.readFully(at, piece.clear().limit((int) Math.min(COPY_BYTES, size - at)));
                target.write(at, piece.rewind());
            }
            target.force();
        }
    }

    /** Returns the first unused numbered name, so that nothing is overwritten. */
    private String free(String begin) throws IOException {
        int number = 1;
        while (disk.exists(begin + number)) {
            number++;
        }
        return begin + number;
    }

    private void dropNew() throws IOException {
        if (disk.exists(folder + NEW)) {
            for (String name : disk.list(folder + NEW)) {
                disk.delete(folder + NEW + '/' + name);
            }
            disk.delete(folder + NEW);
        }
    }

    /** Keeps the longest promised lease from the old metadata. Its peers are dropped, because an old copy may list stale incarnations. */
    private void takeOver(Metadata last) {
        if (last == null) {
            return;
        }
        if (!last.identity().plain().equals(identity)) {
            throw StorageException.foreign(folder, last.identity(), identity);
        }
        leaseMillisMax = Math.max(leaseMillisMax, last.hardState().leasePromisedMillisMax());
    }

    private void makeNew(RandomGenerator random) throws IOException {
        LogDirectory made = new LogDirectory(disk, folder + NEW);
        made.create();
        for (String name : disk.list(made.path())) {
            disk.delete(made.path() + '/' + name);
        }
        made.createFiles();
        // Keep the latest configuration, because the settings may list only members that were removed long ago.
        Configuration members = ConfigurationFile.read(disk, folder).configuration();
        if (members != null) {
            ConfigurationFile.read(disk, made.path()).write(MemberView.of(members));
        }
        new MetadataFiles(disk, made.path()).write(newMetadata(random));
        made.forceNames();
        made.forceDataName();
    }

    private Metadata newMetadata(RandomGenerator random) {
        return Metadata.first(identity, random.nextLong(1, Long.MAX_VALUE))
                .withHardState(HardState.forgotten(leaseMillisMax));
    }

    private void rename(String from, String to) throws IOException {
        disk.rename(from, to);
        disk.forceFolder(Disk.parent(folder));
    }
}
