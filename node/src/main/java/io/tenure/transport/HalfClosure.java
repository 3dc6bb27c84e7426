package io.tenure.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.Native;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.lang.reflect.Method;

/**
 * Works around a defect of Netty 4.2.18. When a client has closed its sending side, Netty has no event left to wait for
 * and removes the socket from epoll, but still believes that it is registered. If the socket's buffer fills later,
 * waiting for space fails, and the remaining replies are lost. This handler must precede any that delays the end of the
 * input.
 */
final class HalfClosure extends ChannelInboundHandlerAdapter {
    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            keepWritable(ctx.channel());
        }
        ctx.fireUserEventTriggered(event);
    }

    /** Keeps the socket registered by setting a flag that asks for no event. */
    private static void keepWritable(Channel channel) {
        if (!(channel instanceof EpollSocketChannel)) {
            return;
        }
        try {
            Method setFlag = Class.forName("io.netty.channel.epoll.AbstractEpollChannel")
                    .getDeclaredMethod("setFlag", int.class);
            setFlag.setAccessible(true);
            setFlag.invoke(channel, Native.EPOLLET);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot keep a half-closed socket registered with epoll", e);
        }
    }
}
