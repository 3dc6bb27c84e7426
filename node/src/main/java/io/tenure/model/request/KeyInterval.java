package io.tenure.model.request;

import java.util.Arrays;

/** A half-open key range in unsigned byte order. Its arrays must not be modified. */
public final class KeyInterval implements Comparable<KeyInterval> {
    private final byte[] start;
    private final byte[] end;

    /** A null {@code end} means no upper bound. */
    public KeyInterval(byte[] start, byte[] end) {
        this.start = start;
        this.end = end;
    }

    public static KeyInterval ofKey(byte[] key) {
        return new KeyInterval(key, behind(key));
    }

    /** The prefix must not end with the byte 0xff. */
    public static KeyInterval ofPrefix(byte[] prefix) {
        byte[] end = prefix.clone();
        end[end.length - 1]++;
        return new KeyInterval(prefix, end);
    }

    /** Returns the smallest key above this one. */
    public static byte[] behind(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    public byte[] start() {
        return start;
    }

    /** Returns the exclusive upper bound, or null if there is none. */
    public byte[] end() {
        return end;
    }

    public boolean isEmpty() {
        return end != null && Arrays.compareUnsigned(start, end) >= 0;
    }

    public boolean isOneKey() {
        return end != null
                && end.length == start.length + 1
                && end[start.length] == 0
                && Arrays.equals(start, 0, start.length, end, 0, start.length);
    }

    public boolean contains(byte[] key) {
        return contains(key, 0, key.length);
    }

    /** Tests a key where it is, without a copy. */
    public boolean contains(byte[] bytes, int from, int to) {
        return Arrays.compareUnsigned(bytes, from, to, start, 0, start.length) >= 0
                && (end == null || Arrays.compareUnsigned(bytes, from, to, end, 0, end.length) < 0);
    }

    /** Whether the two ranges have a key in common. */
    public boolean overlaps(KeyInterval other) {
        byte[] first = Arrays.compareUnsigned(start, other.start) < 0 ? other.start : start;
        return contains(first) && other.contains(first);
    }

    /** Returns the length of the prefix of {@link #start} that all keys in the range share. */
    public int prefixLength() {
        if (end == null) {
            return 0;
        }
        int same = Math.max(0, Arrays.mismatch(start, end));
        boolean endsRightBehind =
                same < start.length && end.length == same + 1 && end[same] == (byte) (start[same] + 1);
        return endsRightBehind ? same + 1 : same;
    }

    /** Orders ranges by their starts, and then by their ends. Unlike {@code equals}, it compares the bytes. */
    @Override
    public int compareTo(KeyInterval other) {
        int order = Arrays.compareUnsigned(start, other.start);
        return order != 0 ? order : compareEnds(end, other.end);
    }

    /** Compares two upper bounds, of which null is the largest. */
    public static int compareEnds(byte[] a, byte[] b) {
        return a == null || b == null ? Boolean.compare(a == null, b == null) : Arrays.compareUnsigned(a, b);
    }

    /** Returns the total size of both bounds. */
    public int bytes() {
        return start.length + (end == null ? 0 : end.length);
    }
}
