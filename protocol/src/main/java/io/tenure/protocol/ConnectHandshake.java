package io.tenure.protocol;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.Future;
import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.HelloReply;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The client side of the handshake. It sends the hello, waits for the reply, and fires a {@link HandshakeEvent}. It
 * then removes itself from the pipeline, and switches the {@link FrameDecoder} to the messages that follow.
 */
public final class ConnectHandshake extends ChannelInboundHandlerAdapter {
    private final FrameDecoder decoder;
    private final Hello hello;
    private final Parser<? extends MessageLite> nextParser;
    private final int nextBytesMax;
    private final Function<HelloReply, String> objection;
    private long millisMax = Limits.HANDSHAKE_MILLIS_MAX;
    private Future<?> timeout;
    private boolean done;

    /**
     * Creates the handler for one connection.
     *
     * @param decoder from {@link #newDecoder}
     * @param nextParser parses the messages after the handshake
     * @param nextBytesMax the size limit of those messages
     * @param objection returns what is wrong with an accepting reply, or null
     */
    public ConnectHandshake(
            FrameDecoder decoder,
            Hello hello,
            Parser<? extends MessageLite> nextParser,
            int nextBytesMax,
            Function<HelloReply, String> objection) {
        this.decoder = decoder;
        this.hello = hello;
        this.nextParser = nextParser;
        this.nextBytesMax = nextBytesMax;
        this.objection = objection;
    }

    /** Changes how long the reply may take. Call it before the channel is active. */
    ConnectHandshake waitingUpTo(long millis) {
        millisMax = millis;
        return this;
    }

    /** The decoder of a connection that begins with this handshake. */
    public static FrameDecoder newDecoder() {
        return new FrameDecoder(HelloReply.parser(), Limits.HANDSHAKE_FRAME_BYTES_MAX);
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        timeout = ctx.executor()
                .schedule(
                        () -> refuse(ctx, "no response to the handshake within " + millisMax + " ms", null),
                        millisMax,
                        TimeUnit.MILLISECONDS);
        ctx.writeAndFlush(hello).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        ctx.fireChannelActive();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (done) {
            return;
        }
        HelloReply reply = (HelloReply) message;
        String wrong = wrongWith(reply);
        if (wrong != null) {
            refuse(ctx, wrong, reply);
            return;
        }
        done = true;
        timeout.cancel(false);
        decoder.expect(nextParser, nextBytesMax);
        ctx.fireUserEventTriggered(new HandshakeEvent.Welcomed(reply));
        ctx.pipeline().remove(this);
    }

    private String wrongWith(HelloReply reply) {
        if (!reply.getAccepted()) {
            return "refused by the other side: " + reply.getReason();
        }
        if (reply.getProtocolVersion() != hello.getProtocolVersion()) {
            return "the other side speaks protocol version " + Integer.toUnsignedString(reply.getProtocolVersion())
                    + ", this one " + hello.getProtocolVersion();
        }
        return objection.apply(reply);
    }

    private void refuse(ChannelHandlerContext ctx, String reason, HelloReply reply) {
        if (!done) {
            done = true;
            timeout.cancel(false);
            // Sanitize the reason, because it may quote untrusted input.
            ctx.fireUserEventTriggered(new HandshakeEvent.Refused(OneLine.of(reason, Limits.REASON_CHARS_MAX), reply));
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
