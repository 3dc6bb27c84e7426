package io.tenure.transport.peer;

import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.tenure.cluster.Membership;
import io.tenure.cluster.PeerInbox;
import io.tenure.cluster.RedisAddresses;
import io.tenure.protocol.AcceptHandshake;
import io.tenure.protocol.FrameDecoder;
import io.tenure.protocol.FrameEncoder;
import io.tenure.protocol.FrameException;
import io.tenure.protocol.HandshakeEvent;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Limits;
import io.tenure.protocol.ProtocolVersion;
import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.PeerFrame;
import io.tenure.protocol.proto.PeerRefusal;
import io.tenure.raft.Configuration;
import io.tenure.security.Identity;
import io.tenure.transport.ChannelSecurity;
import io.tenure.transport.HandshakeValidator;
import io.tenure.transport.Listener;
import io.tenure.transport.Network;
import io.tenure.transport.PortRules;
import io.tenure.transport.RateLimitedLog;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts connections from peers and passes their messages to the core's inbox. Only a peer's newest connection is
 * kept, and this node's own messages use {@link PeerLinks}. Messages beyond a peer's share of the inbox are dropped,
 * which Raft tolerates.
 */
public final class PeerServer {
    private static final Logger LOGGER = LoggerFactory.getLogger(PeerServer.class);

    /** Netty would shrink its reads until one answer just fits, and need a second call whenever two come together. */
    private static final int READ_BYTES_MIN = 1024;

    private static final int READ_BYTES_MAX = 64 << 10;
    private static final int READS_IN_A_ROW_MAX = 16;

    private static final int STRANGERS_MAX = 16;

    /** Further connections with TLS, where each new stranger pushes out the oldest, and a peer needs two round trips to authenticate. */
    public static final int TLS_HANDSHAKES_MAX = 128;

    private final Network network;
    private final Membership membership;
    private final HandshakeValidator validator;
    private final PeerCodec codec;
    private final PeerInbox inbox;
    private final IntConsumer connected;
    private final RateLimitedLog log;
    private final RateLimitedLog comings;
    private final FrameEncoder encoder = new FrameEncoder();
    private final Map<Integer, Channel> newest = new HashMap<>();
    private Listener listener;
    private PeerPublications publications;
    private RedisAddresses redis = RedisAddresses.NONE;

    /**
     * Makes a server that does not listen yet.
     *
     * @param connected is told, on the event loop, of each peer that connects; for {@link PeerLinks#reconnectNow}
     */
    public PeerServer(Network network, Membership membership, PeerInbox inbox, IntConsumer connected) {
        this.network = network;
        this.membership = membership;
        this.validator = new HandshakeValidator(membership.self());
        this.codec = new PeerCodec(membership.self().nodeId());
        this.inbox = inbox;
        this.publications = new PeerPublications(network);
        this.connected = connected;
        this.log = new RateLimitedLog(LOGGER, network.clock());
        this.comings = new RateLimitedLog(LOGGER, network.clock());
        // A removed node connects again, and so learns that it was removed.
        membership.onChange(() -> {
            Map.copyOf(newest).forEach((peer, channel) -> {
                if (membership.isRemoved(peer) || membership.isQuarantined()) {
                    close(channel);
                }
            });
            inbox.forget(membership::isRemoved);
        });
        membership.known().onShutOut(peer -> {
            Channel channel = newest.get(peer);
            if (channel != null) {
                close(channel);
            }
        });
    }

    /** Has peers told where they can send Redis clients; before {@link #open}. */
    public void announce(RedisAddresses addresses) {
        redis = addresses;
    }

    /** Passes the publications of peers to those of this node's {@link PeerLinks}; before {@link #open}. Otherwise they are dropped. */
    public void deliverTo(PeerPublications ofLinks) {
        publications = ofLinks;
    }

    /** Connections that may be open at once: each peer's old and new one, and some that have not sent their handshake yet. */
    public static int openMax(int members) {
        return 2 * members + STRANGERS_MAX;
    }

    /**
     * Listens; not to be called on the event loop.
     *
     * @throws BindException whose message names host and port
     */
    public void open(HostPort bind) throws BindException {
        int openMax = openMax(Configuration.MEMBERS_MAX) + (network.tls().isPresent() ? TLS_HANDSHAKES_MAX : 0);
        listener = Listener.open(
                network,
                bind,
                new PortRules("peers", PortRules.Kind.PEERS, openMax, 0, PeerServer::readSizes),
                this::accept);
    }

