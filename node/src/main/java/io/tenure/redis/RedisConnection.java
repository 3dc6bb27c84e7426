package io.tenure.redis;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.concurrent.ScheduledFuture;
import io.tenure.net.ClientMemory;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The socket of a {@link Conversation}: when it is read from, written to and closed. Many clients send a whole pipeline before they
 * read any answer, so this reads on for a good while though its answers are not taken.
 */
final class RedisConnection extends ChannelInboundHandlerAdapter {
    private static final Logger LOGGER = LoggerFactory.getLogger(RedisConnection.class);

    /** Of commands that wait for their turn: a batch; and, while the client reads nothing, a long pipeline. */
    private static final int AHEAD_BYTES_MAX = 1 << 20;

    private static final int UNHEARD_BYTES_MAX = 16 << 20;

    /** For which neither side may take what the other sends. */
    private static final int STALL_SECONDS_MAX = 10;

    private final Session session;
    private final RedisPort port;
    private final Conversation conversation;
    private ChannelHandlerContext context;
    private ByteBuf in = Unpooled.EMPTY_BUFFER;
    private ByteBuf out;
    private Conversation.State state = Conversation.State.WANTS_BYTES;
    private boolean isTurnDue;
    private ScheduledFuture<?> stall;
    private ClientMemory.Account memory;

    RedisConnection(Session session) {
        this.session = session;
        this.port = session.port();
        conversation = new Conversation(session, this::out, this::onAnswered);
    }

    Session session() {
        return session;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        context = ctx;
        memory = port.node().network().memory().open(ctx.channel(), "Redis");
        if (!port.admit(this)) {
            new Reply.Failure("ERR max number of clients reached").write(out(), false);
            session.hasQuit = true;
        }
        work();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object bytes) {
        in = ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(ctx.alloc(), in, (ByteBuf) bytes);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        work();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            session.hasInputEnded = true;
            work();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (ctx.channel().isWritable()) {
            workSoon();
        }
    }

    /** The port drains. */
    void finish() {
        work();
    }

    private void onAnswered(Throwable defect) {
        if (defect == null) {
            work();
        } else {
            exceptionCaught(context, defect);
        }
    }

    private ByteBuf out() {
        out = out == null ? context.alloc().ioBuffer() : out;
        return out;
    }

    private void work() {
        if (session.isClosed() || memory.isClosed() || state == Conversation.State.ENDED) {
            return;
        }
        try {
            state = context.channel().isWritable() ? conversation.work(in) : Conversation.State.YIELDS;
        } catch (RuntimeException e) {
            exceptionCaught(context, e);
            return;
        }
        state = state == Conversation.State.WANTS_BYTES && session.hasInputEnded ? Conversation.State.ENDED : state;
        dropRead();
        flush();
        if (state == Conversation.State.YIELDS && context.channel().isWritable()) {
            workSoon();
        }
        readOrNot();
        memory.hold(in.capacity() + conversation.heldBytes());
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The turn tells its failures itself.
    private void workSoon() {
        if (!isTurnDue) {
            isTurnDue = true;
            // Unlike a task, a timer runs only after the sockets were looked at.
            context.executor()
                    .schedule(
                            () -> {
                                isTurnDue = false;
                                work();
                            },
                            0,
                            TimeUnit.NANOSECONDS);
        }
    }

    private void dropRead() {
        if (in.isReadable()) {
            in.discardSomeReadBytes();
        } else {
            in.release();
            in = Unpooled.EMPTY_BUFFER;
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // A failed write is told to exceptionCaught.
    private void flush() {
        ByteBuf answers = out;
        out = null;
        if (state == Conversation.State.ENDED) {
            context.writeAndFlush(answers == null ? Unpooled.EMPTY_BUFFER : answers)
                    .addListener(ChannelFutureListener.CLOSE);
        } else if (answers != null) {
            context.writeAndFlush(answers, context.voidPromise());
        }
    }

    private void readOrNot() {
        boolean isHeard = context.channel().isWritable();
        boolean reads = state == Conversation.State.WANTS_BYTES
                || (state != Conversation.State.ENDED
                        && in.readableBytes() < (isHeard ? AHEAD_BYTES_MAX : UNHEARD_BYTES_MAX));
        if (context.channel().config().isAutoRead() != reads) {
            context.channel().config().setAutoRead(reads);
        }
        if (!reads && !isHeard && stall == null) {
            stall = context.executor().schedule(this::onStall, STALL_SECONDS_MAX, TimeUnit.SECONDS);
        } else if ((reads || isHeard) && stall != null) {
            stall.cancel(false);
            stall = null;
        }
    }

    private void onStall() {
        port.sparseLog().warn("closed the connection of a Redis client from {}: it does not read", remoteAddress());
        close();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof IOException) {
            LOGGER.debug("the connection of a Redis client from {} broke: {}", remoteAddress(), cause.toString());
        } else {
            port.sparseLog().warn("closed the connection of a Redis client from {}", remoteAddress(), cause);
        }
        close();
    }

    private Object remoteAddress() {
        return context.channel().remoteAddress();
    }

    private void close() {
        session.onClosed();
        context.close().addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        session.onClosed();
        port.onClosed(this);
        in.release();
        in = Unpooled.EMPTY_BUFFER;
        if (out != null) {
            out.release();
            out = null;
        }
        if (stall != null) {
            stall.cancel(false);
        }
    }
}
