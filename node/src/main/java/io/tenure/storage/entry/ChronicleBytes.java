package io.tenure.storage.entry;

import net.openhft.chronicle.bytes.Bytes;

/** {@link GrowingBytes} implemented with the Chronicle Bytes library. */
final class ChronicleBytes extends GrowingBytes {
    private final Bytes<byte[]> bytes;

    ChronicleBytes(int room) {
        bytes = Bytes.allocateElasticOnHeap(room);
        // Made by the thread that wires a node, used by the one that runs its core.
        bytes.singleThreadedCheckDisabled(true);
    }

    @Override
    int size() {
        return (int) bytes.writePosition();
    }

    @Override
    void cutTo(int size) {
        bytes.writePosition(size);
    }

    /** As {@code bytes.write}, which asks the system for the layout of arrays each time. */
    @Override
    void write(byte[] source, int start, int length) {
        long at = bytes.writePosition();
        bytes.ensureCapacity(at + length);
        System.arraycopy(source, start, bytes.underlyingObject(), (int) at, length);
        bytes.writePosition(at + length);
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
}
