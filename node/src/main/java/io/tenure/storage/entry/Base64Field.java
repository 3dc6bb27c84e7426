package io.tenure.storage.entry;

import io.tenure.raft.Entry;
import java.util.Arrays;
import java.util.Base64;

/**
 * The form that format 4 adds for binary values: {@code \b} and the whole value in Base64 (RFC 4648, with padding). The JDK converts only
 * whole arrays, so an instance passes a value through its own arrays, one block at a time. Confined to one thread.
 */
public final class Base64Field {
    static final int MARK_BYTES = 2;
    static final int BLOCK_BYTES = 768;
    static final int BLOCK_CHARS = BLOCK_BYTES / 3 * 4;

    private final byte[] block = new byte[BLOCK_BYTES];
    private final byte[] chars = new byte[BLOCK_CHARS];

    Base64Field() {}

    /** The length of the field for a value of this many bytes. */
    public static int length(int valueBytes) {
        return MARK_BYTES + (valueBytes + 2) / 3 * 4;
    }

    /** Whether a well-formed entry has a value in this form. It searches the line without decoding it. */
    public static boolean occursIn(Entry entry) {
        byte[] line = entry.bytes();
        int end = entry.offset() + entry.length();
        for (int at = entry.offset(); at < end; at = LineFormat.endOfField(line, at, end) + 1) {
            if (begins(line, at, end)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the field at {@code from} has the mark, and something after it. */
    static boolean begins(byte[] line, int from, int end) {
        return end - from > MARK_BYTES && line[from] == '\\' && line[from + 1] == 'b' && line[from + MARK_BYTES] != ' ';
    }

    /** The length of the value in a well-formed field. */
    static int valueLength(byte[] line, int from, int to) {
        return (to - from - MARK_BYTES) / 4 * 3 - (line[to - 1] == '=' ? 1 : 0) - (line[to - 2] == '=' ? 1 : 0);
    }

    /** Appends the next block of a value that ends at {@code end}, and returns the position after that block. */
    int encodeBlock(byte[] source, int from, int end, GrowingBytes target) {
        int to = from + Math.min(end - from, BLOCK_BYTES);
        target.write(chars, 0, Base64.getEncoder().encode(exactCopy(source, from, to, block), chars));
        return to;
    }

    /**
     * Decodes up to {@link #BLOCK_CHARS} characters into {@link #block()}.
     *
     * @param endsField whether padding is allowed
     * @return the number of bytes, or {@link LineFormat#INVALID} unless the encoder would have written exactly these characters
     */
    int decodeBlock(byte[] line, int from, int to, boolean endsField) {
        if (from == to || (to - from) % 4 != 0) {
            return LineFormat.INVALID;
        }
        int length;
        try {
            length = Base64.getDecoder().decode(exactCopy(line, from, to, chars), block);
        } catch (IllegalArgumentException e) {
            return LineFormat.INVALID;
        }
        if (length == BLOCK_BYTES) {
            return length;
        }
        // The JDK ignores the unused bits before the padding, which must be zero.
        byte[] padded = Base64.getEncoder().encode(Arrays.copyOfRange(block, length - length % 3, length));
        return endsField && Arrays.equals(padded, 0, padded.length, line, to - padded.length, to)
                ? length
                : LineFormat.INVALID;
    }

    /** The output of the last {@link #decodeBlock}. */
    byte[] block() {
        return block;
    }

    private static byte[] exactCopy(byte[] source, int from, int to, byte[] reusable) {
        byte[] copy = to - from == reusable.length ? reusable : new byte[to - from];
        System.arraycopy(source, from, copy, 0, copy.length);
        return copy;
    }
}
