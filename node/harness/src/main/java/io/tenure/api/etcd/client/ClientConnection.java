package io.tenure.api.etcd.client;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2EventAdapter;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;
import io.netty.util.AsciiString;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import io.tenure.api.etcd.client.GrpcException.Code;
import io.tenure.protocol.Channels;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.tls.Dialer;
import java.util.ArrayList;
import java.util.List;

/** One HTTP/2 connection of a {@link GrpcClient}. Confined to its event loop. */
@SuppressWarnings(
        "FutureReturnValueIgnored") // A failed write closes its stream or the connection, which ends the call.
final class ClientConnection extends Http2EventAdapter {
    private static final int CONNECT_MILLIS_MAX = 10_000;
    private static final int STREAM_WINDOW_BYTES = 1 << 20;

    /** It is so large that streams which are not read leave room for the others. */
    private static final int CONNECTION_WINDOW_BYTES = 1 << 30;

    private static final AsciiString POST = AsciiString.cached("POST");
    private static final AsciiString CONTENT_TYPE = AsciiString.cached("content-type");
    private static final AsciiString GRPC = AsciiString.cached("application/grpc");
    private static final AsciiString TE = AsciiString.cached("te");
    private static final AsciiString TRAILERS = AsciiString.cached("trailers");
    private static final AsciiString TIMEOUT = AsciiString.cached("grpc-timeout");

    private final Http2Connection http2 = new DefaultHttp2Connection(false);
    private final IntObjectMap<GrpcStream<?, ?>> streams = new IntObjectHashMap<>();
    private final Http2ConnectionHandler handler;
    private final AsciiString scheme;
    private final AsciiString authority;
    private final Channel channel;

    /** The writes that wait for the server's first SETTINGS frame. It is null afterwards. */
    private List<Runnable> waiting = new ArrayList<>();

    private ChannelHandlerContext context;
    private int nextStreamId = 1;
    private boolean isFlushDue;
    private String whyClosed = "the connection has closed";

    ClientConnection(Channels channels, HostPort address) {
        scheme = AsciiString.of(channels.dialer().equals(Dialer.PLAINTEXT) ? "http" : "https");
        authority = AsciiString.of(address.toString());
        http2.remote()
                .flowController(new DefaultHttp2RemoteFlowController(http2, new UniformStreamByteDistributor(http2)));
        handler = new Http2ConnectionHandlerBuilder()
                .connection(http2)
                .frameListener(this)
                .initialSettings(new Http2Settings().pushEnabled(false).initialWindowSize(STREAM_WINDOW_BYTES))
                .encoderEnforceMaxConcurrentStreams(true)
                // Both sides reset a call that the server ends early. With a connection of our own, Netty applies its
                // limits for servers, and would close after 200 resets in either direction.
                .decoderEnforceMaxRstFramesPerWindow(0, 0)
                .encoderEnforceMaxRstFramesPerWindow(0, 0)
                .gracefulShutdownTimeoutMillis(0)
                .build();
        http2.addListener(this);
        ChannelFuture connecting = channels.connect(
                address.resolve(),
                CONNECT_MILLIS_MAX,
                socket -> socket.pipeline().addLast(handler, new Failures()));
        channel = connecting.channel();
        connecting.addListener(done -> {
            whyClosed = done.isSuccess() ? whyClosed : done.cause().toString();
            // A separate task also reaches the call that has caused this attempt.
            channel.closeFuture().addListener(closed -> channels.loop().execute(this::onClosed));
        });
    }

