package io.tenure.storage.entry;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * The fast path for ordinary text in any script: it validates and escapes, or validates and unescapes, in one pass. Spaces and character
 * lengths follow no pattern that a processor could predict, so these loops never branch on them.
 *
 * <p>Each loop is a state machine. A state is a bit position, and the table row of a byte holds the next state at that position. So one
 * step is one shift. A row has space for only ten states, so a run stops before anything unusual: malformed input, a hex escape, or a
 * character whose first two bytes resemble those of white space. The caller handles that, and then starts another run.
 *
 * <p>An instance is confined to one thread.
 */
final class TextRuns {
    private static final int STATE_MASK = 63;
    private static final int STOP = 0;

    /** The only even state, so the lowest bit of a state is the number of bytes that the decoder has just produced. */
    private static final int AFTER_BACKSLASH = 2;

    private static final int BETWEEN_CHARACTERS = 9;
    private static final int ONE_BYTE_LEFT = 15;
    private static final int TWO_BYTES_LEFT = 21;
    private static final int AFTER_C2 = 27;
    private static final int AFTER_E0 = 33;
    private static final int AFTER_E1_OR_E2 = 39;
    private static final int AFTER_E3_OR_EF = 45;
    private static final int AFTER_ED = 51;
    private static final int AFTER_F0 = 57;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private static final long[] RAW_ROWS = new long[256];
    private static final long[] ESCAPED_ROWS = new long[256];

    /** As {@link Escapes#form}, but the bytes of multi-byte characters stay as they are. */
    private static final long[] FORMS = new long[256];

    /** Two entries for each byte: what it means after a backslash, and the byte itself. */
    private static final byte[] MEANINGS = new byte[2 * 256];

    static {
        // The gaps are overlong forms, surrogates, and the neighbors of the characters in LineFormat.needsHex.
        allow(BETWEEN_CHARACTERS, 0xc2, 0xc2, AFTER_C2);
        allow(BETWEEN_CHARACTERS, 0xc3, 0xdf, ONE_BYTE_LEFT);
        allow(BETWEEN_CHARACTERS, 0xe0, 0xe0, AFTER_E0);
        allow(BETWEEN_CHARACTERS, 0xe1, 0xe2, AFTER_E1_OR_E2);
        allow(BETWEEN_CHARACTERS, 0xe3, 0xe3, AFTER_E3_OR_EF);
        allow(BETWEEN_CHARACTERS, 0xe4, 0xec, TWO_BYTES_LEFT);
        allow(BETWEEN_CHARACTERS, 0xed, 0xed, AFTER_ED);
        allow(BETWEEN_CHARACTERS, 0xee, 0xee, TWO_BYTES_LEFT);
        allow(BETWEEN_CHARACTERS, 0xef, 0xef, AFTER_E3_OR_EF);
        allow(BETWEEN_CHARACTERS, 0xf0, 0xf0, AFTER_F0);
        allow(AFTER_C2, 0xa1, 0xbf, BETWEEN_CHARACTERS);
        allow(AFTER_E0, 0xa0, 0xbf, ONE_BYTE_LEFT);
        allow(AFTER_E1_OR_E2, 0x82, 0x99, ONE_BYTE_LEFT);
        allow(AFTER_E1_OR_E2, 0x9b, 0xbf, ONE_BYTE_LEFT);
        allow(AFTER_E3_OR_EF, 0x81, 0xba, ONE_BYTE_LEFT);
        allow(AFTER_E3_OR_EF, 0xbc, 0xbf, ONE_BYTE_LEFT);
        allow(AFTER_ED, 0x80, 0x9f, ONE_BYTE_LEFT);
        allow(AFTER_F0, 0x90, 0xbf, TWO_BYTES_LEFT);
        allow(TWO_BYTES_LEFT, 0x80, 0xbf, ONE_BYTE_LEFT);
        allow(ONE_BYTE_LEFT, 0x80, 0xbf, BETWEEN_CHARACTERS);
        for (int unit = 0; unit < 0x80; unit++) {
            RAW_ROWS[unit] = transition(BETWEEN_CHARACTERS, BETWEEN_CHARACTERS);
            int letter = LineFormat.escapeLetter(unit);
            if (letter != 0) {
                ESCAPED_ROWS[letter] |= transition(AFTER_BACKSLASH, BETWEEN_CHARACTERS);
                MEANINGS[2 * letter] = (byte) unit;
            } else if (LineFormat.isPlain((byte) unit)) {
                ESCAPED_ROWS[unit] |= RAW_ROWS[unit];
            }
        }
        ESCAPED_ROWS['\\'] |= transition(BETWEEN_CHARACTERS, AFTER_BACKSLASH);
        for (int unit = 0; unit < 256; unit++) {
            FORMS[unit] = unit < 0x80 ? Escapes.form(unit) : Escapes.unchanged(unit);
            MEANINGS[2 * unit + 1] = (byte) unit;
        }
    }

    private int targetEnd;

    private static void allow(int state, int firstUnit, int lastUnit, int next) {
        for (int unit = firstUnit; unit <= lastUnit; unit++) {
            RAW_ROWS[unit] |= transition(state, next);
            ESCAPED_ROWS[unit] = RAW_ROWS[unit];
        }
    }

    private static long transition(int state, int next) {
        return (long) next << state;
    }

    /** Where the output of the last run ends. The bytes after it may have been overwritten. */
    int targetEnd() {
        return targetEnd;
    }

    /** Escapes a run, and returns where it ends in {@code source}. The target needs eight spare bytes. */
    int escape(byte[] source, int from, int to, byte[] target, int targetStart) {
        int state = BETWEEN_CHARACTERS;
        int written = targetStart;
        int at = from;
        for (; at < to; at++) {
            int unit = source[at] & 0xff;
            int next = (int) (RAW_ROWS[unit] >>> state) & STATE_MASK;
            if (next == STOP) {
                break;
            }
            LONGS.set(target, written, FORMS[unit]);
            written += Escapes.length(FORMS[unit]);
            state = next;
        }
        int end = lastBoundary(source, at, state);
        targetEnd = written - (at - end);
        return end;
    }

    /** Unescapes a run, and returns where it ends in {@code line}. */
    int unescape(byte[] line, int from, int to, byte[] target, int targetStart) {
        int state = BETWEEN_CHARACTERS;
        int written = targetStart;
        int at = from;
        for (; at < to; at++) {
            int unit = line[at] & 0xff;
            int next = (int) (ESCAPED_ROWS[unit] >>> state) & STATE_MASK;
            if (next == STOP) {
                break;
            }
            target[written] = MEANINGS[2 * unit + (state & 1)];
            written += next & 1;
            state = next;
        }
        int end = lastBoundary(line, at, state);
        targetEnd = state == AFTER_BACKSLASH ? written : written - (at - end);
        return end;
    }

    /** Returns the end of a run of text that is not escaped. */
    static int skip(byte[] source, int from, int to) {
        int state = BETWEEN_CHARACTERS;
        int at = from;
        for (; at < to; at++) {
            int next = (int) (RAW_ROWS[source[at] & 0xff] >>> state) & STATE_MASK;
            if (next == STOP) {
                break;
            }
            state = next;
        }
        return lastBoundary(source, at, state);
    }

    /** Goes back to the start of an unfinished character or escape. */
    private static int lastBoundary(byte[] bytes, int stop, int state) {
        int at = stop;
        if (state != BETWEEN_CHARACTERS) {
            do {
                at--;
            } while ((bytes[at] & 0xc0) == 0x80);
        }
        return at;
    }
}
