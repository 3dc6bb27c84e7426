package io.tenure.api.etcd;

import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import io.tenure.api.etcd.call.Call;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.security.Access;
import io.tenure.security.Caller;
import io.tenure.security.Identity;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** One JSON call: it delivers the objects of a body to the service, and ends once. Confined to the port's loop. */
final class JsonCall implements Call {
    private final EtcdPort.Shared port;
    private final EtcdConnection client;
    private final JsonConnection connection;
    private final JsonHeaders headers;
    private final JsonOutput output;
    private final CallMemory memory;
    private JsonSplitter input = new JsonSplitter();

    /** Null before the service has the call, and once it has ended the call itself. */
    private Listener listener;

    private Caller caller;
    private Future<?> deadline;
    private boolean isPaused;
    private boolean hasDeliveredAll;
    private boolean awaitsRoom;
    private boolean isOver;

    JsonCall(
            EtcdPort.Shared port,
            EtcdConnection client,
            JsonConnection connection,
            JsonHeaders headers,
            JsonOutput output) {
        this.port = port;
        this.client = client;
        this.connection = connection;
        this.headers = headers;
        this.output = output;
        memory = new CallMemory(client.memory());
        caller = client.caller();
    }

    void open() throws BadCallException {
        if (headers.method().streamsResponses()) {
            output.beginStream();
        }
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
    }

    EtcdMethod method() {
        return headers.method();
    }

    /** Whether the call waits for other clients, so that it may last long after its request has ended. */
    boolean isUnbounded() {
        EtcdMethod method = headers.method();
        return !isOver
                && method != EtcdMethod.LEASE_KEEP_ALIVE
                && (method.streamsResponses() || method == EtcdMethod.LOCK || method == EtcdMethod.CAMPAIGN);
    }

    boolean isReading() {
        return !isPaused && !hasDeliveredAll && !isOver;
    }

    /** Takes bytes of the body, up to the end of one request. Call it only while the call {@link #isReading}. */
    void onData(ByteBuf data) throws BadCallException {
        int capacity = input.capacity();
        input.read(data);
        memory.hold(input.capacity() - capacity);
        if (input.hasMessage() && headers.method().streamsRequests()) {
            deliver();
        }
    }

    /** The only request of a call waits for the end of the body, so that a malformed call changes nothing. */
    void onBodyEnd() throws BadCallException {
        if (!input.isEmpty() && !input.hasMessage()) {
            throw BadCallException.invalid("the body ends in the middle of a JSON object");
        }
        hasDeliveredAll = true;
        if (headers.method().streamsRequests()) {
            listener.onInputEnd();
        } else {
            deliver();
        }
    }

    private void deliver() throws BadCallException {
        release(input.capacity());
        Message request = input.isEmpty() ? method().request() : JsonReader.read(method(), input.take());
        if (!headers.method().streamsRequests()) {
            memory.hold(request.getSerializedSize());
        }
        client.count(headers.method(), request);
        listener.onRequest(request);
    }

    /** Tells the service if it waits for the call to be writable, and that has happened. */
    void offerRoom() {
        if (awaitsRoom && isWritable()) {
            awaitsRoom = false;
            listener.onWritable();
        }
    }

    /** Ends the call for the transport. An error would wait behind responses that the client does not read. */
    void abort(StatusCode code, String message) {
        if (isOver) {
            return;
        }
        cancel(code);
        if (connection.isWritable()) {
            output.end(code, message);
        } else {
            connection.close();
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
        memory.end();
        isOver = true;
        input = null;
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

    @Override
    public void sendAway(String why) {
        listener = null;
        if (finish(StatusCode.UNAVAILABLE)) {
            output.sendAway(why);
        }
    }

    @Override
    public Caller caller() {
        return caller;
    }

    @Override
    public boolean logIn(Identity identity, Access access) {
        Caller known = client.login().logIn(identity, access);
        caller = known == null ? caller : known;
        return known != null;
    }

    @Override
    public String token() {
        return headers.token();
    }

    @Override
    public boolean needsLeader() {
        return headers.needsLeader();
    }

    @Override
    public boolean isJson() {
        return true;
    }

    @Override
    public boolean isWritable() {
        boolean isWritable = maySend() && connection.isWritable() && !output.isPrinting();
        awaitsRoom |= !isWritable;
        return isWritable;
    }

    private boolean maySend() {
        return !isOver && !client.memory().isClosed();
    }

    @Override
    public void send(Message response) {
        if (maySend()) {
            output.send(response);
        }
    }

    @Override
    public void sendHead(Message head, long totalBytes) {
        if (maySend()) {
            output.sendHead(head);
        }
    }

    @Override
    public void sendPart(Message part, boolean isLast) {
        if (maySend()) {
            output.sendPart(part, isLast);
        }
    }

    @Override
    public void setInputPaused(boolean pauses) {
        if (isPaused && !pauses) {
            connection.proceedLater();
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
