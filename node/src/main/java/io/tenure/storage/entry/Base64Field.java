package io.tenure.storage.entry;

/**
 * The form of binary values: {@code \b} and the whole value in Base64 (RFC 4648, with padding). {@link Base64Blocks}
 * converts it.
 */
public final class Base64Field {
    static final int MARK_BYTES = 2;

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
        return (to - from - MARK_BYTES) / 4 * 3 - (line[to - 1] == '=' ? 1 : 0) - (line[to - 2] == '=' ? 1 : 0);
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
