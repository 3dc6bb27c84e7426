package io.tenure.storage.entry;

import java.util.Arrays;
import java.util.Base64;

/**
 * Converts a {@link Base64Field} in blocks, so that a large value takes several steps. The JDK converts only whole
 * arrays, so each block is copied. Confined to one thread.
 */
final class Base64Blocks {
    static final int BYTES = 768;
    static final int GROUP_CHARS = 4;
    static final int CHARS = BYTES / 3 * GROUP_CHARS;

    private final byte[] raw = new byte[BYTES];
    private final byte[] text = new byte[CHARS];

    /** Appends the next block of a value that ends at {@code end}, and returns the position after that block. */
    int encode(byte[] source, int from, int end, GrowingBytes target) {
        int to = from + Math.min(end - from, BYTES);
        target.write(text, 0, Base64.getEncoder().encode(copy(source, from, to, raw), text));
        return to;
    }

    /**
     * Decodes at most a block, and returns the number of its bytes. Returns {@link LineFormat#INVALID} unless the
     * encoder would have written exactly these characters.
     *
     * @param endsField whether they may end with padding
     */
    int decode(byte[] line, int from, int to, boolean endsField, byte[] target, int targetStart) {
        boolean isPadded = line[to - 1] == '=';
        if ((to - from) % GROUP_CHARS != 0 || (isPadded && !(endsField && hasZerosBeforePadding(line, to)))) {
            return LineFormat.INVALID;
        }
        try {
            int length = Base64.getDecoder().decode(copy(line, from, to, text), raw);
            System.arraycopy(raw, 0, target, targetStart, length);
            return length;
        } catch (IllegalArgumentException e) {
            return LineFormat.INVALID;
        }
    }

    /** The JDK ignores the unused bits of the last character, so a value would have several forms. */
    private static boolean hasZerosBeforePadding(byte[] line, int to) {
        return line[to - 2] == '=' ? "AQgw".indexOf(line[to - 3]) >= 0 : "AEIMQUYcgkosw048".indexOf(line[to - 2]) >= 0;
    }

    /** Returns an array of exactly these bytes. Only the last block of a value needs a new one. */
    private static byte[] copy(byte[] source, int from, int to, byte[] wholeBlock) {
        if (to - from < wholeBlock.length) {
            return Arrays.copyOfRange(source, from, to);
        }
        System.arraycopy(source, from, wholeBlock, 0, wholeBlock.length);
        return wholeBlock;
    }
}
