package io.tenure.bench.measure.jmh;

import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.disk.ForwardingDisk;
import java.io.IOException;

/** A real disk that counts fsyncs. Not thread-safe. */
final class CountingDisk extends ForwardingDisk {
    private long fsyncs;

    CountingDisk() {
        super(new FileDisk());
    }

    long fsyncs() {
        return fsyncs;
    }

    @Override
    public DiskFile open(String path) throws IOException {
        return new CountingFile(super.open(path));
    }

    private final class CountingFile extends ForwardingFile {
        CountingFile(DiskFile file) {
            super(file);
        }

        @Override
        public void sync() throws IOException {
            fsyncs++;
            super.sync();
        }
    }
}
