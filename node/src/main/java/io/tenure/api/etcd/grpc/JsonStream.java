package io.tenure.api.etcd.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.connection.BadCallException;
import io.tenure.api.etcd.connection.EtcdConnection;
import io.tenure.api.etcd.json.HttpResponder;
import io.tenure.api.etcd.json.JsonCall;
import io.tenure.api.etcd.json.JsonOutput;
import io.tenure.api.etcd.json.Probes;

/** A JSON call or a probe on one stream of HTTP/2. Its body is read in turns. Confined to the port's loop. */
final class JsonStream implements Http2Call, HttpResponder {
    private final GrpcConnection connection;
    private final EtcdConnection client;
    private final Http2Stream stream;
    private final StreamOutput frames;
    private final JsonOutput output = new JsonOutput(this);

    /** Null unless the service has the request. */
    private JsonCall call;

    /** The client gets no new window for its bytes until the call has taken them all. */
    private ByteBuf input = Unpooled.EMPTY_BUFFER;

    private long countedOutputBytes;
    private boolean hasBody = true;
    private boolean hasInputEnded;
    private boolean hasStatus;
    private boolean isOver;

    JsonStream(GrpcConnection connection, Http2Stream stream, StreamOutput frames) {
        this.connection = connection;
        this.stream = stream;
        this.frames = frames;
        client = connection.client();
    }

    void begin(Http2Headers headers) {
        try {
            HttpRequest head = headOf(headers);
            hasBody = !head.method().equals(HttpMethod.HEAD);
            if (!Probes.serve(client.port(), head, this)) {
                call = new JsonCall(client, head, this, output);
                connection.requireCapacity();
                call.open();
            }
        } catch (BadCallException e) {
            JsonCall.refuse(client, call, output, e);
        }
    }

    private static HttpRequest headOf(Http2Headers headers) throws BadCallException {
        GrpcHeaders.checkSize(headers);
        if (headers.method() == null || headers.path() == null) {
            throw BadCallException.invalid("a request in HTTP/2 needs the headers :method and :path");
        }
        try {
            HttpMethod method = HttpMethod.valueOf(headers.method().toString());
            HttpRequest head = new DefaultHttpRequest(
                    HttpVersion.HTTP_1_1, method, headers.path().toString());
            headers.forEach(header -> {
                if (!Http2Headers.PseudoHeaderName.hasPseudoHeaderFormat(header.getKey())) {
                    head.headers().add(header.getKey(), header.getValue());
                }
            });
            return head;
        } catch (IllegalArgumentException e) {
            throw BadCallException.invalid("the method, the path or a header has a character that HTTP does not allow");
        }
    }

    @Override
    public int onData(ByteBuf data, boolean isLast) {
        int bytes = data.readableBytes();
        if (isOver) {
            return bytes;
        }
        int capacity = input.capacity();
        input = (capacity == 0 ? Unpooled.buffer(bytes) : input).writeBytes(data);
        hasInputEnded = isLast;
        if (call.tryHold(input.capacity() - capacity)) {
            proceedLater();
        } else {
            input = Unpooled.EMPTY_BUFFER;
            JsonCall.refuse(client, call, output, BadCallException.noMemory());
            return bytes;
        }
        return 0;
    }

    @Override
    public void proceedLater() {
        if (!isOver) {
            connection.giveTurnSoon(this);
        }
    }

    @Override
    public void offerRoom() {
        proceedLater();
    }

    @Override
    public void takeTurn() {
        try {
            while (!isOver && !client.memory().isClosed() && step()) {
                if (client.turns().isSliceOver()) {
                    proceedLater();
                    break;
                }
            }
        } catch (BadCallException e) {
            JsonCall.refuse(client, call, output, e);
        } catch (RuntimeException e) {
            client.port()
                    .log()
                    .warn("an etcd call from {} has failed", client.caller().address(), e);
            breakOff();
        }
    }

    /** Returns false if there was nothing to do. */
    private boolean step() throws BadCallException {
        if (output.isPrinting() && isWritable()) {
            output.printPiece();
            return true;
        }
        call.offerRoom();
        if (!call.isReading()) {
            return false;
        } else if (input.isReadable()) {
            call.onData(input);
        } else if (input.capacity() > 0) {
            call.release(input.capacity());
            connection.consume(stream, input.writerIndex());
            input = Unpooled.EMPTY_BUFFER;
        } else if (hasInputEnded) {
            call.onBodyEnd();
        } else {
            return false;
        }
        return true;
    }

    @Override
    public void endIfUnbounded(String why) {
        if (call != null && (call.isUnbounded() || !hasInputEnded)) {
            call.abort(StatusCode.UNAVAILABLE, why);
        }
    }

    @Override
    public void onStreamClosed() {
        onOver();
        if (call != null) {
            call.cancel(StatusCode.CANCELLED);
        }
    }

    private void onOver() {
        isOver = true;
        input = Unpooled.EMPTY_BUFFER;
        connection.forget(this);
        countOutput(0);
    }

    private void countOutput(long bytes) {
        long addedBytes = bytes - countedOutputBytes;
        countedOutputBytes = bytes;
        client.memory().add(addedBytes);
    }

    @Override
    public boolean isWritable() {
        return !isOver && frames.hasRoomFor(this);
    }

    @Override
    public void writeWhole(int status, String type, CharSequence body) {
        if (isOver || client.memory().isClosed()) {
            return;
        }
        if (!hasStatus) {
            hasStatus = true;
            frames.write(new DefaultHttp2Headers(false)
                    .status(Integer.toString(status))
                    .add(HttpHeaderNames.CONTENT_TYPE, type));
        }
        int bytes = hasBody ? ByteBufUtil.utf8Bytes(body) : 0;
        ByteBufUtil.reserveAndWriteUtf8(frames.append(bytes), hasBody ? body : "", bytes);
    }

    @Override
    public void writePiece(int status, CharSequence json) {
        writeWhole(status, JSON, json);
        countOutput(isOver ? 0 : output.heldBytes());
        if (output.isPrinting()) {
            proceedLater();
        }
    }

    @Override
    public void finish() {
        if (!isOver && hasStatus) {
            onOver();
            frames.end();
        }
    }

    @Override
    public void breakOff() {
        onStreamClosed();
        frames.reset(Http2Error.INTERNAL_ERROR);
    }

    /** The GOAWAY makes a proxy open another connection. A refused stream would hide the reason from curl. */
    @Override
    public void sendAway(int status, CharSequence json, String why) {
        connection.sendAway(why);
        writePiece(status, json);
        finish();
    }
}
