package io.tenure.api.redis;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.concurrent.ScheduledFuture;
import io.tenure.api.redis.CommandPipeline.State;
import io.tenure.api.redis.command.Login;
import io.tenure.api.redis.command.PortState;
import io.tenure.api.redis.command.Session;
import io.tenure.api.redis.pubsub.Subscriber;
import io.tenure.api.redis.resp.Reply;
import io.tenure.security.Identity;
import io.tenure.security.Needs;
import io.tenure.transport.ChannelSecurity;
import io.tenure.transport.ClientMemory;
import io.tenure.transport.ClientTurns;
import io.tenure.transport.RateLimitedLog;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The socket of a {@link CommandPipeline}: when it is read from, written to and closed. Socket events only ask for a
 * turn, and the work is done in that turn. Many clients send a whole pipeline before they read any reply, so reading
 * continues for a good while although the replies are not taken.
 */
final class RedisConnection extends ChannelInboundHandlerAdapter implements Session.Memory, Subscriber.Connection {
    private static final Logger LOGGER = LoggerFactory.getLogger(RedisConnection.class);

    /** How much is read from a client that does not read its replies: a long pipeline. */
    private static final int BLOCKED_INPUT_BYTES_MAX = 16 << 20;

    /**
     * Reading pauses until the next turn after this much. Short commands do not pay for the system calls of a pause.
     */
    private static final int BYTES_BETWEEN_TURNS = 4 << 10;

    /** How long the client and the node may both be blocked on writing to each other. */
    private static final int STALL_SECONDS_MAX = 10;

    /** The preface of HTTP/2 begins with "PRI * HT". */
    private static final long HTTP2_START = 0x5052_4920_2a20_4854L;

    private final Session session;
    private final PortState port;
    private final RateLimitedLog log;
    private final ClientTurns turns;
    private final Runnable turn = this::takeTurn;
    private ChannelHandlerContext context;
    private SocketInput input;
    private SocketOutput output;
    private CommandPipeline pipeline;
    private ClientMemory.Account memory;
    private State state = State.WANTS_BYTES;
    private boolean hasInput;
    private boolean isTurnDue;
    private boolean isInTurn;
    private boolean isClosing;
    private ScheduledFuture<?> stall;

    RedisConnection(Session session, RateLimitedLog log) {
        this.log = log;
        this.session = session;
        this.port = session.port();
        this.turns = port.node().network().turns();
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        context = ctx;
        input = new SocketInput(ctx.alloc());
        output = new SocketOutput(ctx, port.clientLimits().unreadBytesMax());
        pipeline = new CommandPipeline(session, output, this::askForTurn);
        memory = port.node().network().memory().open(ctx.channel(), "Redis");
        session.countMemoryIn(this);
        session.sendMessagesTo(this);
        // The memory budget counts a closed connection as free at once, but channelInactive comes in a later task.
        ctx.channel().closeFuture().addListener(closed -> onClosed());
        session.login().attach(ChannelSecurity.of(ctx.channel()), this::close);
        if (!port.admit(session) || ChannelSecurity.of(ctx.channel()).refusal().isPresent()) {
            session.meter.onRefusal();
            new Reply.Failure(Login.TOO_MANY_CLIENTS).writeStart(output.buffer(), false);
            session.hasQuit = true;
        }
        askForTurn();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object bytes) {
        if (session.isClosed() || state == State.ENDED) {
            ((ByteBuf) bytes).release();
        } else {
            warnOfEtcdClient((ByteBuf) bytes);
            input.add((ByteBuf) bytes);
        }
    }

    /** Such a client shows no reply of Redis, so only the log can name its mistake. */
    private void warnOfEtcdClient(ByteBuf bytes) {
        if (!hasInput && bytes.readableBytes() >= Long.BYTES && bytes.getLong(bytes.readerIndex()) == HTTP2_START) {
            log.warn(
                    "Redis connection {} uses HTTP/2; {}",
                    remoteAddress(),
                    port.node().network().loads().adviceForEtcdClients());
        }
        hasInput = true;
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        session.onInput();
        askForTurn();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            session.hasInputEnded = true;
            session.restartReadTimeout();
            askForTurn();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (ctx.channel().isWritable()) {
            askForTurn();
        }
    }

