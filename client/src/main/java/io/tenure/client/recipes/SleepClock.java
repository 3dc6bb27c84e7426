package io.tenure.client.recipes;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A monotonic clock that includes the time for which the machine may have slept. {@link System#nanoTime} stops during
 * sleep, so the only trace is that the wall clock has run ahead. A forward step of the wall clock looks the same. It is
 * thread-safe.
 */
final class SleepClock {
    /** Smaller differences may come from the wall clock's resolution or slewing. */
    private static final long SLEEP_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(100);

    private final LongSupplier wallMillis;
    private long offsetNanosMax;
    private long sleptNanos;

    SleepClock(LongSupplier wallMillis) {
        this.wallMillis = wallMillis;
        long beforeNanos = System.nanoTime();
        offsetNanosMax = wallNanos() - beforeNanos;
    }

    long nowNanos() {
        return sleptNanos() + System.nanoTime();
    }

    /** Returns the sum of all forward jumps of the wall clock. */
    synchronized long sleptNanos() {
        // With a monotonic reading on each side, a pause of this thread does not look like a jump.
        long beforeNanos = System.nanoTime();
        long wallNanos = wallNanos();
        long jumpNanos = wallNanos - System.nanoTime() - offsetNanosMax;
        offsetNanosMax = wallNanos - beforeNanos;
        if (jumpNanos >= SLEEP_NANOS_MIN) {
            sleptNanos += jumpNanos;
        }
        return sleptNanos;
    }

    private long wallNanos() {
        return TimeUnit.MILLISECONDS.toNanos(wallMillis.getAsLong());
    }
}
