package io.tenure.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;

/**
 * Counts the unused part of a socket's unsent buffers as client memory. Flow control counts only their length, but a
 * buffer that grew by doubling can be half empty. A {@link RelayedChannel} does this without a handler.
 */
public final class SpareCapacity extends ChannelOutboundHandlerAdapter {
    /** Less than this is ignored, so that a small response needs no listener. */
    private static final int COUNTED_BYTES_MIN = 256;

    private final ClientMemory.Account memory;

    public SpareCapacity(ClientMemory.Account memory) {
        this.memory = memory;
    }

    static int bytesOf(Object message) {
        int bytes = message instanceof ByteBuf buffer ? buffer.capacity() - buffer.readableBytes() : 0;
        return bytes < COUNTED_BYTES_MIN ? 0 : bytes;
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // The ignored future is the caller's promise.
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        // The socket copies the content of a heap buffer, such as a TLS record, and frees the buffer at once.
        int spareBytes = message instanceof ByteBuf buffer && buffer.isDirect() ? bytesOf(buffer) : 0;
        if (spareBytes == 0) {
            ctx.write(message, promise);
        } else {
            memory.addLazily(spareBytes);
            ctx.write(message, promise.unvoid().addListener(done -> memory.addLazily(-spareBytes)));
        }
    }
}
