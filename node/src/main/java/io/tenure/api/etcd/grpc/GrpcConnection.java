package io.tenure.api.etcd.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.AbstractHttp2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2EventAdapter;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;
import io.tenure.api.etcd.connection.BadCallException;
import io.tenure.api.etcd.connection.EtcdConnection;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * One HTTP/2 connection, with a {@link GrpcCall} or a {@link JsonStream} for each stream. Netty responds to pings,
 * however often they come. Confined to the port's loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Netty closes the connection if a write fails, and timers throw nothing.
public final class GrpcConnection extends Http2ConnectionHandler {
    /** A further call gets an error. */
    static final int CALLS_MAX = 10_000;

    /** A client that reaches this number waits in silence, so it must stay above the limit on calls. */
    private static final int STREAMS_MAX = 2 * CALLS_MAX;

    /** Each of these frames can change the windows of all streams. */
    static final int SETTINGS_PER_READ_MAX = 32;

    /** How much a client may send on a stream whose call is paused. */
    static final int STREAM_WINDOW_BYTES = 1 << 20;

    /** Clients reset a stream for each call that they cancel, so Netty's own limit of 200 is far too low. */
    static final int RESETS_MAX = 50_000;

    /**
     * Larger headers can end the connection, because all of them must be decoded. So it is far above a call's limit.
     */
    private static final int DECODED_HEADERS_BYTES_MAX = 1 << 20;

    private static final int RESETS_WINDOW_SECONDS = 10;
    private static final int CONNECTION_WINDOW_BYTES = 4 << 20;

    /** With more bytes since the last flush, no stream is writable. */
    private static final int UNFLUSHED_BYTES_MAX = 1 << 20;

    /** How long a client has to confirm a GOAWAY, or to read one that reports an error. */
    private static final int GOAWAY_MILLIS_MAX = 1_000;

    private static final long GOAWAY_PING = 0x676f_6177_6179L;

    private final EtcdConnection client;
    private final Http2Connection.PropertyKey callKey;
    private final Runnable flushTask = this::flushNow;
    private final UnfinishedHeaders unfinishedHeaders = new UnfinishedHeaders();

    /** The calls that wait until the connection as a whole is writable, in their order. */
    private final Set<Http2Call> awaitingRoom = new LinkedHashSet<>();

    private final Queue<StreamOutput> gathering = new ArrayDeque<>(2);

    /** The calls whose next requests wait for a turn. The connection has one place in the queue of all clients. */
    private final Set<Http2Call> awaitingTurn = new LinkedHashSet<>();

    private ChannelHandlerContext context;
    private int settingsInRead;
    private boolean isTurnDue;
    private long unflushedBytes;
    private int inputBytes;
    private int countedHeadersBytes;
    private boolean isFlushDue;
    private boolean hasSentLastGoAway;

    private boolean hasSentFirstGoAway;

    /** Null until the node stops. */
    private String whyStopping;

    private GrpcConnection(
            Http2ConnectionDecoder decoder,
            Http2ConnectionEncoder encoder,
            Http2Settings settings,
            EtcdConnection client) {
        super(decoder, encoder, settings, /* decoupleCloseAndGoAway= */ true);
        this.client = client;
        callKey = connection().newKey();
        Frames frames = new Frames();
        decoder.frameListener(frames);
        connection().addListener(frames);
    }

    public static GrpcConnection create(EtcdConnection client) {
        return new Builder(client).create();
    }

    private static final class Builder extends AbstractHttp2ConnectionHandlerBuilder<GrpcConnection, Builder> {
        private final EtcdConnection client;

        Builder(EtcdConnection client) {
            this.client = client;
        }

        GrpcConnection create() {
            Http2Connection http2 = new DefaultHttp2Connection(true);
            // gRPC has no priorities, and Netty's default distributor spends time on them.
            http2.remote()
                    .flowController(
                            new DefaultHttp2RemoteFlowController(http2, new UniformStreamByteDistributor(http2)));
            // The connection's window refills at once, so that a paused stream does not stop the others.
            http2.local()
                    .flowController(new DefaultHttp2LocalFlowController(
                            http2, DefaultHttp2LocalFlowController.DEFAULT_WINDOW_UPDATE_RATIO, true));
            connection(http2);
            initialSettings(Http2Settings.defaultSettings()
                    .initialWindowSize(STREAM_WINDOW_BYTES)
                    .maxHeaderListSize(DECODED_HEADERS_BYTES_MAX)
                    .maxConcurrentStreams(STREAMS_MAX));
            decoderEnforceMaxRstFramesPerWindow(RESETS_MAX, RESETS_WINDOW_SECONDS);
            encoderEnforceMaxRstFramesPerWindow(RESETS_MAX, RESETS_WINDOW_SECONDS);
            gracefulShutdownTimeoutMillis(GOAWAY_MILLIS_MAX);
            return build();
        }

