package io.tenure.transport.tls;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.ReferenceCountUtil;
import io.tenure.protocol.Limits;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/**
 * Runs the TLS handshake of one connection on other threads, and then replaces itself with {@link TlsRecords}. A
 * failure reaches the next handler as an {@link SSLException} whose message is meant for the log, and the connection is
 * closed.
 *
 * <p>Netty's {@code SslHandler} can only move the engine's delegated tasks away. It generates the client's key share
 * and handles the Finished message on the event loop, and if a connection closes during a task, the event loop waits
 * for the lock that the task holds.
 */
final class TlsHandshake extends ChannelInboundHandlerAdapter {
    /**
     * How long to wait after a TLS alert for the other side to close first. Closing with unread input resets the
     * connection, which can lose the alert.
     */
    private static final long LINGER_MILLIS = 1_000;

    private final HandshakeSteps steps;
    private final Executor threads;
    private final boolean isDialing;

    /** The received bytes that no handshake step has taken yet. */
    private ByteBuf unread = Unpooled.EMPTY_BUFFER;

    /** Null on the side that accepts, where the port has the deadline. */
    private Countdown timeout;

    private int stepBytes;
    private boolean isStepRunning;
    private boolean hasResponded;
    private boolean hasInputEnded;
    private boolean hasFailed;

    /** With {@code isDialing}, the next handlers see the connection become active only after the handshake. */
    TlsHandshake(HandshakeSteps steps, Executor threads, boolean isDialing) {
        this.steps = steps;
        this.threads = threads;
        this.isDialing = isDialing;
    }

    int bufferBytes() {
        return unread.capacity() + stepBytes;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        if (!isDialing) {
            ctx.fireChannelActive();
            return;
        }
        String late =
                "no response to the TLS handshake within " + Limits.HANDSHAKE_MILLIS_MAX + " ms" + TlsErrors.IF_RUNNING;
        timeout = new Countdown(ctx.executor(), Limits.HANDSHAKE_MILLIS_MAX, () -> fail(ctx, late));
        runStep(ctx);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        boolean awaitsHello = !isDialing && stepBytes == 0;
        if (awaitsHello && !unread.isReadable()) {
            ctx.fireUserEventTriggered(TlsWait.FOR_HELLO);
        }
        if (!hasFailed) {
            unread = unread.isReadable() ? unread : Unpooled.buffer(bytes.readableBytes());
            unread.writeBytes(bytes);
        }
        bytes.release();
        if (isStepRunning) {
            ctx.channel().config().setAutoRead(false);
        } else if (!hasFailed && !(awaitsHello && HandshakeSteps.isFirstRecordPartial(unread))) {
            runStep(ctx);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        if (!isDialing) {
            ctx.fireChannelReadComplete();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            // The event waits, because it must not overtake requests that arrived with the end of the handshake.
            hasInputEnded = true;
            // A client that leaves before the first response cannot finish, so its step need not run.
            if (!isStepRunning || !hasResponded) {
                close(ctx);
            }
        } else {
            ctx.fireUserEventTriggered(event);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (isDialing && !hasFailed) {
            hasFailed = true;
            // A node that has sent a part of its handshake has TLS, and has probably waited in vain for the rest.
            ctx.fireExceptionCaught(new SSLException(stepBytes == 0 ? TlsErrors.CLOSED : TlsErrors.ABANDONED));
        }
        ctx.fireChannelInactive();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        if (timeout != null) {
            timeout.stop();
        }
        steps.close();
    }

    private void runStep(ChannelHandlerContext ctx) {
        ByteBuf input = unread;
        unread = Unpooled.EMPTY_BUFFER;
        stepBytes += input.readableBytes();
        isStepRunning = true;
        if (isDialing) {
            timeout.stop();
        } else {
            ctx.fireUserEventTriggered(TlsWait.FOR_NODE);
        }
        threads.execute(() -> {
            HandshakeSteps.Result result = steps.advance(input);
            if (ctx.channel().isOpen()) {
                ctx.executor().execute(() -> onStep(ctx, result));
            }
        });
    }

    private void onStep(ChannelHandlerContext ctx, HandshakeSteps.Result result) {
        isStepRunning = false;
        if (hasFailed || !ctx.channel().isActive()) {
            return;
        }
        hasResponded |= result.output().isReadable();
        if (isDialing) {
            timeout.start();
        } else if (result.failure() != null) {
            ctx.fireUserEventTriggered(TlsWait.FOR_CLOSE);
        } else {
            ctx.fireUserEventTriggered(hasResponded ? TlsWait.FOR_CLIENT : TlsWait.FOR_HELLO);
        }
        if (result.output().isReadable()) {
            ctx.writeAndFlush(result.output()).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        }
        if (!hasInputEnded) {
            ctx.channel().config().setAutoRead(true);
        }
        if (result.failure() != null) {
            fail(ctx, result.failure());
        } else if (result.established() != null) {
            establish(ctx, result.established());
        } else if (unread.isReadable()) {
            runStep(ctx);
        } else if (hasInputEnded) {
            close(ctx);
        }
    }

    private void establish(ChannelHandlerContext ctx, HandshakeSteps.Session session) {
        TlsRecords records = new TlsRecords(ReferenceCountUtil.retain(session.engine()));
        ctx.pipeline().replace(this, null, records);
        ChannelHandlerContext next = ctx.pipeline().context(records);
        if (isDialing) {
            next.fireChannelActive();
        } else {
            next.fireUserEventTriggered(session.peer());
        }
        ByteBuf early = Unpooled.buffer(0).writeBytes(session.rest()).writeBytes(unread, 0, unread.readableBytes());
        if (early.isReadable()) {
            // These bytes reach TlsRecords, because Netty forwards from a replaced handler's context to its
            // replacement.
            ctx.fireChannelRead(early).fireChannelReadComplete();
        }
        if (hasInputEnded) {
            ctx.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // Closing twice is harmless, so the timer is never cancelled.
    private void fail(ChannelHandlerContext ctx, String reason) {
        if (!hasFailed) {
            hasFailed = true;
            unread = Unpooled.EMPTY_BUFFER;
            ctx.fireExceptionCaught(new SSLException(reason));
            ctx.executor().schedule(() -> close(ctx), hasInputEnded ? 0 : LINGER_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private static void close(ChannelHandlerContext ctx) {
        ctx.close().addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
    }
}
