package io.tenure.api.etcd.connection;

import com.google.protobuf.Message;
import io.tenure.api.etcd.call.Call;
import io.tenure.api.etcd.call.EtcdException;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.security.Access;
import io.tenure.security.Caller;
import io.tenure.security.DefaultUser;
import io.tenure.security.Identity;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * One call with its deadline, its login and its memory. It ends once. A subclass finds the requests in the bytes of its
 * protocol. Confined to the port's loop.
 */
public abstract class ServerCall implements Call {
    /** The state of a call in Netty, in the transport and in the service. */
    private static final int FIXED_BYTES = 1 << 10;

    private static final String TOO_MANY_REQUESTS =
            EtcdException.tooManyRequests().getMessage();

    /** Go's client derives the code from any text of etcd, so this one must differ. */
    private static final String OVERLOADED = "etcdserver: this node is overloaded; try again";

    private final EtcdConnection connection;
    private final CallHeaders headers;
    private final CallOutput output;
    private final long startNanos;

    /** Null before the service has the call, and once it has ended the call itself. */
    private Listener listener;

    private Caller caller;
    private Future<?> deadline;
    private long heldBytes;

    /** The part of those bytes that is released when the input resumes. */
    private long pausedRequestBytes;

    /** How many tasks of {@link #keepMemory} have yet to run. */
    private int keeperCount;

    private boolean isPaused;
    private boolean hasDeliveredAll;
    private boolean isOver;

    protected ServerCall(EtcdConnection connection, CallHeaders headers, CallOutput output) {
        this.connection = connection;
        this.headers = headers;
        this.output = output;
        caller = connection.caller();
        startNanos = connection.port().network().clock().nanoTime();
    }

    /** Delivers the requests that have waited during a pause, in a later task. */
    protected abstract void resumeLater();

    /** Drops the input that was not delivered. */
    protected abstract void onOver();

    /** Hands the call to the service, and starts its deadline. */
    public final void open() throws BadCallException {
        hold(FIXED_BYTES + (token() == null ? 0 : token().length()));
        listener = connection.port().service().open(method(), this);
        if (headers.timeoutNanos() != CallHeaders.NO_TIMEOUT) {
            Runnable expire = () -> abort(StatusCode.DEADLINE_EXCEEDED, "context deadline exceeded");
            deadline = connection.loop().schedule(expire, headers.timeoutNanos(), TimeUnit.NANOSECONDS);
        }
    }

    public final EtcdMethod method() {
        return headers.method();
    }

    /** Whether the call waits for other clients, so that it may last long after its last request. */
    public final boolean isUnbounded() {
        boolean isLock = method() == EtcdMethod.LOCK || method() == EtcdMethod.CAMPAIGN;
        boolean endsByItself = method() == EtcdMethod.LEASE_KEEP_ALIVE || method() == EtcdMethod.RANGE_STREAM;
        return !isOver && (isLock || (method().streamsResponses() && !endsByItself));
    }

    /** Whether the service takes a request or the end of the input now. */
    public final boolean isReading() {
        return !isPaused && !hasDeliveredAll && !isOver;
    }

    protected final int messageBytesMax() {
        return connection.port().service().messageBytesMax();
    }

    protected final boolean isOver() {
        return isOver;
    }

    /** A stream keeps a request only while it pauses its input, and any other call until it is over. */
    protected final void deliver(ParsedRequest request) throws BadCallException {
        if (!method().streamsRequests()) {
            hold(request.bytes());
            hasDeliveredAll = true;
        }
        connection.count(method(), request.message());
        listener.onRequest(request.message());
        if (method().streamsRequests() && isPaused && !isOver) {
            hold(request.bytes());
            pausedRequestBytes = request.bytes();
        }
    }

    protected final void deliverEnd() {
        hasDeliveredAll = true;
        listener.onInputEnd();
    }

    protected final void reportWritable() {
        listener.onWritable();
    }

