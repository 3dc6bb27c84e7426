package io.tenure.stage;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs a stage on a dedicated thread, only when it is woken or its timer is due. It never interrupts the thread,
 * because an interrupt would close the file that the journal is writing.
 */
public final class StageThread implements Wakeable {
    private final Stage stage;
    private final Clock clock;
    private final Consumer<Throwable> onFailure;
    private final Thread thread;
    private final WakeupFlag wakeupFlag = new WakeupFlag();
    private final Semaphore permits = new Semaphore(0);
    private volatile boolean closing;

    /** Makes the thread; {@link #start} starts it. A stage that throws is closed, and given no further turn. */
    public StageThread(Stage stage, Clock clock, Consumer<Throwable> onFailure) {
        this.stage = stage;
        this.clock = clock;
        this.onFailure = onFailure;
        this.thread = new Thread(this::run, "tenure-" + stage.roleName());
    }

    /** Starts the turns, once. */
    public void start() {
        thread.start();
    }

    @Override
    public void wake() {
        if (wakeupFlag.set()) {
            permits.release();
        }
    }

    /** Lets the stage finish the turn it is in, closes it on its thread, and waits for that. */
    public void close() {
        closing = true;
        wake();
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        try {
            stage.onStart();
            while (!closing) {
                if (stage.doWork() == 0) {
                    awaitWakeup();
                }
                // Clear the flag before checking for shutdown, or the wake-up from close() could be lost.
                wakeupFlag.clear();
            }
            stage.onClose();
        } catch (InterruptedException | RuntimeException | Error e) {
            onFailure.accept(e);
            closeAfter(e);
        }
    }

    /** Closes a failed stage to release its files, because the process may keep running. */
    private void closeAfter(Throwable cause) {
        try {
            stage.onClose();
        } catch (RuntimeException | Error e) {
            cause.addSuppressed(e);
        }
    }

    private void awaitWakeup() throws InterruptedException {
        long wakeAt = stage.wakeAtNanos();
        if (wakeAt == Stage.NEVER) {
            permits.acquire();
        } else if (!permits.tryAcquire(wakeAt - clock.nanoTime(), TimeUnit.NANOSECONDS)) {
            return;
        }
        permits.drainPermits();
    }
}
