package io.tenure.cli.backup;

import com.google.protobuf.ByteString;
import io.tenure.command.FileNames;
import io.tenure.protocol.BackupHeader;
import io.tenure.protocol.SnapshotCheck;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A backup file while it is written. It has a temporary name, and only its owner may read it, so an incomplete or
 * corrupt file never replaces an earlier backup.
 */
public final class BackupOutput implements BackupTarget {
    static final String TEMPORARY_PREFIX = ".tenure-backup-";

    private final Function<BackupHeader, Path> naming;
    private final boolean keepsPrevious;
    private final Consumer<String> warnings;
    private final Path temporary;
    private final FileChannel file;
    private final SyncedPieces pieces;
    private long headerBytes;

    /** Null until the download begins. */
    private Path target;

    /** Null until the file has its final name. */
    private StoredBackup saved;

    /** Prepares a backup to the file {@code name}, or to the file that it links to. */
    public static BackupOutput toFile(String name, Consumer<String> warnings) throws IOException {
        Path named = FileNames.path(name).toAbsolutePath();
        if (name.isEmpty() || name.endsWith("/") || (Files.exists(named) && !Files.isRegularFile(named))) {
            throw new IOException(
                    "'" + name + "' is not the name of a regular file or a pipe; use - for standard output, or --dir");
        }
        Path target = Files.exists(named) ? named.toRealPath() : named;
        return new BackupOutput(target.getParent(), header -> target, true, warnings);
    }

    /** Creates the temporary file at once, so that a bad path is reported before the cluster does any work. */
    BackupOutput(Path directory, Function<BackupHeader, Path> naming, boolean keepsPrevious, Consumer<String> warnings)
            throws IOException {
        this.keepsPrevious = keepsPrevious;
        this.naming = naming;
        this.warnings = warnings;
        try {
            temporary = Files.createTempFile(directory, TEMPORARY_PREFIX, ".tmp");
        } catch (NoSuchFileException e) {
            throw new IOException("the directory " + directory + " does not exist", e);
        } catch (AccessDeniedException e) {
            throw new IOException("no permission to create a file in " + directory, e);
        } catch (FileSystemException e) {
            throw new IOException("cannot create a file in " + directory + ": " + e.getReason(), e);
        }
        temporary.toFile().deleteOnExit();
        file = FileChannel.open(temporary, StandardOpenOption.READ, StandardOpenOption.WRITE);
        pieces = new SyncedPieces(() -> file.force(false), System::nanoTime);
    }

    @Override
    public void begin(BackupHeader header) {
        target = naming.apply(header);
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
                pieces.onWritten(file.write(bytes));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Reads the snapshot back, and compares it with the checksum in its last line. */
    @Override
    public SnapshotCheck.Contents verify() throws IOException {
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

    StoredBackup saved() {
        return saved;
    }

    /**
     * Syncs the temporary file and gives it its final name. A backup of that name is kept if it may be the last copy.
     */
    @Override
    public void commit() throws IOException {
        file.force(true);
        StoredBackup taken =
                StoredBackup.read(temporary).orElseThrow(() -> new IOException(temporary + " was removed"));
        Optional<StoredBackup> earlier = StoredBackup.read(target);
        if (earlier.isPresent() && !earlier.get().isSupersededBy(taken)) {
            warnings.accept(earlier.get().keepDespite(taken));
        } else if (keepsPrevious) {
            keepPrevious();
        }
        Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
        saved = new StoredBackup(target, taken.clusterId(), taken.foundingTag(), taken.index(), taken.term());
        if (target.getFileSystem()
                .supportedFileAttributeViews()
                .contains("posix")) { // Windows cannot sync a directory.
            try (FileChannel directory = FileChannel.open(target.getParent(), StandardOpenOption.READ)) {
                directory.force(true);
            }
        }
    }

    /** Nothing in a backup shows that it was taken after a mistake, so the one before it stays for one generation. */
    private void keepPrevious() throws IOException {
        Path previous = Path.of(URI.create(target.toUri() + ".previous"));
        if (!Files.exists(target) || Files.size(target) == 0 || (Files.exists(previous) && !isIntact(target))) {
            return;
        }
        Files.deleteIfExists(previous);
        try {
            Files.createLink(previous, target); // Unlike a rename, it leaves no moment without the file.
        } catch (FileSystemException | UnsupportedOperationException noHardLinks) {
            Files.move(target, previous);
        }
    }

    private boolean isIntact(Path backup) {
        try {
            StoredBackup.read(backup)
                    .orElseThrow(() -> new IOException("it is not a backup"))
                    .verify();
            return true;
        } catch (IOException e) {
            warnings.accept("the earlier file " + backup + " is not kept, because " + e.getMessage());
            return false;
        }
    }

    /** Deletes the file unless it was committed. */
    @Override
    public void close() throws IOException {
        file.close();
        Files.deleteIfExists(temporary);
    }
}
