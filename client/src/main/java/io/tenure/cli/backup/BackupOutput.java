package io.tenure.cli.backup;

import com.google.protobuf.ByteString;
import io.tenure.command.FileNames;
import io.tenure.protocol.BackupHeader;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/**
 * A backup file while it is written. It has a temporary name, and only its owner may read it, so an incomplete or
 * corrupt file never replaces an earlier backup.
 */
public final class BackupOutput implements BackupTarget {

    /**
     * The backup is synced after this many bytes, because one large fsync at the end would stall a node on the same
     * disk.
     */
    private static final int UNSYNCED_BYTES_MAX = 256 << 10;

    /**
     * What a verified backup contains.
     *
     * @param index the last log entry that it includes
     */
    public record Contents(long keys, long index, long bytes) {}

    private final Path target;
    private final Path temporary;
    private final FileChannel file;
    private long headerBytes;
    private long unsyncedBytes;

    /**
     * Creates the temporary file next to {@code name}, so that a bad path is reported before the cluster does any work.
     */
    public BackupOutput(String name) throws IOException {
        Path named = FileNames.path(name).toAbsolutePath();
        if (name.isEmpty() || name.endsWith("/") || (Files.exists(named) && !Files.isRegularFile(named))) {

            throw new IOException(
                    "'" + name + "' is not the name of a regular file or a pipe; use - for standard output");
        }
        target = Files.exists(named) ? named.toRealPath() : named;
        try {
            temporary = Files.createTempFile(target.getParent(), ".tenure-backup-", ".tmp");
        } catch (NoSuchFileException e) {
            throw new IOException("the directory " + target.getParent() + " does not exist", e);
        } catch (AccessDeniedException e) {
            throw new IOException("no permission to create a file in " + target.getParent(), e);
        } catch (FileSystemException e) {
            throw new IOException("cannot create a file in " + target.getParent() + ": " + e.getReason(), e);
        }
        temporary.toFile().deleteOnExit();
        file = FileChannel.open(temporary, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    @Override
    public void begin(BackupHeader header) {
        try {
            file.truncate(0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        byte[] line = header.toBytes();
        headerBytes = line.length;
        append(ByteString.copyFrom(line));
    }

    @Override
    public boolean canBeginAgain() {
        return true;
    }

    @Override
    public void append(ByteString part) {
        ByteBuffer bytes = part.asReadOnlyByteBuffer();
        try {
            while (bytes.hasRemaining()) {
                unsyncedBytes += file.write(bytes);
            }
            if (unsyncedBytes >= UNSYNCED_BYTES_MAX) {
                file.force(false);
                unsyncedBytes = 0;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Reads the snapshot back, and compares it with the checksum in its last line. */
    @Override
    public Contents verify() throws IOException {
        SnapshotCheck check = new SnapshotCheck(headerBytes);
        ByteBuffer buffer = ByteBuffer.allocate(1 << 16);
        long size = file.size();
        for (long position = headerBytes; position < size; position += buffer.limit()) {
            check.add(ByteString.copyFrom(read(buffer, position, size)));
        }
        return check.verify();
    }

    private ByteBuffer read(ByteBuffer buffer, long position, long end) throws IOException {
        buffer.clear().limit((int) Math.min(buffer.capacity(), end - position));
        while (buffer.hasRemaining()) {
            if (file.read(buffer, position + buffer.position()) < 0) {
                throw new EOFException(temporary + " was truncated");
            }
        }
        return buffer.flip();
    }

    /** Syncs the temporary file and renames it to the backup's final name. */
    @Override
    public void commit() throws IOException {
        file.force(true);
        Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
        if (target.getFileSystem()
                .supportedFileAttributeViews()
                .contains("posix")) { // Windows cannot sync a directory.
            try (FileChannel directory = FileChannel.open(target.getParent(), StandardOpenOption.READ)) {
                directory.force(true);
            }
        }
    }

    /** Deletes the file unless it was committed. */
    @Override
    public void close() throws IOException {
        file.close();
        Files.deleteIfExists(temporary);
    }
}
