package io.tenure.api.redis;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.ArrayDeque;

/**
 * Bytes from the socket that are not parsed yet. They are joined only as the parser needs them, so no copy takes long.
 */
final class SocketInput {
    /** How many bytes are joined at once, which is enough for a full batch of commands. */
    static final int JOINED_BYTES = 1 << 20;

    private static final int BUFFER_OVERHEAD_BYTES = 128;

    private final ByteBufAllocator allocator;
    private final ArrayDeque<ByteBuf> arrived = new ArrayDeque<>(1);
    private ByteBuf joined = Unpooled.EMPTY_BUFFER;
    private long arrivedBytes;
    private long arrivedHeldBytes;

    SocketInput(ByteBufAllocator allocator) {
        this.allocator = allocator;
    }

    void add(ByteBuf bytes) {
        arrived.add(bytes);
        arrivedBytes += bytes.readableBytes();
        arrivedHeldBytes += bytes.capacity() + BUFFER_OVERHEAD_BYTES;
    }

    /**
     * Returns the bytes to parse.
     *
     * @param needsMore whether the parser can do nothing with the bytes that it was given before
     */
    ByteBuf join(boolean needsMore) {
        long wantedBytes = JOINED_BYTES + (needsMore ? (long) joined.readableBytes() : 0);
        while (!arrived.isEmpty() && joined.readableBytes() < wantedBytes) {
            ByteBuf next = arrived.poll();
            arrivedBytes -= next.readableBytes();
            arrivedHeldBytes -= next.capacity() + BUFFER_OVERHEAD_BYTES;
            joined = ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(allocator, joined, next);
        }
        return joined;
    }

    /** Frees the bytes that were parsed. */
    void dropParsed() {
        if (joined.isReadable()) {
            joined.discardSomeReadBytes();
        } else {
            joined.release();
            joined = Unpooled.EMPTY_BUFFER;
        }
    }

    /** The bytes that the parser has not been given yet. */
    long unjoinedBytes() {
        return arrivedBytes;
    }

    long readableBytes() {
        return arrivedBytes + joined.readableBytes();
    }

    long heldBytes() {
        return arrivedHeldBytes + joined.capacity();
    }

    void discard() {
        arrived.forEach(ByteBuf::release);
        arrived.clear();
        joined.release();
        joined = Unpooled.EMPTY_BUFFER;
        arrivedBytes = 0;
        arrivedHeldBytes = 0;
    }
}
