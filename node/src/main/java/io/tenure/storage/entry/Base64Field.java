package io.tenure.storage.entry;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * The form of binary values: {@code \b} and the whole value in Base64 (RFC 4648, with padding). This class converts two
 * characters at a time, with tables. {@link Base64Blocks} is faster for whole blocks.
 */
public final class Base64Field {
    static final int MARK_BYTES = 2;
    static final int BLOCK_BYTES = 768;
    static final int BLOCK_CHARS = BLOCK_BYTES / 3 * 4;

    /** The encoder stores eight bytes at a time, so the target array needs this much space after the output. */
    static final int SPARE_BYTES = Long.BYTES;

    private static final String ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    /** Maps 12 bits to their two characters. */
    private static final char[] PAIRS = new char[1 << 12];

    /** Maps two characters to their 12 bits, or to -1, which makes any word that includes it negative. */
    private static final short[] BITS = new short[1 << 16];

    static {
        Arrays.fill(BITS, (short) -1);
        for (int bits = 0; bits < PAIRS.length; bits++) {
            PAIRS[bits] = (char) (ALPHABET.charAt(bits >> 6) << 8 | ALPHABET.charAt(bits & 63));
            BITS[PAIRS[bits]] = (short) bits;
        }
    }

    private Base64Field() {}

    /** The length of the field for a value of this many bytes. */
    public static int length(int valueBytes) {
        return MARK_BYTES + (valueBytes + 2) / 3 * 4;
    }

    /** Whether the field at {@code from} starts with the Base64 marker, followed by at least one byte. */
    static boolean begins(byte[] line, int from, int end) {
        return end - from > MARK_BYTES && line[from] == '\\' && line[from + 1] == 'b' && line[from + MARK_BYTES] != ' ';
    }

    /** The length of the value in a well-formed field. */
    static int valueLength(byte[] line, int from, int to) {
        return decodedLength(line, from + MARK_BYTES, to);
    }

    /** Returns how many bytes these well-formed groups of characters encode. */
    static int decodedLength(byte[] line, int from, int to) {
        return from == to ? 0 : (to - from) / 4 * 3 - (line[to - 1] == '=' ? 1 : 0) - (line[to - 2] == '=' ? 1 : 0);
    }

    /** Appends the rest of a value, which is less than a block, and returns {@code to}. */
    static int encodeRest(byte[] source, int from, int to, GrowingBytes target) {
        byte[] text = target.reserve(BLOCK_CHARS);
        int written = target.size();
        int at = from;
        for (; at < to - 7; at += 6, written += 8) {
            long bits = (long) LONGS.get(source, at);
            LONGS.set(
                    text,
                    written,
                    pair(bits >>> 52) << 48 | pair(bits >>> 40) << 32 | pair(bits >>> 28) << 16 | pair(bits >>> 16));
        }
        for (; at < to; at += 3, written += 4) {
            encodeGroup(source, at, to - at, text, written);
        }
        target.resize(written);
        return to;
    }

    /** Encodes three bytes, or fewer with padding. */
    private static void encodeGroup(byte[] source, int at, int leftBytes, byte[] text, int written) {
        int bits = (source[at] & 0xff) << 16
                | (leftBytes > 1 ? (source[at + 1] & 0xff) << 8 : 0)
                | (leftBytes > 2 ? source[at + 2] & 0xff : 0);
        INTS.set(text, written, (int) (pair(bits >>> 12) << 16 | pair(bits)));
        for (int i = leftBytes; i < 3; i++) {
            text[written + i + 1] = '=';
        }
    }

    /**
     * Decodes groups of four characters up to {@code to}, and returns where it stopped. It stops earlier at a group
     * that the encoder would not have written.
     *
     * @param end the end of the line
     */
    static int decode(byte[] line, int from, int to, int end, byte[] target, int targetStart) {
        int written = targetStart;
        int at = from;
        for (; at < to - 7; at += 8, written += 6) {
            long text = (long) LONGS.get(line, at);
            long bits = bits(text >>> 48) << 36 | bits(text >>> 32) << 24 | bits(text >>> 16) << 12 | bits(text);
            if (bits < 0) {
                break;
            }
            LONGS.set(target, written, bits << 16);
        }
        for (; at < to - 3; at += 4, written += 3) {
            int bits = decodeGroup((int) INTS.get(line, at), at + 4 == end || line[at + 4] == ' ');
            if (bits < 0) {
                break;
            }
            INTS.set(target, written, bits << 8);
        }
        return at;
    }

    /**
     * Returns the 24 bits of four characters, or a negative number. Padding must end the field, and the unused bits
     * before it must be zero.
     */
    private static int decodeGroup(int text, boolean endsField) {
        int padding = !endsField || (text & 0xff) != '=' ? 0 : (text >>> 8 & 0xff) != '=' ? 0xff : 0xffff;
        int bits = (int) (bits(text >>> 16) << 12 | bits((text & ~padding) | (PAIRS[0] & padding)));
        return (bits & padding) == 0 ? bits : LineFormat.INVALID;
    }

    private static long pair(long bits) {
        return PAIRS[(int) bits & (PAIRS.length - 1)];
    }

    private static long bits(long pair) {
        return BITS[(int) pair & (BITS.length - 1)];
    }

    /**
     * Whether a value gets Base64 although it is UTF-8, because it is not tiny and escapes more than double it. Zeros
     * would grow sixfold. Their line would need several adjacent regions of the heap on every node, which may be
     * lacking long before the heap is full.
     */
    public static boolean suitsUtf8(int valueBytes, double escapedBytes) {
        return valueBytes > 64 && escapedBytes > 2.0 * valueBytes;
    }
}
