package io.tenure.bench.measure.geo;

import io.tenure.bench.measure.geo.FaultTimeline.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** The completion times of successful operations, in nanoseconds since the start of a fault. Not thread-safe. */
final class SuccessTimes {
    private static final double NANOS_PER_MILLI = 1e6;

    /** Maps each completion time to the operation's latency. */
    private final TreeMap<Long, Long> latencies = new TreeMap<>();

    private final TreeMap<Long, Step> steps = new TreeMap<>();

    void add(long atNanos, long latencyNanos) {
        latencies.put(atNanos, latencyNanos);
        long number = Math.floorDiv(atNanos, (long) (FaultTimeline.STEP_MILLIS * NANOS_PER_MILLI));
        double latency = latencyNanos / NANOS_PER_MILLI;
        steps.merge(
                number,
                new Step(number * FaultTimeline.STEP_MILLIS, 1, latency),
                (one, other) -> new Step(
                        one.atMillis(),
                        one.succeeded() + other.succeeded(),
                        Math.max(one.latencyMillisMax(), other.latencyMillisMax())));
    }

    List<Step> steps() {
        return new ArrayList<>(steps.values());
    }

    /**
     * Returns the longest time without a success, among the gaps that overlap the range from {@code fromNanos} to
     * {@code untilNanos}.
     *
     * @param beginsInside whether to ignore a gap that began before the range
     * @param endNanos the time at which an unfinished gap is cut off
     */
    double longestGapMillis(long fromNanos, long untilNanos, boolean beginsInside, long endNanos) {
        Long first = beginsInside ? latencies.ceilingKey(fromNanos) : latencies.floorKey(fromNanos);
        long begin = first == null ? fromNanos : first;
        long longest = 0;
        while (begin < untilNanos) {
            Long next = latencies.higherKey(begin);
            longest = Math.max(longest, (next == null || next > endNanos ? endNanos : next) - begin);
            if (next == null) {
                break;
            }
            begin = next;
        }
        return longest / NANOS_PER_MILLI;
    }
}