    private final class Failures extends ChannelInboundHandlerAdapter {
        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            whyClosed = cause.toString();
            close();
        }
    }

    boolean acceptsCalls() {
        return channel.isOpen() && !http2.goAwayReceived() && nextStreamId > 0;
    }

    /** Sends the headers of a call, and returns the ID of its stream. */
    int start(GrpcStream<?, ?> stream, AsciiString path, CallOptions options) {
        int id = nextStreamId;
        nextStreamId += 2;
        streams.put(id, stream);
        Http2Headers headers = new DefaultHttp2Headers(false)
                .method(POST)
                .scheme(scheme)
                .path(path)
                .authority(authority)
                .add(CONTENT_TYPE, GRPC)
                .add(TE, TRAILERS);
        if (!options.timeout().isZero()) {
            headers.add(TIMEOUT, Math.max(1, options.timeout().toMillis()) + "m");
        }
        options.metadata().forEach(headers::set);
        write(() -> {
            if (streams.containsKey(id)) {
                handler.encoder().writeHeaders(context, id, headers, 0, false, context.newPromise());
            }
        });
        return id;
    }

    ByteBuf newBuffer(int bytes) {
        return channel.alloc().buffer(bytes);
    }

    void send(int id, ByteBuf data, boolean isLast) {
        write(() -> {
            if (streams.containsKey(id)) {
                handler.encoder().writeData(context, id, data, 0, isLast, context.newPromise());
            } else {
                data.release();
            }
        });
    }

    /** Forgets a call that has ended, and resets its stream if that is still open. */
    void forget(int id, boolean hasServerEnded) {
        streams.remove(id);
        Http2Stream stream = http2.stream(id);
        boolean isOpen = stream == null
                ? !http2.streamMayHaveExisted(id)
                : !hasServerEnded || stream.state().localSideOpen();
        if (waiting == null && isOpen && channel.isActive()) {
            write(() -> handler.encoder().writeRstStream(context, id, Http2Error.CANCEL.code(), context.newPromise()));
        }
    }

    /** Lets the server send this many more bytes on a stream. */
    void consume(int id, int bytes) {
        write(() -> {
            try {
                http2.local().flowController().consumeBytes(http2.stream(id), bytes);
            } catch (Http2Exception e) {
                handler.onError(context, false, e);
            }
        });
    }

    boolean hasSent(int id) {
        return http2.streamMayHaveExisted(id)
                && !(http2.goAwayReceived() && id > http2.local().lastStreamKnownByPeer());
    }

    /** All writes of one pass of the event loop share a flush. */
    private void write(Runnable write) {
        if (waiting != null) {
            waiting.add(write);
            return;
        }
        write.run();
        if (!isFlushDue) {
            isFlushDue = true;
            channel.eventLoop().execute(() -> {
                isFlushDue = false;
                channel.flush();
            });
        }
    }

    @Override
    public void onSettingsRead(ChannelHandlerContext ctx, Http2Settings settings) throws Http2Exception {
        if (waiting != null) {
            context = ctx;
            http2.local().flowController().incrementWindowSize(http2.connectionStream(), CONNECTION_WINDOW_BYTES);
            runWaiting();
        }
    }

    private void runWaiting() {
        List<Runnable> writes = waiting;
        waiting = null;
        writes.forEach(Runnable::run);
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext ctx,
            int id,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean isExclusive,
            int padding,
            boolean isLast) {
        GrpcStream<?, ?> stream = streams.get(id);
        if (stream != null && isLast) {
            stream.onTrailers(headers);
        }
    }

    @Override
    public int onDataRead(ChannelHandlerContext ctx, int id, ByteBuf data, int padding, boolean isLast) {
        GrpcStream<?, ?> stream = streams.get(id);
        return padding + (stream == null ? data.readableBytes() : stream.onData(data));
    }

    @Override
    public void onRstStreamRead(ChannelHandlerContext ctx, int id, long errorCode) {
        Http2Error error = Http2Error.valueOf(errorCode);
        boolean isRefused = error == Http2Error.REFUSED_STREAM;
        Code code = isRefused ? Code.UNAVAILABLE : error == Http2Error.CANCEL ? Code.CANCELED : Code.INTERNAL;
        fail(id, new GrpcException(code, "the server has reset the stream: " + error, !isRefused));
    }

    @Override
    public void onStreamClosed(Http2Stream stream) {
        if (streams.containsKey(stream.id())) {
            failAsClosed(stream.id());
        }
    }

    @Override
    public void onGoAwayReceived(int lastStreamId, long errorCode, ByteBuf debugData) {
        whyClosed = "the server has sent GOAWAY: " + Http2Error.valueOf(errorCode);
    }

    private void onClosed() {
        List.copyOf(streams.keySet()).forEach(this::failAsClosed);
        if (waiting != null) {
            runWaiting(); // No call is left, so this only releases their buffers.
        }
    }

    private void failAsClosed(int id) {
        fail(id, new GrpcException(Code.UNAVAILABLE, whyClosed, hasSent(id)));
    }

    private void fail(int id, GrpcException cause) {
        GrpcStream<?, ?> stream = streams.remove(id);
        if (stream != null) {
            stream.onEnd(cause);
        }
    }

    void close() {
        channel.close().addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
    }
}
