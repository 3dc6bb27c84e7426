package io.tenure.bench.harness.relay;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.tenure.protocol.Frames;
import io.tenure.protocol.proto.Hello;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Reads the handshake of a caller, and then passes all its bytes to the next handler. Event loop only. */
final class HelloReader extends ByteToMessageDecoder {
    private static final int HELLO_BYTES_MAX = 64 << 10;

    private final UnaryOperator<Hello> rewrite;
    private final Consumer<Hello> connect;

    private HelloReader(UnaryOperator<Hello> rewrite, Consumer<Hello> connect) {
        this.rewrite = rewrite;
        this.connect = connect;
    }

    /** {@code connect} adds the next handler, which gets the handshake as {@code rewrite} returns it. */
    static void read(Channel caller, UnaryOperator<Hello> rewrite, Consumer<Hello> connect) {
        caller.pipeline().addLast(new HelloReader(rewrite, connect));
        caller.config().setAutoRead(true);
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        Hello hello = Frames.decode(in, Hello.parser(), HELLO_BYTES_MAX);
        if (hello == null) {
            return;
        }
        connect.accept(hello);
        if (ctx.channel().isOpen()) {
            byte[] bytes = rewrite.apply(hello).toByteArray();
            ctx.fireChannelRead(ctx.alloc().buffer().writeInt(bytes.length).writeBytes(bytes));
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
