package io.tenure.bench.measure.jmh;

import io.tenure.raft.Entry;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.entry.Operation;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Generates writes with 11-byte keys and fixed-size values that need no escaping. */
final class Writes {
    static final int KEYS = 10_000;

    /** Term and session of all entries. */
    static final long TERM = 7;

    static final long SESSION = 1;

    private Writes() {}

    /** Returns the key for this number, modulo {@link #KEYS}. */
    static String key(int number) {
        return key(number, KEYS);
    }

    private static String key(long number, int keys) {
        return String.format(Locale.ROOT, "user:%06d", number % keys);
    }

    static String value(int bytes) {
        return "x".repeat(bytes);
    }

    static List<String> keys() {
        List<String> keys = new ArrayList<>(KEYS);
        for (int i = 0; i < KEYS; i++) {
            keys.add(key(i));
        }
        return keys;
    }

    private static DirectBuffer buffer(String text) {
        return new UnsafeBuffer(text.getBytes(StandardCharsets.US_ASCII));
    }

    /**
     * Returns a batch of entries that share one array, as the leader's encoder produces them.
     *
     * @param first the number of the first request, which also selects its key
     */
    static List<Entry> batch(int count, int valueBytes, int first) {
        return batch(count, valueBytes, first, KEYS, 1);
    }

    /** Returns a batch whose key numbers are {@code stride} apart, modulo {@code keys}. */
    static List<Entry> batch(int count, int valueBytes, int first, int keys, long stride) {
        LineEncoder encoder = new LineEncoder();
        encoder.begin();
        for (int number = first; number < first + count; number++) {
            encoder.append(
                    Operation.SET,
                    buffer(key(number * stride, keys)),
                    buffer(value(valueBytes)),
                    SESSION,
                    number,
                    TERM);
        }
        return encoder.finish();
    }
}
