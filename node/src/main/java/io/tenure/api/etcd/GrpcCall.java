package io.tenure.api.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Stream;
import io.tenure.api.etcd.call.Call;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.security.Access;
import io.tenure.security.Caller;
import io.tenure.security.Identity;
import java.nio.ByteBuffer;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** One gRPC call: it delivers the requests of a stream to the service, and ends once. Confined to the port's loop. */
final class GrpcCall implements Call {
    private interface Step {
        void run() throws BadCallException;
    }

    private final EtcdPort.Shared port;
    private final GrpcConnection connection;
    private final Http2Stream stream;
    private final GrpcHeaders headers;
    private final GrpcOutput output;
    private final CallMemory memory;
    private final MessageBuffer input = new MessageBuffer();

    /** Null before the service has the call, and once it has ended the call itself. */
    private Listener listener;

    private Caller caller;
    private Future<?> deadline;

    /** The bytes for which the client gets no new window until the call reads again. */
    private int unconsumedBytes;

    private boolean isPaused;
    private boolean awaitsTurn;
    private boolean hasInputEnded;
    private boolean hasDeliveredAll;
    private boolean isOver;

    GrpcCall(
            EtcdPort.Shared port,
            GrpcConnection connection,
            Http2Stream stream,
            GrpcHeaders headers,
            GrpcOutput output) {
        this.port = port;
        this.connection = connection;
        this.stream = stream;
        this.headers = headers;
        this.output = output;
        memory = new CallMemory(connection.memory());
        caller = connection.caller();
    }

    void open() {
        run(() -> {
            memory.begin(headers.token());
            listener = port.service().open(headers.method(), this);
            if (headers.timeoutNanos() != GrpcHeaders.NO_TIMEOUT) {
                deadline = port.network()
                        .loop()
                        .schedule(
                                () -> abort(StatusCode.DEADLINE_EXCEEDED, "context deadline exceeded"),
                                headers.timeoutNanos(),
                                TimeUnit.NANOSECONDS);
            }
        });
    }

    /** Whether the call may last for as long as its client wants, so that a node that stops must not wait for it. */
    boolean isUnbounded() {
        EtcdMethod method = headers.method();
        return method.streamsResponses() || method == EtcdMethod.LOCK || method == EtcdMethod.CAMPAIGN;
    }

    /** Takes bytes of the client, and returns for how many of them it gets a new window now. */
    int onData(ByteBuf data, boolean isLast) {
        int bytes = data.readableBytes();
        run(() -> {
            memory.hold(input.capacityWith(bytes) - input.capacity());
            input.append(data);
            hasInputEnded = isLast;
            deliver(false);
        });
        if (isOver || isReading()) {
            return bytes;
        }
        unconsumedBytes += bytes;
        return 0;
    }

    private boolean isReading() {
        return !isPaused && !awaitsTurn && !isOver;
    }

    /** A few bytes of gzip can cost milliseconds, so each such message needs a turn, and other clients come between. */
    private void deliver(boolean hasTurn) throws BadCallException {
        boolean mayInflate = hasTurn;
        while (isReading() && hasRequest()) {
            if (input.isNextCompressed() && !mayInflate) {
                awaitTurn();
                return;
            }
            mayInflate = false;
            deliverNext();
        }
        if (isReading() && hasInputEnded && !hasDeliveredAll) {
            if (!input.isEmpty() || !headers.method().streamsRequests()) {
                throw BadCallException.malformed("the call has ended without a whole request");
            }
            hasDeliveredAll = true;
            listener.onInputEnd();
        }
    }

    /** The only request of a call waits for the end of the input, so that a malformed call changes nothing. */
    private boolean hasRequest() throws BadCallException {
        boolean hasMessage = input.hasMessage();
        if (!hasMessage || headers.method().streamsRequests()) {
            return hasMessage;
        }
        if (input.hasBytesAfterNext()) {
            throw BadCallException.malformed("this method takes one request, but the call has more");
        }
        return hasInputEnded;
    }

    private void deliverNext() throws BadCallException {
        boolean isCompressed = input.isNextCompressed();
        if (isCompressed && !headers.usesGzip()) {
            throw BadCallException.malformed("a message is compressed, but the call has no grpc-encoding");
        }
        int capacity = input.capacity();
        ByteBuffer message = isCompressed ? RequestParser.inflate(input.take()) : input.take();
        release(capacity - input.capacity());
        if (!headers.method().streamsRequests()) {
            memory.hold(message.remaining());
            hasDeliveredAll = true;
        }
        Message request = RequestParser.parse(headers.method(), message);
        connection.count(headers.method(), request);
        listener.onRequest(request);
    }

