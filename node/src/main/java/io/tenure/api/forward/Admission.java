package io.tenure.api.forward;

import io.tenure.stage.SharedBudget;
import java.util.ArrayDeque;

/**
 * Bounds the requests that a {@link ForwarderStage} holds. A request stays until it ends, even if its client has gone,
 * so the client's memory account does not cover it. Bulk writes also wait for each other, because after a change of
 * leader all that is in flight is sent again in one turn. Confined to the network thread.
 */
final class Admission {
    static final long IN_FLIGHT_BYTES_MAX = 8 << 20;

    /** The size of a request without keys, such as a status or a transfer. Those have a reserve, for the operator. */
    static final int EMPTY_REQUEST_BYTES = 512;

    private static final int RESERVE_BYTES = 1 << 20;

    private record Waiting(long bytes, Runnable start) {}

    private final long waitingBytesMax;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private long heldBytes;
    private long bulkInFlightBytes;

    /** Allows about {@code waitingBytesMax} of waiting requests in addition to those in flight. */
    Admission(long waitingBytesMax) {
        this.waitingBytesMax = waitingBytesMax;
    }

    /**
     * Starts a request now or later, and {@link #onEnded} has to follow. Returns false, and does nothing, if there is
     * no memory for it.
     */
    boolean offer(long bytes, boolean isBulk, Runnable start) {
        if (!tryHold(bytes)) {
            return false;
        }
        if (isBulk) {
            waiting.add(new Waiting(bytes, start));
            startWaiting();
        } else {
            start.run();
        }
        return true;
    }

    /** Like {@link #offer}, for a request that is not bulk, and that the caller starts itself. */
    boolean tryHold(long bytes) {
        long bytesMax = waitingBytesMax + (bytes == EMPTY_REQUEST_BYTES ? RESERVE_BYTES : 0);
        boolean fits = SharedBudget.hasRoom(heldBytes - IN_FLIGHT_BYTES_MAX, bytesMax, bytes);
        heldBytes += fits ? bytes : 0;
        return fits;
    }

    /** A request of this size has ended, which may start others. */
    void onEnded(long bytes, boolean isBulk) {
        heldBytes -= bytes;
        if (isBulk) {
            bulkInFlightBytes -= bytes;
            startWaiting();
        }
    }

    private void startWaiting() {
        while (!waiting.isEmpty() && bulkInFlightBytes < IN_FLIGHT_BYTES_MAX) {
            Waiting next = waiting.remove();
            bulkInFlightBytes += next.bytes();
            next.start().run();
        }
    }
}
