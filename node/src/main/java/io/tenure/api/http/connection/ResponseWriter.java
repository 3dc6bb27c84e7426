package io.tenure.api.http.connection;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpResponse;

/**
 * Sends the responses and events of one connection, one at a time. A body goes out in pieces, so it is never copied as a whole, and
 * a slow reader is not mistaken for an idle one. Confined to the HTTP thread.
 */
public final class ResponseWriter {
    private static final int PIECE_BYTES = 32 << 10;

    private final Channel channel;
    private final ConnectionMemory memory;

    public ResponseWriter(Channel channel, ConnectionMemory memory) {
        this.channel = channel;
        this.memory = memory;
    }

    /** Sends a whole response. {@code whenSent} is not called if the connection closes first. */
    public void send(HttpResponse head, ByteString body, Runnable whenSent) {
        beginStream(head);
        memory.holdResponse(body.size());
        sendFrom(0, body, true, whenSent);
    }

    /** Writes a head, which leaves with the first event. */
    public void beginStream(HttpResponse head) {
        channel.write(head).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    }

    /** Sends a part of a response that never ends. */
    public void sendEvent(ByteString event, Runnable whenSent) {
        memory.holdResponse(event.size());
        sendFrom(0, event, false, whenSent);
    }

    private void sendFrom(int firstOffset, ByteString body, boolean endsResponse, Runnable whenSent) {
        for (int offset = firstOffset; !memory.isClosed(); offset += PIECE_BYTES) {
            int end = Math.min(body.size(), offset + PIECE_BYTES);
            boolean isLast = end == body.size();
            ByteBuf piece = channel.alloc().ioBuffer(end - offset);
            body.substring(offset, end).asReadOnlyByteBufferList().forEach(piece::writeBytes);
            memory.onProgress(end - offset);
            ChannelFuture written = channel.writeAndFlush(
                    isLast && endsResponse ? new DefaultLastHttpContent(piece) : new DefaultHttpContent(piece));
            if (isLast || !written.isSuccess()) {
                memory.count();
                written.addListener(ChannelFutureListener.CLOSE_ON_FAILURE).addListener(done -> {
                    if (done.isSuccess() && isLast) {
                        memory.endTransfer();
                        whenSent.run();
                    } else if (done.isSuccess()) {
                        sendFrom(end, body, endsResponse, whenSent);
                    }
                });
                return;
            }
        }
    }
}
