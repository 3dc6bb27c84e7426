package io.tenure.replica.backup;

import io.tenure.protocol.BackupTrailer;
import io.tenure.storage.disk.DiskFile;
import java.io.IOException;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.nio.channels.NonWritableChannelException;

/**
 * Presents a stream as a file that grows, and keeps only its newest bytes. It leaves out a {@link BackupTrailer}, and
 * does not close the stream. Confined to one thread.
 */
final class StreamWindow implements DiskFile {
    /** The last window must have all of the trailer, and the end of the last line before it. */
    static final int LOOKAHEAD_BYTES = BackupTrailer.BYTES_MAX + 1;

    private static final int BYTES = 64 << 10;

    private final PushbackInputStream in;
    private final byte[] window = new byte[BYTES + LOOKAHEAD_BYTES];
    private long start;
    private int length;

    StreamWindow(PushbackInputStream in) {
        this.in = in;
    }

    /** Replaces the window with the next bytes, and returns whether it must be called again. */
    boolean advance() throws IOException {
        start += length;
        length = in.readNBytes(window, 0, window.length);
        if (length < window.length) {
            length -= BackupTrailer.bytesIn(window, length);
            return false;
        }
        in.unread(window, BYTES, LOOKAHEAD_BYTES);
        length = BYTES;
        return true;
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
