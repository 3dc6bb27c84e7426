package io.tenure.api.etcd.json;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.connection.BadCallException;
import io.tenure.api.etcd.connection.CallHeaders;
import io.tenure.api.etcd.connection.EtcdConnection;
import io.tenure.transport.ChannelSecurity;
import io.tenure.transport.http.BadHttpException;
import io.tenure.transport.http.HttpInput;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * One HTTP/1 connection, with one {@link JsonCall} at a time. The next request begins once the last response has been
 * sent, so a pipeline of any depth waits in the socket. Confined to the port's loop.
 */
public final class JsonConnection extends SimpleChannelInboundHandler<ByteBuf> {
    static final int LINE_BYTES_MAX = 8 << 10;

    /** With more bytes that wait for their turn, the socket is not read. */
    private static final int WAITING_BYTES_MAX = 64 << 10;

    private static final WriteBufferWaterMark UNSENT_BYTES = new WriteBufferWaterMark(64 << 10, 128 << 10);

    /** How long a client may pause in the middle of a request. */
    private static final int SILENCE_SECONDS_MAX = 10;

    /** How long a client has to finish sending a request that was refused. */
    private static final int LINGER_SECONDS_MAX = 5;

    private final EtcdConnection client;
    private final Channel channel;
    private final HttpInput input = new HttpInput("etcd port of Tenure", LINE_BYTES_MAX, CallHeaders.BYTES_MAX);

    /** Null between requests. */
    private JsonOutput output;

    /** Null unless the service has the current request, and has not ended it. */
    private JsonCall call;

    /** The limit on a pause or on lingering, or null. */
    private Future<?> timer;

    private long countedBytes;
    private boolean awaitsTurn;
    private boolean isFlushDue;
    private boolean hasInputEnded;
    private boolean isStopping;

    /** No further request is served, and input is discarded. */
    private boolean isEnding;

