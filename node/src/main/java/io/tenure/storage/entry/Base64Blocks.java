package io.tenure.storage.entry;

import java.util.Base64;

/**
 * Converts the whole blocks of a {@link Base64Field} with the JDK's vector code. That takes only whole arrays, but it
 * is several times as fast as tables even with two more copies. Confined to one thread.
 */
final class Base64Blocks {
    private final byte[] raw = new byte[Base64Field.BLOCK_BYTES];
    private final byte[] text = new byte[Base64Field.BLOCK_CHARS];

    /** Appends the characters of the block that begins at {@code from}, and returns where it ends. */
    int encode(byte[] source, int from, GrowingBytes target) {
        System.arraycopy(source, from, raw, 0, raw.length);
        target.write(text, 0, Base64.getEncoder().encode(raw, text));
        return from + raw.length;
    }

    /** Decodes the block that begins at {@code from}. Returns false if it has padding, or any foreign character. */
    boolean decode(byte[] line, int from, byte[] target, int targetStart) {
        System.arraycopy(line, from, text, 0, text.length);
        try {
            int length = Base64.getDecoder().decode(text, raw);
            System.arraycopy(raw, 0, target, targetStart, length);
            return length == raw.length;
        } catch (IllegalArgumentException e) {
            return false; // The caller finds the place.
        }
    }
}