        @Override
        protected GrpcConnection build(
                Http2ConnectionDecoder decoder, Http2ConnectionEncoder encoder, Http2Settings settings) {
            return new GrpcConnection(decoder, encoder, settings, client);
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) throws Exception {
        context = ctx;
        super.handlerAdded(ctx);
        connection()
                .local()
                .flowController()
                .incrementWindowSize(connection().connectionStream(), CONNECTION_WINDOW_BYTES);
    }

    private final class Frames extends Http2EventAdapter {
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
            Http2Stream stream = connection().stream(id);
            // Netty's isTrailersReceived is also true after first headers that end their stream.
            if (stream.getProperty(callKey) == null && !stream.isHeadersSent()) {
                begin(stream, headers);
            }
            if (isLast) {
                onDataRead(ctx, id, Unpooled.EMPTY_BUFFER, 0, true);
            }
        }

        @Override
        public int onDataRead(ChannelHandlerContext ctx, int id, ByteBuf data, int padding, boolean isLast) {
            Http2Stream stream = connection().stream(id);
            Http2Call call = stream == null ? null : stream.getProperty(callKey);
            return padding + (call == null ? data.readableBytes() : call.onData(data, isLast));
        }

        @Override
        public void onSettingsRead(ChannelHandlerContext ctx, Http2Settings settings) throws Http2Exception {
            if (++settingsInRead > SETTINGS_PER_READ_MAX) {
                throw Http2Exception.connectionError(
                        Http2Error.ENHANCE_YOUR_CALM, "the client has sent too many SETTINGS frames at once");
            }
        }

        @Override
        public void onPingAckRead(ChannelHandlerContext ctx, long data) {
            if (hasSentFirstGoAway && data == GOAWAY_PING) {
                sendLastGoAway();
            }
        }

        @Override
        public void onStreamClosed(Http2Stream stream) {
            Http2Call call = stream.getProperty(callKey);
            if (call != null) {
                call.onStreamClosed();
            }
            if (hasSentLastGoAway) {
                flushSoon();
            }
        }
    }

    private void begin(Http2Stream stream, Http2Headers headers) {
        StreamOutput frames = new StreamOutput(this, context, stream);
        if (!GrpcHeaders.isMeantAsGrpc(headers)) {
            JsonStream json = new JsonStream(this, stream, frames);
            stream.setProperty(callKey, json);
            json.begin(headers);
            return;
        }
        Http2Headers refusal = GrpcHeaders.refusalOfOtherProtocol(headers);
        if (refusal != null) {
            frames.end(refusal);
            return;
        }
        GrpcOutput output = new GrpcOutput(this, frames);
        try {
            GrpcCall call = new GrpcCall(this, stream, headers, output);
            stream.setProperty(callKey, call);
            call.begin();
        } catch (BadCallException e) {
            client.countRefusal();
            output.end(e.code(), e.getMessage());
        }
    }

    /** Refuses a new call if the port has too many connections, or this connection too many calls. */
    void requireCapacity() throws BadCallException {
        client.requireAdmission();
        if (connection().numActiveStreams() > CALLS_MAX) {
            throw BadCallException.noMemory();
        }
    }

    EtcdConnection client() {
        return client;
    }

    /** Lets the client send this many more bytes on a stream. */
    void consume(Http2Stream stream, int bytes) {
        try {
            connection().local().flowController().consumeBytes(stream, bytes);
            flushSoon();
        } catch (Http2Exception e) {
            onError(context, false, e);
        }
    }

    /** Returns whether the connection is writable. If not, the call is offered room once it is. */
    boolean hasRoomFor(Http2Call call) {
        boolean hasRoom = hasRoom();
        if (!hasRoom) {
            awaitingRoom.add(call);
        }
        return hasRoom;
    }

    /**
     * Netty's own answer counts the bytes of streams that wait for their windows, so one watch that is not read would
     * stop all others.
     */
    private boolean hasRoom() {
        return unflushedBytes < UNFLUSHED_BYTES_MAX
                && context.channel().isWritable()
                && connection()
                                .remote()
                                .flowController()
                                .windowSize(connection().connectionStream())
                        > 0;
    }

    void offerRoomSoon(Http2Call call) {
        awaitingRoom.add(call);
        flushSoon();
    }

    void giveTurnSoon(Http2Call call) {
        awaitingTurn.add(call);
        askForTurn();
    }

    private void askForTurn() {
        if (!isTurnDue && !awaitingTurn.isEmpty()) {
            isTurnDue = true;
            client.turns().runLater(this::takeTurn);
        }
    }

    private void takeTurn() {
        try {
            for (int left = awaitingTurn.size(); left > 0 && !awaitingTurn.isEmpty(); left--) {
                Http2Call call = awaitingTurn.iterator().next();
                awaitingTurn.remove(call);
                call.takeTurn();
                if (client.turns().isSliceOver()) {
                    break;
                }
            }
        } finally {
            isTurnDue = false;
            askForTurn();
        }
    }

