package io.tenure.storage.entry;

import java.util.Arrays;
import java.util.Comparator;

/** Orders {@link KeyValue}s by key. */
public enum KeyOrder implements Comparator<byte[]> {
    /** By unsigned bytes. */
    BYTES,
    /**
     * In snapshots of the first {@link Format} alone: as {@link String#compareTo}. That differs from the order of bytes in one thing: what UTF-8
     * begins with 0xEE or 0xEF, U+E000 to U+FFFF, comes after the surrogates, and so after what it begins with 0xF0 to 0xF4.
     */
    UTF_16;

    /** The order of a snapshot with the format upgrade at this index, which is 0 if there is none. */
    public static KeyOrder ofSnapshot(long switchIndex) {
        return switchIndex > 0 ? BYTES : UTF_16;
    }

    @Override
    public int compare(byte[] a, byte[] b) {
        return compare(a, b, KeyValue.keyStart(), KeyValue.valueStart(b));
    }

    /** The same, of the key of {@code a} and the bytes of {@code b} from {@code from} to {@code to}. */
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
