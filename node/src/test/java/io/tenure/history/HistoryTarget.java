package io.tenure.history;

import java.nio.charset.StandardCharsets;

/** Fuzzes a line of a history file, which must either be rejected or round-trip. */
public final class HistoryTarget {
    private HistoryTarget() {}

    public static void run(byte[] input) {
        Operation operation;
        try {
            operation = HistoryFile.parse(new String(input, StandardCharsets.UTF_8));
        } catch (IllegalArgumentException e) {
            return;
        }
        if (!HistoryFile.parse(HistoryFile.format(operation)).equals(operation)) {
            throw new AssertionError("parsed differently: " + operation);
        }
    }
}
