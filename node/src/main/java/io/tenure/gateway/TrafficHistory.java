package io.tenure.gateway;

import io.tenure.protocol.proto.TrafficSample;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;

/**
 * Keeps the number of requests and the write latency of each of the last 600 seconds. Confined to the network thread.
 */
final class TrafficHistory {
    static final int SECONDS_MAX = 600;

    /**
     * The histogram has 2^3 buckets for each doubling of latency, which keeps a percentile within 7% of the true value.
     */
    private static final int STEP_BITS = 3;

    private static final int STEPS = 1 << STEP_BITS;

    private final ArrayDeque<TrafficSample> samples = new ArrayDeque<>();
    private final int[] latencies = new int[Integer.SIZE * STEPS];
    private long writes;
    private long readsBefore;
    private long failedBefore;

    void onWrite(long nanos) {
        int micros = (int) Math.min(Integer.MAX_VALUE, Math.max(STEPS, nanos / 1000));
        int shift = Integer.SIZE - 1 - Integer.numberOfLeadingZeros(micros) - STEP_BITS;
        latencies[shift * STEPS + (micros >> shift) - STEPS]++;
        writes++;
    }

    /** Records the second that has just ended. {@code reads} and {@code failed} are totals since the node started. */
    void sample(long second, long reads, long failed) {
        if (samples.size() == SECONDS_MAX) {
            samples.removeFirst();
        }
        samples.add(TrafficSample.newBuilder()
                .setSecond(second)
                .setReads(reads - readsBefore)
                .setWrites(writes)
                .setFailed(failed - failedBefore)
                .setWriteP50Micros(percentileMicros(50))
                .setWriteP99Micros(percentileMicros(99))
                .build());
        readsBefore = reads;
        failedBefore = failed;
        writes = 0;
        Arrays.fill(latencies, 0);
    }

    /** The middle of the bucket that contains the percentile, or 0 without writes. */
    private long percentileMicros(int percent) {
        long counted = 0;
        for (int bucket = 0; bucket < latencies.length && writes > 0; bucket++) {
            counted += latencies[bucket];
            if (counted * 100 >= writes * percent) {
                return ((2L * (STEPS + bucket % STEPS) + 1) << (bucket / STEPS)) / 2;
            }
        }
        return 0;
    }

    List<TrafficSample> after(long second) {
        return samples.stream().filter(sample -> sample.getSecond() > second).toList();
    }
}
