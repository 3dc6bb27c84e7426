package io.tenure.storage.disk;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A disk that is full once one directory holds a given number of bytes. The directory is measured on each use, so other
 * programs' changes count too. Thread-safe, but concurrent writes may exceed the quota by their own size.
 */
public final class QuotaDisk extends ForwardingDisk {
    private final File directory;
    private final long bytesMax;

    /** Limits the total size of the files directly in {@code directory}, which need not exist yet. */
    public QuotaDisk(Disk disk, String directory, long bytesMax) {
        super(disk);
        this.directory = new File(directory);
        this.bytesMax = bytesMax;
    }

    private long leftBytes() {
        File[] files = directory.listFiles(File::isFile);
        long left = bytesMax;
        for (File file : files == null ? new File[0] : files) {
            left -= file.length();
        }
        return Math.max(0, left);
    }

    @Override
    public long usableBytes(String path) throws IOException {
        return Math.min(leftBytes(), super.usableBytes(path));
    }

    @Override
    public DiskFile open(String path) throws IOException {
        DiskFile file = super.open(path);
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
