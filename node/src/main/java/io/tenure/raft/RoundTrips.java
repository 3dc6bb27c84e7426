package io.tenure.raft;

import io.tenure.raft.lease.LeaderLease;
import java.util.Arrays;

/**
 * The round-trip time to each follower, from sending a message to receiving its reply, including all queueing. Samples
 * are spaced out, so that they cover several seconds even under load.
 */
final class RoundTrips {
    /** Returned by {@link #p99Nanos} while there are too few samples. */
    static final long UNKNOWN = -1;

    private static final int SAMPLES_MAX = 256;
    private static final int SAMPLES_MIN = 8;
    private static final long SPACING_NANOS = 20 * Timing.NANOS_PER_MILLI;

    /**
     * Samples this much older than the member's newest are ignored if enough remain. Otherwise, with rare heartbeats,
     * they would affect the p99 for minutes.
     */
    private static final long AGE_NANOS_MAX = 16_000 * Timing.NANOS_PER_MILLI;

    private long[][] samples;
    private long[] count;
    private long[] sampledNanos;
    private long[][] answeredNanos;

    RoundTrips(int members) {
        samples = new long[members][SAMPLES_MAX];
        count = new long[members];
        sampledNanos = new long[members];
        answeredNanos = new long[members][SAMPLES_MAX];
    }

    /** Keeps the samples of the members that stay; {@code oldSlots} is from {@link Configuration#slotsIn}. */
    void reconfigure(int[] oldSlots) {
        RoundTrips next = new RoundTrips(oldSlots.length);
        for (int slot = 0; slot < oldSlots.length; slot++) {
            int old = oldSlots[slot];
            if (old >= 0) {
                next.samples[slot] = samples[old];
                next.count[slot] = count[old];
                next.sampledNanos[slot] = sampledNanos[old];
                next.answeredNanos[slot] = answeredNanos[old];
            }
        }
        samples = next.samples;
        count = next.count;
        sampledNanos = next.sampledNanos;
        answeredNanos = next.answeredNanos;
    }

    /**
     * Records a round trip. Replies that arrive together were delayed by the same pause, so only the shortest of them
     * counts.
     */
    void onReply(int slot, long now, long sentNanos) {
        if (count[slot] > 0 && sentNanos - sampledNanos[slot] < SPACING_NANOS) {
            return;
        }
        sampledNanos[slot] = sentNanos;
        int newest = positionOf(slot, 0);
        if (count[slot] > 0 && now - answeredNanos[slot][newest] < SPACING_NANOS) {
            samples[slot][newest] = Math.min(samples[slot][newest], now - sentNanos);
            return;
        }
        count[slot]++;
        answeredNanos[slot][positionOf(slot, 0)] = now;
        samples[slot][positionOf(slot, 0)] = now - sentNanos;
    }

    /** Returns the send time of the member's newest sample, or {@link LeaderLease#NEVER}. */
    long lastSampledNanos(int slot) {
        return count[slot] == 0 ? LeaderLease.NEVER : sampledNanos[slot];
    }

    /** Returns the position in the ring buffer of the sample that has {@code newer} samples after it. */
    private int positionOf(int slot, int newer) {
        return Math.floorMod(count[slot] - 1 - newer, SAMPLES_MAX);
    }

    /** Returns the 99th percentile of the member's recent round trips, or {@link #UNKNOWN}. */
    long p99Nanos(int slot) {
        if (count[slot] < SAMPLES_MIN) {
            return UNKNOWN;
        }
        long[] answered = answeredNanos[slot];
        int recent = (int) Math.min(count[slot], SAMPLES_MAX);
        while (recent > SAMPLES_MIN
                && answered[positionOf(slot, 0)] - answered[positionOf(slot, recent - 1)] > AGE_NANOS_MAX) {
            recent--;
        }
        long[] sorted = new long[recent];
        Arrays.setAll(sorted, newer -> samples[slot][positionOf(slot, newer)]);
        Arrays.sort(sorted);
        return sorted[(sorted.length * 99 + 99) / 100 - 1];
    }

    /** Returns the highest p99 of all members, or {@link #UNKNOWN}. */
    long longestNanos() {
        long longest = UNKNOWN;
        for (int slot = 0; slot < count.length; slot++) {
            longest = Math.max(longest, p99Nanos(slot));
        }
        return longest;
    }
}
