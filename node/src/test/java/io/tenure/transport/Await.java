package io.tenure.transport;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Waits for what other threads do. */
public final class Await {
    private static final long PAUSE_MILLIS_MAX = 10;

    private Await() {}

    /** Returns once the condition is true, and fails after 20 seconds. */
    public static void until(String what, BooleanSupplier condition) {
        until(what, Duration.ofSeconds(20), condition::getAsBoolean, Boolean::booleanValue);
    }

    /** Returns once the value satisfies the condition. Fails with the last value after the timeout, or at once on an exception. */
    public static <T> void until(String what, Duration timeout, Callable<T> value, Predicate<T> condition) {
        long startNanos = System.nanoTime();
        try {
            long attempts = 0;
            for (T last = value.call(); !condition.test(last); last = value.call()) {
                if (System.nanoTime() - startNanos > timeout.toNanos()) {
                    throw new AssertionError("not in time: " + what + "; the last value was " + last);
                }
                LockSupport.parkNanos(Duration.ofMillis(Math.min(++attempts, PAUSE_MILLIS_MAX))
                        .toNanos());
            }
        } catch (Exception e) {
            throw new AssertionError("failed while waiting: " + what, e);
        }
    }
}
