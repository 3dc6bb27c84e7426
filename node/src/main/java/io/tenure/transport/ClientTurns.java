package io.tenure.transport;

import io.tenure.stage.Clock;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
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

    /**
     * While so many clients wait, slices follow each other for {@link #CROWD_CPU_NANOS}. Each pause starts a commit, so
     * a slow node would otherwise spend most of its time on batches of one or two writes.
     */
    static final int CROWD_MIN = 300;

    /** So many hellos also show a crowd, most of which still waits to be accepted. */
    private static final int CROWD_HELLOS_MIN = 4;

    private static final long CROWD_CPU_NANOS = TimeUnit.MILLISECONDS.toNanos(8);
    private static final int CROWD_SLICES_MAX = 8;
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final ScheduledExecutorService loop;
    private final Clock clock;
    private final BooleanSupplier isPaused;
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();

    private final ArrayDeque<Runnable> preferred = new ArrayDeque<>();

    private boolean wasPreferredLast;
    private boolean isSliceScheduled;
    private boolean isRunning;
    private long runningSinceNanos;

    /** The part of the current slice that finished work has used. */
    private long usedNanos;

    /** Creates turns that all wait while {@code isPaused} is true. That must end without any client's work. */
    public ClientTurns(ScheduledExecutorService loop, Clock clock, BooleanSupplier isPaused) {
        this.isPaused = isPaused;
        this.loop = loop;
        this.clock = clock;
    }

    /**
     * Runs a client's work now if the slice has time left and no other work waits, and otherwise {@linkplain #runLater
     * later}. Long work must ask {@link #isSliceOver} between its steps. The work handles its own exceptions.
     */
    public void run(Runnable work) {
        if (isSliceOver() || waitingCount() > 0) {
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

    /** Like {@link #run}, but such work gets every second turn. It is for short work that would otherwise time out. */
    public void runFirst(Runnable work) {
        if (waitingCount() == 0) {
            run(work);
        } else {
            preferred.add(work);
        }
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
        if (!isSliceScheduled && waitingCount() > 0) {
            isSliceScheduled = true;
            // Use a timer, not a task, so that the event loop polls its sockets before the next time slice.
            loop.schedule(this::runSlices, isPaused.getAsBoolean() ? PAUSE_NANOS : 0, TimeUnit.NANOSECONDS);
        }
    }

    private void runSlices() {
        try {
            int left = waitingCount() < CROWD_MIN && preferred.size() < CROWD_HELLOS_MIN ? 1 : CROWD_SLICES_MAX;
            long endCpuNanos = left == 1 ? 0 : THREADS.getCurrentThreadCpuTime() + CROWD_CPU_NANOS;
            do {
                runSlice();
            } while (--left > 0 && THREADS.getCurrentThreadCpuTime() < endCpuNanos);
        } finally {
            isSliceScheduled = false;
            scheduleSlice();
        }
    }

    private void runSlice() {
        usedNanos = 0;
        for (int left = waitingCount(); left > 0 && !isSliceOver(); left--) {
            wasPreferredLast = !preferred.isEmpty() && (waiting.isEmpty() || !wasPreferredLast);
            measure((wasPreferredLast ? preferred : waiting).poll());
        }
    }

    private int waitingCount() {
        return waiting.size() + preferred.size();
    }
}
