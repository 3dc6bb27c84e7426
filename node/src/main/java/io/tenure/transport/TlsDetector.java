package io.tenure.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.tenure.transport.tls.NodeTls;

/** Starts a TLS handshake if the first byte of an accepted socket asks for one, and then leaves the pipeline. */
public final class TlsDetector extends ChannelInboundHandlerAdapter {
    /** The type of a TLS handshake record. No frame, Redis command or HTTP request begins with it. */
    public static final byte TLS_FIRST_BYTE = 0x16;

    /** The event that precedes all events of the handshake. */
    enum Detected {
        INSTANCE
    }

    private final NodeTls tls;
    private final PortRules.Kind kind;

    TlsDetector(NodeTls tls, PortRules.Kind kind) {
        this.tls = tls;
        this.kind = kind;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (!bytes.isReadable() || !ctx.channel().isOpen()) {
            bytes.release();
            return;
        }
        if (bytes.getByte(bytes.readerIndex()) == TLS_FIRST_BYTE) {
            ctx.fireUserEventTriggered(Detected.INSTANCE);
            NodeTls.Port port = switch (kind) {
                case PEERS -> NodeTls.Port.PEERS;
                case CLIENTS -> NodeTls.Port.SDK;
                case ETCD -> NodeTls.Port.ETCD;
                case REDIS, HTTP -> NodeTls.Port.OTHER;
            };
            ctx.pipeline().addAfter(ctx.name(), null, tls.accept(ctx.channel(), port));
        }
        ctx.pipeline().remove(this).fireChannelRead(bytes);
    }
}
