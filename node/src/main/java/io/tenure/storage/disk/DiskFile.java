package io.tenure.storage.disk;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;

/** An open file of a {@link Disk}. Confined to one thread at a time. */
public interface DiskFile extends AutoCloseable {
    /** What a system reads at once: a bad sector takes this much with it. */
    int BLOCK_BYTES = 4096;

    /** Size in bytes. */
    long size() throws IOException;

    /**
     * Reads from {@code position} on, at most what fits {@code target}.
     *
     * @return bytes read, -1 at the end of the file
     */
    int read(long position, ByteBuffer target) throws IOException;

    /**
     * Fills {@code target} from {@code position} on.
     *
     * @throws EOFException if the file ends before
     */
    default void readFully(long position, ByteBuffer target) throws IOException {
        long at = position;
        while (target.hasRemaining()) {
            int read = read(at, target);
            if (read < 0) {
                throw new EOFException("the file is shorter than before: it now ends at byte " + at);
            }
            at += read;
        }
    }

    /** Whether the disk failed to give back any byte from {@code from} to {@code end}: what was read there says nothing of the file. */
    default boolean isUnreadable(long from, long end) {
        return false;
    }

    /**
     * Writes all that remains of {@code source} at {@code position}; not durable yet.
     *
     * @throws DiskFullException if there is no room for all of it; any part of it may have been written
     */
    void write(long position, ByteBuffer source) throws IOException;

    /** Cuts the file to {@code size} bytes; not durable yet. Does nothing if it is no longer than that. */
    void truncate(long size) throws IOException;

    /** Returns when bytes and size are durable. An error is final: what is on disk then is unknown. */
    void force() throws IOException;

    @Override
    void close() throws IOException;
}
