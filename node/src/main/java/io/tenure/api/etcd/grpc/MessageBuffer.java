package io.tenure.api.etcd.grpc;

import io.netty.buffer.ByteBuf;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.connection.BadCallException;
import java.nio.ByteBuffer;

/**
 * Splits the bytes of one stream into gRPC's messages, each of which follows a flag for compression and its length. It
 * grows only as bytes arrive, so a length alone costs no memory. Confined to the port's loop.
 */
final class MessageBuffer {
    static final int PREFIX_BYTES = 5;

    private static final byte[] EMPTY = new byte[0];

    private final int messageBytesMax;
    private byte[] bytes = EMPTY;
    private int start;
    private int end;

    MessageBuffer(int messageBytesMax) {
        this.messageBytesMax = messageBytesMax;
    }

    int capacity() {
        return bytes.length;
    }

    boolean isEmpty() {
        return start == end;
    }

    /** Returns the capacity after {@link #append}, so that the caller can count the memory first. */
    int capacityWith(int addedBytes) {
        int needed = end - start + addedBytes;
        if (needed <= bytes.length) {
            return bytes.length;
        }
        long firstBytes = end - start < PREFIX_BYTES ? 0 : PREFIX_BYTES + nextLength();
        int doubled = Math.max(needed, 2 * bytes.length);
        return needed <= firstBytes ? (int) Math.min(doubled, firstBytes) : doubled;
    }

    void append(ByteBuf data) {
        int count = data.readableBytes();
        if (end + count > bytes.length) {
            int capacity = capacityWith(count);
            byte[] target = capacity == bytes.length ? bytes : new byte[capacity];
            System.arraycopy(bytes, start, target, 0, end - start);
            bytes = target;
            end -= start;
            start = 0;
        }
        data.readBytes(bytes, end, count);
        end += count;
    }

    /** Whether the next message has arrived whole. It is refused as soon as its prefix is invalid. */
    boolean hasMessage() throws BadCallException {
        if (end - start < PREFIX_BYTES) {
            return false;
        }
        if (bytes[start] != 0 && bytes[start] != 1) {
            throw BadCallException.malformed("a message begins with " + (bytes[start] & 0xff) + " instead of 0 or 1");
        }
        if (nextLength() > messageBytesMax) {
            throw new BadCallException(
                    StatusCode.RESOURCE_EXHAUSTED,
                    "grpc: received message larger than max (" + nextLength() + " vs. " + messageBytesMax + ")");
        }
        return end - start >= PREFIX_BYTES + nextLength();
    }

    /** Call it only if the buffer {@link #hasMessage}, like the next two methods. */
    boolean isNextCompressed() {
        return bytes[start] == 1;
    }

    boolean hasBytesAfterNext() {
        return end - start > PREFIX_BYTES + nextLength();
    }

    /** Removes the next message, and returns a view that is valid until the next {@link #append}. */
    ByteBuffer take() {
        ByteBuffer message = ByteBuffer.wrap(bytes, start + PREFIX_BYTES, (int) nextLength());
        start = message.limit();
        if (isEmpty()) {
            clear();
        }
        return message;
    }

    void clear() {
        bytes = EMPTY;
        start = 0;
        end = 0;
    }

    private long nextLength() {
        return Integer.toUnsignedLong(ByteBuffer.wrap(bytes).getInt(start + 1));
    }
}
