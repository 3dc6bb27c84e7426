package io.tenure.bench.measure.jmh;

import io.tenure.stage.Wakeable;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/** Lets the benchmark thread sleep until a producer wakes it, as a node's dedicated threads do. */
final class WaitingThread implements Wakeable {
    private static final long TIMEOUT_SECONDS = 10;

    private final Semaphore wakeup = new Semaphore(0);
    private final AtomicReference<Throwable> failure = new AtomicReference<>();

    @Override
    public void wake() {
        wakeup.release();
    }

    /** Makes the waiting thread fail. Any thread may call this. */
    void fail(Throwable cause) {
        failure.compareAndSet(null, cause);
        wakeup.release();
    }

    /**
     * Waits for the condition, which is checked at the start and after each wakeup.
     *
     * @throws IllegalStateException if the producer fails, or no wakeup arrives in time
     */
    void awaitUntil(BooleanSupplier done) throws InterruptedException {
        while (!done.getAsBoolean()) {
            if (!wakeup.tryAcquire(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new IllegalStateException("no answer in " + TIMEOUT_SECONDS + " s");
            }
            wakeup.drainPermits();
            Throwable cause = failure.get();
            if (cause != null) {
                throw new IllegalStateException("the other side failed: " + cause.getMessage(), cause);
            }
        }
    }
}