    /** Closes the connection once its running commands have their replies, because the port is shutting down. */
    void finish() {
        askForTurn();
    }

    @Override
    public void push(Reply message) {
        if (output.isFull()) {
            onStall();
        } else if (state != State.ENDED) {
            pipeline.push(message);
            askForLaterTurn();
        }
    }

    @Override
    public void end() {
        session.hasQuit = true;
        askForLaterTurn();
    }

    @Override
    public boolean may(Needs needs) {
        return session.login().may(needs);
    }

    @Override
    public boolean isUser() {
        return session.caller().identity().kind() == Identity.Kind.USER;
    }

    private void askForLaterTurn() {
        if (!isTurnDue) {
            isTurnDue = true;
            turns.runLater(turn);
        }
    }

    private void askForTurn() {
        // A running turn checks for new events at its end, so it needs no further turn.
        if (isInTurn || session.isClosed()) {
            return;
        }
        if (!isTurnDue) {
            isTurnDue = true;
            turns.run(turn);
        }
        if (isTurnDue && !session.isClosed()) {
            if (input.unjoinedBytes() >= BYTES_BETWEEN_TURNS) {
                context.channel().config().setAutoRead(false);
            }
            recount();
        }
    }

    private void takeTurn() {
        isTurnDue = false;
        if (session.isClosed()) {
            return;
        }
        isInTurn = true;
        try {
            work();
        } catch (RuntimeException | Error e) {
            exceptionCaught(context, e);
        } finally {
            isInTurn = false;
        }
        if (session.isClosed()) {
            discard();
        } else if (hasMoreWork()) {
            askForLaterTurn();
        }
    }

    private void work() {
        if (state != State.ENDED) {
            state = pipeline.work(input.join(state == State.WANTS_BYTES));
            input.dropParsed();
        }
        if (state == State.WANTS_BYTES && session.hasInputEnded && input.unjoinedBytes() == 0) {
            state = State.ENDED;
        }
        output.send(turns);
        if (state == State.ENDED && output.isEmpty() && !isClosing) {
            isClosing = true;
            context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        }
        if (!session.isClosed()) {
            readOrNot();
            recount();
        }
    }

    private boolean hasMoreWork() {
        return state == State.YIELDS
                || (state == State.WANTS_BYTES && input.unjoinedBytes() > 0)
                || (state == State.BLOCKED && !output.isFull())
                || (!output.isEmpty() && context.channel().isWritable());
    }

    private void readOrNot() {
        boolean isBlocked = state == State.BLOCKED;
        boolean reads = state == State.WANTS_BYTES
                || (state != State.ENDED
                        && input.readableBytes() < (isBlocked ? BLOCKED_INPUT_BYTES_MAX : SocketInput.JOINED_BYTES));
        if (!session.hasInputEnded && context.channel().config().isAutoRead() != reads) {
            context.channel().config().setAutoRead(reads);
        }
        boolean isStalled = !reads && isBlocked && output.isFull();
        if (isStalled && stall == null) {
            stall = context.executor().schedule(this::onStall, STALL_SECONDS_MAX, TimeUnit.SECONDS);
        } else if (!isStalled && stall != null) {
            stall.cancel(false);
            stall = null;
        }
    }

    @Override
    public void recount() {
        memory.hold(totalBytes());
    }

    @Override
    public long inputBytes() {
        return input.readableBytes();
    }

    @Override
    public long outputBytes() {
        return output.heldBytes();
    }

    @Override
    public long totalBytes() {
        return input.heldBytes() + output.heldBytes() + pipeline.heldBytes() + session.heldBytes();
    }

    private void onStall() {
        log.warn("closed Redis connection {}: the client is not reading its replies", remoteAddress());
        close();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof IOException) {
            LOGGER.debug("Redis connection {} failed: {}", remoteAddress(), cause.toString());
        } else {
            log.warn("closed Redis connection {}", remoteAddress(), cause);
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

    private void onClosed() {
        session.onClosed();
        if (!isInTurn) {
            discard();
        }
    }

    private void discard() {
        input.discard();
        output.discard();
        pipeline.discard();
        session.reset();
        if (stall != null) {
            stall.cancel(false);
        }
    }
}
