package io.tenure.api.etcd.client;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import io.tenure.api.etcd.client.GrpcException.Code;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** One call, with requests of type Q and responses of type R. Any thread may use it. Closing it cancels the call. */
public final class GrpcStream<Q extends MessageLite, R> implements AutoCloseable {
    private static final int PREFIX_BYTES = 5;
    private static final AsciiString STATUS = AsciiString.cached("grpc-status");
    private static final Code[] CODES = Code.values();

    private final GrpcClient client;
    private final Rpc<Q, R> rpc;
    private final CallOptions options;
    private final CompletableFuture<R> ended = new CompletableFuture<>();

    /** Null for a unary call. */
    private final Consumer<R> onResponse;

    /** The responses for {@link #next}, and then an empty item for the end. It is null if a callback gets them. */
    private final BlockingQueue<Optional<R>> unread;

    // Only the event loop uses the other fields.
    private ClientConnection connection;
    private int id;
    private Future<?> deadline;
    private ByteBuf partial;
    private R last;
    private boolean isPaused;
    private int unconsumedBytes;

    GrpcStream(GrpcClient client, Rpc<Q, R> rpc, CallOptions options, Consumer<R> onResponse) {
        this.client = client;
        this.rpc = rpc;
        this.options = options;
        this.onResponse = onResponse;
        unread = null;
    }

    GrpcStream(GrpcClient client, Rpc<Q, R> rpc, CallOptions options) {
        this.client = client;
        this.rpc = rpc;
        this.options = options;
        BlockingQueue<Optional<R>> queue = new LinkedBlockingQueue<>();
        unread = queue;
        onResponse = response -> queue.add(Optional.of(response));
    }

    void start(ClientConnection on) {
        connection = on;
        id = on.start(this, rpc.path(), options);
        if (!options.timeout().isZero()) {
            deadline = client.loop()
                    .schedule(
                            () -> abort(Code.DEADLINE_EXCEEDED, "no response within " + options.timeout()),
                            options.timeout().toNanos(),
                            TimeUnit.NANOSECONDS);
        }
    }

    public void send(Q request) {
        client.run(() -> connection.send(id, frame(request), false));
    }

    /** Sends a request, and says that no further one follows. */
    public void sendLast(Q request) {
        client.run(() -> connection.send(id, frame(request), true));
    }

    /** Sends bytes as they are, without gRPC's prefix, for tests of the server's framing. */
    public void sendBytes(byte[] bytes) {
        client.run(() -> connection.send(id, Unpooled.wrappedBuffer(bytes), false));
    }

    /** Says that no further request follows. Responses still arrive. */
    public void finishSending() {
        client.run(() -> connection.send(id, Unpooled.EMPTY_BUFFER, true));
    }

    private ByteBuf frame(Q request) {
        byte[] bytes = request.toByteArray();
        return connection
                .newBuffer(PREFIX_BYTES + bytes.length)
                .writeByte(0)
                .writeInt(bytes.length)
                .writeBytes(bytes);
    }

    /** While paused, the stream grants the server no further window, so at most 1 MiB more arrives. */
    public void setPaused(boolean pauses) {
        client.run(() -> {
            isPaused = pauses;
            if (!pauses && unconsumedBytes > 0 && !ended.isDone()) {
                connection.consume(id, unconsumedBytes);
                unconsumedBytes = 0;
            }
        });
    }

    /** Completes with the last response, or null, if the call ends as OK. Otherwise, it fails with the status. */
    public CompletableFuture<R> ended() {
        return ended;
    }

    /**
     * Waits for the next response of a stream that has no callback. Returns null if the call has ended as OK.
     *
     * @throws GrpcException if the call has ended otherwise, and all its responses were read
     */
    public R next(Duration timeout) throws InterruptedException, TimeoutException {
        Optional<R> next = unread.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
        if (next == null) {
            throw new TimeoutException("no response of " + rpc.path() + " within " + timeout);
        }
        if (next.isEmpty()) {
            unread.add(next);
            if (ended.handle((response, cause) -> cause).join() instanceof GrpcException status) {
                throw status;
            }
        }
        return next.orElse(null);
    }

    @Override
    public void close() {
        if (!ended.isDone()) {
            client.run(() -> abort(Code.CANCELED, "the client has canceled the call"));
        }
    }

    private void abort(Code code, String message) {
        if (!ended.isDone()) {
            boolean mayHaveArrived = connection.hasSent(id);
            connection.forget(id, false);
            onEnd(new GrpcException(code, message, mayHaveArrived));
        }
    }

    /** Returns how many bytes the server may send in place of these. */
    int onData(ByteBuf data) {
        int bytes = data.readableBytes();
        ByteBuf input = partial == null ? data : partial.writeBytes(data);
        while (input.readableBytes() >= PREFIX_BYTES
                && input.readableBytes() - PREFIX_BYTES >= input.getInt(input.readerIndex() + 1)
                && !ended.isDone()) {
            byte[] message = new byte[input.skipBytes(1).readInt()];
            input.readBytes(message);
            onMessage(message);
        }
        if (!input.isReadable()) {
            partial = null;
        } else {
            partial = partial == null ? Unpooled.buffer().writeBytes(input) : partial.discardReadBytes();
        }
        unconsumedBytes += isPaused ? bytes : 0;
        return isPaused ? 0 : bytes;
    }

    private void onMessage(byte[] message) {
        try {
            last = rpc.responses().parseFrom(message);
        } catch (InvalidProtocolBufferException e) {
            abort(Code.INTERNAL, "the response is invalid: " + e.getMessage());
            return;
        }
        if (onResponse != null) {
            onResponse.accept(last);
        }
    }

    void onTrailers(Http2Headers trailers) {
        connection.forget(id, true);
        int status = trailers.getInt(STATUS, -1);
        if (status < 0 || status >= CODES.length) {
            onEnd(new GrpcException(Code.UNKNOWN, "the response has no known status: " + trailers, true));
        } else if (status > 0) {
            String encoded = trailers.get("grpc-message", "").toString().replace("+", "%2B");
            onEnd(new GrpcException(CODES[status], URLDecoder.decode(encoded, StandardCharsets.UTF_8), true));
        } else if (partial != null || (last == null && onResponse == null)) {
            onEnd(new GrpcException(Code.INTERNAL, "the call has ended as OK without a whole response", true));
        } else {
            onEnd(null);
        }
    }

    /** {@code cause} is null for the status OK. */
    void onEnd(GrpcException cause) {
        if (deadline != null) {
            deadline.cancel(false);
        }
        if (cause == null) {
            ended.complete(last);
        } else {
            ended.completeExceptionally(cause);
        }
        if (unread != null) {
            unread.add(Optional.empty());
        }
    }
}
