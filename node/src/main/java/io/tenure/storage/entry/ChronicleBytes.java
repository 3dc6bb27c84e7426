package io.tenure.storage.entry;

import java.util.Arrays;
import net.openhft.chronicle.bytes.Bytes;
import org.agrona.DirectBuffer;

/** {@link GrowingBytes} implemented with the Chronicle Bytes library. */
final class ChronicleBytes extends GrowingBytes {
    private final Bytes<byte[]> bytes;

    ChronicleBytes(int capacity) {
        bytes = Bytes.allocateElasticOnHeap(capacity);
        // The startup thread creates the buffer, and the Raft thread then uses it.
        bytes.singleThreadedCheckDisabled(true);
    }

    @Override
    int size() {
        return (int) bytes.writePosition();
    }

    @Override
    void resize(int size) {
        bytes.writePosition(size);
    }

    @Override
    byte[] reserve(int extraBytes) {
        bytes.ensureCapacity(bytes.writePosition() + extraBytes);
        return bytes.underlyingObject();
    }

    /** Appends the bytes without {@code bytes.write}, which looks up the JVM's array layout on every call. */
    @Override
    void write(byte[] source, int start, int length) {
        long at = bytes.writePosition();
        bytes.ensureCapacity(at + length);
        System.arraycopy(source, start, bytes.underlyingObject(), (int) at, length);
        bytes.writePosition(at + length);
    }

    @Override
    void write(DirectBuffer source) {
        int at = size();
        bytes.ensureCapacity((long) at + source.capacity());
        source.getBytes(0, bytes.underlyingObject(), at, source.capacity());
        bytes.writePosition((long) at + source.capacity());
    }

    @Override
    GrowingBytes write(byte value) {
        bytes.writeByte(value);
        return this;
    }

    @Override
    GrowingBytes writeDecimal(long number) {
        bytes.append(number);
        return this;
    }

    @Override
    void copyTo(byte[] target, int start) {
        System.arraycopy(bytes.underlyingObject(), 0, target, start, size());
    }

    @Override
    byte[] toByteArray() {
        return Arrays.copyOf(bytes.underlyingObject(), size());
    }
}
