package io.tenure.model.request;

import java.util.Arrays;

/** A half-open key range in unsigned byte order. Its arrays must not be modified. */
public final class KeyInterval {
    private final byte[] start;
    private final byte[] end;

    /** With {@code end} null there is none. */
    public KeyInterval(byte[] start, byte[] end) {
        this.start = start;
        this.end = end;
    }

    public byte[] start() {
        return start;
    }

    /** Null if there is none. */
    public byte[] end() {
        return end;
    }

    public boolean contains(byte[] key) {
        return Arrays.compareUnsigned(start, key) <= 0 && (end == null || Arrays.compareUnsigned(key, end) < 0);
    }

    /** All its keys begin with so many bytes of {@link #start}. */
    public int prefixLength() {
        if (end == null) {
            return 0;
        }
        int same = Math.max(0, Arrays.mismatch(start, end));
        boolean endsRightBehind =
                same < start.length && end.length == same + 1 && end[same] == (byte) (start[same] + 1);
        return endsRightBehind ? same + 1 : same;
    }

    /** Of both bounds. */
    public int bytes() {
        return start.length + (end == null ? 0 : end.length);
    }
}
