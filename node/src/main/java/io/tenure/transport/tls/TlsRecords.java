package io.tenure.transport.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.CoalescingBufferQueue;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Promise;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/**
 * Encrypts and decrypts a connection whose handshake is complete. It adds to Netty's handler what the event loop of a
 * node needs: a large write is encrypted in slices, records without data are limited, and closing never waits. Confined
 * to the event loop.
 */
final class TlsRecords extends SslHandler {
    /** The most bytes that are encrypted before the event loop serves its timers and other sockets. */
    static final int SLICE_BYTES = 128 << 10;

    /**
     * The limit on TLS records without data, such as session tickets and key updates. Each takes CPU time, but reaches
     * no handler that would limit it.
     */
    static final int EMPTY_RECORDS_MAX = 32;

    private static final long EMPTY_RECORDS_PERIOD_NANOS = TimeUnit.SECONDS.toNanos(60);

    /**
     * This much data, in either direction, pays for one more record without data. Keys are updated after a number of
     * bytes, and then in a burst: the JDK sends a request for each record that it reads until the first response
     * arrives (JDK-8329548).
     */
    private static final int CREDIT_PER_EMPTY_RECORD_BYTES = 512;

    private static final long CREDIT_BYTES_MAX = 16 << 20;

    private static final byte HANDSHAKE_RECORD = 22;

    /** In TLS 1.2, a client could begin further handshakes, which would run on the event loop. */
    private final boolean canRenegotiate;

    /** The written bytes that wait to be encrypted in later slices. */
    private CoalescingBufferQueue backlog;

    private int sliceBytes;
    private boolean isSliceScheduled;
    private long emptySinceNanos = System.nanoTime();
    private int emptyRecords;
    private long creditBytes;
    private final DataProbe probe = new DataProbe();

    TlsRecords(SSLEngine engine) {
        super(engine);
        canRenegotiate = engine.getSession().getProtocol().equals(EtcdTls.OLD_PROTOCOL);
    }

    /**
     * The received bytes that are not a whole record yet. Bytes that wait to be sent count as the channel's pending
     * bytes.
     */
    int bufferBytes() {
        return internalBuffer().capacity();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) throws Exception {
        backlog = new CoalescingBufferQueue(ctx.channel(), 1, true);
        // Mark the handshake as done, or SslHandler would begin another.
        ((Promise<Channel>) handshakeFuture()).setSuccess(ctx.channel());
        super.handlerAdded(ctx);
        ctx.pipeline().addAfter(ctx.name(), null, probe);
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) throws SSLException {
        if (sslCloseFuture().isDone() || !ctx.channel().isOpen()) {
            in.skipBytes(in.readableBytes());
            return;
        }
        if (canRenegotiate && in.isReadable() && in.getByte(in.readerIndex()) == HANDSHAKE_RECORD) {
            in.skipBytes(in.readableBytes());
            throw new SSLException("it has tried to renegotiate TLS, which Tenure refuses");
        }
        int before = in.readableBytes();
        probe.hasSeenData = false;
        super.decode(ctx, in, out);
        if (!probe.hasSeenData && in.readableBytes() < before) {
            onEmptyRecord(ctx);
        }
    }

    private void earnCredit(ByteBuf data) {
        creditBytes = Math.min(CREDIT_BYTES_MAX, creditBytes + data.readableBytes());
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The exception reports the failure.
    private void onEmptyRecord(ChannelHandlerContext ctx) throws SSLException {
        if (creditBytes >= CREDIT_PER_EMPTY_RECORD_BYTES) {
            creditBytes -= CREDIT_PER_EMPTY_RECORD_BYTES;
            return;
        }
        long nowNanos = System.nanoTime();
        if (nowNanos - emptySinceNanos >= EMPTY_RECORDS_PERIOD_NANOS) {
            emptySinceNanos = nowNanos;
            emptyRecords = 0;
        }
        if (++emptyRecords > EMPTY_RECORDS_MAX) {
            ctx.close();
            throw new SSLException(
                    "it has sent more than " + EMPTY_RECORDS_MAX + " TLS records without data within a minute");
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) throws Exception {
        try {
            super.channelRead(ctx, message);
        } catch (DecoderException e) {
            // A server that refuses this node's certificate says so only now, because a client ends its handshake
            // first.
            ctx.fireExceptionCaught(
                    e.getCause() instanceof SSLException cause ? new SSLException(TlsErrors.inWords(cause), cause) : e);
        }
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) throws Exception {
        ByteBuf bytes = (ByteBuf) message;
        earnCredit(bytes);
        if (ctx.channel().isOpen() && (!backlog.isEmpty() || bytes.readableBytes() > SLICE_BYTES - sliceBytes)) {
            backlog.add(bytes, promise);
        } else {
            sliceBytes += bytes.readableBytes();
            super.write(ctx, bytes, promise);
        }
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // The task reports its own failure.
    public void flush(ChannelHandlerContext ctx) throws Exception {
        if (isSliceScheduled) {
            return;
        }
        if (!backlog.isEmpty() && sliceBytes < SLICE_BYTES) {
            ChannelPromise promise = ctx.newPromise();
            super.write(ctx, backlog.remove(SLICE_BYTES - sliceBytes, promise), promise);
        }
        if (!backlog.isEmpty()) {
            isSliceScheduled = true;
            // Use a timer, not a task, so that the event loop polls its sockets before the next slice.
            ctx.executor().schedule(() -> flushNextSlice(ctx), 0, TimeUnit.NANOSECONDS);
        }
        sliceBytes = 0;
        super.flush(ctx);
    }

    private void flushNextSlice(ChannelHandlerContext ctx) {
        isSliceScheduled = false;
        try {
            if (ctx.channel().isActive()) {
                flush(ctx);
            }
        } catch (Exception e) {
            ctx.fireExceptionCaught(e);
        }
    }

    /**
     * Closes at once and drops unsent data, as a plaintext connection does, because the memory budget counts a closed
     * connection as free.
     */
    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // close_notify may fail, and close reports to the promise.
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        ChannelOutboundBuffer unsent = ctx.channel().unsafe().outboundBuffer();
        if (ctx.channel().isActive() && unsent != null && unsent.totalPendingWriteBytes() == 0) {
            closeOutbound();
        }
        ctx.close(promise);
        dropBacklog();
    }

    @Override
    public void handlerRemoved0(ChannelHandlerContext ctx) throws Exception {
        dropBacklog();
        super.handlerRemoved0(ctx);
    }

    private void dropBacklog() {
        if (!backlog.isEmpty()) {
            backlog.releaseAndFailAll(new ClosedChannelException());
        }
    }

    /** Notices whether a record had data, which the superclass passes on without saying so. */
    private final class DataProbe extends ChannelInboundHandlerAdapter {
        boolean hasSeenData;

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            hasSeenData = true;
            earnCredit((ByteBuf) message);
            ctx.fireChannelRead(message);
        }
    }
}
