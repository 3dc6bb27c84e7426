package io.tenure.api.http;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.tenure.api.http.connection.ConnectionMemory;
import io.tenure.api.http.connection.HttpException;
import io.tenure.api.http.connection.Quotas;
import io.tenure.api.http.connection.Request;
import io.tenure.api.http.connection.RequestReader;
import io.tenure.api.http.connection.Response;
import io.tenure.api.http.connection.ResponseWriter;
import io.tenure.api.http.route.Authenticator;
import io.tenure.api.http.route.Client;
import io.tenure.api.http.route.NodeCalls;
import io.tenure.api.http.route.NodeView;
import io.tenure.api.http.route.Route;
import io.tenure.api.http.route.Routes;
import io.tenure.security.Caller;
import io.tenure.stage.HeapBytes;
import io.tenure.transport.ChannelSecurity;
import io.tenure.transport.ConnectionMeter;
import io.tenure.transport.Network;
import io.tenure.transport.RateLimitedLog;
import io.tenure.transport.http.BadHttpException;
import io.tenure.transport.http.HttpInput;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the requests of one connection, one at a time. The next request is not read before the last response has been
 * sent, so a pipeline of any depth waits in the socket. Everything but the head of a request and health checks runs in
 * the turns of the HTTP thread. Confined to that thread.
 */
final class HttpConnection extends SimpleChannelInboundHandler<ByteBuf> {
    private static final Logger LOGGER = LoggerFactory.getLogger(HttpConnection.class);

    /** After the last response, the connection is closed when the client has been silent for this long. */
    private static final int LINGER_SECONDS = 2;

    /** What the connections of a port share. */
    record Port(
            Network network,
            NodeView observed,
            Routes routes,
            Quotas quotas,
            ConnectionLimit limit,
            RateLimitedLog sparseLog,
            int bodyBytesMax) {}

    private enum State {
        READING_HEAD,
        READING_BODY,
        /** The connection waits for a time slice, for memory, for the node, or for the client to read. */
        WAITING,
        /** No further request is served, and input is discarded. */
        ENDING
    }

    private final Port port;
    private final SocketChannel channel;
    private final ConnectionMemory memory;
    private final ResponseWriter writer;
    private final ConnectionMeter meter;
    private final Authenticator authenticator;
    private final HttpInput input = RequestReader.newInput();
    private State state = State.READING_HEAD;

    /** Null between requests. */
    private RequestReader reader;

    /** The caller of the current request, once the request has been admitted. */
    private Caller caller;

    private boolean isLargeUpload;
    private boolean isRevoked;
    private boolean hasInputEnded;
    /** Whether a complete request that changes nothing waits for its response. */
    private boolean isServingRead;
    /** Ends that request, if the input has ended. Otherwise, it is null. */
    private ScheduledFuture<?> readTimeout;

    HttpConnection(Port port, SocketChannel channel, ConnectionMeter meter) {
        this.meter = meter;
        this.port = port;
        this.channel = channel;
        Network network = port.network();
        memory = new ConnectionMemory(network, network.memory().open(channel, "HTTP"));
        writer = new ResponseWriter(channel, memory);
        authenticator = new Authenticator(port.observed(), channel, this::onRevoked);
        caller = authenticator.connection();
        channel.closeFuture().addListener(closed -> {
            discardInput();
            memory.close();
        });
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        meter.countFor(caller);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, ByteBuf bytes) {
        if (state == State.ENDING || memory.isClosed()) {
            return;
        }
        memory.onProgress(bytes.readableBytes());
        input.append(bytes);
        onInput();
    }

    private void onInput() {
        if (state == State.READING_BODY) {
            state = State.WAITING;
            port.network().turns().run(() -> run(this::readBody));
        }
        run(state == State.READING_HEAD ? this::readHead : () -> {});
    }

    /** Runs a step, then counts the memory and pauses or resumes reading. */
    private void run(Runnable step) {
        if (state == State.ENDING || memory.isClosed()) {
            return;
        }
        try {
            step.run();
        } catch (HttpException e) {
            refuse(e.response());
        } catch (BadHttpException e) {
            refuse(Response.error(e.status(), e.getMessage()));
        } catch (RuntimeException | Error e) {
            fail(e);
        }
        channel.config().setAutoRead(!hasInputEnded && (state != State.WAITING || input.waitingBytes() == 0));
        memory.holdRequest(input.heldBytes() + (reader == null ? 0 : HeapBytes.ofArray(reader.heldBytes())));
    }

