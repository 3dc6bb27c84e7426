package io.tenure.kv.store;

import io.tenure.storage.entry.Base64Field;
import io.tenure.storage.entry.KeyValueView;
import io.tenure.storage.entry.LineFormat;

/** Estimates from samples how much encoding enlarges keys and values. One thread samples; any thread may read. */
final class EscapeSample {
    /** The sampling interval. It is odd because keys and values alternate, and both must be sampled. */
    private static final int EVERY = 61;

    private static final int SAMPLE_BYTES_MAX = 256;
    private static final int CONTINUATION_BYTES_MAX = 3;

    /** The window of the moving average, which keeps a long history of plain text from hiding recent binary data. */
    private static final int RECENT_BYTES = 16 << 10;

    private int untilNext;
    private double recentGrowth = 1;
    private double rawBytes = 1;
    private double textBytes = 1;
    private volatile double growth = 1;

    void sample(KeyValueView view) {
        if (view.keyStart < view.keyEnd && untilNext-- == 0) {
            sampleField(view.bytes, view.keyStart, view.keyEnd, false);
        }
        if (view.valueStart < view.valueEnd && untilNext-- == 0) {
            sampleField(view.bytes, view.valueStart, view.valueEnd, true);
        }
    }

    private void sampleField(byte[] bytes, int from, int to, boolean isValue) {
        untilNext = EVERY - 1;
        int end = from + Math.min(to - from, SAMPLE_BYTES_MAX);
        // Extend the sample to a UTF-8 boundary, because half a character would make text look binary.
        for (int i = 0; i < CONTINUATION_BYTES_MAX && end < to && (bytes[end] & 0xc0) == 0x80; i++) {
            end++;
        }
        double escaped = (double) LineFormat.escapedBytes(bytes, from, end) / (end - from);
        double base64 = (double) Base64Field.length(to - from) / (to - from);
        boolean isBase64 = isValue
                && (LineFormat.isText(bytes, from, end)
                        ? Base64Field.suitsUtf8(to - from, escaped * (to - from))
                        : base64 < escaped);
        double fieldGrowth = isBase64 ? base64 : escaped;
        rawBytes += to - from;
        textBytes += fieldGrowth * (to - from);
        recentGrowth += (fieldGrowth - recentGrowth) * (end - from) / RECENT_BYTES;
        growth = Math.max(recentGrowth, textBytes / rawBytes);
    }

    /** Returns the ratio of the size in a file to the raw size, which is 1 if nothing needs escaping. */
    double growth() {
        return growth;
    }
}
