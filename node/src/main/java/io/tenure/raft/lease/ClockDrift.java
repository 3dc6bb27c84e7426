package io.tenure.raft.lease;

/**
 * Converts lease durations between real time and this node's clock (docs/internals/lease.md, 1.1). Messages carry real
 * time, and each node corrects only for its own clock, so the bounds may differ between nodes.
 *
 * @param max the largest error of the clock's rate, as a fraction: 0.1 for ten percent
 */
public record ClockDrift(double max) {
    private static final double NANOS_PER_MILLI = 1_000_000;
    /** A margin for rounding and the granularity of timers. */
    private static final long GRANULARITY_NANOS = 1_000_000;

    /**
     * Returns how long a leader may rely on a promise, counted from its request on its own clock, which may be slow.
     */
    public long trustedNanos(long leaseMillis) {
        double shortened = leaseMillis * NANOS_PER_MILLI * (1 - max);
        return (long) Math.floor(shortened) - 2 * GRANULARITY_NANOS;
    }

    /**
     * Returns how long to wait on this node's clock, which may be fast, to be sure that {@code millis} of real time
     * have passed.
     */
    public long surelyPassedNanos(long millis) {
        return (long) Math.ceil(millis * NANOS_PER_MILLI * (1 + max));
    }

    /** The inverse of {@link #surelyPassedNanos}: converts a remaining wait to real time, rounded up. */
    long realMillisLeft(long nanos) {
        return (long) Math.ceil(nanos / (1 + max) / NANOS_PER_MILLI);
    }
}
