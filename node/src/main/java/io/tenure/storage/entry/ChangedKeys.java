package io.tenure.storage.entry;

import io.tenure.raft.lease.KeyPrefixes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Compares the keys of a log line with prefixes. It skips the values instead of decoding them, because the network
 * thread runs it.
 */
final class ChangedKeys {
    /** The last change of an entry that ends a lease, but deletes only a part of its keys, without the time. */
    private static final byte[] LEASE_MARK = " ended UNTIL ".getBytes(StandardCharsets.US_ASCII);

    private ChangedKeys() {}

    /** Whether a line ends a lease whose other keys it does not name. It then counts as a change of all keys. */
    static boolean endsUnnamedKeys(byte[] line, int start, int end) {
        if (line[start] != 'T') {
            return false;
        }
        int timeStart = startOfField(line, start, startOfField(line, start, end) - 1);
        int markStart = timeStart - LEASE_MARK.length;
        return markStart > start
                && line[timeStart + 1] == ' '
                && Arrays.equals(line, markStart, timeStart, LEASE_MARK, 0, LEASE_MARK.length);
    }

    private static int startOfField(byte[] line, int start, int fieldEnd) {
        int at = fieldEnd;
        while (at > start && line[at - 1] != ' ') {
            at--;
        }
        return at;
    }

    /**
     * Whether a SET, DEL, EXPIRE, KEEP or TXN line, whose line feed is at {@code end}, changes a key under the
     * prefixes.
     */
    static boolean areAnyUnder(KeyPrefixes prefixes, byte[] line, int start, int end) {
        int at = nextField(line, start, end);
        if (line[start] != 'T') {
            return isUnder(prefixes, line, at, end);
        }
        // The next word is SET, EXPIRE, KEEP or LEASE with two fields, DEL or UNTIL with one, or the term.
        while (at < end && line[at] > '9') {
            byte letter = line[at];
            at = nextField(line, at, end);
            if (letter != 'U' && letter != 'L' && isUnder(prefixes, line, at, end)) {
                return true;
            }
            at = nextField(line, at, end);
            at = letter == 'D' || letter == 'U' ? at : nextField(line, at, end);
        }
        return false;
    }

    private static int nextField(byte[] line, int from, int end) {
        return Math.min(end, LineFormat.endOfField(line, from, end) + 1);
    }

    private static boolean isUnder(KeyPrefixes prefixes, byte[] line, int keyStart, int end) {
        int comparedEnd = LineFormat.endOfField(line, keyStart, Math.min(end, keyStart + KeyPrefixes.BYTES_MAX));
        for (int at = keyStart; at < comparedEnd; at++) {
            if (line[at] == '\\' && !FieldDecoder.isEmptyField(line, keyStart, end)) {
                FieldDecoder decoder = new FieldDecoder();
                decoder.decode(
                        line, keyStart, Math.min(end, keyStart + KeyPrefixes.BYTES_MAX * Escapes.TEXT_BYTES_MAX), end);
                return prefixes.covers(decoder.bytes(), 0, decoder.size());
            }
        }
        return !FieldDecoder.isEmptyField(line, keyStart, end) && prefixes.covers(line, keyStart, comparedEnd);
    }
}
