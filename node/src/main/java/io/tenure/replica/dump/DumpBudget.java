package io.tenure.replica.dump;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the lines per second about entries and requests in {@code dump.txt}, and summarizes the dropped ones. Under
 * load nearly every entry passes through here, so it never blocks or allocates. Thread-safe.
 */
final class DumpBudget {
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The low bits of {@link #taken} count the lines, and its high bits identify the second. */
    private static final int COUNT_BITS = 24;

    private static final long COUNT_MASK = (1L << COUNT_BITS) - 1;

    private final int linesPerSecond;
    private final long originNanos;
    private final AtomicLong taken = new AtomicLong();

    private final AtomicLong leftOut = new AtomicLong();
    private final AtomicLong firstIndex = new AtomicLong(Long.MAX_VALUE);
    private final AtomicLong lastIndex = new AtomicLong(Long.MIN_VALUE);

    DumpBudget(int linesPerSecond, long now) {
        this.linesPerSecond = linesPerSecond;
        this.originNanos = now;
    }

    /** Reserves up to {@code count} lines in the current second, and returns how many were granted. */
    int take(int count, long now) {
        long second = (now - originNanos) / SECOND_NANOS;
        while (true) {
            long seen = taken.get();
            // A thread that read the clock just before a new second began is counted in the new second.
            long start = second > seen >> COUNT_BITS ? second << COUNT_BITS : seen;
            int most = (int) Math.min(count, linesPerSecond - (start & COUNT_MASK));
            if (most <= 0) {
                return 0;
            }
            if (taken.compareAndSet(seen, start + most)) {
                return most;
            }
        }
    }

    long secondEndNanos(long now) {
        return originNanos + ((now - originNanos) / SECOND_NANOS + 1) * SECOND_NANOS;
    }

    /**
     * Counts one dropped line for each log entry in this range. Returns true if none had been dropped since the last
     * summary.
     */
    boolean leaveOut(long first, long last) {
        // The range is updated before the count, so that a concurrent report never omits a counted entry.
        firstIndex.accumulateAndGet(first, Math::min);
        lastIndex.accumulateAndGet(last, Math::max);
        return leaveOut(last - first + 1);
    }

    /**
     * Counts dropped lines that are not about log entries. Returns true if none had been dropped since the last
     * summary.
     */
    boolean leaveOut(long count) {
        return leftOut.getAndAdd(count) == 0;
    }

    boolean hasLeftOut() {
        return leftOut.get() > 0;
    }

    /** Returns the summary of dropped lines, and resets it. Only one thread may call it at a time. */
    String report() {
        long count = leftOut.getAndSet(0);
        return DumpStatements.leftOut(count, firstIndex.getAndSet(Long.MAX_VALUE), lastIndex.getAndSet(Long.MIN_VALUE));
    }
}
