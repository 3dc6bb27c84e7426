package io.tenure.sim.world;

import java.util.random.RandomGenerator;

/**
 * Models the latency of a disk that runs one operation at a time. An fsync usually takes about the median time, and
 * occasionally much longer. A stalled disk does nothing until the stall ends.
 */
public final class DiskLatency {
    private static final long OPERATION_NANOS = 5_000;
    private static final int NANOS_PER_BYTE = 1;
    private static final long SYNC_NANOS_MAX = 500_000_000;

    private final RandomGenerator random;
    private final long syncNanosMedian;
    private double slowSyncShare;
    private long stalledUntil;
    private double slowdown = 1;
    private double syncSlowdown = 1;
    private long fixedSyncNanos;

    /** {@code slowSyncShare} is the fraction of fsyncs that take 10 to 100 times the median. */
    DiskLatency(RandomGenerator random, long syncNanosMedian, double slowSyncShare) {
        this.random = random;
        this.syncNanosMedian = syncNanosMedian;
        this.slowSyncShare = slowSyncShare;
    }

    /** Returns the longest time that an ordinary fsync takes. */
    public static long syncNanosMax(long syncNanosMedian) {
        return 3 * syncNanosMedian / 2;
    }

    /** Lets no new operation complete before {@code time}. */
    public void stallUntil(long time) {
        stalledUntil = Math.max(stalledUntil, time);
    }

    /** Makes everything take this many times as long. */
    public void slowDown(double factor) {
        slowdown = factor;
    }

    /** Makes only the fsyncs take this many times as long. */
    public void slowSyncs(double factor) {
        syncSlowdown = factor;
    }

    /** Makes every fsync take exactly this long. */
    public void fixSyncs(long nanos) {
        fixedSyncNanos = nanos;
    }

    /** Ends all slowdowns and stalls. */
    void recover(long now) {
        fixedSyncNanos = 0;
        slowdown = 1;
        syncSlowdown = 1;
        slowSyncShare = 0;
        stalledUntil = Math.min(stalledUntil, now);
    }

    /** Returns the completion time of an operation that starts at {@code begin}. */
    long endOfOperation(long begin, long bytes) {
        return end(begin, OPERATION_NANOS + bytes * NANOS_PER_BYTE);
    }

    /** Returns the completion time of an fsync that starts at {@code begin}. */
    long endOfSync(long begin) {
        if (fixedSyncNanos > 0) {
            return end(begin, fixedSyncNanos);
        }
        double nanos = syncSlowdown * syncNanosMedian * (0.5 + random.nextDouble());
        if (random.nextDouble() < slowSyncShare) {
            nanos *= 10 + random.nextInt(90);
        }
        return Math.min(end(begin, (long) nanos), Math.max(begin, stalledUntil) + SYNC_NANOS_MAX);
    }

    private long end(long begin, long nanos) {
        return Math.max(begin, stalledUntil) + (long) (nanos * slowdown);
    }
}
