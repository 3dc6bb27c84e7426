package io.tenure.replica.backup;

import io.tenure.storage.disk.DiskFile;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/** Buffered streams from a position in a file. Several may share a file, and none closes it. */
final class FileStreams {
    private static final int READ_BYTES = 16 << 10;
    private static final int WRITE_BYTES = 256 << 10;

    private FileStreams() {}

    static InputStream reading(DiskFile file, long from) {
        InputStream unbuffered = new InputStream() {
            private long position = from;

            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                int count = file.read(position, ByteBuffer.wrap(bytes, offset, length));
                if (count > 0 && file.isUnreadable(position, position + count)) {
                    throw new IOException("the disk cannot read what was just written");
                }
                position += Math.max(0, count);
                return count;
            }
        };
        return new BufferedInputStream(unbuffered, READ_BYTES);
    }

    /** The caller flushes it. */
    static OutputStream writing(DiskFile file, long from) {
        OutputStream unbuffered = new OutputStream() {
            private long position = from;

            @Override
            public void write(int one) throws IOException {
                write(new byte[] {(byte) one}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                file.write(position, ByteBuffer.wrap(bytes, offset, length));
                position += length;
            }
        };
        return new BufferedOutputStream(unbuffered, WRITE_BYTES);
    }
}
