package io.tenure.storage.disk;

import java.io.IOException;
import java.nio.ByteBuffer;

/** A placeholder for a missing file, which reads as empty. */
final class MissingFile implements DiskFile {
    @Override
    public long size() {
        return 0;
    }

    @Override
    public int read(long position, ByteBuffer target) {
        return -1;
    }

    @Override
    public void write(long position, ByteBuffer source) throws IOException {
        throw new IOException("there is no file to write to");
    }

    @Override
    public void truncate(long size) {}

    @Override
    public void sync() {}

    @Override
    public void close() {}
}
