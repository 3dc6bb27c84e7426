package io.tenure.storage.disk;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;

/** An open file of a {@link Disk}. Confined to one thread at a time. */
public interface DiskFile extends AutoCloseable {
    /** The size of the blocks that the operating system reads. One bad sector makes a whole block unreadable. */
    int BLOCK_BYTES = 4096;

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
     * @throws EOFException if the file ends before {@code target} is full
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

    /**
     * Whether a read has failed for any byte in this range. Such a read returns filler in place of the bad block's
     * contents.
     */
    default boolean isUnreadable(long from, long end) {
        return false;
    }

    /**
     * Writes the remaining bytes of {@code source} at {@code position}, without an fsync.
     *
     * @throws DiskFullException if the disk is full; any part of the bytes may have been written
     */
    void write(long position, ByteBuffer source) throws IOException;

    /** Truncates the file to {@code size} bytes, without an fsync. A shorter file is left as it is. */
    void truncate(long size) throws IOException;

    /** Fsyncs the contents and the size. Never retry after an error: the state on disk is then unknown. */
    void sync() throws IOException;

    @Override
    void close() throws IOException;
}
