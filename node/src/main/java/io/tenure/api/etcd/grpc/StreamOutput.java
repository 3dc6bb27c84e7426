package io.tenure.api.etcd.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;

/** Writes the frames of one stream of HTTP/2, and counts what is unsent. Confined to the port's loop. */
@SuppressWarnings("FutureReturnValueIgnored") // Netty closes the stream or the connection if a write fails.
final class StreamOutput {
    /** With more unsent bytes, the stream is not writable. */
    private static final int UNSENT_BYTES_MAX = 128 << 10;

    /** What a write holds in Netty's queues besides its bytes. */
    private static final int WRITE_BYTES = 256;

    /** What Netty holds for a stream and its last frame, besides the text of the status. */
    private static final int ENDING_BYTES = 768;

    /** The largest buffer that several messages share. */
    private static final int SHARED_BYTES_MAX = 16 << 10;

    private final GrpcConnection connection;
    private final ChannelHandlerContext context;
    private final Http2Stream stream;
    private long unsentBytes;

    /** The data that Netty does not have yet, or null. */
    private ByteBuf gathered;

    /** Is offered room when the stream stops being full. It is null while nobody waits for that. */
    private Http2Call awaitingRoom;

    StreamOutput(GrpcConnection connection, ChannelHandlerContext context, Http2Stream stream) {
        this.connection = connection;
        this.context = context;
        this.stream = stream;
    }

    boolean isFull() {
        return unsentBytes >= UNSENT_BYTES_MAX;
    }

    /** Returns whether the stream and its connection are writable. If not, the call is offered room once they are. */
    boolean hasRoomFor(Http2Call call) {
        if (isFull()) {
            awaitingRoom = call;
            return false;
        }
        return connection.hasRoomFor(call);
    }

    /**
     * Returns a buffer to which the caller appends so many bytes of data. The small messages of one pass share a few
     * buffers, because a write costs several times as much as encoding a message.
     */
    ByteBuf append(int bytes) {
        if (gathered == null || gathered.writableBytes() < bytes) {
            int capacity = Math.max(bytes, gathered == null ? 0 : Math.min(2 * gathered.capacity(), SHARED_BYTES_MAX));
            if (gathered == null) {
                connection.writeBeforeFlush(this);
            }
            writeGathered();
            gathered = context.alloc().ioBuffer(capacity, capacity);
            unsentBytes += WRITE_BYTES + capacity;
            connection.onQueued(WRITE_BYTES + capacity);
        }
        return gathered;
    }

    void write(Http2Headers headers) {
        writeGathered();
        connection.encoder().writeHeaders(context, stream.id(), headers, 0, false, context.newPromise());
    }

    /** Passes the appended data to Netty, which releases it even if the stream has been closed. */
    void writeGathered() {
        if (gathered != null) {
            ByteBuf data = gathered;
            gathered = null;
            long bytes = (long) WRITE_BYTES + data.capacity();
            connection
                    .encoder()
                    .writeData(context, stream.id(), data, 0, false, context.newPromise())
                    .addListener(written -> onSent(bytes));
        }
    }

    private void onSent(long bytes) {
        unsentBytes -= bytes;
        connection.client().memory().add(-bytes);
        if (awaitingRoom != null && !isFull()) {
            connection.offerRoomSoon(awaitingRoom);
            awaitingRoom = null;
        }
    }

    void end(Http2Headers last) {
        writeGathered();
        onEnded(
                connection.encoder().writeHeaders(context, stream.id(), last, 0, true, context.newPromise()),
                last.get(GrpcHeaders.MESSAGE, "").length());
    }

    void end() {
        writeGathered();
        onEnded(
                connection
                        .encoder()
                        .writeData(context, stream.id(), Unpooled.EMPTY_BUFFER, 0, true, context.newPromise()),
                0);
    }

    private void onEnded(ChannelFuture written, int textBytes) {
        // The stream outlives its call for as long as the client does not read.
        long bytes = (long) ENDING_BYTES + textBytes;
        connection.client().memory().add(bytes);
        written.addListener(done -> connection.client().memory().add(-bytes));
        if (stream.state().remoteSideOpen()) {
            // RFC 9113, 8.1: this stops a client that is still sending, and frees the stream.
            written.addListener(done -> context.executor().execute(() -> reset(Http2Error.NO_ERROR)));
        }
        connection.flushSoon();
    }

    /** Drops what is unsent, unless the stream is closed. */
    void reset(Http2Error error) {
        writeGathered();
        if (stream.state() != Http2Stream.State.CLOSED && context.channel().isActive()) {
            connection.resetStream(context, stream.id(), error.code(), context.newPromise());
            connection.flushSoon();
        }
    }
}
