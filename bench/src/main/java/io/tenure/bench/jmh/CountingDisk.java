package io.tenure.bench.jmh;

import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.disk.ForwardingDisk;
import java.io.IOException;

/** The machine's disk; counts how often a file was forced. Confined to one thread. */
final class CountingDisk extends ForwardingDisk {
    private long forces;

    CountingDisk() {
        super(new FileDisk());
    }

    /** Forces of files so far. */
    long forces() {
        return forces;
    }

    @Override
    public DiskFile open(String path) throws IOException {
        return new CountingFile(super.open(path));
    }

    /** A file whose forces count. */
    private final class CountingFile extends ForwardingFile {
        CountingFile(DiskFile file) {
            super(file);
        }

        @Override
        public void sync() throws IOException {
            forces++;
            super.sync();
        }
    }
}
