package io.tenure.raft.lease;

import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** The keys that a read lease covers: all, or those that begin with one of a few prefixes. Immutable. */
public final class KeyPrefixes {
    public static final int COUNT_MAX = 8;
    public static final int BYTES_MAX = 64;
    public static final KeyPrefixes ALL = new KeyPrefixes(new byte[0][]);

    private final byte[][] prefixes;

    private KeyPrefixes(byte[][] prefixes) {
        this.prefixes = prefixes;
    }

    /**
     * Returns these prefixes, whose order and repeats do not matter. An empty list means all keys. The arrays must not
     * be modified.
     *
     * @throws IllegalArgumentException if there are too many, or one is empty or too long
     */
    public static KeyPrefixes of(List<byte[]> prefixes) {
        SortedSet<byte[]> sorted = new TreeSet<>(Arrays::compareUnsigned);
        sorted.addAll(prefixes);
        if (sorted.size() > COUNT_MAX) {
            throw new IllegalArgumentException(
                    "a read lease can have at most " + COUNT_MAX + " prefixes, not " + sorted.size());
        }
        for (byte[] prefix : sorted) {
            if (prefix.length == 0 || prefix.length > BYTES_MAX) {
                throw new IllegalArgumentException(
                        "a prefix of a read lease must have 1 to " + BYTES_MAX + " bytes, not " + prefix.length);
            }
        }
        return new KeyPrefixes(sorted.toArray(new byte[0][]));
    }

    public boolean isAll() {
        return prefixes.length == 0;
    }

    /** The prefixes in ascending order; empty for all keys. The arrays must not be modified. */
    public List<byte[]> list() {
        return List.of(prefixes);
    }

    public boolean covers(byte[] key) {
        return covers(key, 0, key.length);
    }

    /** Whether the key in this part of the array is covered. Its first {@link #BYTES_MAX} bytes are enough. */
    public boolean covers(byte[] bytes, int from, int to) {
        for (byte[] prefix : prefixes) {
            if (begins(bytes, from, to, prefix)) {
                return true;
            }
        }
        return isAll();
    }

    /**
     * Whether one prefix covers all keys from {@code start} to before {@code end}, which is null if the range has no
     * end.
     */
    public boolean coversRange(byte[] start, byte[] end) {
        for (byte[] prefix : prefixes) {
            if (end != null && begins(start, 0, start.length, prefix)) {
                byte[] after = prefix.clone();
                // The increment cannot overflow, as UTF-8 has no byte 0xff. If it did, the range would just count as
                // not covered.
                after[after.length - 1]++;
                if (Arrays.compareUnsigned(end, after) <= 0) {
                    return true;
                }
            }
        }
        return isAll();
    }

    private static boolean begins(byte[] bytes, int from, int to, byte[] prefix) {
        return to - from >= prefix.length && Arrays.equals(bytes, from, from + prefix.length, prefix, 0, prefix.length);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof KeyPrefixes that && Arrays.deepEquals(prefixes, that.prefixes);
    }

    @Override
    public int hashCode() {
        return Arrays.deepHashCode(prefixes);
    }
}
