package io.tenure.storage.entry;

import java.util.Arrays;
import org.agrona.DirectBuffer;

/** {@link GrowingBytes} implemented with a plain array. */
final class PlainBytes extends GrowingBytes {
    /** Digits of {@link Long#MAX_VALUE}. */
    private static final int DIGITS_MAX = 19;

    private byte[] bytes;
    private int size;

    PlainBytes(int capacity) {
        bytes = new byte[capacity];
    }

    @Override
    int size() {
        return size;
    }

    @Override
    void resize(int newSize) {
        size = newSize;
    }

    @Override
    void write(byte[] source, int start, int length) {
        reserve(length);
        System.arraycopy(source, start, bytes, size, length);
        size += length;
    }

    @Override
    void write(DirectBuffer source) {
        reserve(source.capacity());
        source.getBytes(0, bytes, size, source.capacity());
        size += source.capacity();
    }

    @Override
    GrowingBytes write(byte value) {
        reserve(1);
        bytes[size++] = value;
        return this;
    }

    @Override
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

    @Override
    void copyTo(byte[] target, int start) {
        System.arraycopy(bytes, 0, target, start, size);
    }

    @Override
    byte[] toByteArray() {
        return Arrays.copyOf(bytes, size);
    }

    @Override
    byte[] reserve(int extraBytes) {
        int needed = Math.addExact(size, extraBytes);
        if (needed > bytes.length) {
            bytes = Arrays.copyOf(bytes, (int) Math.max(needed, Math.min(2L * bytes.length, Integer.MAX_VALUE - 8)));
        }
        return bytes;
    }
}
