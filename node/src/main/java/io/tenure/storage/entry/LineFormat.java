package io.tenure.storage.entry;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import org.agrona.DirectBuffer;

/**
 * The grammar of {@code logs.txt}: an {@link Operation} and the term, UTF-8, fields separated by one space, each line
 * ended by a line feed.
 *
 * <p>A key or value is written as it is, except for what would make a line ambiguous or hard to read:
 *
 * <pre>
 * \e      the empty string
 * \\      backslash
 * \s      space
 * \t \n \r   tab, line feed, carriage return
 * \u0085  any other control character and any other white space, four lower-case hex digits
 * \xff    a byte that is not part of well-formed UTF-8
 * </pre>
 *
 * <p>Every string has exactly one escaped form, and the parser accepts no other. A binary value may instead be a
 * {@link Base64Field}. Only the leader encodes an entry, so it has the same bytes on every node.
 */
public final class LineFormat {
    /** Longest line in bytes, line feed included. Far above what the limits on keys and values allow. */
    public static final int LINE_BYTES_MAX = 64 << 20;

    static final byte[] HEX = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);
    static final int INVALID = -1;

    /** The input size for one call of an inner loop. The JIT compiles many short calls sooner than one long loop. */
    private static final int CHUNK_BYTES = 1024;

    private static final int DEL = 0x7f;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    /** Multiplying a byte by this repeats it in all eight bytes of a long. */
    private static final long EACH = 0x0101010101010101L;

    private static final long HIGH_BITS = 0x8080808080808080L;

    /** Maps a byte to its value as a lower-case hex digit, or to {@link #INVALID}. */
    private static final byte[] DIGITS = new byte[256];

    static {
        Arrays.fill(DIGITS, (byte) INVALID);
        for (int digit = 0; digit < HEX.length; digit++) {
            DIGITS[HEX[digit]] = (byte) digit;
        }
    }

    private LineFormat() {}

    /**
     * The escaped form of {@code text}, as it appears in a log line.
     *
     * @throws IllegalArgumentException if {@code text} holds an unpaired surrogate
     */
    public static String escape(String text) {
        if (text.isEmpty()) {
            return "\\e";
        }
        StringBuilder escaped = new StringBuilder(text.length() + 8);
        for (int at = 0; at < text.length(); ) {
            int codePoint = text.codePointAt(at);
            if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) {
                throw new IllegalArgumentException("unpaired surrogate at position " + at);
            }
            at += Character.charCount(codePoint);
            char letter = escapeLetter(codePoint);
            if (letter != 0) {
                escaped.append('\\').append(letter);
            } else if (needsHex(codePoint)) {
                escaped.append("\\u").append(HexFormat.of().toHexDigits((char) codePoint));
            } else {
                escaped.appendCodePoint(codePoint);
            }
        }
        return escaped.toString();
    }

    /**
     * Reverses {@link #escape}.
     *
     * @throws MalformedLineException if it is not the escaped form of any string
     */
    public static String unescape(String escaped) {
        byte[] bytes = escaped.getBytes(StandardCharsets.UTF_8);
        return new LineParser().unescapeField(bytes, 0, bytes.length);
    }

    /** Returns the length of the escaped form of a non-empty range of bytes. */
    public static int escapedBytes(byte[] bytes, int from, int to) {
        int escaped = to - from;
        for (int at = endOfPlain(bytes, from, to); at < to; at = endOfPlain(bytes, at, to)) {
            int codePoint = codePointAt(bytes, at, to);
            int length = codePoint == INVALID ? 1 : utf8Length(codePoint);
            escaped += (codePoint == INVALID ? 4 : escapeLetter(codePoint) != 0 ? 2 : needsHex(codePoint) ? 6 : length)
                    - length;
            at += length;
        }
        return escaped;
    }

    /** Whether the byte never needs escaping: printable ASCII other than the space and the backslash. */
    static boolean isPlain(byte unit) {
        return unit > ' ' && unit < DEL && unit != '\\';
    }

    /** Returns the position of the first byte that may need escaping, or {@code to} if there is none. */
    public static int endOfPlain(byte[] bytes, int from, int to) {
        int at = from;
        for (; at <= to - Long.BYTES; at += Long.BYTES) {
            long others = notPlain((long) LONGS.get(bytes, at));
            if (others != 0) {
                return at + (Long.numberOfTrailingZeros(others) >>> 3);
            }
        }
        while (at < to && isPlain(bytes[at])) {
            at++;
        }
        return at;
    }

    /** Whether the buffer has at least eight bytes, and none of them needs escaping. */
    static boolean isLongAndPlain(DirectBuffer bytes) {
        int lastWord = bytes.capacity() - Long.BYTES;
        for (int at = 0; at < lastWord; at += Long.BYTES) {
            if (notPlain(bytes.getLong(at)) != 0) {
                return false;
            }
        }
        return lastWord >= 0 && notPlain(bytes.getLong(lastWord)) == 0;
    }

    /** Whether the bytes are well-formed UTF-8. */
    public static boolean isText(byte[] bytes, int from, int to) {
        int at = from;
        while (at < to) {
            int runStart = at;
            int chunkEnd = at + Math.min(to - at, CHUNK_BYTES);
            at = TextRuns.endOfRaw(bytes, endOfAsciiWords(bytes, at, chunkEnd), chunkEnd);
            for (int stop = TextRuns.nextStart(runStart, at, to); at < stop; ) {
                int codePoint = codePointAt(bytes, at, to);
                if (codePoint == INVALID) {
                    return false;
                }
                at += utf8Length(codePoint);
            }
        }
        return true;
    }

    private static int endOfAsciiWords(byte[] bytes, int from, int to) {
        int at = from;
        while (at <= to - Long.BYTES && ((long) LONGS.get(bytes, at) & HIGH_BITS) == 0) {
            at += Long.BYTES;
        }
        return at;
    }

    /** Returns the position of the first space, or {@code to} if there is none. */
    public static int endOfField(byte[] bytes, int from, int to) {
        int at = skipRunsAbove(' ', bytes, from, to);
        for (; at <= to - Long.BYTES; at += Long.BYTES) {
            long spaces = zeros((long) LONGS.get(bytes, at) ^ ' ' * EACH) & HIGH_BITS;
            if (spaces != 0) {
                return at + (Long.numberOfTrailingZeros(spaces) >>> 3);
            }
        }
        while (at < to && bytes[at] != ' ') {
            at++;
        }
        return at;
    }

    /** Returns the position of the first line feed, or {@code to} if there is none. */
    public static int endOfLine(byte[] bytes, int from, int to) {
        int at = endOfText(bytes, from, to);
        while (at < to && bytes[at] != '\n') {
            at = endOfText(bytes, at + 1, to);
        }
        return at;
    }

    /** Returns the position of the first line feed or NUL, or {@code to} if there is none. */
    public static int endOfText(byte[] bytes, int from, int to) {
        int at = skipRunsAbove('\n', bytes, from, to);
        for (; at <= to - Long.BYTES; at += Long.BYTES) {
            long units = (long) LONGS.get(bytes, at);
            long ends = (zeros(units) | zeros(units ^ '\n' * EACH)) & HIGH_BITS;
            if (ends != 0) {
                return at + (Long.numberOfTrailingZeros(ends) >>> 3);
            }
        }
        while (at < to && bytes[at] != '\n' && bytes[at] != 0) {
            at++;
        }
        return at;
    }

    /** Skips 32 bytes at a time, as long as all of them are above an ASCII character. */
    private static int skipRunsAbove(char bound, byte[] bytes, int from, int to) {
        long lowest = (bound + 1) * EACH;
        int at = from;
        for (; at <= to - 4 * Long.BYTES; at += 4 * Long.BYTES) {
            long below = below(lowest, (long) LONGS.get(bytes, at))
                    | below(lowest, (long) LONGS.get(bytes, at + Long.BYTES))
                    | below(lowest, (long) LONGS.get(bytes, at + 2 * Long.BYTES))
                    | below(lowest, (long) LONGS.get(bytes, at + 3 * Long.BYTES));
            if ((below & HIGH_BITS) != 0) {
                break;
            }
        }
        return at;
    }

    /** Sets a high bit if any of the eight bytes is below that of {@code lowest}. */
    private static long below(long lowest, long units) {
        return (units - lowest) & ~units;
    }

    /**
     * Sets the high bit of each of the eight bytes that is 0. Only the lowest match is reliable, because borrows
     * propagate upwards.
     */
    private static long zeros(long units) {
        return (units - EACH) & ~units;
    }

    /**
     * Sets the high bit of each byte that may need escaping. As in {@link #zeros}, only the lowest match is reliable.
     */
    private static long notPlain(long units) {
        long notBlank = units - (' ' + 1) * EACH;
        long notDel = (units ^ DEL * EACH) - EACH;
        long notBackslash = (units ^ '\\' * EACH) - EACH;
        return (units | notBlank | notDel | notBackslash) & HIGH_BITS;
    }

    /** The letter that stands for {@code codePoint} after a backslash, 0 if none does. */
    static char escapeLetter(int codePoint) {
        return switch (codePoint) {
            case '\\' -> '\\';
            case ' ' -> 's';
            case '\t' -> 't';
            case '\n' -> 'n';
            case '\r' -> 'r';
            default -> 0;
        };
    }

    /** Whether the code point is written as a hex escape. Those with a one-letter escape are not. */
    static boolean needsHex(int codePoint) {
        if (codePoint < DEL) {
            return codePoint < ' ' && escapeLetter(codePoint) == 0;
        }
        if (codePoint <= 0xa0) {
            return true;
        }
        return switch (codePoint) {
            case 0x1680, 0x2028, 0x2029, 0x202f, 0x205f, 0x3000, 0xfeff -> true;
            default -> codePoint >= 0x2000 && codePoint <= 0x200a;
        };
    }

    /** The code point that starts at {@code at}; {@link #INVALID} if no well-formed UTF-8 does. */
    static int codePointAt(byte[] bytes, int at, int end) {
        int lead = bytes[at] & 0xff;
        if (lead < 0x80) {
            return lead;
        }
        int length = lead >= 0xf0 ? 4 : lead >= 0xe0 ? 3 : 2;
        if (lead < 0xc2 || lead > 0xf4 || at + length > end) {
            return INVALID;
        }
        int codePoint = lead & (0xff >> (length + 1));
        for (int i = 1; i < length; i++) {
            int unit = bytes[at + i];
            if ((unit & 0xc0) != 0x80) {
                return INVALID;
            }
            codePoint = codePoint << 6 | (unit & 0x3f);
        }
        boolean overlong = codePoint < (length == 3 ? 0x800 : length == 4 ? 0x10000 : 0x80);
        boolean surrogate = codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE;
        return overlong || surrogate || codePoint > Character.MAX_CODE_POINT ? INVALID : codePoint;
    }

    /**
     * Parses two or four lower-case hex digits. Returns {@link #INVALID} for any other byte, or if they extend past
     * {@code end}.
     */
    static int hex(byte[] bytes, int from, int digits, int end) {
        if (from + digits > end) {
            return INVALID;
        }
        int number = 0;
        for (int at = from; at < from + digits; at += 2) {
            // An invalid digit is -1, which makes the result negative even after later shifts.
            number = number << 8 | DIGITS[bytes[at] & 0xff] << 4 | DIGITS[bytes[at + 1] & 0xff];
        }
        return Math.max(number, INVALID);
    }

    static int utf8Length(int codePoint) {
        return codePoint < 0x80 ? 1 : codePoint < 0x800 ? 2 : codePoint < 0x10000 ? 3 : 4;
    }
}
