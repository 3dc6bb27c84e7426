package io.tenure.replica.dump;

import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.disk.DiskFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Appends to {@code NAME.txt} and rotates it; {@code NAME.1.txt} is the newest old file. It is never synced, because
 * nothing is recovered from it. An append that failed can be retried without duplicating lines.
 */
final class RotatedFile implements AutoCloseable {
    private static final long UNKNOWN = -1;

    private final Disk disk;
    private final String directory;
    private final String baseName;
    private final Pattern olderName;
    private final long fileBytesMax;
    private final int filesKept;
    private final long reserveBytes;
    private DiskFile file;
    private long size = UNKNOWN;

    /** An append fails if it would leave less free space than {@code reserveBytes}. */
    RotatedFile(Disk disk, String directory, String baseName, long fileBytesMax, int filesKept, long reserveBytes) {
        this.reserveBytes = reserveBytes;
        this.disk = disk;
        this.directory = directory;
        this.baseName = baseName;
        this.olderName = Pattern.compile(baseName + "\\.([1-9][0-9]{0,8})\\.txt");
        this.fileBytesMax = fileBytesMax;
        this.filesKept = filesKept;
    }

    /**
     * Appends whole lines, and first rotates the file if they would not fit. On an error, nothing counts as appended.
     */
    void append(ByteBuffer lines) throws IOException {
        try {
            long usableBytes = disk.usableBytes(directory);
            if (usableBytes - lines.remaining() < reserveBytes) {
                throw new DiskFullException("the disk is full, " + usableBytes + " bytes left and " + reserveBytes
                        + " reserved, so " + lines.remaining() + " more do not fit");
            }
            if (file == null) {
                open();
            }
            if (size > 0 && size + lines.remaining() > fileBytesMax) {
                rotate();
            }
            long length = lines.remaining();
            file.write(size, lines.duplicate());
            size += length;
        } catch (IOException e) {
            closeAfter(e);
            throw e;
        }
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            DiskFile open = file;
            file = null;
            open.close();
        }
    }

    /** Deletes the file and all rotated ones. The next append begins a new file. */
    void deleteAll() throws IOException {
        close();
        size = UNKNOWN;
        for (String name : disk.list(directory)) {
            if (name.equals(baseName + ".txt") || olderName.matcher(name).matches()) {
                disk.delete(path(name));
            }
        }
    }

    private void open() throws IOException {
        file = disk.open(path(baseName + ".txt"));
        long found = file.size();
        if (size == UNKNOWN) {
            size = found + endLine(found);
        } else if (found > size) {
            file.truncate(size); // Removes the partial data of a failed append.
        } else {
            size = found;
        }
    }

    /**
     * Appends a line feed if a crash has left half a line at the end of the file. Returns the number of bytes added.
     */
    private int endLine(long end) throws IOException {
        ByteBuffer last = ByteBuffer.allocate(1);
        if (end == 0 || file.read(end - 1, last) != 1 || last.get(0) == '\n') {
            return 0;
        }
        file.write(end, ByteBuffer.wrap(new byte[] {'\n'}));
        return 1;
    }

    private void rotate() throws IOException {
        close();
        for (String name : disk.list(directory)) {
            Matcher older = olderName.matcher(name);
            if (older.matches() && Integer.parseInt(older.group(1)) > filesKept) {
                disk.delete(path(name));
            }
        }
        for (int number = filesKept - 1; number >= 1; number--) {
            if (disk.exists(path(baseName + "." + number + ".txt"))) {
                disk.rename(path(baseName + "." + number + ".txt"), path(baseName + "." + (number + 1) + ".txt"));
            }
        }
        if (filesKept > 0) {
            disk.rename(path(baseName + ".txt"), path(baseName + ".1.txt"));
        } else {
            disk.delete(path(baseName + ".txt"));
        }
        size = UNKNOWN;
        open();
    }

    private void closeAfter(IOException failure) {
        try {
            close();
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }

    private String path(String name) {
        return directory + "/" + name;
    }
}
