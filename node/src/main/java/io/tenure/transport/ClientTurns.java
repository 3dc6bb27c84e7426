package io.tenure.transport;

import io.tenure.stage.Clock;
import java.util.ArrayDeque;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Shares an event loop between clients and the work that renews the lease. A limit per request is not enough, because a
 * thousand connections can be ready at once. So all clients together get a time slice. When it is used up, their work
 * waits in order until the loop has served its timers and peers. Confined to the event loop.
 */
public final class ClientTurns {
    /**
     * The time slice for all clients together. It is well below the shortest heartbeat interval, and long enough that
     * the pause after it costs no throughput.
     */
    public static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final ScheduledExecutorService loop;
    private final Clock clock;
    private final BooleanSupplier isPaused;
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private boolean isSliceScheduled;
    private boolean isRunning;
    private long runningSinceNanos;

    /** The part of the current slice that finished work has used. */
    private long usedNanos;

    /** Creates the turns of one event loop. */
    public ClientTurns(ScheduledExecutorService loop, Clock clock) {
        this(loop, clock, () -> false);
    }

    /** Creates turns that all wait while {@code isPaused} is true. That must end without any client's work. */
    ClientTurns(ScheduledExecutorService loop, Clock clock, BooleanSupplier isPaused) {
        this.isPaused = isPaused;
        this.loop = loop;
        this.clock = clock;
    }

    /**
     * Runs a client's work now if the slice has time left and no other work waits, and otherwise {@linkplain #runLater
     * later}. Long work must ask {@link #isSliceOver} between its steps. The work handles its own exceptions.
     */
    public void run(Runnable work) {
        if (isSliceOver() || !waiting.isEmpty()) {
            runLater(work);
        } else if (isRunning) {
            work.run();
        } else {
            measure(work);
        }
    }

    /** Runs a client's work after all that waits already, and never within this call. */
    public void runLater(Runnable work) {
        waiting.add(work);
        scheduleSlice();
    }

    /** Whether the running work should stop, and continue by {@link #runLater}. It reads the clock. */
    public boolean isSliceOver() {
        return usedNanos + (isRunning ? clock.nanoTime() - runningSinceNanos : 0) >= SLICE_NANOS
                || isPaused.getAsBoolean();
    }

    private void measure(Runnable work) {
        isRunning = true;
        runningSinceNanos = clock.nanoTime();
        try {
            work.run();
        } finally {
            isRunning = false;
            usedNanos += clock.nanoTime() - runningSinceNanos;
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The work handles its own exceptions.
    private void scheduleSlice() {
        if (!isSliceScheduled && !waiting.isEmpty()) {
            isSliceScheduled = true;
            // Use a timer, not a task, so that the event loop polls its sockets before the next time slice.
            loop.schedule(this::runSlice, isPaused.getAsBoolean() ? PAUSE_NANOS : 0, TimeUnit.NANOSECONDS);
        }
    }

    private void runSlice() {
        usedNanos = 0;
        try {
            for (int left = waiting.size(); left > 0 && !isSliceOver(); left--) {
                measure(waiting.poll());
            }
        } finally {
            isSliceScheduled = false;
            scheduleSlice();
        }
    }
}