    private void awaitTurn() {
        awaitsTurn = true;
        connection.giveTurnSoon(this);
    }

    void takeTurn() {
        run(() -> {
            awaitsTurn = false;
            deliver(true);
            if (isReading() && unconsumedBytes > 0) {
                connection.consume(stream, unconsumedBytes);
                unconsumedBytes = 0;
            }
        });
    }

    /** Tells the service if the stream accepts more responses again. */
    void offerRoom() {
        run(() -> {
            if (isWritable()) {
                listener.onWritable();
            }
        });
    }

    private void run(Step step) {
        if (isOver) {
            return;
        }
        try {
            step.run();
        } catch (BadCallException e) {
            connection.countRefusal();
            abort(e.code(), e.getMessage());
        } catch (RuntimeException e) {
            port.log().warn("an etcd call of {} from {} has failed", headers.method(), caller().address(), e);
            abort(StatusCode.INTERNAL, "etcdserver: the call has failed; the node's log has the cause");
        }
    }

    /** Ends the call for the transport. A status would wait behind responses that the client does not read. */
    void abort(StatusCode code, String message) {
        if (isOver) {
            return;
        }
        cancel(code);
        if (output.isFull()) {
            output.reset(code);
        } else {
            output.end(code, message);
        }
    }

    void cancel() {
        cancel(StatusCode.CANCELLED);
    }

    /** The service hears of it in a later task, because it may be in the middle of a send. */
    private void cancel(StatusCode code) {
        if (finish(code)) {
            port.network().loop().execute(() -> {
                if (listener != null) {
                    listener.onCancel();
                }
            });
        }
    }

    /** Returns false if the call was already over. */
    private boolean finish(StatusCode code) {
        if (isOver) {
            return false;
        }
        port.meter().onCallEnded(headers.method(), code);
        isOver = true;
        memory.end();
        input.clear();
        connection.forget(this);
        if (deadline != null) {
            deadline.cancel(false);
        }
        return true;
    }

    @Override
    public void end(StatusCode code, String message) {
        listener = null;
        if (finish(code)) {
            output.end(code, message);
        }
    }

    /** gRPC repeats a refused stream by itself, and the GOAWAY before it makes it choose another connection. */
    @Override
    public void sendAway(String why) {
        listener = null;
        if (finish(StatusCode.UNAVAILABLE)) {
            connection.stop(why);
            output.refuse();
        }
    }

    @Override
    public Caller caller() {
        return caller;
    }

    @Override
    public String token() {
        return headers.token();
    }

    @Override
    public boolean logIn(Identity identity, Access access) {
        Caller known = connection.login().logIn(identity, access);
        caller = known == null ? caller : known;
        return known != null;
    }

    @Override
    public boolean needsLeader() {
        return headers.needsLeader();
    }

    @Override
    public boolean isJson() {
        return false;
    }

    @Override
    public boolean isWritable() {
        if (!maySend()) {
            return false;
        }
        if (output.isFull()) {
            output.whenNotFull(() -> connection.offerRoomSoon(this));
            return false;
        }
        return connection.hasRoomFor(this);
    }

    private boolean maySend() {
        return !isOver && !connection.memory().isClosed();
    }

    @Override
    public void send(Message response) {
        if (maySend()) {
            output.send(response, response.getSerializedSize(), true);
        }
    }

    @Override
    public void sendHead(Message head, long totalBytes) {
        if (totalBytes > Integer.MAX_VALUE) {
            abort(StatusCode.RESOURCE_EXHAUSTED, "grpc: the response would exceed 2 GiB; read fewer keys at once");
        } else if (maySend()) {
            output.send(head, (int) totalBytes, false);
        }
    }

    @Override
    public void sendPart(Message part, boolean isLast) {
        if (maySend()) {
            output.sendPart(part, isLast);
        }
    }

    @Override
    public void sendEncoded(ByteString part, boolean isLast) {
        if (maySend()) {
            output.sendEncoded(part, isLast);
        }
    }

    @Override
    public void setInputPaused(boolean pauses) {
        if (isPaused && !pauses && !awaitsTurn && (!input.isEmpty() || hasInputEnded || unconsumedBytes > 0)) {
            awaitTurn();
        }
        isPaused = pauses;
    }

    @Override
    public boolean tryHold(long bytes) {
        return memory.tryHold(bytes);
    }

    @Override
    public void release(long bytes) {
        memory.release(bytes);
    }

    @Override
    public Runnable keepMemory() {
        return memory.keep();
    }
}
