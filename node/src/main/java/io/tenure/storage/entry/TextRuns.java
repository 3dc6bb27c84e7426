package io.tenure.storage.entry;

/**
 * Finds runs of ordinary text in any script: well-formed UTF-8 that needs only {@link LetterEscapes}. Character lengths
 * follow no pattern that a processor could predict, so a state machine does that without branching on them.
 *
 * <p>A state is a bit position, and the table row of a byte holds the next state in the six bits at that position. So
 * one step is one shift. A row has space for few states, so a run stops before anything unusual: malformed input, a hex
 * escape, or a character whose first two bytes resemble those of white space. The caller handles that, and then starts
 * another run.
 */
final class TextRuns {
    private static final int SKIPPED_BYTES = 64;
    private static final int STATE_MASK = 63;

    /**
     * The final state. Its six bits in a table row overlap those of the next state by two bits, which are 0 because
     * {@link #BETWEEN_CHARACTERS} is 16.
     */
    private static final int STOP = 0;

    private static final int ONE_BYTE_LEFT = 4;
    private static final int TWO_BYTES_LEFT = 10;
    private static final int BETWEEN_CHARACTERS = 16;
    private static final int AFTER_BACKSLASH = 22;
    private static final int AFTER_C2 = 28;
    private static final int AFTER_E0 = 34;
    private static final int AFTER_E1_OR_E2 = 40;
    private static final int AFTER_E3_OR_EF = 46;
    private static final int AFTER_ED = 52;
    private static final int AFTER_F0 = 58;

    private static final long[] RAW_ROWS = new long[256];
    private static final long[] ESCAPED_ROWS = new long[256];

    static {
        // The byte ranges left out below are overlong forms, surrogates, and the neighbors of the characters in
        // LineFormat.needsHex.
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
            RAW_ROWS[unit] = LineFormat.needsHex(unit) ? STOP : transition(BETWEEN_CHARACTERS, BETWEEN_CHARACTERS);
            int letter = LineFormat.escapeLetter(unit);
            if (letter != 0) {
                ESCAPED_ROWS[letter] |= transition(AFTER_BACKSLASH, BETWEEN_CHARACTERS);
            } else if (LineFormat.isPlain((byte) unit)) {
                ESCAPED_ROWS[unit] |= RAW_ROWS[unit];
            }
        }
        ESCAPED_ROWS['\\'] |= transition(BETWEEN_CHARACTERS, AFTER_BACKSLASH);
    }

    private TextRuns() {}

    private static void allow(int state, int firstUnit, int lastUnit, int next) {
        for (int unit = firstUnit; unit <= lastUnit; unit++) {
            RAW_ROWS[unit] |= transition(state, next);
            ESCAPED_ROWS[unit] = RAW_ROWS[unit];
        }
    }

    private static long transition(int state, int next) {
        return (long) next << state;
    }

    /** Returns the end of the run that begins at {@code from} in a key or value. */
    static int endOfRaw(byte[] source, int from, int to) {
        return end(RAW_ROWS, source, from, to);
    }

    /** Returns the end of the run that begins at {@code from} in a field of a line. */
    static int endOfEscaped(byte[] line, int from, int to) {
        return end(ESCAPED_ROWS, line, from, to);
    }

    /**
     * Returns the position at which to try the fast path for text again. A short run suggests binary data, so some
     * bytes are skipped then.
     */
    static int nextStart(int runStart, int runEnd, int to) {
        return Math.min(to, runEnd + (runEnd - runStart < Long.BYTES ? SKIPPED_BYTES : 1));
    }

    /**
     * Runs the state machine, and returns where the run of text ends. A shift uses only the lowest six bits of its
     * distance, so the bits above a state need not be cleared.
     */
    private static int end(long[] rows, byte[] bytes, int from, int to) {
        long state = BETWEEN_CHARACTERS;
        int at = from;
        for (; at < to - 7; at += 8) {
            long next = step(rows, bytes, at + 2, step(rows, bytes, at, state));
            next = step(rows, bytes, at + 6, step(rows, bytes, at + 4, next));
            if ((next & STATE_MASK) == STOP) {
                break;
            }
            state = next;
        }
        while (at < to && ((rows[bytes[at] & 0xff] >>> state) & STATE_MASK) != STOP) {
            state = rows[bytes[at++] & 0xff] >>> state;
        }
        return lastBoundary(bytes, at, (int) state & STATE_MASK);
    }

    /** Returns the state after two more bytes. */
    private static long step(long[] rows, byte[] bytes, int at, long state) {
        return rows[bytes[at + 1] & (rows.length - 1)] >>> (rows[bytes[at] & (rows.length - 1)] >>> state);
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
