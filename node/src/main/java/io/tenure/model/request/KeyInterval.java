package io.tenure.model.request;

import java.util.Arrays;

/** A half-open key range in unsigned byte order. Its arrays must not be modified. */
public final class KeyInterval {
    private final byte[] start;
    private final byte[] end;

    /** A null {@code end} means no upper bound. */
    public KeyInterval(byte[] start, byte[] end) {
        this.start = start;
        this.end = end;
    }

    public byte[] start() {
        return start;
    }

    /** Returns the exclusive upper bound, or null if there is none. */
    public byte[] end() {
        return end;
    }

    public boolean contains(byte[] key) {
        return Arrays.compareUnsigned(start, key) <= 0 && (end == null || Arrays.compareUnsigned(key, end) < 0);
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

    /** Returns the total size of both bounds. */
    public int bytes() {
        return start.length + (end == null ? 0 : end.length);
    }
}
