package io.tenure.protocol;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * Writes log lines or messages in order on a daemon thread, so that a full pipe or a hung disk stalls no caller. Lines
 * that do not fit are dropped, and their number is reported where they are missing. Thread-safe.
 */
public final class OutputQueue {
    /** The memory for waiting lines. Errors may use a quarter more, so that other lines cannot displace them. */
    public static final long BYTES_MAX = 4 << 20;

    /** What a line is assumed to use in addition to its text. */
    private static final int OVERHEAD_BYTES = 512;

    private static final Duration EXIT_WAIT = Duration.ofSeconds(1);
    private static final Duration EXITING_WAIT = Duration.ofMillis(200);

    private record Line(Runnable write, long bytes, boolean isError, long droppedBefore) {}

    private final String threadName;
    private final LongConsumer reportDropped;
    private final Queue<Line> lines = new ArrayDeque<>();
    private long bytes;
    /** The lines that were dropped after the last one in the queue. */
    private long dropped;

    private boolean hasThread;
    private boolean keepsThread;
    private boolean isWriting;
    private long writeStartNanos;

    /**
     * Creates a queue that has a thread only while it has lines. An exit of the JVM waits up to a second for them.
     *
     * @param reportDropped writes how many lines are missing. It runs on the queue's thread.
     */
    public OutputQueue(String threadName, LongConsumer reportDropped) {
        this.threadName = threadName;
        this.reportDropped = reportDropped;
    }

    /**
     * Starts a thread that stays until {@link #releaseThread}, so that lines are written even when the system can start
     * no more threads. The caller must then wait for the lines before it exits. Call it before the first line.
     */
    public synchronized void keepThread() {
        daemon(this::writeAll).start();
        hasThread = true;
        keepsThread = true;
    }

    /** Lets the thread end once it has written all lines. */
    public synchronized void releaseThread() {
        keepsThread = false;
        notifyAll();
    }

    /**
     * Queues a line of so many characters, or drops it. This never waits, with one exception: while the JVM exits,
     * nothing else would wait for a new thread, so the call that starts one does, for up to 200 ms.
     */
    public void add(long chars, boolean isError, Runnable write) {
        if (offer(OVERHEAD_BYTES + 2 * chars, isError, write)) {
            startThread();
        }
    }

    /** Returns whether the caller must start the thread. */
    private synchronized boolean offer(long lineBytes, boolean isError, Runnable write) {
        if (lines.isEmpty() || bytes + lineBytes <= BYTES_MAX + (isError ? BYTES_MAX / 4 : 0)) {
            lines.add(new Line(write, lineBytes, isError, dropped));
            bytes += lineBytes;
            dropped = 0;
            notifyAll();
        } else {
            dropped++;
        }
        boolean lacksThread = !hasThread;
        hasThread = true;
        return lacksThread;
    }

    private void startThread() {
        Thread hook = daemon(() -> awaitWritten(EXIT_WAIT));
        boolean isExiting = !tryHook(() -> Runtime.getRuntime().addShutdownHook(hook));
        Runnable removeHook = () -> tryHook(() -> Runtime.getRuntime().removeShutdownHook(hook));
        try {
            daemon(() -> {
                        writeAll();
                        removeHook.run();
                    })
                    .start();
        } catch (OutOfMemoryError noThread) {
            removeHook.run();
            synchronized (this) {
                hasThread = false; // The next line tries again.
            }
            return;
        }
        if (isExiting) {
            awaitWritten(EXITING_WAIT);
        }
    }

    private static boolean tryHook(Runnable change) {
        try {
            change.run();
            return true;
        } catch (IllegalStateException isExiting) {
            return false;
        }
    }

    private Thread daemon(Runnable work) {
        Thread thread = new Thread(work, threadName);
        thread.setDaemon(true);
        return thread;
    }

    private void writeAll() {
        for (Line line = next(); line != null; line = next()) {
            long droppedBefore = line.droppedBefore;
            if (droppedBefore > 0) {
                write(() -> reportDropped.accept(droppedBefore));
            }
            write(line.write);
        }
    }

    /** A logger that throws must not end the thread, or no later line would be written. */
    private static void write(Runnable write) {
        try {
            write.run();
        } catch (RuntimeException | Error e) {
            Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), e);
        }
    }

    /** Returns null if the thread must end. */
    private synchronized Line next() {
        isWriting = false;
        if (isIdle()) {
            notifyAll();
        }
        while (isIdle() && keepsThread) {
            try {
                wait();
            } catch (InterruptedException e) {
                keepsThread = false; // The next line starts another thread.
            }
        }
        if (isIdle()) {
            hasThread = false;
            return null;
        }
        isWriting = true;
        writeStartNanos = System.nanoTime();
        if (lines.isEmpty()) {
            Line onlyReport = new Line(() -> {}, 0, false, dropped);
            dropped = 0;
            return onlyReport;
        }
        bytes -= lines.element().bytes;
        return lines.remove();
    }

    private boolean isIdle() {
        return !isWriting && lines.isEmpty() && dropped == 0;
    }

    /**
     * Waits until all lines are written, and returns whether they are. The time counts from the start of the write in
     * progress, so repeated calls wait only once for a stalled output. An interrupt stays set, and does not end the
     * wait.
     */
    public synchronized boolean awaitWritten(Duration longest) {
        long endNanos = (isWriting ? writeStartNanos : System.nanoTime()) + longest.toNanos();
        boolean isInterrupted = false;
        while (!isIdle() && endNanos - System.nanoTime() > 0) {
            try {
                TimeUnit.NANOSECONDS.timedWait(this, endNanos - System.nanoTime());
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
        return isIdle();
    }

    /** Drops the waiting lines that are not errors, so that a slow output gets to the errors before an exit. */
    public synchronized void keepOnlyErrors() {
        long missing = 0;
        for (int left = lines.size(); left > 0; left--) {
            Line line = lines.remove();
            missing += line.droppedBefore;
            if (line.isError) {
                lines.add(new Line(line.write, line.bytes, true, missing));
                missing = 0;
            } else {
                bytes -= line.bytes;
                missing++;
            }
        }
        dropped += missing;
    }
}
