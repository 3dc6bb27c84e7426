package io.tenure.storage.entry;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.SplittableRandom;

/**
 * A {@link TableHash} that masks each word of the key with a secret, multiplies two words, and folds the product. A
 * seed would not cure xxHash64, because some of its collisions work for every seed. Immutable.
 */
final class FoldedHash implements TableHash {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

    private final long firstState;
    private final long wordMask;
    private final long stateMask;
    private final long lengthMask;

    FoldedHash(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        firstState = random.nextLong();
        wordMask = random.nextLong();
        stateMask = random.nextLong();
        lengthMask = random.nextLong();
    }

    /** The words at the end of a key may overlap, which its length makes unambiguous. */
    @Override
    public long of(byte[] bytes, int from, int length) {
        int end = from + length;
        long state = firstState;
        int at = from;
        for (; end - at > 2 * Long.BYTES; at += 2 * Long.BYTES) {
            state = mix(state, (long) LONGS.get(bytes, at), (long) LONGS.get(bytes, at + Long.BYTES));
        }
        if (length >= Long.BYTES) {
            int last = end - Long.BYTES;
            state = mix(state, (long) LONGS.get(bytes, Math.min(at, last)), (long) LONGS.get(bytes, last));
        } else if (length >= Integer.BYTES) {
            state = mix(state, (int) INTS.get(bytes, from), (int) INTS.get(bytes, end - Integer.BYTES));
        } else if (length > 0) {
            state = mix(state, bytes[from], ((long) bytes[from + length / 2] << Byte.SIZE) | (bytes[end - 1] & 0xff));
        }
        return fold(state ^ stateMask, length ^ lengthMask);
    }

    private long mix(long state, long first, long second) {
        return fold(first ^ wordMask, second ^ state);
    }

    private static long fold(long a, long b) {
        return (a * b) ^ Math.multiplyHigh(a, b);
    }
}
