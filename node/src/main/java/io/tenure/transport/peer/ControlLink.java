package io.tenure.transport.peer;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.Future;
import io.tenure.protocol.ConnectHandshake;
import io.tenure.protocol.FrameDecoder;
import io.tenure.protocol.FrameEncoder;
import io.tenure.protocol.HandshakeEvent;
import io.tenure.protocol.SocketErrors;
import io.tenure.protocol.Transport;
import io.tenure.protocol.proto.ConnectionRole;
import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.PeerFrame;
import io.tenure.transport.Network;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The outgoing connection for {@link Lane#CONTROL}. It belongs to one main connection, and must be closed with it. It
 * reaches the same process, so it needs no admission of its own and raises no link events. Confined to the event loop,
 * except where noted.
 */
final class ControlLink {
    private static final Logger LOGGER = LoggerFactory.getLogger(ControlLink.class);

    /**
     * The connection is replaced after this many unanswered keep-alives, because a dead control connection would lose
     * every vote.
     */
    private static final int UNANSWERED_MAX = 3;

    /** Fewer failed attempts are normal, because a broken main connection is noticed a little later. */
    private static final int ATTEMPTS_TO_WARN = 3;

    private final Network network;
    private final InetSocketAddress address;
    private final Hello hello;
    private final HelloReply mainReply;
    private final int timeoutMillis;
    private Future<?> timer;

    /** The connection from the start of its attempt on, or null. */
    private Channel channel;

    /** The control connection once its handshake has succeeded, or null. Any thread may read it. */
    private volatile Channel established;

    private int unanswered;

    /** The attempts to connect since the last successful one, and why the last of them has failed. */
    private int attempts;

    private String problem;

    /**
     * Takes the address and the handshake of the main connection. A connection may be silent for {@code timeoutMillis}.
     */
    ControlLink(Network network, InetSocketAddress address, Hello mainHello, HelloReply mainReply, int timeoutMillis) {
        this.network = network;
        this.address = address;
        this.hello = mainHello.toBuilder().setRole(ConnectionRole.PEER_CONTROL).build();
        this.mainReply = mainReply;
        this.timeoutMillis = timeoutMillis;
    }

    void open() {
        long intervalNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis) / UNANSWERED_MAX;
        timer = network.loop().scheduleWithFixedDelay(this::keepAlive, 0, intervalNanos, TimeUnit.NANOSECONDS);
    }

    void close() {
        timer.cancel(false);
        disconnect();
    }

    /**
     * Sends the frame at once. Returns false if the connection is down or its buffer is full. Any thread may call it.
     */
    boolean send(PeerFrame frame) {
        Channel current = established;
        if (current == null || !current.isWritable()) {
            return false;
        }
        current.writeAndFlush(frame).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        return true;
    }

    private void keepAlive() {
        if (channel == null || !channel.isOpen() || unanswered == UNANSWERED_MAX) {
            reconnect();
        } else {
            unanswered++;
            send(PeerFrame.getDefaultInstance());
        }
    }

    private void reconnect() {
        if (attempts++ == ATTEMPTS_TO_WARN) {
            LOGGER.warn(
                    "can't open the control connection to node {} at {}: {}. Heartbeats and votes now wait behind"
                            + " large writes. Check that firewalls and proxies allow two connections to the peer port",
                    hello.getTargetNodeId(),
                    address,
                    problem);
        }
        disconnect();
        unanswered = 0;
        problem = "no response to the handshake";
        channel = network.channels()
                .connect(address, timeoutMillis, this::setUp)
                .addListener(attempt -> {
                    if (!attempt.isSuccess()) {
                        problem = SocketErrors.inWords(attempt.cause());
                    }
                })
                .channel();
    }

    private void disconnect() {
        established = null;
        if (channel != null) {
            channel.close().addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
            channel = null;
        }
    }

    private void setUp(Channel connection) {
        FrameDecoder decoder = ConnectHandshake.newDecoder();
        ConnectHandshake handshake = new ConnectHandshake(
                decoder,
                hello,
                PeerFrame.parser(),
                0,
                reply -> reply.equals(mainReply) ? null : "it is not the process behind the main connection");
        connection.pipeline().addLast(decoder, new FrameEncoder(), handshake, new Events());
    }

    private final class Events extends ChannelInboundHandlerAdapter {
        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (event instanceof HandshakeEvent.Welcomed && ctx.channel().equals(channel)) {
                if (attempts > ATTEMPTS_TO_WARN) {
                    LOGGER.info("opened the control connection to node {} at {}", hello.getTargetNodeId(), address);
                }
                attempts = 0;
                established = channel;
                Transport.readPromptly(channel);
                unanswered = 0;
            } else if (event instanceof HandshakeEvent.Refused refusal) {
                problem = refusal.reason();
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object keepAlive) {
            unanswered = 0;
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            LOGGER.debug("the control connection to {} failed: {}", address, cause.toString());
            if (ctx.channel().equals(channel)) {
                problem = SocketErrors.inWords(cause);
                disconnect();
            }
        }
    }
}
