package io.tenure.transport.client;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.ArrayDeque;

/**
 * Keeps what was read from a socket until it is the connection's turn (see {@code ClientTurns}). Confined to the event
 * loop.
 */
final class HeldReads extends ChannelInboundHandlerAdapter {
    /** The size of the buffer for a connection's first read. */
    private static final int SHORT_READ_BYTES_MAX = 2048;

    private final ArrayDeque<ByteBuf> held = new ArrayDeque<>(2);
    private final Runnable onRead;
    private ChannelHandlerContext context;
    private long bytes;

    /** Creates the handler. It runs {@code onRead} when there is something to {@link #deliver}. */
    HeldReads(Runnable onRead) {
        this.onRead = onRead;
    }

    /** Returns the memory of the buffered reads. */
    long bytes() {
        return bytes;
    }

    /** Whether exactly one read is buffered, and it is short. */
    boolean isOneShortRead() {
        return held.size() == 1 && bytes <= SHORT_READ_BYTES_MAX;
    }

    /** Passes the buffered reads to the next handler. */
    void deliver() {
        if (held.isEmpty()) {
            return;
        }
        for (ByteBuf read = held.poll(); read != null; read = held.poll()) {
            bytes -= read.capacity();
            context.fireChannelRead(read);
        }
        context.fireChannelReadComplete();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf read = (ByteBuf) message;
        held.add(read);
        bytes += read.capacity();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        onRead.run();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        held.forEach(ByteBuf::release);
        held.clear();
        bytes = 0;
    }
}
