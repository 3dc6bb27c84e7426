package io.tenure.cli.backup;

import java.io.IOException;
import java.util.function.LongSupplier;

/**
 * Syncs a file in pieces while it is written, because one large fsync at the end would stall a node on the same disk.
 * The pieces grow while their fsyncs are quick, and shrink otherwise.
 */
final class SyncedPieces {
    private static final int PIECE_BYTES_MIN = 256 << 10;
    private static final int PIECE_BYTES_MAX = 4 << 20;
    private static final long QUICK_SYNC_NANOS = 5_000_000;

    @FunctionalInterface
    interface Sync {
        void run() throws IOException;
    }

    private final Sync sync;
    private final LongSupplier nanoTime;
    private long unsyncedBytes;
    private int pieceBytes = PIECE_BYTES_MIN;

    SyncedPieces(Sync sync, LongSupplier nanoTime) {
        this.sync = sync;
        this.nanoTime = nanoTime;
    }

    void onWritten(long bytes) throws IOException {
        unsyncedBytes += bytes;
        if (unsyncedBytes >= pieceBytes) {
            long startNanos = nanoTime.getAsLong();
            sync.run();
            boolean wasQuick = nanoTime.getAsLong() - startNanos < QUICK_SYNC_NANOS;
            pieceBytes = Math.clamp(wasQuick ? 2 * pieceBytes : pieceBytes / 2, PIECE_BYTES_MIN, PIECE_BYTES_MAX);
            unsyncedBytes = 0;
        }
    }
}