    void forget(Http2Call call) {
        if (!awaitingTurn.isEmpty()) {
            awaitingTurn.remove(call);
        }
        if (!awaitingRoom.isEmpty()) {
            awaitingRoom.remove(call);
        }
    }

    void onQueued(long bytes) {
        unflushedBytes += bytes;
        client.memory().add(bytes);
        flushSoon();
    }

    void writeBeforeFlush(StreamOutput stream) {
        gathering.add(stream);
    }

    /** All responses of one pass of the loop share a system call. */
    void flushSoon() {
        if (!isFlushDue) {
            isFlushDue = true;
            context.executor().execute(flushTask);
        }
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        while (!gathering.isEmpty()) {
            gathering.remove().writeGathered();
        }
        super.flush(ctx);
    }

    private void flushNow() {
        isFlushDue = false;
        unflushedBytes = 0;
        flush(context);
        for (int left = awaitingRoom.size(); left > 0 && !awaitingRoom.isEmpty() && hasRoom(); left--) {
            Http2Call call = awaitingRoom.iterator().next();
            awaitingRoom.remove(call);
            call.offerRoom();
        }
        if (hasSentLastGoAway
                && connection().numActiveStreams() == 0
                && context.channel().isActive()) {
            context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) throws Exception {
        unfinishedHeaders.scan((ByteBuf) message);
        super.channelRead(ctx, message);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) throws Exception {
        super.channelReadComplete(ctx);
        settingsInRead = 0;
        // Half a frame keeps the whole buffer into which it was read.
        int capacity = internalBuffer().capacity();
        client.memory().add(capacity - inputBytes);
        inputBytes = capacity;
        countUnfinishedHeaders();
        flushIfAwaited();
    }

    private void countUnfinishedHeaders() {
        int growth = unfinishedHeaders.bytes() - countedHeadersBytes;
        if (growth < 0) {
            client.memory().add(growth);
        } else if (growth > 0 && !client.memory().tryHold(growth)) {
            client.logClosing("there is no memory for the headers that it is sending");
            client.close();
            return;
        }
        countedHeadersBytes += growth;
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) throws Exception {
        super.channelWritabilityChanged(ctx);
        flushIfAwaited();
    }

    private void flushIfAwaited() {
        if (!awaitingRoom.isEmpty() && hasRoom()) {
            flushSoon();
        }
    }

    /** Like {@link #sendAway}, but it also ends the calls that could wait forever. */
    public void stop(String why) {
        whyStopping = why;
        sendAway(why);
        endUnboundedCalls();
    }

    /**
     * Sends the client elsewhere, and closes the connection once its calls have their responses. As RFC 9113, 6.8,
     * advises, calls that are already on their way are still served, until the client has confirmed a ping.
     */
    void sendAway(String why) {
        if (hasSentFirstGoAway) {
            return;
        }
        hasSentFirstGoAway = true;
        ByteBuf debugData = Unpooled.copiedBuffer(why, StandardCharsets.UTF_8);
        goAway(context, Integer.MAX_VALUE, Http2Error.NO_ERROR.code(), debugData, context.newPromise());
        encoder().writePing(context, false, GOAWAY_PING, context.newPromise());
        flushSoon();
        context.executor().schedule(this::sendLastGoAway, GOAWAY_MILLIS_MAX, TimeUnit.MILLISECONDS);
    }

    private void sendLastGoAway() {
        if (hasSentLastGoAway || !context.channel().isActive()) {
            return;
        }
        hasSentLastGoAway = true;
        int lastId = connection().remote().lastStreamCreated();
        goAway(context, lastId, Http2Error.NO_ERROR.code(), Unpooled.EMPTY_BUFFER, context.newPromise());
        endUnboundedCalls();
        flushSoon();
    }

    private void endUnboundedCalls() {
        if (hasSentLastGoAway && whyStopping != null) {
            calls().forEach(call -> call.endIfUnbounded(whyStopping));
        }
    }

    private List<Http2Call> calls() {
        List<Http2Call> calls = new ArrayList<>();
        try {
            connection().forEachActiveStream(stream -> {
                Http2Call call = stream.getProperty(callKey);
                return call == null || calls.add(call);
            });
        } catch (Http2Exception e) {
            throw new IllegalStateException("only the visitor could have thrown this", e);
        }
        return calls;
    }

    /** The last responses of a node that stops may be waiting for their flush. */
    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) throws Exception {
        if (hasSentFirstGoAway) {
            flush(ctx);
        }
        super.close(ctx, promise);
    }

    @Override
    protected void onConnectionError(
            ChannelHandlerContext ctx, boolean isOutbound, Throwable cause, Http2Exception violation) {
        if (ctx.channel().isActive() && !(cause instanceof IOException)) {
            client.logClosing(violation == null ? cause.toString() : violation.getMessage());
        }
        super.onConnectionError(ctx, isOutbound, cause, violation);
    }
}
