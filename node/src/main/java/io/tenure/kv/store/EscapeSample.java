package io.tenure.kv.store;

import io.tenure.storage.entry.Base64Field;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.LineFormat;

/**
 * Estimates from samples how much escaping enlarges keys and values. It does so with and without Base64, because the
 * upgrade to format 4 also changes how older values are written to the next snapshot. One thread samples; any thread
 * may read.
 */
final class EscapeSample {
    /** The sampling interval. It is odd because keys and values alternate, and both must be sampled. */
    private static final int EVERY = 61;

    private static final int SAMPLE_BYTES_MAX = 256;
    private static final int CONTINUATION_BYTES_MAX = 3;

    /** The window of the moving average, which keeps a long history of plain text from hiding recent binary data. */
    private static final int RECENT_BYTES = 16 << 10;

    private final Estimate withEscapes = new Estimate();
    private final Estimate withBase64 = new Estimate();
    private int untilNext;

    void onKey(byte[] bytes, int from, int to) {
        if (from < to && untilNext-- == 0) {
            sample(bytes, from, to, false);
        }
    }

    void onValue(byte[] bytes, int from, int to) {
        if (from < to && untilNext-- == 0) {
            sample(bytes, from, to, true);
        }
    }

    private void sample(byte[] bytes, int from, int to, boolean isValue) {
        untilNext = EVERY - 1;
        int end = from + Math.min(to - from, SAMPLE_BYTES_MAX);
        // Extend the sample to a UTF-8 boundary, because half a character would make text look binary.
        for (int i = 0; i < CONTINUATION_BYTES_MAX && end < to && (bytes[end] & 0xc0) == 0x80; i++) {
            end++;
        }
        double escaped = (double) LineFormat.escapedBytes(bytes, from, end) / (end - from);
        double base64 = (double) Base64Field.length(to - from) / (to - from);
        boolean isBase64 = isValue && base64 < escaped && !LineFormat.isText(bytes, from, end);
        withEscapes.add(escaped, end - from, to - from);
        withBase64.add(isBase64 ? base64 : escaped, end - from, to - from);
    }

    /**
     * Returns the ratio of the size in a file of this {@link Format} to the raw size, which is 1 if nothing needs
     * escaping.
     */
    double growth(int format) {
        return (format >= Format.FOURTH ? withBase64 : withEscapes).growth;
    }

    private static final class Estimate {
        private double recentGrowth = 1;
        private double rawBytes = 1;
        private double textBytes = 1;
        private volatile double growth = 1;

        void add(double fieldGrowth, int sampledBytes, int fieldBytes) {
            rawBytes += fieldBytes;
            textBytes += fieldGrowth * fieldBytes;
            recentGrowth += (fieldGrowth - recentGrowth) * sampledBytes / RECENT_BYTES;
            growth = Math.max(recentGrowth, textBytes / rawBytes);
        }
    }
}
