package io.tenure.storage.entry;

import java.util.Arrays;
import org.agrona.DirectBuffer;

/** A growable byte buffer on the heap. Confined to one thread at a time. */
final class GrowingBytes {
    /** Digits of {@link Long#MAX_VALUE}. */
    private static final int DIGITS_MAX = 19;

    private byte[] bytes;
    private int size;

    GrowingBytes(int capacity) {
        bytes = new byte[capacity];
    }

    int size() {
        return size;
    }

    /** Drops bytes from the end, or includes those that the caller has written after {@link #reserve}. */
    void resize(int newSize) {
        size = newSize;
    }

    void write(byte[] source, int start, int length) {
        reserve(length);
        System.arraycopy(source, start, bytes, size, length);
        size += length;
    }

    void write(DirectBuffer source) {
        reserve(source.capacity());
        source.getBytes(0, bytes, size, source.capacity());
        size += source.capacity();
    }

    GrowingBytes write(byte value) {
        reserve(1);
        bytes[size++] = value;
        return this;
    }

    /** Appends a non-negative number in decimal. */
    GrowingBytes writeDecimal(long number) {
        reserve(DIGITS_MAX);
        int digits = 1;
        for (long rest = number / 10; rest > 0; rest /= 10) {
            digits++;
        }
        size += digits;
        long rest = number;
        for (int at = size - 1; at >= size - digits; at--) {
            bytes[at] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
        return this;
    }

    void copyTo(byte[] target, int start) {
        System.arraycopy(bytes, 0, target, start, size);
    }

    byte[] toByteArray() {
        return Arrays.copyOf(bytes, size);
    }

    /** Makes room for this many more bytes, and returns the array, which the next write may replace. */
    byte[] reserve(int extraBytes) {
        int needed = Math.addExact(size, extraBytes);
        if (needed > bytes.length) {
            bytes = Arrays.copyOf(bytes, (int) Math.max(needed, Math.min(2L * bytes.length, Integer.MAX_VALUE - 8)));
        }
        return bytes;
    }
}
