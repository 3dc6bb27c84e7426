package io.tenure.transport.peer;

import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.tenure.cluster.Membership;
import io.tenure.cluster.PeerInbox;
import io.tenure.cluster.PortAddresses;
import io.tenure.protocol.AcceptHandshake;
import io.tenure.protocol.FrameDecoder;
import io.tenure.protocol.FrameEncoder;
import io.tenure.protocol.FrameException;
import io.tenure.protocol.HandshakeEvent;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Limits;
import io.tenure.protocol.ProtocolVersion;
import io.tenure.protocol.Transport;
import io.tenure.protocol.proto.ConnectionRole;
import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.PeerFrame;
import io.tenure.protocol.proto.PeerRefusal;
import io.tenure.raft.Configuration;
import io.tenure.raft.Message;
import io.tenure.raft.PeerMessage;
import io.tenure.security.Identity;
import io.tenure.transport.ChannelSecurity;
import io.tenure.transport.HandshakeValidator;
import io.tenure.transport.Listener;
import io.tenure.transport.Network;
import io.tenure.transport.PortRules;
import io.tenure.transport.RateLimitedLog;
import io.tenure.transport.Traffic;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts connections from peers and passes their messages to the core's inbox. Only a peer's newest main connection is
 * kept, with its control connection. This node's own messages use {@link PeerLinks}. Messages beyond a peer's share of
 * the inbox are dropped, which Raft tolerates.
 */
public final class PeerServer {
    private static final Logger LOGGER = LoggerFactory.getLogger(PeerServer.class);

    /**
     * The smallest socket read. Netty would otherwise shrink its reads to one reply, and need two calls when two
     * replies arrive together.
     */
    private static final int READ_BYTES_MIN = 1024;

    private static final int READ_BYTES_MAX = 64 << 10;
    private static final int READS_IN_A_ROW_MAX = 16;

    private static final int STRANGERS_MAX = 16;

    /** Has bit N set for the message in field N of {@code PeerFrame}. */
    private static final long PEER_MESSAGES = Arrays.stream(PeerFrame.MessageCase.values())
            .filter(message -> message != PeerFrame.MessageCase.MESSAGE_NOT_SET)
            .mapToLong(message -> 1L << message.getNumber())
            .sum();

    /**
     * The extra connections allowed with TLS. Each new unauthenticated connection can evict the oldest, and a peer must
     * survive the two round trips that it needs to authenticate.
     */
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
    private final Map<Integer, Inbound> newest = new HashMap<>();
    private Listener listener;
    private PeerPublications publications;
    private IntFunction<Optional<Traffic>> trafficOf = peer -> Optional.empty();
    private PortAddresses ports = PortAddresses.NONE;

    /**
     * Creates the server, which does not listen until {@link #open}.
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
        // Close a removed node's connection, so that it reconnects and learns of its removal in the handshake.
        membership.onChange(() -> {
            Map.copyOf(newest).forEach((peer, connection) -> {
                if (membership.isRemoved(peer) || membership.isQuarantined()) {
                    connection.close();
                }
            });
            inbox.forget(membership::isRemoved);
        });
        membership.known().onShutOut(peer -> {
            Inbound connection = newest.get(peer);
            if (connection != null) {
                connection.close();
            }
        });
    }

    /** Sets the addresses that handshakes announce to peers. Call it before {@link #open}. */
    public void announce(PortAddresses addresses) {
        ports = addresses;
    }

    /** Passes the peers' publications and byte counts to this node's links. Call it before {@link #open}. */
    public void deliverTo(PeerLinks links) {
        publications = links.publications();
        trafficOf = links::trafficOf;
    }

    /** Returns how many connections may be open: each peer's old and new pair, and some before their handshake. */
    public static int openMax(int members) {
        return 4 * members + STRANGERS_MAX;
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
        FrameDecoder decoder = AcceptHandshake.newDecoder();
        // Until the handshake has succeeded, the decoder accepts only short frames.
        decoder.allocateAhead();
        FrameInflater inflater = new FrameInflater(decoder);
        Inbound inbound = new Inbound(channel, inflater);
        channel.pipeline()
                .addLast(
                        decoder,
                        encoder,
                        new AcceptHandshake(
                                decoder,
                                inbound::validate,
                                PeerFrame.parser(),
                                Limits.PEER_FRAME_BYTES_MAX,
                                Limits.HANDSHAKE_MILLIS_MAX),
                        inflater,
                        inbound);
    }

    /** Returns why this identity may not use the peer port, or null. */
    private static String wrongWith(Identity identity) {
        return switch (identity.kind()) {
            case UNSECURED, PLAINTEXT, NODE -> null;
            case NEEDS_TLS ->
                "this peer port accepts only TLS connections; the connecting node needs security.stage: connect or require";
            case NOBODY ->
                "this is a peer port, which needs a node certificate from a CA that it trusts, and none was shown";
            case ROOT, MONITOR, USER ->
                "this is a peer port, which needs a node certificate, and not that of " + identity
                        + "; clients must connect to the client port";
        };
    }

    private static HelloReply refusal(String reason) {
        return HelloReply.newBuilder()
                .setProtocolVersion(ProtocolVersion.CURRENT)
                .setReason(reason)
                .build();
    }

    /** Returns the bound address. */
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

