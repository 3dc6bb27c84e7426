package io.tenure.api.etcd;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.tenure.api.etcd.connection.EtcdConnection;
import io.tenure.api.etcd.grpc.GrpcConnection;
import io.tenure.api.etcd.json.JsonConnection;
import io.tenure.transport.ChannelSecurity;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Future;

/** Replaces itself with the handler for gRPC or JSON, as the first bytes of a connection say. */
final class ProtocolChoice extends ByteToMessageDecoder {
    private static final int FIRST_BYTES_MILLIS_MAX = 10_000;

    /** HTTP/2's preface begins with "PRI ". */
    private static final int HTTP2_START = 0x5052_4920;

    private static final byte TLS_HANDSHAKE = 0x16;

    private final EtcdConnection client;
    private final Future<?> timeout;
    private boolean isRefused;

    ProtocolChoice(EtcdConnection client) {
        this.client = client;
        timeout = client.later(FIRST_BYTES_MILLIS_MAX, client::close);
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (isRefused) {
            in.skipBytes(in.readableBytes());
        }
        if (in.readableBytes() < Integer.BYTES) {
            return;
        }
        byte first = in.getByte(in.readerIndex());
        if (in.getInt(in.readerIndex()) == HTTP2_START) {
            ChannelSecurity.of(ctx.channel()).allowIdling();
            if (client.port().service().divertsClients()) {
                ctx.pipeline().addBefore(ctx.name(), null, new LateGreeting());
            }
            GrpcConnection grpc = GrpcConnection.create(client);
            become(ctx, grpc, () -> grpc.stop("etcdserver: server stopped"));
        } else if (first >= 'A' && first <= 'Z') {
            JsonConnection json = new JsonConnection(client, ctx.channel());
            become(ctx, json, json::stop);
        } else {
            isRefused = true;
            refuse(ctx.channel(), first == TLS_HANDSHAKE);
        }
    }

    private void become(ChannelHandlerContext ctx, ChannelHandler protocol, Runnable stop) {
        timeout.cancel(false);
        client.stopWith(stop);
        ctx.pipeline().replace(this, null, protocol);
    }

    /** The socket stays open for a moment, because closing it with unread input could discard the response. */
    private void refuse(Channel channel, boolean isTls) {
        String why = isTls
                ? "the client uses TLS, but this port does not; give it an http:// endpoint"
                : "this is the etcd port of Tenure, which serves only version 3 of etcd's API, as gRPC or JSON";
        client.logClosing(why);
        String response = "HTTP/1.1 505 HTTP Version Not Supported\r\ncontent-type: text/plain\r\nconnection: close\r\n"
                + "content-length: " + (why.length() + 1) + "\r\n\r\n" + why + "\n";
        channel.writeAndFlush(Unpooled.copiedBuffer(response, StandardCharsets.US_ASCII))
                .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        var _ = client.later(EtcdConnection.REFUSED_MILLIS_MAX, client::close);
    }
}
