package io.tenure.bench.relay;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.tenure.protocol.Frames;
import io.tenure.protocol.proto.Hello;
import java.util.List;
import java.util.function.Consumer;

/** Reads the handshake of a caller, and then passes all its bytes to the next handler. Event loop only. */
final class HelloReader extends ByteToMessageDecoder {
    private static final int HELLO_BYTES_MAX = 64 << 10;

    private final Consumer<Hello> connect;

    private HelloReader(Consumer<Hello> connect) {
        this.connect = connect;
    }

    /** {@code connect} adds the next handler. */
    static void read(Channel caller, Consumer<Hello> connect) {
        caller.pipeline().addLast(new HelloReader(connect));
        caller.config().setAutoRead(true);
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        Hello hello = Frames.decode(in.duplicate(), Hello.parser(), HELLO_BYTES_MAX);
        if (hello == null) {
            return;
        }
        connect.accept(hello);
        if (ctx.channel().isOpen()) {
            ctx.pipeline().remove(this);
        } else {
            in.skipBytes(in.readableBytes());
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        // The caller has reset the connection, or is not a node.
        ctx.close().addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
    }
}
