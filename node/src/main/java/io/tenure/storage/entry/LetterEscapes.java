package io.tenure.storage.entry;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Adds and removes the one-letter escapes in a run that {@link TextRuns} has validated. Spaces follow no pattern that a processor could
 * predict, so the loops do not branch on them. They assemble eight bytes of input in registers and store whole words, because a store for
 * each byte is several times as slow. Every target therefore needs {@link #SPARE_BYTES} after the output.
 */
final class LetterEscapes {
    static final int SPARE_BYTES = Long.BYTES;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long EACH = 0x0101010101010101L;
    private static final long LOW_BITS = 0x7f * EACH;

    /** Multiplying by this collects the high bits of all bytes in the highest byte. */
    private static final long COLLECT_HIGH_BITS = 0x0002040810204081L;

    /** For each byte: the length of its escaped form in bits, and that form from bit 8 on. */
    private static final long[] FORMS = new long[256];

    /**
     * How to unescape a word. A plan is chosen by the positions of the word's backslashes, and by whether the word begins within an escape.
     * It is a row of the following values, of which the first five are masks of bytes.
     */
    private static final int PLAN_LONGS = 8;

    private static final int LETTERS = 0;
    private static final int KEPT = 1;
    private static final int MOVED_BY_ONE = 2;
    private static final int MOVED_BY_TWO = 3;
    private static final int MOVED_BY_FOUR = 4;
    private static final int KEPT_COUNT = 5;
    private static final int ENDS_WITHIN_ESCAPE = 6;

    private static final int WITHIN_ESCAPE = 256;
    private static final long[] PLANS = new long[2 * WITHIN_ESCAPE * PLAN_LONGS];

    static {
        for (int unit = 0; unit < FORMS.length; unit++) {
            long letter = LineFormat.escapeLetter(unit);
            FORMS[unit] = letter == 0 ? (long) unit << 8 | Byte.SIZE : letter << 16 | '\\' << 8 | Short.SIZE;
        }
        for (int choice = 0; choice < 2 * WITHIN_ESCAPE; choice++) {
            makePlan(choice);
        }
    }

    private LetterEscapes() {}

    /** Each byte moves down by the number of backslashes removed before it, in up to three steps that never collide. */
    private static void makePlan(int choice) {
        int plan = choice * PLAN_LONGS;
        boolean isWithinEscape = choice >= WITHIN_ESCAPE;
        int removed = 0;
        for (int at = 0; at < Long.BYTES; at++) {
            long mask = 0xffL << (Byte.SIZE * at);
            PLANS[plan + LETTERS] |= isWithinEscape ? mask & EACH : 0;
            isWithinEscape = !isWithinEscape && ((choice >> at) & 1) != 0;
            if (isWithinEscape) {
                removed++;
            } else {
                PLANS[plan + KEPT] |= mask;
                PLANS[plan + MOVED_BY_ONE] |= (removed & 1) == 0 ? 0 : mask;
                PLANS[plan + MOVED_BY_TWO] |= (removed & 2) == 0 ? 0 : mask >>> (Byte.SIZE * (removed & 1));
                PLANS[plan + MOVED_BY_FOUR] |= (removed & 4) == 0 ? 0 : mask;
            }
        }
        PLANS[plan + KEPT_COUNT] = (long) Long.BYTES - removed;
        PLANS[plan + ENDS_WITHIN_ESCAPE] = isWithinEscape ? WITHIN_ESCAPE : 0;
    }

    /** Escapes a run, and returns where the output ends. */
    static int add(byte[] source, int from, int to, byte[] target, int targetStart) {
        int written = targetStart;
        int at = from;
        for (; at < to - 3; at += 4) {
            long first = FORMS[source[at] & 0xff];
            long second = FORMS[source[at + 1] & 0xff];
            long third = FORMS[source[at + 2] & 0xff];
            long fourth = FORMS[source[at + 3] & 0xff];
            LONGS.set(target, written, prepend(first, prepend(second, prepend(third, fourth >>> 8))));
            written += ((int) (first + second + third + fourth) & 0xff) >> 3;
        }
        for (; at < to; at++) {
            long form = FORMS[source[at] & 0xff];
            LONGS.set(target, written, form >>> 8);
            written += ((int) form & 0xff) >> 3;
        }
        return written;
    }

    /** A shift uses only the lowest six bits of its distance, which are the form's length. */
    private static long prepend(long form, long text) {
        return text << form | form >>> 8;
    }

    /** Unescapes a run, and returns where the output ends. */
    static int remove(byte[] line, int from, int to, byte[] target, int targetStart) {
        int written = targetStart;
        int withinEscape = 0;
        int at = from;
        for (; at < to - 7; at += Long.BYTES) {
            long word = (long) LONGS.get(line, at);
            int plan = ((backslashes(word) | withinEscape) & (2 * WITHIN_ESCAPE - 1)) * PLAN_LONGS;
            int kept = (int) PLANS[plan + KEPT_COUNT];
            withinEscape = (int) PLANS[plan + ENDS_WITHIN_ESCAPE];
            word = translate(word, PLANS[plan + LETTERS]) & PLANS[plan + KEPT];
            word = moveDown(word, PLANS[plan + MOVED_BY_ONE], 8);
            word = moveDown(word, PLANS[plan + MOVED_BY_TWO], 16);
            LONGS.set(target, written, moveDown(word, PLANS[plan + MOVED_BY_FOUR], 32));
            written += kept;
        }
        for (at -= withinEscape / WITHIN_ESCAPE; at < to; at++) {
            target[written++] = line[at] == '\\' ? (byte) translate(line[++at], 1) : line[at];
        }
        return written;
    }

    /** Returns one bit for each byte of the word, which is set if the byte is a backslash. */
    private static int backslashes(long word) {
        long others = word ^ '\\' * EACH;
        long highBits = ~(((others & LOW_BITS) + LOW_BITS) | others | LOW_BITS);
        return (int) ((highBits * COLLECT_HIGH_BITS) >>> 56);
    }

    /**
     * Replaces the bytes whose lowest bit is set in {@code letters} with their meanings. Single bits tell the five letters apart: s is
     * 0x73, n is 0x6e, r is 0x72, t is 0x74, and the backslash, which stays, is 0x5c.
     */
    private static long translate(long word, long letters) {
        long spaces = letters & word;
        long lineFeeds = letters & ~(word >>> 4);
        long rare = letters ^ spaces ^ lineFeeds;
        long translated = word ^ spaces * ('s' ^ ' ') ^ lineFeeds * ('n' ^ '\n');
        if (rare == 0) {
            return translated;
        }
        long returns = rare & (word >>> 1);
        long tabs = (rare ^ returns) & (word >>> 5);
        return translated ^ returns * ('r' ^ '\r') ^ tabs * ('t' ^ '\t');
    }

    private static long moveDown(long word, long mask, int bits) {
        long moved = word & mask;
        return (word ^ moved) | (moved >>> bits);
    }
}
