package io.tenure.bench.harness.load;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Latencies of the operations that belong to the measured window, in nanoseconds with three digits. Any thread records;
 * one thread opens and closes the window and collects.
 */
public final class Latencies {
    private static final long LATENCY_NANOS_MAX = TimeUnit.HOURS.toNanos(1);
    private static final int DIGITS = 3;

    private final Recorder recorder = new Recorder(LATENCY_NANOS_MAX, DIGITS);
    private final Histogram total = new Histogram(LATENCY_NANOS_MAX, DIGITS);
    private final List<Interval> intervals = new ArrayList<>();
    private Histogram recycled;
    private long collectedAtNanos;

    private final LongAdder endedInside = new LongAdder();
    private long openedAtNanos;
    private long closedAtNanos;
    private volatile boolean opened;
    private volatile boolean closed;

    /** The throughput and latency between two calls of {@link #collect}. */
    public record Interval(double untilSeconds, double opsPerSecond, double p50Micros, double p99Micros) {}

    /** Starts the measured window. */
    public void open() {
        openedAtNanos = System.nanoTime();
        collectedAtNanos = openedAtNanos;
        opened = true;
    }

    /**
     * Ends the measured window. Open-loop operations that were due inside the window are still recorded when they
     * complete.
     */
    public void close() {
        closedAtNanos = System.nanoTime();
        closed = true;
    }

    /**
     * Records an operation that belongs to the window. A closed loop goes by the completion time, and an open loop by
     * the scheduled time.
     */
    void record(long intended, long returned, boolean openLoop) {
        if (isInside(returned)) {
            endedInside.increment();
        }
        if (isInside(openLoop ? intended : returned)) {
            recorder.recordValue(Math.min(LATENCY_NANOS_MAX, Math.max(0, returned - intended)));
        }
    }

    /** Records an open-loop operation that was never issued. Its waiting time is a lower bound for its latency. */
    void recordGivenUp(long intended, long now) {
        if (isInside(intended)) {
            recorder.recordValue(Math.min(LATENCY_NANOS_MAX, now - intended));
        }
    }

    private boolean isInside(long nanos) {
        return opened && nanos - openedAtNanos >= 0 && !(closed && nanos - closedAtNanos >= 0);
    }

    /** Moves what was recorded since the last call into the total, as one interval. */
    public void collect() {
        recycled = recorder.getIntervalHistogram(recycled);
        long now = System.nanoTime();
        if (opened && now > collectedAtNanos) {
            double seconds = (now - collectedAtNanos) / 1e9;
            intervals.add(new Interval(
                    (now - openedAtNanos) / 1e9,
                    recycled.getTotalCount() / seconds,
                    recycled.getValueAtPercentile(50) / 1e3,
                    recycled.getValueAtPercentile(99) / 1e3));
            collectedAtNanos = now;
        }
        total.add(recycled);
    }

    public Histogram total() {
        return total;
    }

    /** Returns one interval for each call of {@link #collect}. */
    public List<Interval> intervals() {
        return Collections.unmodifiableList(intervals);
    }

    /** Length of the window up to its end, or until now if it is open, in seconds; 0 before it opens. */
    public double windowSeconds() {
        if (!opened) {
            return 0;
        }
        return ((closed ? closedAtNanos : System.nanoTime()) - openedAtNanos) / 1e9;
    }

    /** Returns the rate of the operations that completed inside the window. */
    public double opsPerSecond() {
        double seconds = windowSeconds();
        return seconds == 0 ? 0 : endedInside.sum() / seconds;
    }
}
