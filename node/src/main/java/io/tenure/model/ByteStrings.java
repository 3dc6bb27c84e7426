package io.tenure.model;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/**
 * Exposes the array behind a byte string that was just read from the wire, to avoid a copy. This is safe because the
 * string is not shared and its array is never modified.
 */
public final class ByteStrings extends ByteOutput {
    private byte[] array;
    private int offset;
    private int length;

    private ByteStrings() {}

    /** The bytes of {@code string}: its own array where that is exactly as long, else a copy. */
    public static byte[] of(ByteString string) {
        ByteStrings bytes = in(string);
        return bytes.length == bytes.array.length ? bytes.array : string.toByteArray();
    }

    /** Returns a view of the bytes of {@code string}, without copying them if possible. */
    public static ByteStrings in(ByteString string) {
        ByteStrings taken = new ByteStrings();
        try {
            UnsafeByteOperations.unsafeWriteTo(string, taken);
        } catch (IOException e) {
            throw new UncheckedIOException("a byte string in memory can't fail", e);
        }
        if (taken.array == null || taken.length != string.size()) {
            taken.writeLazy(string.toByteArray(), 0, string.size());
        }
        return taken;
    }

    public byte[] array() {
        return array;
    }

    /** Returns the offset of the first byte in {@link #array}. */
    public int offset() {
        return offset;
    }

    /** Returns the offset after the last byte in {@link #array}. */
    public int end() {
        return offset + length;
    }

    @Override
    public void writeLazy(byte[] value, int from, int count) {
        // Called once for a plain string, for each piece of a rope; a piece as long as the string is all of it.
        array = value;
        offset = from;
        length = count;
    }

    @Override
    public void write(byte value) {}

    @Override
    public void write(byte[] value, int offset, int length) {}

    @Override
    public void write(ByteBuffer value) {}

    @Override
    public void writeLazy(ByteBuffer value) {}
}
