package io.tenure.protocol;

import com.google.protobuf.MessageLite;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;

/** Encodes messages as frames. It is stateless, so all channels share one instance. */
@Sharable
public final class FrameEncoder extends ChannelOutboundHandlerAdapter {
    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // The caller's promise reports the outcome.
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (message instanceof MessageLite frame) {
            ctx.write(Frames.encode(frame, ctx.alloc()), promise);
        } else {
            ctx.write(message, promise);
        }
    }
}
