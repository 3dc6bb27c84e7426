package io.tenure.replica.backup;

import io.tenure.kv.store.MemoryBounds;
import io.tenure.model.SnapshotHeader;
import io.tenure.model.SnapshotVisitor;
import io.tenure.protocol.BackupHeader;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.disk.ForwardingDisk;
import io.tenure.storage.format.CorruptionException;
import io.tenure.storage.format.StorageException;
import io.tenure.storage.snapshot.CorruptSnapshotException;
import io.tenure.storage.snapshot.SnapshotReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** A file that {@code kv backup} has written: a {@link BackupHeader}, and then a snapshot. */
public final class BackupFile {
    private final Disk disk;
    private final String path;
    private final BackupHeader header;

    /**
     * Reads the first line.
     *
     * @throws CorruptionException if it is not the first line of a backup; the message says why
     * @throws StorageException if the file cannot be read
     */
    public BackupFile(Disk disk, String path) {
        this.disk = disk;
        this.path = path;
        try {
            if (!disk.exists(path)) {
                throw new StorageException(path + " does not exist");
            }
            header = BackupHeader.parse(start(disk, path));
        } catch (IOException e) {
            throw unreadable(e);
        } catch (IllegalArgumentException e) {
            throw new CorruptionException(path + " is not a usable backup: " + e.getMessage());
        }
    }

    /** Whether the path names a file that claims to be a backup. */
    public static boolean isOne(Disk disk, String path) {
        try {
            return new String(start(disk, path), StandardCharsets.ISO_8859_1).startsWith(BackupHeader.MAGIC);
        } catch (IOException e) {
            return false; // It is missing, or a directory.
        }
    }

    private static byte[] start(Disk disk, String path) throws IOException {
        try (DiskFile file = disk.openForReading(path)) {
            byte[] start = new byte[(int) Math.min(file.size(), BackupHeader.BYTES_MAX)];
            file.readFully(0, ByteBuffer.wrap(start));
            return start;
        }
    }

    public BackupHeader header() {
        return header;
    }

    /**
     * Reads and verifies the snapshot.
     *
     * @throws CorruptSnapshotException if it is corrupt or incomplete; its line number counts the header too
     * @throws StorageException if it cannot be read
     */
    public SnapshotHeader read(SnapshotVisitor visitor) {
        int skipped = header.toBytes().length;
        Disk afterHeader = new ForwardingDisk(disk) {
            @Override
            public DiskFile openForReading(String name) throws IOException {
                return new ForwardingFile(super.openForReading(name)) {
                    @Override
                    public long size() throws IOException {
                        return super.size() - skipped;
                    }

                    @Override
                    public int read(long position, ByteBuffer target) throws IOException {
                        return super.read(position + skipped, target);
                    }
                };
            }
        };
        try {
            return new SnapshotReader(afterHeader, path).read(visitor);
        } catch (CorruptSnapshotException e) {
            throw new CorruptSnapshotException(path, e.line() + 1, e.problem());
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    /**
     * Loads the keys and values.
     *
     * @throws StorageException if the file is corrupt, cannot be read or does not fit in memory
     */
    public SavedState load(MemoryBounds memory) {
        StateLoader loader = new StateLoader(memory);
        try {
            SnapshotHeader snapshot = read(loader);
            loader.finishSnapshot();
            return new SavedState(loader.store, snapshot.last(), snapshot.last().index(), snapshot.timeMillis(), false);
        } catch (CorruptSnapshotException e) {
            throw new StorageException(
                    "the backup is corrupt or incomplete: " + e.getMessage() + ". Use another backup");
        }
    }

    private StorageException unreadable(IOException cause) {
        return new StorageException("cannot read the backup " + path + ": " + StorageException.describe(cause));
    }
}
