package io.tenure.raft.lease;

/**
 * How far the rate of this node's own clock may be off, and what that makes of the lengths of leases ({@code docs/internals/lease.md}, 1.1). What
 * travels between nodes is real time, and each node answers for its own clock alone, so that bounds may differ.
 *
 * @param max rho, as a fraction: 0.1 for ten percent
 */
public record ClockDrift(double max) {
    private static final double NANOS_PER_MILLI = 1_000_000;
    /** Rounding, and the granularity of timers. */
    private static final long GRANULARITY_NANOS = 1_000_000;
    /** The default of format 1 builds, whose voters count a promise by the bare clock. */
    private static final double PLAIN_VOTER_DRIFT = 0.01;

    /**
     * How long a leader may trust a promise of that length, from the moment it asked for it. Its clock may be slow, so that is less.
     * Voters of format 1 builds don't wait for longer: for them it shortens once more, by its own bound, as it did then.
     */
    public long trustedNanos(long leaseMillis) {
        double shortened = leaseMillis * NANOS_PER_MILLI * (1 - max) / (1 + Math.max(max, PLAIN_VOTER_DRIFT));
        return (long) Math.floor(shortened) - 2 * GRANULARITY_NANOS;
    }

    /** What this node's clock, which may be fast, must count until so much real time has passed for sure. */
    public long surelyPassedNanos(long millis) {
        return (long) Math.ceil(millis * NANOS_PER_MILLI * (1 + max));
    }

    /** The real time, rounded up, that may be left while {@code nanos} of what {@link #surelyPassedNanos} told are. */
    long realMillisLeft(long nanos) {
        return (long) Math.ceil(nanos / (1 + max) / NANOS_PER_MILLI);
    }
}