    public JsonConnection(EtcdConnection client, Channel channel) {
        this.client = client;
        this.channel = channel;
        channel.config().setWriteBufferWaterMark(UNSENT_BYTES).setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, ByteBuf bytes) {
        if (!isEnding && !client.memory().isClosed()) {
            stopTimer();
            input.append(bytes);
            proceedSoon();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            hasInputEnded = true;
            if (isEnding && output == null) {
                close();
            } else {
                proceedSoon();
            }
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (channel.isWritable()) {
            proceedLater();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        stopTimer();
        input.clear();
        if (call != null) {
            call.cancel(StatusCode.CANCELLED);
        }
        ctx.fireChannelInactive();
    }

    private void proceedSoon() {
        if (!awaitsTurn) {
            awaitsTurn = true;
            client.turns().run(this::takeTurn);
        }
        settle();
    }

    void proceedLater() {
        if (!awaitsTurn) {
            awaitsTurn = true;
            client.turns().runLater(this::takeTurn);
        }
    }

    private void takeTurn() {
        awaitsTurn = false;
        try {
            while (!client.memory().isClosed() && step()) {
                if (client.turns().isSliceOver()) {
                    proceedLater();
                    break;
                }
            }
        } catch (BadCallException e) {
            refuse(e);
        } catch (BadHttpException e) {
            refuse(BadCallException.invalid(e.getMessage()));
        } catch (RuntimeException e) {
            client.port()
                    .log()
                    .warn("an etcd call from {} has failed", client.caller().address(), e);
            close();
        }
        settle();
    }

    /** Counts the memory, and pauses or resumes reading. */
    private void settle() {
        channel.config().setAutoRead(!hasInputEnded && input.waitingBytes() < WAITING_BYTES_MAX);
        count();
    }

    private void count() {
        long addedBytes = input.heldBytes() + (output == null ? 0 : output.heldBytes()) - countedBytes;
        countedBytes += addedBytes;
        client.memory().add(addedBytes);
    }

    /** Returns false if there was nothing to do. */
    private boolean step() throws BadCallException {
        if (output == null) {
            return !isEnding && beginRequest();
        } else if (output.isPrinting() && isWritable()) {
            output.printPiece();
            return true;
        } else if (call == null) {
            return false;
        }
        requireClient();
        call.offerRoom();
        return call != null && call.isReading() && readBody();
    }

    /** A call that lasts must notice when its client leaves, which looks like the end of the input. */
    private void requireClient() throws BadCallException {
        if (call.isUnbounded() && hasInputEnded) {
            throw new BadCallException(
                    StatusCode.CANCELLED,
                    "context canceled: the client has closed its side of the connection, which this call needs open");
        } else if (call.isUnbounded() && hasReadRequest() && input.waitingBytes() >= WAITING_BYTES_MAX) {
            throw new BadCallException(
                    StatusCode.RESOURCE_EXHAUSTED,
                    "too many requests wait behind this call; give it a connection of its own");
        }
    }

    private boolean beginRequest() throws BadCallException {
        HttpRequest head = input.nextHead();
        if (head == null) {
            if (input.hasBegunHead()) {
                awaitInput();
            } else if (hasInputEnded || isStopping) {
                close();
            }
            return false;
        }
        HttpResponder responder = new Http1Responder(this, head);
        output = new JsonOutput(responder);
        try {
            if (!Probes.serve(client.port(), head, responder)) {
                beginCall(head, responder);
            }
        } finally {
            input.dropHead();
        }
        return true;
    }

    private void beginCall(HttpRequest head, HttpResponder responder) throws BadCallException {
        call = new JsonCall(client, head, responder, output);
        client.requireAdmission();
        call.open();
        if (input.isAmidBody() && HttpUtil.is100ContinueExpected(head)) {
            write("HTTP/1.1 100 Continue\r\n\r\n", "", "");
        }
    }

    private boolean readBody() throws BadCallException {
        ByteBuf piece = input.body();
        if (piece.isReadable()) {
            call.onData(piece);
        } else if (hasReadRequest()) {
            call.onBodyEnd();
        } else {
            awaitInput();
            return false;
        }
        return true;
    }

    private void awaitInput() throws BadCallException {
        if (hasInputEnded) {
            throw BadCallException.invalid("the connection has ended in the middle of a request");
        }
        if (timer == null && (call == null || !call.method().streamsRequests())) {
            String why = "the rest of the request has not arrived within " + SILENCE_SECONDS_MAX
                    + " s; check its Content-Length";
            startTimer(SILENCE_SECONDS_MAX, () -> refuse(BadCallException.invalid(why)));
        }
    }

    private void refuse(BadCallException refusal) {
        output = output == null ? new JsonOutput(new Http1Responder(this, null)) : output;
        JsonCall.refuse(client, call, output, refusal);
    }

    boolean hasReadRequest() {
        return !input.isAmidBody();
    }

    /** A connection that is about to be closed could fail the client's next request. */
    boolean mayKeepAlive() {
        return !isStopping && client.tryAdmit() && !client.login().isStranger();
    }

    boolean isWritable() {
        return channel.isWritable();
    }

    /** Queues text between its framing, which is ASCII. */
    void write(String before, CharSequence text, String after) {
        if (client.memory().isClosed()) {
            return;
        }
        int textBytes = ByteBufUtil.utf8Bytes(text);
        ByteBuf data = channel.alloc().ioBuffer(before.length() + textBytes + after.length());
        data.writeCharSequence(before, StandardCharsets.US_ASCII);
        ByteBufUtil.reserveAndWriteUtf8(data, text, textBytes);
        data.writeCharSequence(after, StandardCharsets.US_ASCII);
        channel.write(data).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        flushSoon();
        count();
    }

    /** All messages of one pass of the loop share a system call. */
    private void flushSoon() {
        if (!isFlushDue) {
            isFlushDue = true;
            channel.eventLoop().execute(() -> {
                isFlushDue = false;
                channel.flush();
                count();
            });
        }
    }

    /** Writes the last bytes of a response. What follows a request that was not read to its end is discarded. */
    void endResponse(String last, boolean keepsAlive) {
        boolean hasUnreadInput = !hasReadRequest() || input.hasBegunHead();
        stopTimer();
        call = null;
        isEnding = !keepsAlive || !hasReadRequest();
        if (isEnding) {
            input.clear();
            settle();
        }
        channel.write(Unpooled.copiedBuffer(last, StandardCharsets.US_ASCII)).addListener(sent -> {
            output = null;
            if (!sent.isSuccess() || (isEnding && (hasInputEnded || !hasUnreadInput))) {
                close();
            } else if (isEnding) {
                linger();
            } else if (input.hasBegunHead() || hasInputEnded || isStopping) {
                proceedLater();
            }
        });
        flushSoon();
    }

    /** Closing a socket with unread input resets it, and the client could lose the response. */
    private void linger() {
        ChannelSecurity.of(channel).beforeOutputShutdown();
        ((DuplexChannel) channel).shutdownOutput().addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        startTimer(isStopping ? 1 : LINGER_SECONDS_MAX, this::close);
    }

    private void startTimer(int seconds, Runnable task) {
        timer = channel.eventLoop().schedule(task, seconds, TimeUnit.SECONDS);
    }

    private void stopTimer() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }

    /** Closes the connection once a request that has arrived whole has its response, unless that could take long. */
    public void stop() {
        isStopping = true;
        if (output == null) {
            close();
        } else if (call != null && (call.isUnbounded() || !hasReadRequest())) {
            call.abort(StatusCode.UNAVAILABLE, "etcdserver: server stopped");
        }
    }

    void close() {
        channel.close().addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
    }
}
