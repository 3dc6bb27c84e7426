package io.tenure.storage.entry;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * How each byte is written in a field of {@link LineFormat} when it is not part of a multi-byte character. Binary data
 * makes every branch on the kind of a byte unpredictable, so {@link FieldEncoder} and {@link FieldDecoder} use this
 * table instead.
 */
final class Escapes {
    /** The maximum length of one escaped byte or character. */
    static final int TEXT_BYTES_MAX = 6;

    /** The flag of a byte that may begin a multi-byte character. */
    static final int LEAD = 1;

    /** The flag of a byte that may continue a multi-byte character. It is {@link #LEAD} shifted left by one. */
    static final int CONTINUATION = 2;

    /** The flag of every byte that is not ASCII. */
    static final int NOT_ASCII = 4;

    private static final int FLAGS_SHIFT = 48;
    private static final int LENGTH_SHIFT = 56;
    private static final long[] FORMS = new long[256];

    /**
     * For each byte value, the least number of bytes that escaping adds. That is 0 for a byte that may be part of a
     * multi-byte character.
     */
    private static final byte[] ADDED_BYTES_MIN = new byte[256];

    static {
        for (int unit = 0; unit < FORMS.length; unit++) {
            String text = unit < 0x80
                    ? LineFormat.escape(Character.toString(unit))
                    : "\\x" + HexFormat.of().toHexDigits((byte) unit);
            long flags = (unit >= 0xc2 && unit <= 0xf4 ? LEAD : 0)
                    | ((unit & 0xc0) == 0x80 ? CONTINUATION : 0)
                    | (unit >= 0x80 ? NOT_ASCII : 0);
            long form = (long) text.length() << LENGTH_SHIFT | flags << FLAGS_SHIFT;
            byte[] letters = text.getBytes(StandardCharsets.US_ASCII);
            for (int i = 0; i < letters.length; i++) {
                form |= (long) letters[i] << (Byte.SIZE * i);
            }
            FORMS[unit] = form;
            ADDED_BYTES_MIN[unit] = (byte) ((flags & (LEAD | CONTINUATION)) == 0 ? letters.length - 1 : 0);
        }
    }

    private Escapes() {}

    /**
     * Returns the table entry for the lowest byte of {@code unit}: its escaped text in little-endian order, its flags,
     * and the text's length.
     */
    static long form(int unit) {
        return FORMS[unit & 0xff];
    }

    /** A lower bound of the bytes that escaping adds to this range. */
    static int addedBytesMin(byte[] bytes, int from, int to) {
        int added = 0;
        for (int at = from; at < to; at++) {
            added += ADDED_BYTES_MIN[bytes[at] & 0xff];
        }
        return added;
    }

    static int flags(long form) {
        return (int) (form >>> FLAGS_SHIFT) & 0xff;
    }

    static int length(long form) {
        return (int) (form >>> LENGTH_SHIFT);
    }

    /** Whether two bytes with these flags may be the start of a multi-byte character. */
    static boolean mayBeginCharacter(int firstFlags, int secondFlags) {
        return (firstFlags & (secondFlags >> 1) & LEAD) != 0;
    }
}
