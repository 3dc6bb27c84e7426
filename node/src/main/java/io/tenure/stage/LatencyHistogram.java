package io.tenure.stage;

/**
 * Counts durations in buckets that double from 0.125 ms to 8 s. One thread records, without allocating; other threads
 * may read slightly old counts.
 */
public final class LatencyHistogram {
    /** The number of buckets. The last bucket has no upper bound. */
    public static final int BUCKETS = 18;

    private static final long FIRST_BOUND_NANOS = 125_000;
    private static final double NANOS_PER_SECOND = 1e9;

    private final long[] counts = new long[BUCKETS];
    private long sumNanos;

    public void add(long nanos) {
        long bounds = Math.max(0, nanos - 1) / FIRST_BOUND_NANOS;
        counts[Math.min(BUCKETS - 1, Long.SIZE - Long.numberOfLeadingZeros(bounds))]++;
        sumNanos += nanos;
    }

    /** The longest duration that a bucket counts. */
    public static double boundSeconds(int bucket) {
        return bucket == BUCKETS - 1 ? Double.POSITIVE_INFINITY : (FIRST_BOUND_NANOS << bucket) / NANOS_PER_SECOND;
    }

    /** Returns the count of each bucket. The counts are not cumulative. */
    public long[] counts() {
        return counts.clone();
    }

    /** Returns the sum of all recorded durations. */
    public double sumSeconds() {
        return sumNanos / NANOS_PER_SECOND;
    }
}
