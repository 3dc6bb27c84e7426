package io.tenure.protocol;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.Future;
import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.HelloReply;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The server side of the handshake. It validates the other side's hello, replies, and fires a {@link HandshakeEvent}.
 * It then removes itself from the pipeline or, after a refusal, closes the connection.
 */
public final class AcceptHandshake extends ChannelInboundHandlerAdapter {
    private final FrameDecoder decoder;
    private final Function<Hello, HelloReply> judge;
    private final Parser<? extends MessageLite> nextParser;
    private final int nextBytesMax;
    private final long millisMax;
    private Future<?> timeout;
    private boolean done;

    /**
     * Creates the handler for one connection.
     *
     * @param decoder from {@link #newDecoder}
     * @param judge returns the reply, whose reason is sanitized and truncated to {@link Limits#REASON_CHARS_MAX}; or
     *     null if it has taken over the connection, and replies by itself
     * @param nextParser parses the messages after the handshake
     * @param nextBytesMax the size limit of those messages
     * @param millisMax the handshake timeout
     */
    public AcceptHandshake(
            FrameDecoder decoder,
            Function<Hello, HelloReply> judge,
            Parser<? extends MessageLite> nextParser,
            int nextBytesMax,
            long millisMax) {
        this.decoder = decoder;
        this.judge = judge;
        this.nextParser = nextParser;
        this.nextBytesMax = nextBytesMax;
        this.millisMax = millisMax;
    }

    /** The decoder of a connection that begins with this handshake. */
    public static FrameDecoder newDecoder() {
        return new FrameDecoder(Hello.parser(), Limits.HANDSHAKE_FRAME_BYTES_MAX);
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        timeout = ctx.executor().schedule(() -> giveUp(ctx), millisMax, TimeUnit.MILLISECONDS);
        ctx.fireChannelActive();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (done) {
            return;
        }
        Hello hello = (Hello) message;
        HelloReply reply = judge.apply(hello);
        done = true;
        timeout.cancel(false);
        if (reply == null) {
            return;
        }
        if (!reply.getAccepted()) {
            // Sanitize the reason, because it may quote untrusted input.
            String reason = OneLine.of(reply.getReason(), Limits.REASON_CHARS_MAX);
            ctx.writeAndFlush(reply.toBuilder().setReason(reason).build()).addListener(ChannelFutureListener.CLOSE);
            ctx.fireUserEventTriggered(new HandshakeEvent.Refused(reason, reply));
            return;
        }
        ctx.writeAndFlush(reply).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        decoder.expect(nextParser, nextBytesMax);
        ctx.fireUserEventTriggered(new HandshakeEvent.Accepted(hello));
        ctx.pipeline().remove(this);
    }

    /** Points a client of another protocol to its port, before the next handler closes the connection. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        String refusal =
                cause instanceof FrameException wrong && wrong.protocol != null ? wrong.protocol.refusal() : "";
        if (!done && !refusal.isEmpty()) {
            ctx.writeAndFlush(ByteBufUtil.writeAscii(ctx.alloc(), refusal))
                    .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        }
        ctx.fireExceptionCaught(cause);
    }

    private void giveUp(ChannelHandlerContext ctx) {
        if (!done) {
            done = true;
            ctx.fireUserEventTriggered(new HandshakeEvent.Refused("no handshake in " + millisMax + " ms"));
            ctx.close().addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (timeout != null) {
            timeout.cancel(false);
        }
        ctx.fireChannelInactive();
    }
}
