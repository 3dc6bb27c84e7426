package io.tenure.replica.backup;

import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.model.snapshot.SnapshotVisitor;
import io.tenure.protocol.BackupHeader;
import io.tenure.protocol.BackupTrailer;
import io.tenure.protocol.FileKind;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.disk.ForwardingDisk;
import io.tenure.storage.format.CorruptionException;
import io.tenure.storage.format.StorageException;
import io.tenure.storage.snapshot.CorruptSnapshotException;
import io.tenure.storage.snapshot.SnapshotReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * A file that {@code kv backup} has written: a {@link BackupHeader}, and then a snapshot. That of etcdctl also has a
 * {@link BackupTrailer}.
 */
public final class BackupFile {
    private static final int START_BYTES = Math.max(BackupHeader.BYTES_MAX, FileKind.START_BYTES);

    private final Disk disk;
    private final String path;
    private final BackupHeader header;

    /** The open stream if the backup comes through a pipe, and otherwise null. */
    private final PushbackInputStream stream;

    /**
     * Reads the first line.
     *
     * @throws CorruptionException if that line is not a backup header; the message says why
     * @throws StorageException if the file cannot be read, or is of another {@link FileKind}
     */
    public BackupFile(Disk disk, String path) {
        this(disk, path, null);
    }

    /** Reads the backup from {@code in}, which the caller closes. {@code path} only names it in messages. */
    public BackupFile(Disk disk, String path, InputStream in) {
        this.disk = disk;
        this.path = path;
        stream = in == null ? null : new PushbackInputStream(in, Math.max(START_BYTES, StreamWindow.LOOKAHEAD_BYTES));
        try {
            if (stream == null && !disk.exists(path)) {
                throw new StorageException(path + " does not exist");
            }
            byte[] start = stream == null ? start(disk, path) : stream.readNBytes(START_BYTES);
            header = parseHeader(start);
            if (stream != null) {
                int headerBytes = header.toBytes().length;
                stream.unread(start, headerBytes, start.length - headerBytes);
            }
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    /** A file of another known kind may well be intact. */
    private BackupHeader parseHeader(byte[] start) {
        if (stream != null && FileKind.ETCD_SNAPSHOT.matches(start)) {
            throw new StorageException(
                    path
                            + " looks like a snapshot of etcd, which 'tenure restore' and 'tenure verify' read from a file, but not from a pipe");
        }
        try {
            return BackupHeader.parse(start);
        } catch (IllegalArgumentException e) {
            String message = path + " is not a usable backup: " + e.getMessage();
            boolean isOtherKind =
                    !FileKind.BACKUP.matches(start) && FileKind.explain(start).isPresent();
            throw isOtherKind ? new StorageException(message) : new CorruptionException(message);
        }
    }

    /** Whether the path names a file that claims to be a backup. */
    public static boolean isOne(Disk disk, String path) {
        try {
            return new String(start(disk, path), StandardCharsets.ISO_8859_1).startsWith(BackupHeader.MAGIC);
        } catch (IOException e) {
            return false; // The path does not exist, or is a directory.
        }
    }

    static byte[] start(Disk disk, String path) throws IOException {
        try (DiskFile file = disk.openForReading(path)) {
            byte[] start = new byte[(int) Math.min(file.size(), START_BYTES)];
            file.readFully(0, ByteBuffer.wrap(start));
            return start;
        }
    }

    /** The file's name for messages. */
    public String name() {
        return path;
    }

    public BackupHeader header() {
        return header;
    }

    /**
     * Reads and verifies the snapshot. A stream can be read only once.
     *
     * @throws CorruptSnapshotException if it is corrupt or incomplete; its line number counts the header too
     * @throws StorageException if it cannot be read
     */
    public SnapshotHeader read(SnapshotVisitor visitor) {
        try {
            return stream == null ? readFile(visitor) : readStream(visitor);
        } catch (CorruptSnapshotException e) {
            String problem = e.problem().equals(SnapshotReader.DATA_AFTER_END)
                    ? "the checksum that 'etcdctl snapshot save' appends is cut off, or other data follows the backup"
                    : e.problem();
            throw new CorruptSnapshotException(path, e.line() + 1, problem);
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    private SnapshotHeader readStream(SnapshotVisitor visitor) throws IOException {
        StreamWindow window = new StreamWindow(stream);
        Disk ofWindow = new ForwardingDisk(disk) {
            @Override
            public DiskFile openForReading(String name) {
                return window;
            }
        };
        SnapshotReader reader = new SnapshotReader(ofWindow, path);
        while (window.advance()) {
            reader.readArrived(visitor);
        }
        return reader.read(visitor);
    }

    private SnapshotHeader readFile(SnapshotVisitor visitor) throws IOException {
        int skipped = header.toBytes().length;
        int trailerBytes = trailerBytes();
        Disk afterHeader = new ForwardingDisk(disk) {
            @Override
            public DiskFile openForReading(String name) throws IOException {
                return new ForwardingFile(super.openForReading(name)) {
                    @Override
                    public long size() throws IOException {
                        return super.size() - skipped - trailerBytes;
                    }

                    @Override
                    public int read(long position, ByteBuffer target) throws IOException {
                        return super.read(position + skipped, target);
                    }
                };
            }
        };
        return new SnapshotReader(afterHeader, path).read(visitor);
    }

    private int trailerBytes() throws IOException {
        try (DiskFile file = disk.openForReading(path)) {
            byte[] end = new byte[(int) Math.min(file.size(), BackupTrailer.BYTES_MAX)];
            file.readFully(file.size() - end.length, ByteBuffer.wrap(end));
            return BackupTrailer.bytesIn(end, end.length);
        }
    }

    /** Like {@link #read}, but throws a {@link StorageException} with advice if the file is corrupt. */
    SnapshotHeader readForRestore(SnapshotVisitor visitor) {
        try {
            return read(visitor);
        } catch (CorruptSnapshotException e) {
            throw new StorageException(
                    "the backup is corrupt or incomplete: " + e.getMessage() + ". Use another backup");
        }
    }

    private StorageException unreadable(IOException cause) {
        return new StorageException("cannot read the backup " + path + ": " + StorageException.describe(cause));
    }
}
