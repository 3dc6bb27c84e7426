package io.tenure.storage.format;

import io.tenure.model.snapshot.StorageFormat;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.disk.DiskFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Reads and writes the two copies of the metadata. Each is replaced atomically: write a temporary file, fsync, rename,
 * fsync the directory. Critical state goes to one copy after the other before the call returns, so at least one copy is
 * always intact and has everything that the node has promised.
 */
public final class MetadataFiles {
    public static final String NAME = "metadata.txt";
    public static final String COPY_NAME = "metadata.copy.txt";

    public static final List<String> NAMES = List.of(NAME, COPY_NAME);

    private static final String TEMPORARY = ".tmp";
    private static final int BYTES_MAX = 64 << 10;

    private final Disk disk;
    private final String directory;
    private boolean copyIsNewer;

    /** Copies that the disk could not read completely the last time. */
    private final Set<String> unreadable = new HashSet<>();

    public MetadataFiles(Disk disk, String directory) {
        this.disk = disk;
        this.directory = directory;
    }

    /**
     * The newer of the valid copies, null if there are no copies.
     *
     * @throws StorageException if there are copies and none is valid
     */
    public Metadata read() throws IOException {
        StringBuilder problems = new StringBuilder();
        Metadata main = read(NAME, problems);
        Metadata copy = read(COPY_NAME, problems);
        if (main == null && copy == null) {
            if (problems.isEmpty()) {
                return null;
            }
            throw new CorruptionException(
                    "Corrupt data: " + problems + ". No intact copy of the metadata is left, so this node has"
                            + " lost its term and vote. Nothing was changed");
        }
        copyIsNewer = main == null || (copy != null && copy.write() > main.write());
        return copyIsNewer ? copy : main;
    }

    /** The newer of the valid copies, null if there is none. */
    public Metadata readIfValid() throws IOException {
        try {
            return read();
        } catch (CorruptionException e) {
            return null;
        }
    }

    /** Describes the corrupt copies, or returns an empty string if there are none. A missing copy is not reported. */
    public String problems() throws IOException {
        StringBuilder problems = new StringBuilder();
        read(NAME, problems);
        read(COPY_NAME, problems);
        return problems.toString();
    }

    /** Like {@link #problems}, but also reports a missing copy. A node that has started once must have both. */
    public String problemsOfBoth() throws IOException {
        StringBuilder problems = new StringBuilder(problems());
        for (String name : NAMES) {
            if (!disk.exists(path(name))) {
                problems.append(problems.isEmpty() ? "" : "; ").append(path(name) + ": it is missing");
            }
        }
        return problems.toString();
    }

    /**
     * Call this after {@link #read} has found no valid copy, before treating the vote as lost. If both copies are
     * unreadable, the whole disk is probably unavailable, perhaps on other members too, and it may come back intact.
     *
     * @throws StorageException if the disk could read neither copy
     */
    public void requireReadable() {
        if (unreadable.containsAll(NAMES)) {
            throw new StorageException("Can't use " + directory
                    + ": neither copy of the metadata is readable, so the whole disk may"
                    + " have failed. Nothing was changed. Check the disk first. " + StorageException.HOW_TO_RECOVER);
        }
    }

    /** Writes both copies; they are durable when this returns. Returns what it wrote. */
    public Metadata write(Metadata metadata) throws IOException {
        Metadata next = metadata.next();
        prepare(NAME, next);
        prepare(COPY_NAME, next);
        adopt(NAMES);
        copyIsNewer = true;
        return next;
    }

    /**
     * Records the storage format in both copies: before an entry or a snapshot that sets it is stored, and after such
     * an entry has been durably removed. Returns the new metadata.
     */
    public Metadata writeFormat(Metadata metadata, StorageFormat format) throws IOException {
        return metadata.storageFormat().equals(format) ? metadata : write(metadata.withFormat(format));
    }

    /** Checks with a single fsync that the disk stores data. Both copies stay as they are. */
    public void testDisk(Metadata metadata) throws IOException {
        prepare(NAME, metadata);
        disk.delete(temporary(NAME));
    }

    /** Writes only the older copy, for updates that are safe to lose. Returns what it wrote. */
    public Metadata writeOneCopy(Metadata metadata) throws IOException {
        Metadata next = metadata.next();
        String name = copyIsNewer ? NAME : COPY_NAME;
        prepare(name, next);
        adopt(List.of(name));
        copyIsNewer = !copyIsNewer;
        return next;
    }

    private Metadata read(String name, StringBuilder problems) throws IOException {
        if (!disk.exists(path(name))) {
            return null;
        }
        byte[] bytes = bytes(name);
        try {
            return Metadata.parse(bytes);
        } catch (IllegalArgumentException e) {
            problems.append(problems.isEmpty() ? "" : "; ")
                    .append(path(name))
                    .append(": ")
                    .append(e.getMessage());
            return null;
        }
    }

    private byte[] bytes(String name) throws IOException {
        try (DiskFile file = disk.openForReading(path(name))) {
            ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(file.size(), BYTES_MAX));
            file.readFully(0, buffer);
            if (file.isUnreadable(0, buffer.capacity())) {
                unreadable.add(name);
            } else {
                unreadable.remove(name);
            }
            return buffer.array();
        }
    }

    /**
     * Renames the prepared files into place. They are already synced, so a crash leaves each copy intact, either old or
     * new.
     */
    private void adopt(List<String> names) throws IOException {
        for (String name : names) {
            disk.rename(temporary(name), path(name));
        }
        disk.syncDirectory(directory);
    }

    private String path(String name) {
        return directory + '/' + name;
    }

    private String temporary(String name) {
        return path(name) + TEMPORARY;
    }

    /** Writes and syncs the next version of a copy under a temporary name. */
    private void prepare(String name, Metadata metadata) throws IOException {
        String temporary = temporary(name);
        try (DiskFile file = disk.openNew(temporary)) {
            file.write(0, ByteBuffer.wrap(metadata.toBytes()));
            file.sync();
        } catch (DiskFullException e) {
            // The disk may have been too full even to create the file.
            if (disk.exists(temporary)) {
                disk.delete(temporary);
            }
            throw e;
        }
    }
}
