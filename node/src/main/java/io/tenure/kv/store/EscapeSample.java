package io.tenure.kv.store;

import io.tenure.storage.entry.LineFormat;

/** Estimates from samples how much escaping enlarges keys and values. One thread samples; any thread may read. */
final class EscapeSample {
    /** The sampling interval. It is odd because keys and values alternate, and both must be sampled. */
    private static final int EVERY = 61;

    private static final int SAMPLE_BYTES_MAX = 256;

    /** The window of the moving average, which keeps a long history of plain text from hiding recent binary data. */
    private static final int RECENT_BYTES = 16 << 10;

    private int untilNext;
    private double recentGrowth = 1;
    private double rawBytes = 1;
    private double textBytes = 1;
    private volatile double growth = 1;

    void onField(byte[] bytes, int from, int to) {
        if (from < to && untilNext-- == 0) {
            untilNext = EVERY - 1;
            int length = Math.min(to - from, SAMPLE_BYTES_MAX);
            rawBytes += to - from;
            double own = (double) LineFormat.escapedBytes(bytes, from, from + length) / length;
            textBytes += own * (to - from);
            recentGrowth += (own - recentGrowth) * length / RECENT_BYTES;
            growth = Math.max(recentGrowth, textBytes / rawBytes);
        }
    }

    /** Returns the ratio of escaped size to raw size, which is 1 if nothing needs escaping. */
    double growth() {
        return growth;
    }
}
