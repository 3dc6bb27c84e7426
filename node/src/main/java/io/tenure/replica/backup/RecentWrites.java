package io.tenure.replica.backup;

import java.util.function.LongSupplier;

/** Tells whether writes arrive, for whose latency a backup slows down. Confined to one thread. */
public final class RecentWrites {
    private static final long QUIET_NANOS_MIN = 100_000_000;

    private final LongSupplier appliedIndex;
    private long seenIndex;
    private long quietFromNanos = Long.MIN_VALUE;

    /** Follows this index, which {@link #arePresent} reads. */
    public RecentWrites(LongSupplier appliedIndex) {
        this.appliedIndex = appliedIndex;
    }

    /** Whether a call within the last 100 ms, or this one, has seen a new index. */
    public boolean arePresent(long nowNanos) {
        long index = appliedIndex.getAsLong();
        if (index != seenIndex) {
            seenIndex = index;
            quietFromNanos = nowNanos + QUIET_NANOS_MIN;
        }
        return nowNanos < quietFromNanos;
    }
}
