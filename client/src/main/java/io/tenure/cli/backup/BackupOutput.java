package io.tenure.cli.backup;

import io.tenure.command.FileNames;
import io.tenure.protocol.BackupHeader;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * A backup file while it is written. It has a temporary name, and only its owner may read it, so an incomplete or corrupt file never
 * replaces an earlier backup.
 */
public final class BackupOutput implements AutoCloseable {
    private static final int EDGE_BYTES = 128;

    /** A node that shares the disk would have to wait for one large fsync at the end. */
    private static final int UNSYNCED_BYTES_MAX = 256 << 10;

    private static final Pattern START = Pattern.compile("tenure-snapshot \\d+\nlast (\\d{1,18}) ");
    private static final Pattern END = Pattern.compile("(?<=\n)end (\\d{1,18}) ([0-9a-f]{8})\n\\z");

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

    /** Creates the temporary file next to {@code name}, so that a bad path is reported before the cluster does any work. */
    public BackupOutput(String name) throws IOException {
        Path named = FileNames.path(name).toAbsolutePath();
        if (name.isEmpty()
                || name.equals("-")
                || name.endsWith("/")
                || (Files.exists(named) && !Files.isRegularFile(named))) {
            throw new IOException(
                    "'" + name + "' is not the name of a regular file, which a backup needs to be verified and synced");
        }
        target = Files.exists(named) ? named.toRealPath() : named;
        try {
            temporary = Files.createTempFile(target.getParent(), ".tenure-backup-", ".tmp");
        } catch (NoSuchFileException e) {
            throw new IOException("the directory " + target.getParent() + " does not exist", e);
        } catch (AccessDeniedException e) {
            throw new IOException("no permission to create a file in " + target.getParent(), e);
        }
        temporary.toFile().deleteOnExit();
        file = FileChannel.open(temporary, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    /** Discards what an earlier attempt has written. */
    void begin(BackupHeader header) {
        try {
            file.truncate(0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        byte[] line = header.toBytes();
        headerBytes = line.length;
        append(ByteBuffer.wrap(line));
    }

    /** A local failure is unchecked, because another node would not help. */
    void append(ByteBuffer bytes) {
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
    Contents verify() throws IOException {
        long size = file.size();
        long tailStart = Math.max(headerBytes, size - EDGE_BYTES);
        Matcher start = START.matcher(text(headerBytes));
        Matcher end = END.matcher(text(tailStart));
        if (!start.lookingAt()
                || !end.find()
                || checksum(tailStart + end.start()) != Long.parseLong(end.group(2), 16)) {
            throw new IOException("the checksum of its snapshot is wrong; run \"tenure verify\" on that node");
        }
        return new Contents(Long.parseLong(end.group(1)), Long.parseLong(start.group(1)), size);
    }

    private String text(long position) throws IOException {
        return StandardCharsets.ISO_8859_1
                .decode(read(ByteBuffer.allocate(EDGE_BYTES), position, file.size()))
                .toString();
    }

    private long checksum(long end) throws IOException {
        CRC32C checksum = new CRC32C();
        ByteBuffer buffer = ByteBuffer.allocate(1 << 16);
        for (long position = headerBytes; position < end; position += buffer.limit()) {
            checksum.update(read(buffer, position, end));
        }
        return checksum.getValue();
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

    /** Syncs the file and gives it its name. */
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
