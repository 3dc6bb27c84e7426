package io.tenure.storage.wal;

import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.disk.DiskFullException;
import io.tenure.storage.format.LogDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.LongSupplier;

/**
 * The spaces after the last line of {@code logs.txt}, for the setting {@code preallocateLog}. A batch that overwrites
 * them leaves the file's size unchanged, so its fsync does not wait for the file system's journal. Zeros would make
 * grep treat the file as binary, and a line feed could complete a torn line. Confined to the journal's thread.
 */
final class LogPadding {
    private static final int BYTES_MAX = 64 << 10;

    /** Padded bytes are written twice, which pays off only if several batches fit. */
    static final int BATCH_BYTES_MAX = BYTES_MAX / 4;

    /** Under a heavy load, small and large batches alternate. Padding resumes after this many small ones in a row. */
    static final int SMALL_BATCHES_MIN = 4;

    private final LogDirectory directory;
    private final ByteBuffer spaces;
    private LongSupplier reservedBytes = () -> 0;
    private int smallBatchesDue;

    /** The file has padding if its lines end before this offset. */
    private long end;

    LogPadding(LogDirectory directory, JournalLimits limits) {
        this.directory = directory;
        long bytes = limits.preallocates() ? Math.min(BYTES_MAX, limits.segmentBytes() / 2) : 0;
        spaces = ByteBuffer.allocateDirect((int) bytes);
        while (spaces.hasRemaining()) {
            spaces.put((byte) ' ');
        }
    }

    void keepFree(LongSupplier bytes) {
        reservedBytes = bytes;
    }

    /**
     * Pads the file if the batch that ends at {@code textEnd} has used up the padding. The caller syncs both at once.
     */
    void afterBatch(DiskFile text, long textEnd, long batchBytes) throws IOException {
        smallBatchesDue = batchBytes > BATCH_BYTES_MAX ? SMALL_BATCHES_MIN : Math.max(0, smallBatchesDue - 1);
        boolean isWanted = spaces.capacity() > 0 && textEnd >= end && smallBatchesDue == 0;
        if (isWanted && directory.usableBytes() - spaces.capacity() >= reservedBytes.getAsLong()) {
            try {
                text.write(textEnd, spaces.clear());
                end = textEnd + spaces.capacity();
            } catch (DiskFullException e) {
                text.truncate(textEnd); // The batch itself is complete, so it must not fail.
            }
        }
    }

    /** Durably removes the padding, if there is any. */
    void remove(DiskFile text, long textEnd) throws IOException {
        if (end > textEnd) {
            text.truncate(textEnd);
            text.sync();
        }
        forget();
    }

    /** Records that the file was truncated or replaced, and so has no padding. */
    void forget() {
        end = 0;
    }
}
