package io.tenure.cli.history;

import io.tenure.cli.keys.Spelling;
import io.tenure.client.HistoryUnavailableException;
import io.tenure.client.KeyChange;
import io.tenure.client.KeyRange;
import io.tenure.client.TenureClient;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Shortens the values of a list of changes. If a value begins like the next newer one, it shows where they differ. */
final class ValuePreviews {
    /** How much of each value the list needs. The rest is read only to find a difference. */
    static final int START_BYTES = 256;

    private static final int KEYS_MAX = 10_000;
    private static final int CONTEXT_BYTES = 20;

    private final TenureClient client;
    private final Spelling spelling;
    private final NavigableMap<byte[], KeyChange> lastShown = new TreeMap<>(Arrays::compareUnsigned);

    ValuePreviews(TenureClient client, Spelling spelling) {
        this.client = client;
        this.spelling = spelling;
    }

    /** Returns the preview of a write's value. Writes must be passed newest first. */
    String of(KeyChange write) {
        if (lastShown.size() == KEYS_MAX) {
            lastShown.clear();
        }
        KeyChange newer = lastShown.put(write.keyBytes(), write);
        return preview(write.valueBytes(), write.valueLength(), () -> completeValue(write), newer);
    }

    /** Returns the preview of the value that a key had before all listed writes. */
    String of(byte[] key, byte[] value) {
        return preview(value, value.length, () -> value, lastShown.get(key));
    }

    private String preview(byte[] start, int length, Supplier<byte[]> complete, KeyChange newer) {
        String beginning = spelling.preview(start, length);
        if (newer == null || Math.max(length, newer.valueLength()) <= Spelling.PREVIEW_BYTES) {
            return beginning;
        }
        int difference = Arrays.mismatch(start, newer.valueBytes());
        if (difference >= 0 && difference < Spelling.PREVIEW_BYTES - CONTEXT_BYTES) {
            return beginning;
        }
        try {
            byte[] value = complete.get();
            byte[] newerValue = completeValue(newer);
            difference = Arrays.mismatch(value, newerValue);
            return difference < 0
                    ? beginning + " (as at revision " + newer.revision() + ")"
                    : excerpt(spelling, value, difference) + " (" + length + " bytes; revision " + newer.revision()
                            + " has " + excerpt(spelling, newerValue, difference) + ")";
        } catch (HistoryUnavailableException e) {
            return beginning + " (the rest has just left the history)";
        }
    }

    private byte[] completeValue(KeyChange write) {
        byte[] start = write.valueBytes();
        return start.length == write.valueLength()
                ? start
                : client
                        .history(KeyRange.key(write.keyBytes()))
                        .after(write.revision() - 1)
                        .until(write.revision())
                        .stream()
                        .findFirst()
                        .orElseThrow()
                        .valueBytes();
    }

    /** Shortens a value that a revert writes. {@code replaced} is null if the key is absent. */
    static String ofReplacement(Spelling spelling, byte[] value, byte[] replaced) {
        int difference = replaced == null ? -1 : Arrays.mismatch(value, replaced);
        return value.length <= Spelling.PREVIEW_BYTES || difference < Spelling.PREVIEW_BYTES - CONTEXT_BYTES
                ? spelling.preview(value, value.length)
                : excerpt(spelling, value, difference) + " (" + value.length + " bytes; it replaces "
                        + excerpt(spelling, replaced, difference) + ")";
    }

    private static String excerpt(Spelling spelling, byte[] value, int position) {
        int from = startOfCharacter(value, position - CONTEXT_BYTES);
        int to = startOfCharacter(value, Math.min(value.length, position + CONTEXT_BYTES));
        return "..." + spelling.field(Arrays.copyOfRange(value, from, to)) + (to < value.length ? "..." : "");
    }

    /** Moves back to a UTF-8 character boundary. Text that is cut inside a character would be escaped as binary. */
    private static int startOfCharacter(byte[] value, int position) {
        int start = position;
        while (start > position - 3 && start < value.length && (value[start] & 0xC0) == 0x80) {
            start--;
        }
        return start;
    }
}
