package io.tenure.api.http.connection;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.nio.AbstractNioChannel.NioUnsafe;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.timeout.IdleStateHandler;
import io.tenure.security.Identity;
import io.tenure.transport.ChannelSecurity;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;

/**
 * Sends the responses and events of one connection, one at a time. A body goes out in pieces, so it is never copied as
 * a whole, and a slow reader is not mistaken for an idle one. Confined to the HTTP thread.
 */
public final class ResponseWriter {
    private static final int PIECE_BYTES = 32 << 10;

    private final Channel channel;
    private final ConnectionMemory memory;
    private final boolean isUnsecured;
    private IdleStateHandler idleTimeout;
    private boolean isOfferPending;

    public ResponseWriter(Channel channel, ConnectionMemory memory) {
        this.channel = channel;
        this.memory = memory;
        isUnsecured = ChannelSecurity.of(channel).identity().equals(Identity.UNSECURED);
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

    /** Sends a short event that the next one supersedes. It is skipped while the previous such event is unsent. */
    public void offerEvent(byte[] event) {
        if (isOfferPending) {
            return;
        }
        ByteBuffer unsent = ByteBuffer.wrap(event);
        try {
            writeDirectly(unsent);
        } catch (IOException e) {
            channel.pipeline().fireExceptionCaught(e);
            return;
        }
        if (unsent.hasRemaining()) {
            isOfferPending = true;
            channel.writeAndFlush(Unpooled.wrappedBuffer(unsent))
                    .addListener(ChannelFutureListener.CLOSE_ON_FAILURE)
                    .addListener(done -> {
                        isOfferPending = false;
                        memory.count();
                    });
            memory.count();
        }
    }

    /**
     * Writes what the socket takes, if the node has no TLS and no earlier bytes wait. For thousands of idle
     * connections, Netty's pipeline costs nearly as much as the system call, because it is not in the CPU cache.
     */
    private void writeDirectly(ByteBuffer bytes) throws IOException {
        ChannelOutboundBuffer queued = channel.unsafe().outboundBuffer();
        if (isUnsecured
                && queued != null
                && queued.totalPendingWriteBytes() == 0
                && channel.unsafe() instanceof NioUnsafe nio
                && ((WritableByteChannel) nio.ch()).write(bytes) > 0) {
            if (idleTimeout == null) {
                idleTimeout = channel.pipeline().get(IdleStateHandler.class);
            }
            idleTimeout.resetWriteTimeout();
        }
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
