package io.tenure.storage.disk;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * A disk that is full once one directory holds a given number of bytes. The directory is measured on each use, so other
 * programs' changes count too. Thread-safe, but concurrent writes may exceed the quota by their own size.
 */
public final class QuotaDisk extends ForwardingDisk {
    private final File directory;
    private final long bytesMax;
    private final File history;
    /**
     * The history can have many files, so it is measured again only after a change has set this to -1. Guarded by this.
     */
    private long historyBytes = -1;

    /** Limits the total size of the files in {@code directory} and in its {@code history}, which need not exist yet. */
    public QuotaDisk(Disk disk, String directory, long bytesMax) {
        super(disk);
        this.directory = new File(directory);
        this.bytesMax = bytesMax;
        this.history = new File(directory, "history");
    }

    private long leftBytes() {
        File[] files = directory.listFiles(File::isFile);
        long left = bytesMax - historyBytes();
        for (File file : files == null ? new File[0] : files) {
            left -= file.length();
        }
        return Math.max(0, left);
    }

    /** Returns the size of the history files, excluding hard links to live files, which use no extra space. */
    private synchronized long historyBytes() {
        if (historyBytes < 0) {
            Map<Object, Long> sizes = sizesByInode(history);
            sizes.keySet().removeAll(sizesByInode(directory).keySet());
            historyBytes = sizes.values().stream().mapToLong(Long::longValue).sum();
        }
        return historyBytes;
    }

    private static Map<Object, Long> sizesByInode(File parent) {
        Map<Object, Long> sizes = new HashMap<>();
        for (File file : Objects.requireNonNullElse(parent.listFiles(), new File[0])) {
            try {
                BasicFileAttributes attributes = Files.readAttributes(file.toPath(), BasicFileAttributes.class);
                sizes.put(Objects.requireNonNullElse(attributes.fileKey(), file), attributes.size());
            } catch (IOException e) {
                sizes.put(file, 0L); // Another thread has just renamed or deleted the file.
            }
        }
        return sizes;
    }

    private synchronized void onChange() {
        historyBytes = -1;
    }

    @Override
    public void rename(String from, String to) throws IOException {
        super.rename(from, to);
        onChange();
    }

    @Override
    public void delete(String path) throws IOException {
        super.delete(path);
        onChange();
    }

    @Override
    public void deleteNow(String path) throws IOException {
        super.deleteNow(path);
        onChange();
    }

    @Override
    public long usableBytes(String path) throws IOException {
        return Math.min(leftBytes(), super.usableBytes(path));
    }

    @Override
    public DiskFile open(String path) throws IOException {
        DiskFile file = super.open(path);
        onChange();
        return directory.equals(new File(path).getParentFile()) ? new LimitedFile(path, file) : file;
    }

    private final class LimitedFile extends ForwardingFile {
        private final String path;

        private LimitedFile(String path, DiskFile file) {
            super(file);
            this.path = path;
        }

        /** Writes as much as fits, like a real disk that fills up during a write. */
        @Override
        public void write(long position, ByteBuffer source) throws IOException {
            long growth = position + source.remaining() - size();
            long lacking = growth <= 0 ? 0 : Math.min(source.remaining(), growth - leftBytes());
            if (lacking <= 0) {
                super.write(position, source);
                return;
            }
            int end = source.limit();
            source.limit(end - (int) lacking);
            super.write(position, source);
            source.limit(end);
            throw new DiskFullException(path + ": the data directory has reached its quota of " + bytesMax
                    + " bytes (limits.dataBytesMax)");
        }
    }
}
