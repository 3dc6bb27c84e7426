package io.tenure.transport.client;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Shows a client that its long requests are still arriving. Without that, the client could not tell a narrow link from
 * a dead connection. Confined to the event loop.
 */
final class UploadKeepalive extends ChannelInboundHandlerAdapter {
    private static final long EVERY_MILLIS = 500;

    /** Less than this arrives quickly on any link, and the client's own status request behind it gets a response. */
    private static final int UNANSWERED_BYTES_MIN = 4 << 10;

    private final BooleanSupplier isPaused;
    private ChannelHandlerContext context;

    /** Sends a keepalive. It is null unless the client takes them. */
    private Runnable send;

    private long unansweredBytes;
    private boolean isScheduled;

    /** {@code isPaused} returns whether the node has stopped reading from this client, for lack of capacity. */
    UploadKeepalive(BooleanSupplier isPaused) {
        this.isPaused = isPaused;
    }

    void start(Runnable sendKeepalive) {
        send = sendKeepalive;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        unansweredBytes += ((ByteBuf) message).readableBytes();
        scheduleIfNeeded();
        ctx.fireChannelRead(message);
    }

    void onResponse() {
        unansweredBytes = 0;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The task ends by itself once the connection is closed.
    void scheduleIfNeeded() {
        if (!isScheduled && isNeeded()) {
            isScheduled = true;
            context.executor().schedule(this::onTimer, EVERY_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private boolean isNeeded() {
        return send != null
                && (unansweredBytes > UNANSWERED_BYTES_MIN || isPaused.getAsBoolean())
                && context.channel().isActive();
    }

    private void onTimer() {
        isScheduled = false;
        if (isNeeded()) {
            send.run();
        }
        if (isPaused.getAsBoolean()) {
            scheduleIfNeeded();
        }
    }
}
