package io.tenure.storage.entry;

import java.util.Arrays;
import java.util.Comparator;

/** Orders {@link KeyValue}s by key. */
public enum KeyOrder implements Comparator<byte[]> {
    /** Lexicographic order of unsigned bytes. */
    BYTES,
    /**
     * The order of {@link String#compareTo}, which only the oldest snapshots have. It differs from byte order in one
     * way: U+E000 to U+FFFF (lead bytes 0xEE and 0xEF) sort after the supplementary characters (lead bytes 0xF0 to
     * 0xF4).
     */
    UTF_16;

    @Override
    public int compare(byte[] a, byte[] b) {
        return compare(a, b, KeyValue.keyStart(), KeyValue.valueStart(b));
    }

    /** Compares the key of {@code a} with the bytes of {@code b} from {@code from} to {@code to}. */
    public int compare(byte[] a, byte[] b, int from, int to) {
        int aEnd = KeyValue.valueStart(a);
        int same = Arrays.mismatch(a, KeyValue.keyStart(), aEnd, b, from, to);
        if (same < 0) {
            return 0;
        }
        int at = KeyValue.keyStart() + same;
        return at == aEnd ? -1 : from + same == to ? 1 : Integer.compare(rank(a[at]), rank(b[from + same]));
    }

    private int rank(byte unit) {
        int unsigned = unit & 0xff;
        return this == UTF_16 && (unsigned == 0xee || unsigned == 0xef) ? unsigned + 0x10 : unsigned;
    }
}