    /** Ends the call for the transport. */
    public final void abort(StatusCode code, String message) {
        if (mustBeRetried(message)) {
            abort(StatusCode.UNAVAILABLE, OVERLOADED);
        } else if (!isOver) {
            cancel(code);
            output.abort(code, message);
        }
    }

    /** Ends a call whose client has left. The service hears of it later, because it may be in the middle of a send. */
    public final void cancel(StatusCode code) {
        if (finish(code)) {
            connection.loop().execute(() -> {
                if (listener != null) {
                    listener.onCancel();
                }
            });
        }
    }

    @Override
    public final void end(StatusCode code, String message) {
        listener = null;
        if (mustBeRetried(message)) {
            end(StatusCode.UNAVAILABLE, OVERLOADED);
        } else if (finish(code)) {
            output.end(code, message);
        }
    }

    /** After etcd's error for an overload, Go's client ends its watches for good, even if only its login gets it. */
    private boolean mustBeRetried(String message) {
        return (method().streamsResponses() || method() == EtcdMethod.AUTHENTICATE)
                && message.equals(TOO_MANY_REQUESTS);
    }

    @Override
    public final void sendAway(String why) {
        listener = null;
        if (finish(StatusCode.UNAVAILABLE)) {
            output.sendAway(why);
        }
    }

    /** Returns false if the call was already over. */
    private boolean finish(StatusCode code) {
        if (isOver) {
            return false;
        }
        connection
                .port()
                .meter()
                .onCallEnded(method(), code, connection.port().network().clock().nanoTime() - startNanos);
        isOver = true;
        releaseAllIfUnused();
        onOver();
        if (deadline != null) {
            deadline.cancel(false);
        }
        return true;
    }

    @Override
    public final Caller caller() {
        return caller;
    }

    @Override
    public final Optional<DefaultUser> defaultUser() {
        return connection.login().defaultUser();
    }

    @Override
    public final String token() {
        return headers.token();
    }

    @Override
    public final boolean logIn(Identity identity, Access access) {
        Caller known = connection.login().logIn(identity, access);
        caller = known == null ? caller : known;
        return known != null;
    }

    @Override
    public final void onRefusedAsAnonymous() {
        connection.login().onRefusedAsAnonymous();
    }

    @Override
    public final boolean needsLeader() {
        return headers.needsLeader();
    }

    protected final boolean maySend() {
        return !isOver && !connection.memory().isClosed();
    }

    @Override
    public final void send(Message response) {
        if (maySend()) {
            output.send(response);
        }
    }

    @Override
    public final void sendHead(Message head, long totalBytes) {
        if (totalBytes > Integer.MAX_VALUE && !isJson()) {
            abort(StatusCode.RESOURCE_EXHAUSTED, "grpc: the response would exceed 2 GiB; read fewer keys at once");
        } else if (maySend()) {
            output.sendHead(head, totalBytes);
        }
    }

    @Override
    public final void sendPart(Message part, boolean isLast) {
        if (maySend()) {
            output.sendPart(part, isLast);
        }
    }

    @Override
    public final void setInputPaused(boolean pauses) {
        if (isPaused && !pauses && !isOver) {
            release(pausedRequestBytes);
            pausedRequestBytes = 0;
            resumeLater();
        }
        isPaused = pauses;
    }

    protected final void hold(long bytes) throws BadCallException {
        if (bytes > 0 && !tryHold(bytes)) {
            throw BadCallException.noMemory();
        }
    }

    @Override
    public final boolean tryHold(long bytes) {
        boolean isHeld = !isOver && connection.memory().tryHold(bytes);
        heldBytes += isHeld ? bytes : 0;
        return isHeld;
    }

    @Override
    public final void release(long bytes) {
        if (!isOver && bytes > 0) {
            heldBytes -= bytes;
            connection.memory().add(-bytes);
        }
    }

    @Override
    public final Runnable keepMemory() {
        keeperCount++;
        return () -> {
            keeperCount--;
            releaseAllIfUnused();
        };
    }

    private void releaseAllIfUnused() {
        if (isOver && keeperCount == 0) {
            connection.memory().add(-heldBytes);
            heldBytes = 0;
        }
    }
}