    static RecvByteBufAllocator readSizes() {
        return new AdaptiveRecvByteBufAllocator(READ_BYTES_MIN, READ_BYTES_MIN, READ_BYTES_MAX)
                .maxMessagesPerRead(READS_IN_A_ROW_MAX);
    }

    /** Puts in place what handles a new connection. */
    void accept(Channel channel) {
        Identity identity = ChannelSecurity.of(channel).identity();
        FrameDecoder decoder = AcceptHandshake.newDecoder();
        int revisionBefore = membership.known().revision();
        channel.pipeline()
                .addLast(
                        decoder,
                        encoder,
                        new AcceptHandshake(
                                decoder,
                                hello -> validate(hello, identity, revisionBefore),
                                PeerFrame.parser(),
                                Limits.PEER_FRAME_BYTES_MAX,
                                Limits.HANDSHAKE_MILLIS_MAX),
                        new Inbound());
    }

    /** Nothing of a handshake is looked at, and nothing of the cluster is revealed, unless it comes from a node. */
    private HelloReply validate(Hello hello, Identity identity, int revisionBefore) {
        String wrong = switch (identity.kind()) {
            case UNSECURED, PLAINTEXT, NODE -> null;
            case NEEDS_TLS ->
                "this peer port accepts only TLS connections; the connecting node needs security.stage: connect or require";
            case NOBODY ->
                "this is a peer port, which needs a node certificate from a CA that it trusts, and none was shown";
            case ROOT, MONITOR, USER ->
                "this is a peer port, which needs a node certificate, and not that of " + identity
                        + "; clients must connect to the client port";
        };
        return wrong != null
                ? HelloReply.newBuilder()
                        .setProtocolVersion(ProtocolVersion.CURRENT)
                        .setReason(wrong)
                        .build()
                : Capabilities.OWN.addTo(redis.addTo(validator.validatePeer(hello, membership, revisionBefore)));
    }

    /** Where it listens. */
    public InetSocketAddress address() {
        return listener.address();
    }

    /** Stops listening and closes all connections, once; not to be called on the event loop. */
    public void close() {
        if (listener != null) {
            listener.close();
            listener = null;
        }
    }

    /** One connection of a peer. */
    private final class Inbound extends SimpleChannelInboundHandler<PeerFrame> {
        private int from = -1;
        private boolean refused;
        private PeerPublications.Receiver receiver;

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (event instanceof HandshakeEvent.Accepted accepted) {
                from = accepted.hello().getNodeId();
                membership.known().formats().onHandshake(from, accepted.hello().getFormatAllowed());
                comings.info("node {} connected from {}", from, ctx.channel().remoteAddress());
                Channel older = newest.put(from, ctx.channel());
                if (older != null) {
                    close(older);
                }
                receiver = publications.onAccepted(from);
                membership.onAdmitted(accepted.hello());
                connected.accept(from);
            } else if (event instanceof HandshakeEvent.Refused refused && !isRoutine(refused.reply())) {
                log.warn("refused a peer from {}: {}", ctx.channel().remoteAddress(), refused.reason());
            }
        }

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, PeerFrame frame) {
            if (refused) {
                return; // What follows a malformed message and had been read with it.
            }
            try {
                if (frame.hasPublications()) {
                    receiver.onFrame(frame.getPublications());
                } else if (!inbox.offer(from, codec.decode(from, frame))) {
                    log.warn("dropped a message from node {}: it sends faster than this node can process", from);
                }
            } catch (MalformedFrameException e) {
                refused = true;
                log.warn("closed the connection from node {}: {}", from, e.getMessage());
                close(ctx.channel());
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            if (receiver != null) {
                receiver.onClosed();
            }
            if (from >= 0 && newest.remove(from, ctx.channel())) {
                comings.info("node {} disconnected", from);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            String who = from >= 0 ? "node " + from : "an unknown peer";
            if (cause instanceof FrameException) {
                log.warn("closed the connection of {} from {}: {}", who, remote(ctx), cause.getMessage());
            } else {
                LOGGER.debug("the connection of {} from {} failed: {}", who, remote(ctx), cause.toString());
            }
            close(ctx.channel());
        }
    }

    /** Every start of a peer causes such a refusal. If it lasts, the outgoing link logs why it cannot connect. */
    private static boolean isRoutine(HelloReply refusal) {
        return refusal != null && refusal.getPeerRefusal() == PeerRefusal.UNCONFIRMED_PROCESS;
    }

    private static Object remote(ChannelHandlerContext ctx) {
        return ctx.channel().remoteAddress();
    }

    private static void close(Channel channel) {
        channel.close().addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
    }
}
