package io.tenure.bench.harness.process;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Waits for conditions by polling. */
public final class Await {
    /** The timeout of a wait that only guards against a hang. It is long enough for an overloaded machine. */
    public static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private Await() {}

    /**
     * Polls every 20 ms, and returns the first result that is not null.
     *
     * @param description describes the awaited condition for the error message
     * @throws IllegalStateException if the timeout expires
     */
    public static <T> T await(Duration timeout, Supplier<T> poll, Supplier<String> description)
            throws InterruptedException {
        return await(timeout, POLL_INTERVAL, poll, description);
    }

    /** Polls with the given interval, for waits whose duration is measured. */
    public static <T> T await(Duration timeout, Duration interval, Supplier<T> poll, Supplier<String> description)
            throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            T result = poll.get();
            if (result != null) {
                return result;
            }
            if (System.nanoTime() - deadline > 0) {
                throw new IllegalStateException("not within " + timeout.toMillis() + " ms: " + description.get());
            }
            pause(interval);
        }
    }

    /** Polls until the condition is true. Throws {@link IllegalStateException} after {@link #TIMEOUT}. */
    public static void until(BooleanSupplier condition, Supplier<String> description) throws InterruptedException {
        until(TIMEOUT, condition, description);
    }

    public static void until(Duration timeout, BooleanSupplier condition, Supplier<String> description)
            throws InterruptedException {
        await(timeout, () -> condition.getAsBoolean() ? Boolean.TRUE : null, description);
    }

    /** Sleeps with sub-millisecond precision. */
    public static void pause(Duration time) throws InterruptedException {
        long end = System.nanoTime() + time.toNanos();
        for (long left = time.toNanos(); left > 0; left = end - System.nanoTime()) {
            LockSupport.parkNanos(left);
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        }
    }
}
