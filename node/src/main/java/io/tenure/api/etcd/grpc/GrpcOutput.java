package io.tenure.api.etcd.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AsciiString;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.connection.CallOutput;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Writes the responses and the status of one gRPC call, and counts what is unsent. Confined to the port's loop. */
@SuppressWarnings("FutureReturnValueIgnored") // Netty closes the stream or the connection if a write fails.
final class GrpcOutput implements CallOutput {
    /** With more unsent bytes, the stream is not writable. */
    private static final int UNSENT_BYTES_MAX = 128 << 10;

    /** What a write holds in Netty's queues besides its bytes. */
    private static final int WRITE_BYTES = 256;

    /** What Netty holds for a stream and its last headers, besides the text of the status. */
    private static final int ENDING_BYTES = 768;

    private static final AsciiString MESSAGE = AsciiString.cached("grpc-message");
    private static final int NO_PREFIX = -1;

    private final GrpcConnection connection;
    private final ChannelHandlerContext context;
    private final Http2Stream stream;
    private boolean hasHeaders;
    private boolean isAmidMessage;
    private long unsentBytes;

    /** Runs when the stream stops being full. It is null while nobody waits for that. */
    private Runnable onRoom;

    GrpcOutput(GrpcConnection connection, ChannelHandlerContext context, Http2Stream stream) {
        this.connection = connection;
        this.context = context;
        this.stream = stream;
    }

    boolean isFull() {
        return unsentBytes >= UNSENT_BYTES_MAX;
    }

    void whenNotFull(Runnable task) {
        onRoom = task;
    }

    @Override
    public void send(Message response) {
        sendHead(response, response.getSerializedSize());
        isAmidMessage = false;
    }

    @Override
    public void sendHead(Message head, long totalBytes) {
        if (!hasHeaders) {
            hasHeaders = true;
            connection
                    .encoder()
                    .writeHeaders(context, stream.id(), GrpcHeaders.RESPONSE, 0, false, context.newPromise());
        }
        isAmidMessage = true;
        write(head, (int) totalBytes);
    }

    @Override
    public void sendPart(Message part, boolean isLast) {
        isAmidMessage = !isLast;
        write(part, NO_PREFIX);
    }

    void sendEncoded(ByteString part, boolean isLast) {
        isAmidMessage = !isLast;
        ByteBuf data = context.alloc().ioBuffer(part.size());
        part.asReadOnlyByteBufferList().forEach(data::writeBytes);
        write(data);
    }

    private void write(Message message, int lengthInPrefix) {
        int length = message.getSerializedSize();
        ByteBuf data = context.alloc().ioBuffer(MessageBuffer.PREFIX_BYTES + length);
        if (lengthInPrefix != NO_PREFIX) {
            data.writeByte(0).writeInt(lengthInPrefix);
        }
        try {
            message.writeTo(CodedOutputStream.newInstance(data.internalNioBuffer(data.writerIndex(), length)));
        } catch (IOException e) {
            data.release();
            throw new UncheckedIOException(e);
        }
        write(data.writerIndex(data.writerIndex() + length));
    }

    private void write(ByteBuf data) {
        long bytes = (long) WRITE_BYTES + data.readableBytes();
        unsentBytes += bytes;
        connection
                .encoder()
                .writeData(context, stream.id(), data, 0, false, context.newPromise())
                .addListener(written -> onSent(bytes));
        connection.onQueued(bytes);
    }

    private void onSent(long bytes) {
        unsentBytes -= bytes;
        connection.client().memory().add(-bytes);
        if (onRoom != null && !isFull()) {
            Runnable task = onRoom;
            onRoom = null;
            task.run();
        }
    }

    /** Ends the call after all that was sent. Half a message cannot be followed by a status, so it is reset then. */
    @Override
    public void end(StatusCode code, String message) {
        if (isAmidMessage) {
            reset(code);
        } else {
            end(hasHeaders ? GrpcHeaders.trailers(code, message) : GrpcHeaders.trailersOnly(code, message));
        }
    }

    void end(Http2Headers last) {
        ChannelFuture written =
                connection.encoder().writeHeaders(context, stream.id(), last, 0, true, context.newPromise());
        // The stream outlives its call for as long as the client does not read.
        long bytes = (long) ENDING_BYTES + last.get(MESSAGE, "").length();
        connection.client().memory().add(bytes);
        written.addListener(done -> connection.client().memory().add(-bytes));
        if (stream.state().remoteSideOpen()) {
            // RFC 9113, 8.1: this stops a client that is still sending, and frees the stream.
            written.addListener(done -> context.executor().execute(() -> resetIfOpen(Http2Error.NO_ERROR)));
        }
        connection.flushSoon();
    }

    /**
     * Drops what is unsent. Clients resume a watch after INTERNAL_ERROR. REFUSED_STREAM would promise that nothing was
     * done, so they would repeat a write.
     */
    private void reset(StatusCode code) {
        resetIfOpen(code == StatusCode.DEADLINE_EXCEEDED ? Http2Error.CANCEL : Http2Error.INTERNAL_ERROR);
    }

    @Override
    public void abort(StatusCode code, String message) {
        if (isFull()) {
            reset(code);
        } else {
            end(code, message);
        }
    }

    /** gRPC repeats a refused stream by itself, and the GOAWAY before it makes it choose another connection. */
    @Override
    public void sendAway(String why) {
        connection.sendAway(why);
        resetIfOpen(Http2Error.REFUSED_STREAM);
    }

    private void resetIfOpen(Http2Error error) {
        if (stream.state() != Http2Stream.State.CLOSED && context.channel().isActive()) {
            connection.resetStream(context, stream.id(), error.code(), context.newPromise());
            connection.flushSoon();
        }
    }
}
