package io.tenure.storage.disk;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/**
 * The file system operations that a node needs. Only its implementations touch files, so a simulation can replace it.
 * Paths are strings joined by {@code /}; the directories {@code .} and {@code /} always exist.
 *
 * <p>After a crash, a file's bytes and size are guaranteed as of its last {@link DiskFile#force} (fsync), and a
 * directory's names as of the last {@link #forceFolder}. Each later sector or name may survive or not. A rename is
 * atomic: the file has one of the two names, and the file that it replaces is intact or gone.
 */
public interface Disk {
    /** Makes a folder whose parent exists; does nothing if it is there already. */
    void createFolder(String path) throws IOException;

    /** Whether there is a file or folder of that name. */
    boolean exists(String path) throws IOException;

    /** Whether the path is a symbolic link, whose target may be missing. */
    default boolean isLink(String path) throws IOException {
        return false;
    }

    /** Names of what is in a folder, sorted. */
    List<String> list(String folder) throws IOException;

    /**
     * Opens a file for reading and writing; makes an empty one if there is none.
     *
     * @throws DiskFullException if there is no room to make one
     */
    DiskFile open(String path) throws IOException;

    /** Opens an empty file; one that has the name already is deleted. */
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

    /** Opens a file for reading, which reads as an empty one if it is missing. */
    default DiskFile openIfThere(String path) throws IOException {
        return exists(path) ? openForReading(path) : new MissingFile();
    }

    /** Renames a file within its folder; replaces one that has the name already. */
    void rename(String from, String to) throws IOException;

    /** Deletes a file that exists. */
    void delete(String path) throws IOException;

    /** Returns when the names in the folder are durable. */
    void forceFolder(String path) throws IOException;

    /** Bytes that this process may still write to the disk that {@code folder}, which exists, is on. */
    long usableBytes(String folder) throws IOException;

    /**
     * Takes the folder for this process until the lock is closed or the process ends.
     *
     * @throws IOException if somebody else has it; the message names the process where it can
     */
    Closeable lock(String folder) throws IOException;

    /** The folder that {@code path} is in. */
    static String parent(String path) {
        int slash = path.lastIndexOf('/');
        return slash < 0 ? "." : slash == 0 ? "/" : path.substring(0, slash);
    }
}
