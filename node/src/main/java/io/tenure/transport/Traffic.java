package io.tenure.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;

/** Counts the bytes of connections, at the head of their pipelines. One event loop counts; any thread may read. */
@ChannelHandler.Sharable
public final class Traffic extends ChannelDuplexHandler {
    private long receivedBytes;
    private long sentBytes;

    public Traffic() {}

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        receivedBytes += message instanceof ByteBuf bytes ? bytes.readableBytes() : 0;
        ctx.fireChannelRead(message);
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // The ignored future is the caller's promise.
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        sentBytes += message instanceof ByteBuf bytes ? bytes.readableBytes() : 0;
        ctx.write(message, promise);
    }

    public long receivedBytes() {
        return receivedBytes;
    }

    public long sentBytes() {
        return sentBytes;
    }
}
