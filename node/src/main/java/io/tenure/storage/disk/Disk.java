package io.tenure.storage.disk;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/**
 * The file system operations that a node needs. The log and snapshots use no others, so a simulation can replace the
 * disk. Paths are strings joined by {@code /}; the directories {@code .} and {@code /} always exist.
 *
 * <p>After a crash, a file's bytes and size are guaranteed as of its last {@link DiskFile#sync} (fsync), and a
 * directory's names as of the last {@link #syncDirectory}. Each later sector or name may survive or not. A rename is
 * atomic: the file has one of the two names, and the file that it replaces is intact or gone.
 */
public interface Disk {
    /** Creates a directory unless it exists. Its parent must exist. */
    void createDirectory(String path) throws IOException;

    boolean exists(String path) throws IOException;

    /** Whether both paths lead to the same file or directory, also through symbolic links. */
    default boolean isSame(String path, String other) throws IOException {
        return path.equals(other);
    }

    /** Whether the path is a symbolic link, whose target may be missing. */
    default boolean isLink(String path) throws IOException {
        return false;
    }

    /** Returns the sorted names in a directory. */
    List<String> list(String directory) throws IOException;

    /**
     * Opens a file for reading and writing, and creates it if it is missing.
     *
     * @throws DiskFullException if there is no space to create it
     */
    DiskFile open(String path) throws IOException;

    /** Creates and opens an empty file, after deleting any existing file of that name. */
    default DiskFile openNew(String path) throws IOException {
        if (exists(path)) {
            delete(path);
        }
        return open(path);
    }

    /** Opens a file that exists, for reading only. */
    default DiskFile openForReading(String path) throws IOException {
        return open(path);
    }

    /**
     * Like {@link #openForReading}, for a large file that is read in small pieces. It may be mapped into memory. If it
     * then shrinks or the disk fails, the JVM throws an {@link InternalError} during a read or soon after it.
     */
    default DiskFile openMapped(String path) throws IOException {
        return openForReading(path);
    }

    /** Opens a file for reading. A missing file reads as empty. */
    default DiskFile openIfThere(String path) throws IOException {
        return exists(path) ? openForReading(path) : new MissingFile();
    }

    /** Renames a file or directory within one file system, replacing any existing file of the new name. */
    void rename(String from, String to) throws IOException;

    /** Deletes an existing file or empty directory. */
    void delete(String path) throws IOException;

    /** Like {@link #delete}, but never frees the space in the background. That can take a second for a large file. */
    default void deleteNow(String path) throws IOException {
        delete(path);
    }

    /**
     * Gives an existing file a second name (a hard link), which must not exist yet. Not every file system can do that.
     */
    default void link(String existing, String added) throws IOException {
        throw new IOException("this disk has no hard links");
    }

    /** Fsyncs a directory, which makes the creation, renaming and deletion of its files durable. */
    void syncDirectory(String path) throws IOException;

    /** Returns the free space that this process may use on the disk of an existing directory. */
    long usableBytes(String directory) throws IOException;

    /**
     * Locks the directory until the result is closed or the process exits.
     *
     * @throws IOException if it is already locked; the message names the owning process if that is known
     */
    Closeable lock(String directory) throws IOException;

    static String parent(String path) {
        int slash = path.lastIndexOf('/');
        return slash < 0 ? "." : slash == 0 ? "/" : path.substring(0, slash);
    }
}
