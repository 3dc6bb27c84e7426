package io.tenure.transport;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/** Polls for a condition that another thread or process makes true. */
public final class Await {
    /** The timeout for any wait that only guards a test against hanging. */
    public static final Duration TIMEOUT = Duration.ofMinutes(1);

    public static final int TIMEOUT_MILLIS = (int) TIMEOUT.toMillis();

    private static final long PAUSE_MILLIS_MAX = 10;

    private Await() {}

    /** Returns once the condition is true, and fails after {@link #TIMEOUT}. */
    public static void until(String what, Callable<Boolean> condition) {
        until(what, condition, Boolean::booleanValue);
    }

    /**
     * Returns once the value satisfies the condition. Fails with the last value after the timeout, or at once on an
     * exception.
     */
    public static <T> void until(String what, Callable<T> value, Predicate<T> condition) {
        until(what, TIMEOUT, value, condition);
    }

    public static <T> void until(String what, Duration timeout, Callable<T> value, Predicate<T> condition) {
        long startNanos = System.nanoTime();
        try {
            long attempts = 0;
            for (T last = value.call(); !condition.test(last); last = value.call()) {
                if (System.nanoTime() - startNanos > timeout.toNanos()) {
                    throw new AssertionError("timed out waiting for: " + what + "; the last value was " + last);
                }
                LockSupport.parkNanos(Duration.ofMillis(Math.min(++attempts, PAUSE_MILLIS_MAX))
                        .toNanos());
            }
        } catch (Exception e) {
            throw new AssertionError("failed while waiting: " + what, e);
        }
    }
}
