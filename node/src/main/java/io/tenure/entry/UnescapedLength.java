package io.tenure.entry;

import io.tenure.raft.Entry;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Finds the length of a value without unescaping it, eight bytes at a time. Every node needs that length at the moment it appends a
 * conditional write, and cannot pause then as it does for unescaping. The line is not validated.
 */
public final class UnescapedLength {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long EACH = 0x0101010101010101L;
    private static final long LOW_BITS = 0x7f * EACH;

    /** A word is examined together with the four bytes after it. */
    private static final int LOOK_BYTES = Long.BYTES + 4;

    private UnescapedLength() {}

    /** The length in bytes of the value of an entry that is one {@code SET}. */
    public static int ofValue(Entry set) {
        byte[] line = set.bytes();
        int end = set.offset() + set.length();
        int at = set.offset() + Operation.SET.start().length();
        while (at < end && line[at] != ' ') {
            at++;
        }
        at++;
        if (FieldDecoder.isEmptyField(line, at, end)) {
            return 0;
        }
        int length = 0;
        while (at < end && line[at] != ' ') {
            int inWord = at + LOOK_BYTES <= end ? ofWord(line, at) : Integer.MIN_VALUE;
            if (inWord != Integer.MIN_VALUE) {
                length += inWord;
                at += Long.BYTES;
            } else if (line[at] == '\\' && at + 1 < end) {
                length += 2 - savedBy(line, at, end);
                at += 2;
            } else {
                length++;
                at++;
            }
        }
        return length;
    }

    /** Eight less what the escapes that begin in this word save; {@link Integer#MIN_VALUE} if it has a space or an escaped backslash. */
    private static int ofWord(byte[] line, int at) {
        long word = (long) LONGS.get(line, at);
        long letters = (long) LONGS.get(line, at + 1);
        long escapes = equal(word, '\\');
        if ((equal(word, ' ') | (escapes & equal(letters, '\\'))) != 0) {
            return Integer.MIN_VALUE;
        }
        long characters = escapes & equal(letters, 'u');
        long belowHundred = equal((long) LONGS.get(line, at + 2), '0');
        long thirdDigits = (long) LONGS.get(line, at + 4);
        long fromEight = thirdDigits << 4 | thirdDigits << 1;
        return Long.BYTES
                - Long.bitCount(escapes)
                - 2 * Long.bitCount(escapes & equal(letters, 'x'))
                - 2 * Long.bitCount(characters)
                - Long.bitCount(characters & belowHundred)
                - Long.bitCount(characters & belowHundred & ~fromEight);
    }

    /** How much shorter the bytes are than the escape that begins here. */
    private static int savedBy(byte[] line, int at, int end) {
        return switch (line[at + 1]) {
            case 'x' -> 3;
            case 'u' -> Escapes.TEXT_BYTES_MAX - LineFormat.utf8Length(LineFormat.hex(line, at + 2, 4, end));
            default -> 1;
        };
    }

    /** Sets the high bit of exactly those bytes of the word that equal {@code unit}. */
    private static long equal(long word, char unit) {
        long difference = word ^ unit * EACH;
        return ~(((difference & LOW_BITS) + LOW_BITS) | difference | LOW_BITS);
    }
}
