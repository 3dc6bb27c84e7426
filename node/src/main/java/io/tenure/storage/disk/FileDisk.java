package io.tenure.storage.disk;

import io.tenure.command.FileNames;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link Disk} on the real file system. Thread-safe. */
public final class FileDisk implements Disk {
    /** On Windows, changes to a directory are neither durable nor always atomic, so it is only for development. */
    public static final boolean IS_WINDOWS = System.getProperty("os.name").startsWith("Windows");

    private static final Logger LOGGER = LoggerFactory.getLogger(FileDisk.class);
    private static final String LOCK_FILE = "lock";
    private static final int PID_BYTES_MAX = 32;

    /** A write may fail with less free space than this, because the file system needs some for its own metadata. */
    private static final long FREE_BYTES_MIN = 64 << 10;

    /** Supplies the facts that identify a full disk. Java reports only the text of a system error, not its errno. */
    interface FreeSpace {
        /** The operating system's error messages for a full disk, in the locale of this process. */
        List<String> fullMessages();

        /** Returns the free space on the disk of {@code path}, which need not exist. */
        long usableBytes(Path path) throws IOException;
    }

    private final FreeSpace freeSpace;
    private final DeferredDeletion deletions;

    /** The files in which a read has failed, so that each is logged only once. */
    private final Set<Path> unreadable = ConcurrentHashMap.newKeySet();

    public FileDisk() {
        this(Runnable::run);
    }

    /** Frees the space of large deleted or replaced files on {@code releasing}, so that the caller does not wait. */
    public FileDisk(Executor releasing) {
        this(SystemFreeSpace.INSTANCE, releasing);
    }

    /** Lets tests fake the free space and the error messages. */
    FileDisk(FreeSpace freeSpace) {
        this(freeSpace, Runnable::run);
    }

    private FileDisk(FreeSpace freeSpace, Executor releasing) {
        this.freeSpace = freeSpace;
        this.deletions = new DeferredDeletion(releasing);
    }

    @Override
    public void createDirectory(String path) throws IOException {
        try {
            Files.createDirectory(FileNames.path(path));
        } catch (FileAlreadyExistsException e) {
            if (!Files.isDirectory(FileNames.path(path))) {
                throw e;
            }
        } catch (IOException e) {
            throw explained(FileNames.path(path), e);
        }
    }

    /** Whether the path names a pipe, a socket or a device, which only {@link #openStream} can read. */
    public static boolean isStream(String path) {
        Path file = FileNames.path(path);
        return Files.exists(file) && !Files.isRegularFile(file) && !Files.isDirectory(file);
    }

    /** Opens a file to read it once. For a named pipe, this waits for a writer. */
    public static InputStream openStream(String path) throws IOException {
        return Files.newInputStream(FileNames.path(path));
    }

    @Override
    public boolean isSame(String path, String other) throws IOException {
        return exists(path) && exists(other) && Files.isSameFile(FileNames.path(path), FileNames.path(other));
    }

