package io.tenure.api.forward;

import io.tenure.stage.Wakeable;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Detects that many clients are writing at once. The event loop reads only 64 sockets between two turns of its stages,
 * and each batch of writes costs messages and fsyncs on all nodes. So while each poll of the sockets brings many
 * writes, the forwarder polls again before it sends them. It never waits for a write. Confined to the network thread.
 */
final class WriteBurst {
    /** After a poll with so many writes, more sockets are likely to be ready. */
    private static final int WRITES_PER_POLL_MIN = 32;
    /**
     * The most writes to gather in one batch. Larger batches would save little, and leave the disks idle while they are
     * gathered.
     */
    private static final int WRITES_MAX = 192;

    private final ScheduledExecutorService loop;
    private final Wakeable forwarder;
    private int writes;
    private int writesBeforePoll;
    private boolean isPolling;

    WriteBurst(ScheduledExecutorService loop, Wakeable forwarder) {
        this.loop = loop;
        this.forwarder = forwarder;
    }

    void onWrite() {
        writes++;
    }

    /** Call it at the start of a turn. If it returns true, skip the turn; another one follows the next poll. */
    @SuppressWarnings("FutureReturnValueIgnored") // The timer cannot fail, and is never cancelled.
    boolean postponesTurn() {
        if (isPolling) {
            return true;
        }
        isPolling = writes - writesBeforePoll >= WRITES_PER_POLL_MIN && writes < WRITES_MAX;
        if (isPolling) {
            // Unlike a task, a timer runs only after the loop has polled its sockets.
            loop.schedule(this::onPolled, 0, TimeUnit.NANOSECONDS);
        } else {
            writes = 0;
        }
        writesBeforePoll = writes;
        return isPolling;
    }

    boolean isPolling() {
        return isPolling;
    }

    private void onPolled() {
        isPolling = false;
        forwarder.wake();
    }
}
