package io.tenure.replica.backup;

import io.tenure.storage.disk.DiskFile;
import java.io.IOException;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.nio.channels.NonWritableChannelException;

/**
 * Presents a stream as a file that grows, and keeps only its newest bytes. It does not close the stream. Confined to
 * one thread.
 */
final class StreamWindow implements DiskFile {
    private static final int BYTES = 64 << 10;

    private final PushbackInputStream in;
    private final byte[] window = new byte[BYTES];
    private long start;
    private int length;

    StreamWindow(PushbackInputStream in) {
        this.in = in;
    }

    /** Replaces the window with the next bytes, and returns whether more follow them. */
    boolean advance() throws IOException {
        start += length;
        length = in.readNBytes(window, 0, window.length);
        int next = in.read();
        if (next >= 0) {
            in.unread(next);
        }
        return next >= 0;
    }

    @Override
    public long size() {
        return start + length;
    }

    @Override
    public int read(long position, ByteBuffer target) {
        if (position >= size()) {
            return -1;
        }
        int count = (int) Math.min(target.remaining(), size() - position);
        target.put(window, Math.toIntExact(position - start), count);
        return count;
    }

    @Override
    public void write(long position, ByteBuffer source) {
        throw new NonWritableChannelException();
    }

    @Override
    public void truncate(long size) {
        throw new NonWritableChannelException();
    }

    @Override
    public void sync() {
        throw new NonWritableChannelException();
    }

    @Override
    public void close() {}
}
