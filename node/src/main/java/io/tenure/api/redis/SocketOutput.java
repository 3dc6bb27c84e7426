package io.tenure.api.redis;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.WriteBufferWaterMark;
import io.tenure.transport.ClientTurns;
import java.util.ArrayDeque;

/**
 * Encoded replies on their way to the socket. Netty sends what it was given whenever the socket has space, outside the
 * clients' time slice. So it is given only a little at a time, and the rest waits here.
 */
final class SocketOutput {
    /** Limits the unsent bytes in Netty's buffer. */
    static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(32 << 10, 64 << 10);

    /** A buffer that has this many bytes takes no more. */
    private static final int BUFFER_BYTES = 32 << 10;

    private static final int BUFFER_OVERHEAD_BYTES = 128;

    private final ChannelHandlerContext context;
    private final long unreadBytesMax;
    private final ArrayDeque<ByteBuf> waiting = new ArrayDeque<>(1);
    private ByteBuf open;
    private long waitingBytes;
    private long heldBytes;

    SocketOutput(ChannelHandlerContext context, long unreadBytesMax) {
        this.context = context;
        this.unreadBytesMax = unreadBytesMax;
    }

    /** The buffer to add the next part of a reply to. */
    ByteBuf buffer() {
        if (open != null && open.readableBytes() >= BUFFER_BYTES) {
            closeBuffer();
        }
        open = open == null ? context.alloc().ioBuffer() : open;
        return open;
    }

    private void closeBuffer() {
        waiting.add(open);
        waitingBytes += open.readableBytes();
        heldBytes += open.capacity() + BUFFER_OVERHEAD_BYTES;
        open = null;
    }

    /** Whether the client has left so much unread that no more commands should run. */
    boolean isFull() {
        return waitingBytes >= unreadBytesMax;
    }

    boolean isEmpty() {
        return open == null && waiting.isEmpty();
    }

    long heldBytes() {
        return heldBytes + (open == null ? 0 : open.capacity());
    }

    /** Sends what the socket takes, until the time slice is over. */
    @SuppressWarnings("FutureReturnValueIgnored") // A failed write is reported to exceptionCaught.
    void send(ClientTurns turns) {
        while (!isEmpty() && context.channel().isWritable()) {
            ByteBuf next = waiting.poll();
            if (next == null) {
                next = open;
                open = null;
            } else {
                waitingBytes -= next.readableBytes();
                heldBytes -= next.capacity() + BUFFER_OVERHEAD_BYTES;
            }
            context.writeAndFlush(next, context.voidPromise());
            if (!isEmpty() && turns.isSliceOver()) {
                return;
            }
        }
    }

    void discard() {
        if (open != null) {
            closeBuffer();
        }
        waiting.forEach(ByteBuf::release);
        waiting.clear();
        waitingBytes = 0;
        heldBytes = 0;
    }
}
