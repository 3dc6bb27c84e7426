package io.tenure.bench.harness.relay;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.function.Function;

/**
 * Reads the IPv4 destination from a SOCKS 5 handshake (RFC 1928), and connects the caller through a relay. This serves
 * programs that must use the same address for a service at every site. Event loop only.
 */
final class SocksHandshake extends ByteToMessageDecoder {
    private static final int VERSION = 5;
    private static final int NO_AUTHENTICATION = 0;
    private static final int CONNECT = 1;
    private static final int IPV4 = 1;
    private static final int GREETING_BYTES = 2;
    private static final int REQUEST_BYTES = 10;
    private static final int SUCCEEDED = 0;
    private static final int HOST_UNREACHABLE = 4;

    private final Function<String, Runnable> routes;
    private boolean greeted;

    /** {@code routes} maps host:port to the action that connects the caller, or to null if the address is unknown. */
    SocksHandshake(Function<String, Runnable> routes) {
        this.routes = routes;
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // A failed write closes the channel.
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (!greeted) {
            int size = in.readableBytes();
            if (size >= GREETING_BYTES && size >= GREETING_BYTES + in.getByte(in.readerIndex() + 1)) {
                in.skipBytes(size);
                greeted = true;
                ctx.writeAndFlush(Unpooled.wrappedBuffer(new byte[] {VERSION, NO_AUTHENTICATION}));
            }
        } else if (in.readableBytes() >= REQUEST_BYTES) {
            boolean isKnown = in.readByte() == VERSION && in.readByte() == CONNECT && in.readShort() == IPV4;
            String host = in.readUnsignedByte() + "." + in.readUnsignedByte() + "." + in.readUnsignedByte() + "."
                    + in.readUnsignedByte();
            Runnable connect = isKnown ? routes.apply(host + ":" + in.readUnsignedShort()) : null;
            byte[] reply = new byte[REQUEST_BYTES];
            reply[0] = VERSION;
            reply[1] = (byte) (connect == null ? HOST_UNREACHABLE : SUCCEEDED);
            reply[3] = IPV4;
            ctx.writeAndFlush(Unpooled.wrappedBuffer(reply));
            if (connect == null) {
                ctx.close();
            } else {
                ctx.pipeline().remove(this);
                connect.run();
            }
        }
    }
}
