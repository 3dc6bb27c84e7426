package io.tenure.client.logic;

import java.util.ArrayDeque;

/**
 * Limits the bytes that one {@link Lane} has in flight on one connection to what the cluster has recently completed,
 * plus a constant. So it grows until the narrowest link is full, and then keeps the queue at that link short.
 */
final class SendWindow {
    static final int BYTES_MIN = 256 << 10;

    /** Completions within this time share one record. */
    private static final long SLICE_NANOS = 10_000_000;

    private static final class Slice {
        private final long startNanos;
        private long bytes;

        Slice(long startNanos) {
            this.startNanos = startNanos;
        }
    }

    private final ArrayDeque<Slice> completed = new ArrayDeque<>();
    private long completedBytes;
    private long inFlightBytes;

    /** Whether another write may start, whatever its size. It counts what was completed since the given time. */
    boolean isOpen(long sinceNanos) {
        if (inFlightBytes < BYTES_MIN) {
            return true;
        }
        forgetBefore(sinceNanos);
        return inFlightBytes < BYTES_MIN + completedBytes;
    }

    void addInFlight(int bytes) {
        inFlightBytes += bytes;
    }

    void onCompleted(long now, int bytes, long sinceNanos) {
        if (completed.isEmpty() || now - completed.getLast().startNanos >= SLICE_NANOS) {
            forgetBefore(sinceNanos);
            completed.add(new Slice(now));
        }
        completed.getLast().bytes += bytes;
        completedBytes += bytes;
    }

    private void forgetBefore(long sinceNanos) {
        while (!completed.isEmpty() && completed.getFirst().startNanos < sinceNanos) {
            completedBytes -= completed.remove().bytes;
        }
    }
}