    private void readHead() {
        state = State.READING_HEAD;
        if (reader == null && input.waitingBytes() > 0) {
            reader = new RequestReader(input, port.bodyBytesMax(), head -> Route.of(head) == Route.KEY);
            isLargeUpload = false;
        }
        if (reader == null || !reader.readHead()) {
            awaitInput();
        } else if (authenticator.isSecured()) {
            authenticate();
        } else {
            admit();
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // A failure becomes an error response.
    private void authenticate() {
        state = State.WAITING;
        port.limit().onBusy(channel);
        CompletableFuture.completedFuture(reader.request())
                .thenCompose(head -> authenticator.admit(head, reader.authorizations()))
                .whenComplete((admitted, thrown) -> run(() -> {
                    if (thrown != null) {
                        meter.countFor(authenticator.lastCaller());
                        count(reader.request());
                        deny(HttpException.responseTo(thrown));
                    } else if (authenticator.isStranger() && !reader.isComplete()) {
                        throw HttpException.badRequest("a request without an identity must not have a body");
                    } else {
                        caller = admitted;
                        meter.countFor(caller);
                        port.limit().onIdle(channel);
                        admit();
                    }
                }));
    }

    /** Sends a denial. The body is never read, so the connection stays open only if there is none. */
    private void deny(Response response) {
        Request request = reader.request();
        boolean isKnown = !response.status().equals(HttpResponseStatus.UNAUTHORIZED);
        send(
                response,
                input.isHeadMethod(),
                request.isHttp10(),
                isKnown && reader.isComplete() && mayKeepAlive(request));
    }

    /**
     * Returns whether the connection may stay open after this request. An unauthenticated connection is closed after a
     * few seconds, which could fail its next health check. So it gets only one response.
     */
    private boolean mayKeepAlive(Request request) {
        return request.keepsAlive()
                && !authenticator.isStranger()
                && port.limit().admit(channel)
                && ChannelSecurity.of(channel).hasMemory();
    }

    /**
     * Ends the connection because its token or user was revoked. A request that is being served still gets its
     * response, and an event stream ends with its next event.
     */
    private void onRevoked() {
        isRevoked = true;
        if (state == State.READING_HEAD || state == State.READING_BODY) {
            close();
        }
    }

    private void count(Request request) {
        if (meter.onRequests(1)) {
            Route.of(request).sample(request, meter);
        }
        // Patroni and APISIX begin with /version.
        if (request.path().startsWith("/v3/") || request.path().equals("/version")) {
            port.sparseLog()
                    .warn(
                            "HTTP connection {} asks for a path of etcd; {}",
                            channel.remoteAddress(),
                            port.network().loads().adviceForEtcdClients());
        }
    }

    private void admit() {
        count(reader.request());
        boolean isForOperators = Route.of(reader.request()).isForOperators();
        Optional<String> noMemory =
                isForOperators ? Optional.empty() : ChannelSecurity.of(channel).refusal();
        if (!port.limit().admit(channel) && !isForOperators) {
            refuse(Routes.portIsFull(reader.request(), port.limit().connectionsMax()));
        } else if (noMemory.isPresent()) {
            refuse(Routes.unavailable(reader.request(), "not done: " + noMemory.get()));
        } else if (!awaitsUploadQuota(this::beginBody)) {
            beginBody();
        }
    }

    private void beginBody() {
        if (reader.expectsContinue()) {
            channel.writeAndFlush(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE))
                    .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        }
        readBody();
    }

    private void readBody() {
        state = State.READING_BODY;
        if (reader.readBody()) {
            onRequest();
        } else if (!awaitsUploadQuota(this::readBody)) {
            awaitInput();
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // A failure becomes an error response.
    private boolean awaitsUploadQuota(Runnable next) {
        long bytes = reader.expectedBodyBytes();
        if (isLargeUpload || bytes <= Quotas.SMALL_BYTES_MAX) {
            return false;
        }
        isLargeUpload = true;
        state = State.WAITING;
        memory.reserve(port.quotas().uploads(), HeapBytes.ofArray(bytes)).whenComplete((reservation, thrown) -> {
            if (thrown == null) {
                memory.beginTransfer(reservation);
            }
            run(thrown == null ? next : () -> refuse(HttpException.responseTo(thrown)));
        });
        return true;
    }

    private void awaitInput() {
        if (!hasInputEnded) {
            return;
        }
        if (input.hasBegunHead() || input.isAmidBody()) {
            throw HttpException.badRequest("not done: the connection ended in the middle of a request");
        }
        close();
    }

    /** A client that has gone looks like one that has only closed its sending side, so its read gets a time limit. */
    private void limitRead() {
        if (isServingRead && hasInputEnded && readTimeout == null) {
            String why = "not done: stopped " + Routes.TIMEOUT_MILLIS
                    + " ms after the client closed its side of the connection; keep it open until the response arrives";
            readTimeout = channel.eventLoop()
                    .schedule(
                            () -> run(() -> refuse(Routes.unavailable(reader.request(), why))),
                            Routes.TIMEOUT_MILLIS,
                            TimeUnit.MILLISECONDS);
        }
    }

    private void endRequest() {
        reader = null;
        input.dropHead();
        isServingRead = false;
        if (readTimeout != null) {
            readTimeout.cancel(false);
            readTimeout = null;
        }
    }

    private void onRequest() {
        meter.onRequests(0); // Counts the body.
        isServingRead = !reader.request().isWrite();
        limitRead();
        state = State.WAITING;
        port.limit().onBusy(channel);
        if (isLargeUpload) {
            memory.onUploaded(port.quotas().uploads(), HeapBytes.ofArray(reader.expectedBodyBytes()));
        }
        if (Route.of(reader.request()).isHealthCheck()) {
            answer();
        } else {
            port.network().turns().run(() -> run(this::answer));
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // Whatever is thrown is answered, or closes the connection.
    private void answer() {
        Request request = reader.request();
        boolean isHead = request.method().equals(HttpMethod.HEAD);
        boolean isHttp10 = request.isHttp10();
        boolean keepsAlive = mayKeepAlive(request);
        Client client =
                new Client(channel, memory, new NodeCalls(port.network(), port.quotas(), memory, caller), writer);
        CompletableFuture.completedFuture(request)
                .thenCompose(whole -> port.routes().answer(whole, client))
                .whenComplete((response, thrown) -> run(() -> {
                    if (thrown == null && response == null) {
                        discardInput(); // The connection now belongs to an event stream.
                    } else {
                        send(
                                thrown == null ? response : HttpException.responseTo(thrown),
                                isHead,
                                isHttp10,
                                keepsAlive);
                    }
                }));
    }

    /** Answers a request that was not read to its end. What follows it is never taken for a request. */
    private void refuse(Response response) {
        if (response.status().equals(HttpResponseStatus.HTTP_VERSION_NOT_SUPPORTED)) {
            // A client of HTTP/2 shows no response in HTTP/1.1.
            port.sparseLog()
                    .warn(
                            "closed HTTP connection {}: it does not use HTTP/1.1; {}",
                            channel.remoteAddress(),
                            port.network().loads().adviceForEtcdClients());
        }
        send(response, input.isHeadMethod(), false, false);
    }

    private void send(Response response, boolean isHead, boolean isHttp10, boolean mayKeepAlive) {
        if (response.isRefusal()) {
            meter.onRefusal();
        }
        HttpResponse head = response.head();
        boolean keepsAlive = mayKeepAlive && !isRevoked;
        endRequest();
        if (!keepsAlive) {
            head.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
            discardInput();
        } else if (isHttp10) {
            head.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.KEEP_ALIVE);
        }
        memory.holdRequest(input.heldBytes());
        port.limit().onIdle(channel);
        writer.send(head, isHead ? ByteString.EMPTY : response.body(), keepsAlive ? this::next : this::linger);
    }

    private void next() {
        if (input.waitingBytes() > 0) {
            port.network().turns().runLater(() -> run(this::readHead));
        } else {
            run(this::readHead);
        }
    }

    /**
     * Waits for the client to close first, because closing a socket with unread input resets it, and the client could
     * lose the response.
     */
    private void linger() {
        if (hasInputEnded) {
            close();
            return;
        }
        ChannelSecurity.of(channel).beforeOutputShutdown();
        channel.shutdownOutput().addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        channel.pipeline().addFirst(new IdleStateHandler(LINGER_SECONDS, 0, 0));
    }

    private void discardInput() {
        state = State.ENDING;
        input.clear();
        endRequest();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            // A client may close its side after the last request and still expect all responses.
            hasInputEnded = true;
            limitRead();
            onInput();
        }
        if (event instanceof IdleStateEvent || (hasInputEnded && channel.isOutputShutdown())) {
            close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        fail(cause);
    }

    private void fail(Throwable cause) {
        if (cause instanceof IOException) {
            LOGGER.debug("HTTP connection from {} failed: {}", channel.remoteAddress(), cause.toString());
        } else {
            port.sparseLog().warn("closed an HTTP connection from {}", channel.remoteAddress(), cause);
        }
        close();
    }

    private void close() {
        channel.close().addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
    }
}