    @Override
    public boolean exists(String path) throws IOException {
        try {
            Files.readAttributes(FileNames.path(path), BasicFileAttributes.class);
            return true;
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    @Override
    public boolean isLink(String path) {
        return Files.isSymbolicLink(Path.of(path));
    }

    @Override
    public List<String> list(String directory) throws IOException {
        List<String> names = new ArrayList<>();
        try (var paths = Files.newDirectoryStream(FileNames.path(directory))) {
            paths.forEach(path -> names.add(String.valueOf(path.getFileName())));
        }
        Collections.sort(names);
        return names;
    }

    @Override
    public DiskFile open(String path) throws IOException {
        Path file = FileNames.path(path);
        FileChannel channel = channel(file);
        return opened(file, channel, channel);
    }

    private FileChannel channel(Path path) throws IOException {
        try {
            return FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE);
        } catch (IOException e) {
            throw explained(path, e);
        }
    }

    @Override
    public DiskFile openForReading(String path) throws IOException {
        Path file = FileNames.path(path);
        if (Files.readAttributes(file, BasicFileAttributes.class).isOther()) {
            // Do not open special files: a pipe would wait for a writer, and a device may have no end.
            if (unreadable.add(file)) {
                LOGGER.warn(
                        "{} is a pipe, a socket or a device, not a regular file: it is read as an empty file", file);
            }
            return new MissingFile();
        }
        FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
        return opened(file, channel, () -> deletions.closeRead(file, channel));
    }

    /**
     * Maps the file only if the JVM's options allow {@code sun.misc.Unsafe}, as those of the launcher do. Chronicle
     * Bytes needs it, and the JVM would otherwise print a warning.
     */
    @Override
    public DiskFile openMapped(String path) throws IOException {
        Path file = FileNames.path(path);
        if ("allow".equals(System.getProperty("sun.misc.unsafe.memory.access")) && Files.isRegularFile(file)) {
            try {
                return new MappedFile(file);
            } catch (IOException | RuntimeException | LinkageError | AssertionError e) {
                // Chronicle Bytes throws these errors on a JDK whose internals it does not know.
                LOGGER.debug("{} cannot be mapped, so it is read instead", file, e);
            }
        }
        return openForReading(path);
    }

    private DiskFile opened(Path path, FileChannel channel, Closeable closing) {
        DiskFile file = new OpenFile(path, channel, closing);
        return new FileWithBadBlocks(file, SystemErrors.OF_MACHINE::meansUnreadable, position -> {
            if (unreadable.add(path)) {
                LOGGER.warn(
                        "the disk can't read {} at byte {}; the data at that offset is treated as corrupt",
                        path,
                        position);
            }
        });
    }

    @Override
    public void rename(String from, String to) throws IOException {
        Path target = FileNames.path(to);
        deletions.run(target, () -> replace(FileNames.path(from), target));
    }

    private static void replace(Path source, Path target) throws IOException {
        try {
            Files.move(source, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } catch (AccessDeniedException e) {
            if (!IS_WINDOWS || !Files.isRegularFile(target)) {
                throw e;
            }
            // Windows does not replace an open file, such as a snapshot that is being sent, but it can rename one.
            Path old = Files.move(
                    target, target.resolveSibling("replaced-" + UUID.randomUUID()), StandardCopyOption.ATOMIC_MOVE);
            Files.move(source, target, StandardCopyOption.ATOMIC_MOVE);
            Files.delete(old);
        }
    }

    @Override
    public void delete(String path) throws IOException {
        Path file = FileNames.path(path);
        deletions.run(file, () -> Files.delete(file));
    }

    @Override
    public void deleteNow(String path) throws IOException {
        Files.delete(FileNames.path(path));
    }

    @Override
    public void link(String existing, String added) throws IOException {
        try {
            Files.createLink(FileNames.path(added), FileNames.path(existing));
        } catch (UnsupportedOperationException e) {
            throw new IOException("this file system has no hard links", e);
        }
    }

    @Override
    public void syncDirectory(String path) throws IOException {
        if (IS_WINDOWS) {
            return; // Java cannot open a directory there.
        }
        try (FileChannel directory = FileChannel.open(FileNames.path(path), StandardOpenOption.READ)) {
            directory.force(true);
        }
    }

    @Override
    public long usableBytes(String directory) throws IOException {
        // java.io.File is fast, but returns 0 on an error. FileStore reports errors, but reads the mount table.
        long usable = new File(directory).getUsableSpace();
        return usable > 0
                ? usable
                : Files.getFileStore(FileNames.path(directory)).getUsableSpace();
    }

    private boolean meansFull(IOException error) {
        String message = String.valueOf(error.getMessage());
        return freeSpace.fullMessages().stream().anyMatch(message::contains);
    }

    private IOException explained(Path path, IOException error) {
        return meansFull(error) ? full(path, error) : error;
    }

    private static DiskFullException full(Path path, IOException error) {
        return new DiskFullException(path + ": " + error.getMessage(), error);
    }

    /**
     * Recognizes a full disk by its free space, in case the error message is unfamiliar. Mistaking another error for a
     * full disk is safe: the write is retried, and is acknowledged only after an fsync.
     */
    private boolean isShort(Path path, long lackingBytes, IOException error) {
        if (error instanceof FileSystemException named && named.getReason() == null) {
            return false; // The exception's type gives another cause, such as a missing file or denied access.
        }
        try {
            return freeSpace.usableBytes(path) < lackingBytes + FREE_BYTES_MIN;
        } catch (IOException e) {
            error.addSuppressed(e);
            return false;
        }
    }

    private static final class SystemFreeSpace implements FreeSpace {
        private static final SystemFreeSpace INSTANCE = new SystemFreeSpace();

        @Override
        public List<String> fullMessages() {
            return SystemErrors.OF_MACHINE.full();
        }

        @Override
        public long usableBytes(Path path) throws IOException {
            Path there = Files.exists(path) ? path : path.toAbsolutePath().getParent();
            return Files.getFileStore(there).getUsableSpace();
        }
    }

    @Override
    public Closeable lock(String directory) throws IOException {
        Path file = FileNames.path(directory + "/" + LOCK_FILE);
        FileChannel channel = channel(file);
        boolean held = false;
        try {
            FileLock lock = tryLock(channel, false);
            if (lock == null) {
                throw new IOException(directory + " is in use by " + holder(channel)
                        + ": only one node can use a data directory. Stop that process, or set another dataDir");
            }
            channel.truncate(0);
            write(
                    file,
                    channel,
                    0,
                    StandardCharsets.US_ASCII.encode(ProcessHandle.current().pid() + "\n"));
            held = true;
            return channel;
        } finally {
            if (!held) {
                channel.close();
            }
        }
    }

    public static Instant modifiedAt(String path) throws IOException {
        return Files.getLastModifiedTime(FileNames.path(path)).toInstant();
    }

    public static boolean isDirectory(String path) {
        return !path.isEmpty() && Files.isDirectory(FileNames.path(path));
    }

    /**
     * Keeps a node from starting in the directory until the result is closed, without changing any file.
     *
     * @throws IOException if a node is running in it
     */
    public Closeable lockForReading(String directory) throws IOException {
        if (!exists(directory + "/" + LOCK_FILE)) {
            return () -> {};
        }
        FileChannel channel = FileChannel.open(FileNames.path(directory + "/" + LOCK_FILE), StandardOpenOption.READ);
        if (tryLock(channel, true) == null) {
            try (channel) {
                throw new IOException(directory + " is in use by " + holder(channel) + ". Stop that node first");
            }
        }
        return channel;
    }

    /** Returns null if another process, or another node in this process, holds the lock. */
    private static FileLock tryLock(FileChannel channel, boolean isShared) throws IOException {
        try {
            return channel.tryLock(0, Long.MAX_VALUE, isShared);
        } catch (OverlappingFileLockException e) {
            return null;
        }
    }

    private static String holder(FileChannel channel) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(PID_BYTES_MAX);
        if (!IS_WINDOWS) { // There, a lock also keeps other processes from reading.
            channel.read(bytes, 0);
        }
        String pid = StandardCharsets.US_ASCII.decode(bytes.flip()).toString().strip();
        return pid.isEmpty() ? "another process" : "process " + pid;
    }

    private void write(Path path, FileChannel channel, long position, ByteBuffer source) throws IOException {
        long at = position;
        try {
            while (source.hasRemaining()) {
                at += channel.write(source, at);
            }
        } catch (IOException e) {
            throw meansFull(e) || isShort(path, source.remaining(), e) ? full(path, e) : e;
        }
    }

    private final class OpenFile implements DiskFile {
        private final Path path;
        private final FileChannel channel;
        private final Closeable closing;
        private boolean isClosed;

        private OpenFile(Path path, FileChannel channel, Closeable closing) {
            this.path = path;
            this.channel = channel;
            this.closing = closing;
        }

        @Override
        public long size() throws IOException {
            return channel.size();
        }

        @Override
        public int read(long position, ByteBuffer target) throws IOException {
            return channel.read(target, position);
        }

        @Override
        public void write(long position, ByteBuffer source) throws IOException {
            FileDisk.this.write(path, channel, position, source);
        }

        @Override
        public void truncate(long size) throws IOException {
            channel.truncate(size);
        }

        @Override
        public void sync() throws IOException {
            // Syncs the contents and the size. The modification time need not be durable.
            channel.force(false);
        }

        @Override
        public void close() throws IOException {
            // Close only once, because closing may hand the channel to a background thread.
            if (!isClosed) {
                isClosed = true;
                closing.close();
            }
        }
    }
}
