package io.tenure.protocol;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A monotonic clock that includes the time for which the machine may have slept. {@link System#nanoTime} stops during
 * sleep, so the only trace is that the wall clock has run ahead. A forward step of the wall clock looks the same. It is
 * thread-safe.
 */
public final class SleepClock {
    /** Smaller gains count only once they add up to this. */
    private static final long SLEEP_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(20);

    /** The wall clock shows whole milliseconds, so its offset varies by this much. */
    private static final long JITTER_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final LongSupplier monotonicNanos;
    private final LongSupplier wallMillis;

    /** The least lead that the wall clock has had over the monotonic clock since the last sleep. */
    private volatile long offsetNanos;

    private volatile long sleptNanos;

    private final long firstOffsetNanos;

    /** Uses the clocks of this machine. */
    public SleepClock() {
        this(System::nanoTime, System::currentTimeMillis);
    }

    public SleepClock(LongSupplier monotonicNanos, LongSupplier wallMillis) {
        this.monotonicNanos = monotonicNanos;
        this.wallMillis = wallMillis;
        long beforeNanos = monotonicNanos.getAsLong();
        firstOffsetNanos = wallNanos() - beforeNanos;
        offsetNanos = firstOffsetNanos;
    }

    /** Returns what the wall clock would show if it had never been set back since this clock was created. */
    public long sinceEpochMillis() {
        return TimeUnit.NANOSECONDS.toMillis(nowNanos() + firstOffsetNanos);
    }

    public long nowNanos() {
        return sleptNanos() + monotonicNanos.getAsLong();
    }

    /** Returns the sum of all forward jumps of the wall clock. */
    public long sleptNanos() {
        long gainNanos = wallNanos() - monotonicNanos.getAsLong() - offsetNanos;
        return gainNanos >= -JITTER_NANOS && gainNanos <= SLEEP_NANOS_MIN ? sleptNanos : measureJump();
    }

    /** With a monotonic reading on each side, a pause of this thread does not look like a jump. */
    private synchronized long measureJump() {
        long beforeNanos = monotonicNanos.getAsLong();
        long wallNanos = wallNanos();
        long gainNanos = wallNanos - monotonicNanos.getAsLong() - offsetNanos;
        // Whoever reads the new offset must also find the new sum, so the sum is written first.
        if (gainNanos > SLEEP_NANOS_MIN) {
            sleptNanos = sleptNanos + gainNanos;
        }
        if (gainNanos > SLEEP_NANOS_MIN || wallNanos - beforeNanos - offsetNanos < 0) {
            offsetNanos = wallNanos - beforeNanos;
        }
        return sleptNanos;
    }

    private long wallNanos() {
        return TimeUnit.MILLISECONDS.toNanos(wallMillis.getAsLong());
    }
}