    /** A main or control connection of a peer. */
    private final class Inbound extends SimpleChannelInboundHandler<PeerFrame> {
        private final Channel channel;
        private final FrameInflater inflater;
        private final Identity identity;
        private final int revisionBefore = membership.known().revision();
        private Hello hello;
        private HelloReply reply;
        private int from = -1;

        /** Whether frames are dropped. Some may already have been read when the connection is closed. */
        private boolean isClosed;

        /** The main connection that this control connection belongs to; null on a main connection. */
        private Inbound main;

        /** The control connection that belongs to this main connection, or null. */
        private Inbound control;

        private PeerPublications.Receiver receiver;
        private long arrivedBytesAtPulse;

        Inbound(Channel channel, FrameInflater inflater) {
            this.channel = channel;
            this.inflater = inflater;
            identity = ChannelSecurity.of(channel).identity();
        }

        /**
         * Validates a handshake. A caller that is not a node is refused first, and learns nothing about the cluster.
         */
        HelloReply validate(Hello stated) {
            hello = stated;
            String wrong = wrongWith(identity);
            if (wrong != null) {
                return refusal(wrong);
            }
            if (hello.getRole() == ConnectionRole.PEER_CONTROL) {
                main = newest.get(hello.getNodeId());
                return main != null && belongsTo(main)
                        ? main.reply
                        : refusal("a control connection needs an established main connection of the same process");
            }
            reply = ports.addTo(validator.validatePeer(hello, membership, revisionBefore)).toBuilder()
                    .setPeerMessages(PEER_MESSAGES)
                    .build();
            return reply;
        }

        /**
         * Whether this control connection comes from the same process as the main connection. Without this check, a
         * process that was never admitted, such as a clone of the member, could vote and promise leases.
         */
        private boolean belongsTo(Inbound other) {
            Hello asMain = hello.toBuilder().setRole(ConnectionRole.PEER).build();
            return !other.isClosed && identity.kind() == other.identity.kind() && asMain.equals(other.hello);
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (event instanceof HandshakeEvent.Accepted) {
                from = hello.getNodeId();
                Transport.readPromptly(channel);
                if (main == null) {
                    onMainAccepted();
                } else {
                    main.replaceControl(this);
                }
            } else if (event instanceof HandshakeEvent.Refused refused && !isRoutine(refused.reply())) {
                log.warn("refused a peer from {}: {}", channel.remoteAddress(), refused.reason());
            }
        }

        private void onMainAccepted() {
            comings.info("node {} connected from {}", from, channel.remoteAddress());
            Inbound older = newest.put(from, this);
            if (older != null) {
                older.close();
            }

            receiver = publications.onAccepted(from);
            membership.onAdmitted(hello);
            trafficOf.apply(from).ifPresent(traffic -> channel.pipeline().addFirst(traffic));
            connected.accept(from);
        }

        private void replaceControl(Inbound next) {
            if (control != null) {
                control.close();
            }
            control = next;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, PeerFrame frame) throws MalformedFrameException {
            if (isClosed) {
                return;
            }
            if (main != null) {
                onControlFrame(frame);
            } else if (frame.hasPublications()) {
                receiver.onFrame(frame.getPublications());
            } else {
                deliver(codec.decode(from, frame));
            }
        }

        private void onControlFrame(PeerFrame frame) throws MalformedFrameException {
            if (frame.getSerializedSize() > 0) {
                PeerMessage message = codec.decode(from, frame);
                deliver(message instanceof Message.Pulse pulse ? main.addProgressTo(pulse) : message);
            } else if (channel.isWritable()) {
                // An empty frame is a keep-alive.
                channel.writeAndFlush(frame).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
            }
        }

        /**
         * Adds to a pulse how much of the unfinished frame has arrived. Pub/Sub is told of the progress too, because
         * its heartbeats wait behind that frame.
         */
        private Message addProgressTo(Message.Pulse pulse) {
            long arrivedBytes = inflater.pendingBytes();
            if (arrivedBytes != arrivedBytesAtPulse) {
                arrivedBytesAtPulse = arrivedBytes;
                receiver.onProgress();
            }
            return pulse.withArrivedBytes(arrivedBytes);
        }

        private void deliver(PeerMessage message) {
            if (!inbox.offer(from, message)) {
                log.warn("dropped a message from node {}: it sends faster than this node can process", from);
            }
        }

        /**
         * Closes the connection and stops delivery at once, so that no message from before a peer's restart follows a
         * message from after it.
         */
        void close() {
            isClosed = true;
            replaceControl(null);
            channel.close().addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            close();
            if (receiver != null) {
                receiver.onClosed();
            }
            if (newest.remove(from, this)) {
                comings.info("node {} disconnected", from);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            String who = from >= 0 ? "node " + from : "an unknown peer";
            if (cause instanceof MalformedFrameException) {
                log.warn("closed the connection from {}: {}", who, cause.getMessage());
            } else if (cause instanceof FrameException refusal) {
                log.warn(
                        "closed the connection of {} from {}: {}",
                        who,
                        channel.remoteAddress(),
                        network.loads().explain(refusal));
            } else {
                LOGGER.debug("the connection of {} from {} failed: {}", who, channel.remoteAddress(), cause.toString());
            }
            close();
        }
    }

    /**
     * Whether the refusal is of the kind that every start of a peer causes. If it lasts, the outgoing link logs why it
     * cannot connect.
     */
    private static boolean isRoutine(HelloReply refusal) {
        return refusal != null && refusal.getPeerRefusal() == PeerRefusal.UNCONFIRMED_PROCESS;
    }
}
