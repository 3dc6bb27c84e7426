package io.tenure.api.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.proto.DeleteRangeRequest;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.security.Caller;
import io.tenure.transport.ChannelSecurity;
import io.tenure.transport.ConnectionMeter;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * What a connection has whatever its protocol is: a caller, memory, and a place among the port's connections. Its first
 * bytes choose the protocol. Confined to the port's loop.
 */
final class EtcdConnection extends ChannelInboundHandlerAdapter {
    private static final int FIRST_BYTES_MILLIS_MAX = 10_000;

    /** How long a connection stays open to be told that it is refused. */
    private static final int REFUSED_MILLIS_MAX = 1_000;

    /** HTTP/2's preface begins with "PRI ". */
    private static final int HTTP2_START = 0x5052_4920;

    private static final byte TLS_HANDSHAKE = 0x16;

    private final EtcdPort.Shared port;
    private final Channel channel;
    private final ConnectionMeter meter;
    private final ConnectionMemory memory;
    private final Caller caller;
    private final ConnectionLogin login;
    private boolean isAdmitted;
    private boolean isStopping;

    /** Null unless the client speaks gRPC. */
    private GrpcConnection grpc;

    /** Null unless the client speaks JSON. */
    private JsonConnection json;

    EtcdConnection(EtcdPort.Shared port, Channel channel, ConnectionMeter meter) {
        this.port = port;
        this.channel = channel;
        this.meter = meter;
        InetSocketAddress remote = (InetSocketAddress) channel.remoteAddress();
        caller = new Caller(
                Caller.Port.ETCD,
                remote.getHostString() + ":" + remote.getPort(),
                ChannelSecurity.of(channel).identity());
        login = new ConnectionLogin(channel, meter, caller, this::stop);
        memory = new ConnectionMemory(port.network().memory(), channel, login::isStranger);
    }

    void start() {
        channel.pipeline().addLast(meter, new FirstBytes(), this);
        meter.countFor(caller);
        if (!tryAdmit()) {
            port.log().warn("refused etcd connection {}: {}", caller.address(), whyRefused());
            later(REFUSED_MILLIS_MAX, () -> {
                if (!tryAdmit()) {
                    close();
                }
            });
        }
        later(FIRST_BYTES_MILLIS_MAX, () -> {
            if (grpc == null && json == null) {
                close();
            }
        });
    }

    private void later(int delayMillis, Runnable task) {
        Future<?> timer = channel.eventLoop().schedule(task, delayMillis, TimeUnit.MILLISECONDS);
        channel.closeFuture().addListener(closed -> timer.cancel(false));
    }

    private final class FirstBytes extends ByteToMessageDecoder {
        private boolean isRefused;

        @Override
        protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
            if (in.readableBytes() < Integer.BYTES) {
                return;
            }
            if (!isRefused && in.getInt(in.readerIndex()) == HTTP2_START) {
                ChannelSecurity.of(channel).allowIdling();
                if (port.service().divertsClients()) {
                    ctx.pipeline().addBefore(ctx.name(), null, new LateGreeting());
                }
                grpc = GrpcConnection.create(port, EtcdConnection.this);
                ctx.pipeline().replace(this, null, grpc);
                return;
            }
            byte first = in.getByte(in.readerIndex());
            if (!isRefused && first >= 'A' && first <= 'Z') {
                json = new JsonConnection(port, EtcdConnection.this, channel);
                ctx.pipeline().replace(this, null, json);
                return;
            }
            if (!isRefused) {
                isRefused = true;
                refuseProtocol(first == TLS_HANDSHAKE);
            }
            in.skipBytes(in.readableBytes());
        }
    }

    /** The socket stays open for a moment, because closing it with unread input could discard the response. */
    private void refuseProtocol(boolean isTls) {
        String why = isTls
                ? "the client uses TLS, but this port does not; give it an http:// endpoint"
                : "this is the etcd port of Tenure, which serves only version 3 of etcd's API, as gRPC or JSON";
        logClosing(why);
        String response = "HTTP/1.1 505 HTTP Version Not Supported\r\ncontent-type: text/plain\r\nconnection: close\r\n"
                + "content-length: " + (why.length() + 1) + "\r\n\r\n" + why + "\n";
        channel.writeAndFlush(Unpooled.copiedBuffer(response, StandardCharsets.US_ASCII))
                .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        later(REFUSED_MILLIS_MAX, this::close);
    }

    /** A connection beyond the limit moves up if another has closed meanwhile. */
    boolean tryAdmit() {
        isAdmitted = isAdmitted || port.places().tryTake(channel);
        return isAdmitted;
    }

    void requireAdmission() throws BadCallException {
        if (!tryAdmit()) {
            throw new BadCallException(StatusCode.RESOURCE_EXHAUSTED, "etcdserver: " + whyRefused());
        }
    }

    private String whyRefused() {
        return "too many connections: this node's etcd port accepts "
                + port.places().countMax() + ", because of limits.connectionsMax or the size of its heap,"
                + " and one address gets nine tenths of them";
    }

    Caller caller() {
        return caller;
    }

    ConnectionLogin login() {
        return login;
    }

    ConnectionMemory memory() {
        return memory;
    }

    /** Counts a request for {@code kv clients}. */
    void count(EtcdMethod method, Message request) {
        if (meter.onRequests(1)) {
            meter.sample(method.name(), keyOf(request));
        }
    }

    private static ByteString keyOf(Message request) {
        if (request instanceof RangeRequest range) {
            return range.getKey();
        }
        if (request instanceof PutRequest put) {
            return put.getKey();
        }
        if (request instanceof TxnRequest txn && txn.getCompareCount() > 0) {
            return txn.getCompare(0).getKey();
        }
        return request instanceof DeleteRangeRequest delete ? delete.getKey() : null;
    }

    void countRefusal() {
        meter.onRefusal();
    }

    /** Closes the connection once its calls in flight have their responses. */
    void stop() {
        if (isStopping) {
            return;
        }
        isStopping = true;
        if (grpc != null) {
            grpc.stop("etcdserver: server stopped");
        } else if (json != null) {
            json.stop();
        } else {
            close();
        }
    }

    void logClosing(String why) {
        port.log().warn("closed etcd connection {}: {}", caller.address(), why);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (!(cause instanceof IOException)) {
            port.log().warn("closed etcd connection {}", caller.address(), cause);
        }
        close();
    }

    private void close() {
        channel.close().addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
    }
}
