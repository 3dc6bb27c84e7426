package io.tenure.cli.history;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A private temporary file of keys, which is written once and then read once. On Unix it has no name, so even a killed
 * process leaves nothing.
 */
final class SavedKeys implements AutoCloseable {
    private static final int BUFFER_BYTES = 64 << 10;
    private static final int SEEK_BUFFER_BYTES = 512;

    private final FileChannel file;
    private final DataOutputStream out;

    /** Null until the reading begins. */
    private DataInputStream in;

    private long remaining;
    private long bytes;

    SavedKeys(Path directory) throws IOException {
        file = FileChannel.open(
                Files.createTempFile(directory, "kv-revert-", null),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
        out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file), BUFFER_BYTES));
    }

    void add(SavedKey saved) throws IOException {
        write(saved.key());
        write(saved.value());
        out.writeLong(saved.revision());
        out.writeLong(saved.expiryMillis());
        out.writeLong(saved.ttlMillis());
        out.writeBoolean(saved.hasLease());
        remaining++;
        bytes += 2L * Integer.BYTES
                + 3 * Long.BYTES
                + 1
                + saved.key().length
                + (saved.value() == null ? 0 : saved.value().length);
    }

    private void write(byte[] bytes) throws IOException {
        out.writeInt(bytes == null ? -1 : bytes.length);
        if (bytes != null) {
            out.write(bytes);
        }
    }

    long remaining() {
        return remaining;
    }

    /** The offset of the key that is added next. */
    long bytes() {
        return bytes;
    }

    /** Makes {@link #next} continue at this offset. Each key may still be read only once. */
    void seek(long offset) throws IOException {
        readFrom(offset, SEEK_BUFFER_BYTES);
    }

    private void readFrom(long offset, int bufferBytes) throws IOException {
        out.flush();
        in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(file.position(offset)), bufferBytes));
    }

    /** Returns the next key in the order in which they were added, or null after the last one. */
    SavedKey next() throws IOException {
        if (in == null) {
            readFrom(0, BUFFER_BYTES);
        }
        if (remaining == 0) {
            return null;
        }
        remaining--;
        return new SavedKey(read(), read(), in.readLong(), in.readLong(), in.readLong(), in.readBoolean());
    }

    private byte[] read() throws IOException {
        int length = in.readInt();
        if (length < 0) {
            return null;
        }
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        return bytes;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
