package io.tenure.api.etcd.grpc;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.connection.BadCallException;
import io.tenure.api.etcd.connection.ServerCall;
import java.nio.ByteBuffer;

/** One gRPC call, which takes its requests from a stream of HTTP/2. Confined to the port's loop. */
final class GrpcCall extends ServerCall implements Http2Call {
    private interface Step {
        void run() throws BadCallException;
    }

    private final GrpcConnection connection;
    private final Http2Stream stream;
    private final GrpcOutput output;
    private final boolean usesGzip;
    private final MessageBuffer input = new MessageBuffer(messageBytesMax());

    /** The bytes for which the client gets no new window until the call reads again. */
    private int unconsumedBytes;

    private boolean awaitsTurn;
    private boolean hasInputEnded;

    GrpcCall(GrpcConnection connection, Http2Stream stream, Http2Headers headers, GrpcOutput output)
            throws BadCallException {
        super(connection.client(), GrpcHeaders.parse(headers), output);
        this.connection = connection;
        this.stream = stream;
        this.output = output;
        usesGzip = GrpcHeaders.usesGzip(headers);
    }

    void begin() {
        run(() -> {
            // A probe must not have a node restarted because its port is full.
            if (method() != EtcdMethod.HEALTH_CHECK) {
                connection.requireCapacity();
            }
            open();
        });
    }

    @Override
    public int onData(ByteBuf data, boolean isLast) {
        int bytes = data.readableBytes();
        run(() -> {
            hold(input.capacityWith(bytes) - input.capacity());
            input.append(data);
            hasInputEnded = isLast;
            deliverAll(false);
        });
        if (isOver() || mayDeliver()) {
            return bytes;
        }
        unconsumedBytes += bytes;
        return 0;
    }

    private boolean mayDeliver() {
        return isReading() && !awaitsTurn;
    }

    /** A few bytes of gzip can cost milliseconds, so each such message needs a turn, and other clients come between. */
    private void deliverAll(boolean hasTurn) throws BadCallException {
        for (boolean mayInflate = hasTurn; mayDeliver() && hasRequest(); mayInflate = false) {
            if (input.isNextCompressed() && !mayInflate) {
                resumeLater();
                return;
            }
            deliverNext();
        }
        if (mayDeliver() && hasInputEnded) {
            if (!input.isEmpty() || !method().streamsRequests()) {
                throw BadCallException.malformed("the call has ended without a whole request");
            }
            deliverEnd();
        }
    }

    /** The only request of a call waits for the end of the input, so that a malformed call changes nothing. */
    private boolean hasRequest() throws BadCallException {
        boolean hasMessage = input.hasMessage();
        if (!hasMessage || method().streamsRequests()) {
            return hasMessage;
        }
        if (input.hasBytesAfterNext()) {
            throw BadCallException.malformed("this method takes one request, but the call has more");
        }
        return hasInputEnded;
    }

    private void deliverNext() throws BadCallException {
        boolean isCompressed = input.isNextCompressed();
        if (isCompressed && !usesGzip) {
            throw BadCallException.malformed("a message is compressed, but the call has no grpc-encoding");
        }
        int capacity = input.capacity();
        ByteBuffer message = isCompressed ? RequestParser.inflate(input.take(), messageBytesMax()) : input.take();
        release(capacity - input.capacity());
        deliver(RequestParser.parse(method(), message));
    }

    @Override
    protected void resumeLater() {
        if (!awaitsTurn && (!input.isEmpty() || hasInputEnded || unconsumedBytes > 0)) {
            awaitsTurn = true;
            connection.giveTurnSoon(this);
        }
    }

    @Override
    public void takeTurn() {
        run(() -> {
            awaitsTurn = false;
            deliverAll(true);
            if (mayDeliver() && unconsumedBytes > 0) {
                connection.consume(stream, unconsumedBytes);
                unconsumedBytes = 0;
            }
        });
    }

    @Override
    public void endIfUnbounded(String why) {
        if (isUnbounded() || method().streamsRequests()) {
            abort(StatusCode.UNAVAILABLE, why);
        }
    }

    @Override
    public void onStreamClosed() {
        cancel(StatusCode.CANCELLED);
    }

    @Override
    public void offerRoom() {
        run(() -> {
            if (isWritable()) {
                reportWritable();
            }
        });
    }

    private void run(Step step) {
        if (isOver()) {
            return;
        }
        try {
            step.run();
        } catch (BadCallException e) {
            connection.client().countRefusal();
            abort(e.code(), e.getMessage());
        } catch (RuntimeException e) {
            connection
                    .client()
                    .port()
                    .log()
                    .warn("an etcd call of {} from {} has failed", method(), caller().address(), e);
            abort(StatusCode.INTERNAL, "etcdserver: the call has failed; the node's log has the cause");
        }
    }

    @Override
    protected void onOver() {
        input.clear();
        connection.forget(this);
    }

    @Override
    public boolean isJson() {
        return false;
    }

    @Override
    public boolean isWritable() {
        return maySend() && output.hasRoomFor(this);
    }

    @Override
    public void sendEncoded(ByteString part, boolean isLast) {
        if (maySend()) {
            output.sendEncoded(part, isLast);
        }
    }
}
