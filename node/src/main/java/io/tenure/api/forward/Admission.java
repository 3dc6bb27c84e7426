package io.tenure.api.forward;

import java.util.ArrayDeque;

/**
 * Bounds the requests that a {@link Forwarder} holds. A request stays until it ends, even if its client has gone, so
 * the client's memory account does not cover it. Bulk writes also wait for each other, because after a change of leader
 * all that is in flight is sent again in one turn. Confined to the network thread.
 */
final class Admission {
    static final long IN_FLIGHT_BYTES_MAX = 8 << 20;

    private record Waiting(long bytes, Runnable start) {}

    private final long bytesMax;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private long inFlightBytes;
    private long waitingBytes;

    /** Allows about {@code waitingBytesMax} of waiting requests in addition to those in flight. */
    Admission(long waitingBytesMax) {
        bytesMax = IN_FLIGHT_BYTES_MAX + waitingBytesMax;
    }

    /**
     * Starts a request now or later, and {@link #onEnded} has to follow. Returns false, and does nothing, if there is
     * no memory for it.
     */
    boolean offer(long bytes, boolean isBulk, Runnable start) {
        if (isFull()) {
            return false;
        }
        if (!isBulk || (waiting.isEmpty() && inFlightBytes < IN_FLIGHT_BYTES_MAX)) {
            inFlightBytes += bytes;
            start.run();
        } else {
            waiting.add(new Waiting(bytes, start));
            waitingBytes += bytes;
        }
        return true;
    }

    /** Like {@link #offer}, for a request that is not bulk, and that the caller starts itself. */
    boolean tryStart(long bytes) {
        if (isFull()) {
            return false;
        }
        inFlightBytes += bytes;
        return true;
    }

    private boolean isFull() {
        return inFlightBytes + waitingBytes >= bytesMax;
    }

    /** A request of this size has ended, which may start others. */
    void onEnded(long bytes) {
        inFlightBytes -= bytes;
        while (!waiting.isEmpty() && inFlightBytes < IN_FLIGHT_BYTES_MAX) {
            Waiting next = waiting.remove();
            waitingBytes -= next.bytes();
            inFlightBytes += next.bytes();
            next.start().run();
        }
    }
}
