package io.tenure.storage.format;

import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.zip.CRC32C;

/**
 * A small text file with a checksum, which is replaced atomically. It keeps the lines in memory, so that a corrupt file
 * can be written again. One thread at a time, except for {@link #verify}.
 */
final class ChecksummedFile {
    private static final String CHECKSUM = "checksum ";
    private static final String TEMPORARY = ".tmp";
    private static final int BYTES_MAX = 64 << 10;

    private final Disk disk;
    private final String directory;
    private final String name;

    /** The file's lines that were last read or written; null if there should be no file. */
    private volatile String expected;

    private volatile boolean needsRepair;

    ChecksummedFile(Disk disk, String directory, String name) {
        this.disk = disk;
        this.directory = directory;
        this.name = name;
    }

    Disk disk() {
        return disk;
    }

    String directory() {
        return directory;
    }

    String path() {
        return directory + '/' + name;
    }

    /** Returns the lines of the file, which must exist, or null if it is corrupt. */
    String read() throws IOException {
        String lines = linesOnDisk();
        expected = lines;
        return lines;
    }

    private String linesOnDisk() throws IOException {
        String text;
        try (DiskFile file = disk.openForReading(path())) {
            ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(file.size(), BYTES_MAX));
            file.readFully(0, buffer);
            text = new String(buffer.array(), StandardCharsets.UTF_8);
        }
        int end = text.lastIndexOf(CHECKSUM);
        return end >= 0 && text.substring(end).equals(checksumLine(text.substring(0, end)))
                ? text.substring(0, end)
                : null;
    }

    boolean isCorrupt() throws IOException {
        return disk.exists(path()) && linesOnDisk() == null;
    }

    /**
     * Returns what is wrong with the file, or null, and marks a bad file for {@link #repair}. Any thread may call it: a
     * write replaces the file by a rename, so a reader never sees a partly written file.
     */
    String verify() {
        String problem = problem();
        if (problem != null) {
            needsRepair = true;
        }
        return problem;
    }

    private String problem() {
        boolean wasExpected = expected != null;
        String problem;
        try {
            if (disk.exists(path())) {
                return linesOnDisk() == null ? "its checksum is wrong" : null;
            }
            problem = "it is missing";
        } catch (IOException e) {
            problem = "it can't be read: " + StorageException.describe(e);
        }
        // The writer may have created or deleted the file meanwhile.
        return wasExpected && expected != null ? problem : null;
    }

    /** If {@link #verify} found a problem, writes the file again from memory, or deletes it if there should be none. */
    void repair() throws IOException {
        if (!needsRepair) {
            return;
        }
        needsRepair = false;
        String lines = expected;
        if (lines == null) {
            delete();
        } else {
            write(lines);
        }
    }

    /** Makes {@link #repair} leave a file without lines, instead of none, until the next write. */
    void repairAsEmpty() {
        expected = "";
    }

    /** Deletes the file durably, if it exists. */
    void delete() throws IOException {
        expected = null;
        if (disk.exists(path())) {
            disk.delete(path());
            disk.syncDirectory(directory);
        }
    }

    /** Replaces the file atomically and durably. */
    void write(String lines) throws IOException {
        try (DiskFile file = disk.openNew(path() + TEMPORARY)) {
            file.write(0, ByteBuffer.wrap((lines + checksumLine(lines)).getBytes(StandardCharsets.UTF_8)));
            file.sync();
        }
        disk.rename(path() + TEMPORARY, path());
        expected = lines;
        disk.syncDirectory(directory);
    }

    private static String checksumLine(String lines) {
        CRC32C crc = new CRC32C();
        crc.update(lines.getBytes(StandardCharsets.UTF_8));
        return CHECKSUM + HexFormat.of().toHexDigits((int) crc.getValue()) + '\n';
    }
}
