package io.tenure.storage.entry;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Adds and removes the one-letter escapes in ASCII text, or in a run that {@link TextRuns} has validated. Spaces follow
 * no pattern that a processor could predict, so the loops do not branch on them. They convert eight bytes of input in
 * registers and store whole words, because a store for each byte is several times as slow. Every target therefore needs
 * {@link #SPARE_BYTES} after the output.
 *
 * <p>A set of bytes within a word is a word in which those bytes are 1 and the others 0.
 */
final class LetterEscapes {
    static final int SPARE_BYTES = Long.BYTES;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long EACH = 0x0101010101010101L;
    private static final long LOW_BITS = 0x7f * EACH;

    /** Marks the form of a byte that is not ASCII or needs a hex escape. */
    private static final long UNUSUAL = 0x80;

    /** For each byte: the length of its escaped form in bits, {@link #UNUSUAL}, and that form from bit 8 on. */
    private static final long[] FORMS = new long[256];

    static {
        for (int unit = 0; unit < FORMS.length; unit++) {
            long letter = LineFormat.escapeLetter(unit);
            FORMS[unit] = letter == 0 ? (long) unit << 8 | Byte.SIZE : letter << 16 | '\\' << 8 | Short.SIZE;
            FORMS[unit] |= unit >= 0x80 || LineFormat.needsHex(unit) ? UNUSUAL : 0;
        }
    }

    private LetterEscapes() {}

    /**
     * Validates and escapes ASCII in one pass. It stops before the first word that is incomplete or has an unusual
     * byte.
     *
     * @return the {@link #inputEnd} and the {@link #outputEnd}
     */
    static long addToAscii(byte[] source, int from, int to, byte[] target, int targetStart) {
        int written = targetStart;
        int at = from;
        for (; at < to - 3; at += 4) {
            long first = FORMS[source[at] & 0xff];
            long second = FORMS[source[at + 1] & 0xff];
            long third = FORMS[source[at + 2] & 0xff];
            long fourth = FORMS[source[at + 3] & 0xff];
            if (((first | second | third | fourth) & UNUSUAL) != 0) {
                break;
            }
            long text = prepend(first, prepend(second, prepend(third, fourth >>> 8)));
            LONGS.set(target, written, text);
            written += length(text);
        }
        return ends(at, written);
    }

    /**
     * Validates and unescapes ASCII in one pass. It stops before the first word that is incomplete or has anything but
     * plain bytes, escaped spaces and escaped line feeds.
     *
     * @return the {@link #inputEnd} and the {@link #outputEnd}
     */
    static long removeFromAscii(byte[] line, int from, int to, byte[] target, int targetStart) {
        int written = targetStart;
        long firstIsLetter = 0;
        int at = from;
        for (; at < to - 7; at += Long.BYTES) {
            long word = (long) LONGS.get(line, at);
            long starts = backslashes(word);
            long letters = starts << 8 | firstIsLetter;
            // The lowest bit tells the escape letters apart: it is set in 's' (space) and clear in 'n' (line feed).
            long spaces = letters & word;
            long expected = letters * 'n' + spaces * ('s' - 'n');
            long unprintable = ((word + EACH) | (word - '!' * EACH)) & ~LOW_BITS;
            if ((unprintable | ((word & letters * 0xff) ^ expected)) != 0) {
                break;
            }
            long translated = word - expected + letters * '\n' + spaces * (' ' - '\n');
            LONGS.set(target, written, without(translated, starts));
            written += Long.BYTES - Long.bitCount(starts);
            firstIsLetter = starts >>> 56;
        }
        return ends(at - (int) firstIsLetter, written);
    }

    private static long ends(int inputEnd, int outputEnd) {
        return (long) inputEnd << Integer.SIZE | outputEnd;
    }

    static int inputEnd(long ends) {
        return (int) (ends >>> Integer.SIZE);
    }

    static int outputEnd(long ends) {
        return (int) ends;
    }

    /** Escapes a run, and returns where the output ends. */
    static int add(byte[] source, int from, int to, byte[] target, int targetStart) {
        int written = targetStart;
        int at = from;
        for (; at < to - 7; at += Long.BYTES) {
            long low = escapeFour(source, at);
            long high = escapeFour(source, at + 4);
            LONGS.set(target, written, low);
            written += length(low);
            LONGS.set(target, written, high);
            written += length(high);
        }
        for (; at < to; at++) {
            long text = FORMS[source[at] & 0xff] >>> 8;
            LONGS.set(target, written, text);
            written += length(text);
        }
        return written;
    }

    private static long escapeFour(byte[] source, int at) {
        long text = FORMS[source[at + 3] & 0xff] >>> 8;
        text = prepend(FORMS[source[at + 2] & 0xff], text);
        text = prepend(FORMS[source[at + 1] & 0xff], text);
        return prepend(FORMS[source[at] & 0xff], text);
    }

    /**
     * Returns the length of the text packed into a long. The text has no NUL, so it ends at the highest nonzero byte.
     */
    private static int length(long text) {
        return Long.BYTES - (Long.numberOfLeadingZeros(text) >>> 3);
    }

    /**
     * Puts a byte's escaped form before the packed text. The form serves as the shift distance, as its lowest six bits
     * are its length.
     */
    private static long prepend(long form, long text) {
        return text << form | form >>> 8;
    }

    /** Unescapes a run, and returns where the output ends. */
    static int remove(byte[] line, int from, int to, byte[] target, int targetStart) {
        int written = targetStart;
        long firstIsLetter = 0;
        int at = from;
        for (; at < to - 7; at += Long.BYTES) {
            long word = (long) LONGS.get(line, at);
            long starts = backslashes(word);
            if ((starts & (starts << 8 | firstIsLetter)) != 0) {
                starts = withoutEscaped(starts, firstIsLetter);
            }
            LONGS.set(target, written, without(translate(word, starts << 8 | firstIsLetter), starts));
            written += Long.BYTES - Long.bitCount(starts);
            firstIsLetter = starts >>> 56;
        }
        for (at -= (int) firstIsLetter; at < to; at++) {
            target[written++] = line[at] == '\\' ? (byte) translate(line[++at], 1) : line[at];
        }
        return written;
    }

    /** Returns a word whose bytes are 1 where this word has a backslash, and 0 elsewhere. */
    private static long backslashes(long word) {
        long others = word ^ '\\' * EACH;
        return ~(((others & LOW_BITS) + LOW_BITS) | others | LOW_BITS) >>> 7;
    }

    /**
     * Returns those backslashes that start an escape. Each step drops the first one that follows such a start; at most
     * four do.
     */
    private static long withoutEscaped(long backslashes, long firstIsLetter) {
        long starts = backslashes;
        for (int step = 0; step < Long.BYTES / 2; step++) {
            starts ^= Long.lowestOneBit(starts & (starts << 8 | firstIsLetter));
        }
        return starts;
    }

    /**
     * Removes a set of backslashes. Each byte moves down by the number of those before it, one binary digit of that
     * number at a time.
     */
    private static long without(long word, long starts) {
        long counts = starts * EACH;
        long kept = moveDown(word ^ starts * '\\', counts & EACH, 8);
        kept = moveDown(kept, (counts >>> 1) & EACH, 16);
        return moveDown(kept, (counts >>> 2) & EACH, 32);
    }

    /**
     * Replaces the set {@code letters} with their meanings. Single bits tell the five letters apart: s is 0x73, n is
     * 0x6e, r is 0x72, t is 0x74, and the backslash, which stays, is 0x5c.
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

    private static long moveDown(long word, long set, int bits) {
        long moved = word & (set * 0xff);
        return (word ^ moved) | (moved >>> bits);
    }
}
