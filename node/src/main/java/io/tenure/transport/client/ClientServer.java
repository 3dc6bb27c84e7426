package io.tenure.transport.client;

import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.Parser;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.tenure.cluster.ClusterView;
import io.tenure.cluster.NodeIdentity;
import io.tenure.gateway.ClientConnection;
import io.tenure.gateway.ClientGateway;
import io.tenure.gateway.GatewayClient;
import io.tenure.model.request.Response;
import io.tenure.protocol.AcceptHandshake;
import io.tenure.protocol.ClientPort;
import io.tenure.protocol.ClusterIdentity;
import io.tenure.protocol.FrameDecoder;
import io.tenure.protocol.FrameEncoder;
import io.tenure.protocol.FrameException;
import io.tenure.protocol.FrameGroup;
import io.tenure.protocol.HandshakeEvent;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Limits;
import io.tenure.protocol.OneLine;
import io.tenure.protocol.ProtocolVersion;
import io.tenure.protocol.SetFrame;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.ConnectionPurpose;
import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.NodeStatus;
import io.tenure.protocol.proto.RedisDatabase;
import io.tenure.security.Access;
import io.tenure.security.Caller;
import io.tenure.security.Identity;
import io.tenure.security.Needs;
import io.tenure.security.Privilege;
import io.tenure.security.Refusal;
import io.tenure.transport.ChannelSecurity;
import io.tenure.transport.ClientMemory;
import io.tenure.transport.ConnectionMeter;
import io.tenure.transport.HandshakeValidator;
import io.tenure.transport.Listener;
import io.tenure.transport.Network;
import io.tenure.transport.PortLoad;
import io.tenure.transport.PortRules;
import io.tenure.transport.RateLimitedLog;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts client connections and passes their requests to the {@link ClientGateway}. It stops reading from a client
 * while the gateway has no capacity for it, or while the client does not read its responses.
 */
public final class ClientServer {
    private static final Logger LOGGER = LoggerFactory.getLogger(ClientServer.class);

    /** Discards unknown fields, which could otherwise use forty times their wire size in memory. */
    static final Parser<ClientRequest> REQUESTS = DiscardUnknownFieldsParser.wrap(ClientRequest.parser());

    /**
     * Bytes taken from one client before the next one's turn. One read usually becomes one batch for the log and the
     * followers.
     */
    private static final int READ_BYTES_MAX = 64 << 10;

    /**
     * How many requests are handled between checks of the time slice. Reading the clock after each would slow down
     * cheap requests.
     */
    private static final int REQUESTS_BETWEEN_CHECKS = 16;

    private final Network network;
    private final HandshakeValidator validator;
    private final ClientGateway gateway;
    private final ClientServerLimits limits;
    private final RateLimitedLog log;
    private final ConnectionPlaces places;
    private final PortLoad load;
    private List<RedisDatabase> redisDatabases = List.of();
    private final FrameEncoder encoder = new FrameEncoder();
    private final RateLimitedLog tunnelLog;
    private final RateLimitedLog refusedTunnelLog;
    private Optional<Entrance> entrance = Optional.empty();
    private Supplier<String> ownAddress = () -> "";
    private Listener listener;

    /** Creates the server, which does not listen until {@link #open}. */
    public ClientServer(Network network, NodeIdentity self, ClientGateway gateway, ClientServerLimits limits) {
        this.network = network;
        this.validator = new HandshakeValidator(self);
        this.gateway = gateway;
        this.limits = limits;
        this.places = new ConnectionPlaces(limits.connectionsMax());
        this.load = network.loads().add(ClientPort.CLIENT, limits.connectionsMax(), network);
        gateway.reportPortsWith(network::addTo);
        this.tunnelLog = new RateLimitedLog(LOGGER, network.clock());
        this.refusedTunnelLog = new RateLimitedLog(LOGGER, network.clock());
        this.log = new RateLimitedLog(LOGGER, network.clock());
        RequestMeasure.prepare();
    }

    /**
     * Listens; not to be called on the event loop.
     *
     * @throws BindException whose message names host and port
     */
    public void open(HostPort bind) throws BindException {
        listener = Listener.open(
                network, bind, portRules("clients", places.placesMax()).sharedWith(this::tunnelCount), this::accept);
    }

    /** Sets up the pipeline of a new connection. */
    void accept(Channel channel) {
        FrameDecoder decoder = AcceptHandshake.newDecoder();
        Inbound inbound = new Inbound(decoder);
        channel.pipeline()
                .addLast(
                        network.traffic(),
                        inbound.meter,
                        inbound.keepalive,
                        inbound.reads,
                        decoder,
                        encoder,
                        new AcceptHandshake(
                                decoder,
                                inbound::greet,
                                REQUESTS,
                                Limits.clientFrameBytesMax(limits.valueBytesMax()),
                                limits.handshakeMillisMax()),
                        inbound);
        // A tunnel that waits has no outgoing connection yet, but its place is taken.
        places.onAccepted(channel, load.connections() + tunnelCount() - load.tunnels());
    }

    /** The rules of a port whose clients share the event loop with the Raft core. */
    public static PortRules portRules(String who, int connectionsMax) {
        return new PortRules(
                who, PortRules.Kind.CLIENTS, connectionsMax, ClientServerLimits.REFUSALS_MAX, ClientServer::readSizes);
    }

    /** Limits the size of each socket read, so that one client cannot starve peers, timers and other clients. */
    static RecvByteBufAllocator readSizes() {
        return new AdaptiveRecvByteBufAllocator(64, 2048, READ_BYTES_MAX).maxMessagesPerRead(1);
    }

    /** Sets the databases that each handshake states, for {@code kv import}. Call it before {@link #open}. */
    public void announce(List<RedisDatabase> databases) {
        redisDatabases = List.copyOf(databases);
    }

    /** Adds the figures of another port to the status that monitors get. Call it before {@link #open}. */
    public void addToStatus(Consumer<NodeStatus.Builder> figures) {
        gateway.reportPortsWith((request, status) -> {
            network.addTo(request, status);
            figures.accept(status);
        });
    }

    /** Makes each handshake state the address that this node advertises. Call it before {@link #open}. */
    public void announceAddress(ClusterView cluster) {
        ownAddress = () -> Objects.toString(cluster.clientAddresses().get(cluster.nodeId()), "");
    }

    /** Lets clients reach the members through this node, unless the limit is 0. Call it before {@link #open}. */
    public void carryTunnels(ClusterView cluster, int tunnelsMax) {
        Tunnel.Timeouts timeouts = Tunnel.Timeouts.DEFAULT;
        carryTunnels(
                cluster, tunnelsMax, timeouts, new MemberProbe(network, cluster, gateway::clusterIdentity, timeouts));
    }

    void carryTunnels(ClusterView cluster, int tunnelsMax, Tunnel.Timeouts timeouts, Tunnel.Check check) {
        if (tunnelsMax > 0) {
            entrance = Optional.of(new Entrance(network, cluster, tunnelsMax, timeouts, check));
        }
    }

    private int tunnelCount() {
        return entrance.map(Entrance::count).orElse(0);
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

    private HelloReply validate(Hello hello, Channel channel, ConnectionPurpose purpose) {
        // A tunnel needs another place for its outgoing socket.
        String objection =
                places.take(channel, purpose) && (hello.getTunnelTo().isEmpty() || places.take(channel, purpose))
                        ? ChannelSecurity.of(channel).refusalOfLogin(purpose).orElse(null)
                        : "the node has reached its limit of " + limits.connectionsMax()
                                + " client connections (limits.connectionsMax)";
        return validator.validateClient(hello, limits.keyBytesMax(), limits.valueBytesMax(), objection).toBuilder()
                .mergeFrom(gateway.clusterIdentity().asHello())
                .mergeFrom(gateway.writeCapabilities())
                .setRunsScripts(gateway.runsScripts())
                .setClientAddress(ownAddress.get())
                .setTunnels(entrance.filter(Entrance::isOpen).isPresent() && !hello.getTunneled())
                .addAllRedisDatabases(redisDatabases)
                .build();
    }

    private static HelloReply denied(String reason) {
        return HelloReply.newBuilder()
                .setProtocolVersion(ProtocolVersion.CURRENT)
                .setDenied(true)
                .setReason(reason)
                .build();
    }

    /** A client gives up after a denial, so a node that may lack the newest users tells it to try again instead. */
    private HelloReply refusalOfUnknownUser(String reason) {
        return gateway.isInSync()
                ? denied(reason)
                : HelloReply.newBuilder()
                        .setProtocolVersion(ProtocolVersion.CURRENT)
                        .setReason("the node has not caught up with a leader, and as far as it knows, " + reason)
                        .build();
    }

    private static int keysOf(ClientRequest request) {
        return request.getTransaction().getStepsCount()
                + request.getPublish().getTransaction().getStepsCount()
                + request.getGetMany().getKeysCount();
    }

    /** One connection of a client. */
    private final class Inbound extends SimpleChannelInboundHandler<Object> implements ClientConnection {
        private final FrameDecoder decoder;
        private final HeldReads reads = new HeldReads(this::askForTurn);
        private final UploadKeepalive keepalive = new UploadKeepalive(() -> this.pausedByGateway);
        private final ConnectionMeter meter = load.newMeter();
        private final Runnable turn = this::turn;
        private ChannelHandlerContext context;
        private FrameGroup replies;
        private RequestMeasure measure;
        private Caller caller;
        private Access.Registration login;
        private GatewayClient client;
        private boolean takesKeepalives;
        private long machineId;
        private boolean isForwarder;

        /** The hello of a client that has not been told this node's founding ID yet, or null. */
        private Hello awaitsFounding;

        private boolean isOfOtherFounding;
        private boolean pausedByGateway;
        private boolean waitsForTurn;
        private boolean hasReceived;
        private int requests;
        private ClientMemory.Account memory;

        /** A request with so many keys that decoding it and checking it each get a turn of their own, or null. */
        private ClientRequest decoded;

        Inbound(FrameDecoder decoder) {
            this.decoder = decoder;
        }

        HelloReply greet(Hello hello) {
            HelloReply reply = replyTo(hello);
            awaitsFounding = reply != null && reply.getFoundingId() == 0 && hello.hasFoundingId() ? hello : null;
            if (isForwarder) {
                meter.countForNobody();
            } else {
                meter.countFor(caller);
            }
            if (reply != null && !reply.getAccepted()) {
                meter.onRefusal();
            }
            return reply;
        }

        /** A client that has not authenticated learns nothing about this node. */
        private HelloReply replyTo(Hello hello) {
            takesKeepalives = hello.getTakesKeepalives();
            machineId = hello.getMachineId();

            if (!hello.getToken().isEmpty()) {
                Identity proved = gateway.access().authenticate(caller, null, hello.getToken());
                if (proved == null) {
                    return caller.identity().usesTls()
                            ? refusalOfUnknownUser("the token is unknown, or has been removed")
                            : denied("a token may only be sent over TLS");
                }
                caller = caller.as(proved);
            }
            Refusal refusal = gateway.admit(caller, "login", Needs.of(Privilege.IDENTITY));
            if (refusal != null) {
                return caller.identity().kind() == Identity.Kind.USER
                        ? refusalOfUnknownUser(refusal.reason())
                        : denied(refusal.reason());
            }
            ConnectionPurpose purpose =
                    ConnectionPlaces.verify(hello.getPurpose(), caller.identity(), gateway.access());
            // A forwarding node counts the requests for their real callers.
            isForwarder = purpose == ConnectionPurpose.FORWARDING;
            HelloReply reply = validate(hello, context.channel(), purpose);
            return reply.getAccepted() && !hello.getTunnelTo().isEmpty() ? becomeTunnel(hello, purpose, reply) : reply;
        }

        private String objectionToTunnel(Hello hello, ConnectionPurpose purpose) {
            if (entrance.isEmpty()) {
                return "the node carries no tunnels (limits.tunnelsMax)";
            }
            return decoder.pendingBytes() + reads.bytes() > 0
                    ? "a client must wait for the reply before it uses a tunnel"
                    : entrance.get().objection(hello, purpose);
        }

        /** Returns a refusal, or null if a tunnel has taken over the connection. */
        private HelloReply becomeTunnel(Hello hello, ConnectionPurpose purpose, HelloReply welcome) {
            String objection = objectionToTunnel(hello, purpose);
            if (objection != null) {
                recordRefusedTunnel(hello.getTunnelTo(), objection);
                return welcome.toBuilder()
                        .setAccepted(false)
                        .setReason(objection)
                        .build();
            }
            String member = hello.getTunnelTo();
            Tunnel tunnel = new Tunnel(
                    network,
                    entrance.orElseThrow().timeouts,
                    context.pipeline().context(meter),
                    welcome,
                    new Tunnel.Observer() {
                        @Override
                        public void onOpened(Channel outgoing) {
                            recordTunnel(member, outgoing);
                        }

                        @Override
                        public void onRefused(String reason) {
                            meter.onRefusal();
                            recordRefusedTunnel(member, reason);
                        }
                    });
            onLoggedIn();
            entrance.orElseThrow().admit(tunnel, member, purpose);
            return null;
        }

        /** The member sees only the outgoing address, so this record leads an operator to the real caller. */
        private void recordTunnel(String member, Channel outgoing) {
            load.countTunnel(outgoing);
            String route = "to " + member + " from "
                    + String.valueOf(outgoing.localAddress()).replaceFirst("^/", "");
            if (network.tls().isPresent()) {
                gateway.access().recordTunnel(caller, "TUNNEL " + route);
            } else {
                tunnelLog.info("opened a tunnel for {} {}", caller.address(), route);
            }
        }

        private void recordRefusedTunnel(String member, String reason) {
            load.countRefusedTunnel();
            refusedTunnelLog.warn(
                    "refused a tunnel for {} to {}: {}",
                    caller.address(),
                    OneLine.of(member, Limits.REASON_CHARS_MAX),
                    reason);
        }

        private void onLoggedIn() {
            ChannelSecurity.of(context.channel()).onAuthenticated();
            login = gateway.access().onRevoked(caller.identity(), this::closeRevoked);
        }

        /** Closes the connection in a new task, so that pending responses are sent first. */
        private void closeRevoked() {
            context.executor().execute(() -> {
                flush();
                closeChannel();
            });
        }

        @Override
        public void handlerAdded(ChannelHandlerContext ctx) {
            context = ctx;
            memory = network.memory().open(ctx.channel(), "client");
            replies = new FrameGroup(ctx.channel());
            caller = new Caller(
                    Caller.Port.CLIENT,
                    String.valueOf(remoteAddress()),
                    ChannelSecurity.of(ctx.channel()).identity());
            meter.countFor(caller);
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {

            if (client != null) {
                gateway.disconnect(client);
            }
            if (login != null) {
                login.cancel();
            }
            replies.close();
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (event instanceof HandshakeEvent.Accepted) {
                if (takesKeepalives) {
                    keepalive.start(this::sendKeepalive);
                }

                decoder.readWrites();
                measure = new RequestMeasure(decoder, isForwarder);
                decoder.announceGets(gateway.readPrefetch());
                client = gateway.connect(caller, this);
                onLoggedIn();
            } else if (event instanceof HandshakeEvent.Refused refused) {

                log.warn("refused a client from {}: {}", remoteAddress(), refused.reason());
            }
        }

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, Object request) {
            reportFounding();
            if (isOfOtherFounding) {
                return; // The report makes the client close the connection.
            }
            if (!isForwarder) {
                RequestSamples.count(meter, caller, request);
            }
            if (request instanceof SetFrame set) {
                gateway.onRequest(client, set);
                requests += set.count() - 1;
            } else if (keysOf((ClientRequest) request) > Limits.KEYS_A_REQUEST_MAX) {
                decoded = (ClientRequest) request;
                yieldTurn();
            } else {
                gateway.onRequest(client, (ClientRequest) request);
                requests += ((ClientRequest) request).getSetBatch().getKeysAndValuesCount() / 2;
            }
            if (++requests >= REQUESTS_BETWEEN_CHECKS) {
                requests = 0;
                if (network.turns().isSliceOver()) {
                    yieldTurn();
                }
            }
        }

        /** A client may have connected to an empty node, which has founded or joined a cluster since. */
        private void reportFounding() {
            if (awaitsFounding == null) {
                return;
            }
            boolean isFirstLeader = gateway.leads() && !gateway.hasApplied(1);
            long foundingId = gateway.foundingId();
            if (foundingId == 0 && isFirstLeader && awaitsFounding.getFoundingId() != 0) {
                // Such a leader serves reads before its ID is committed. The client can ask again in a moment.
                isOfOtherFounding = true;
                closeChannel();
            } else if (foundingId != 0) {
                isOfOtherFounding = ClusterIdentity.areDifferent(foundingId, awaitsFounding.getFoundingId());
                awaitsFounding = null;
                replies.add(ClientReply.newBuilder().setFoundingId(foundingId).build());
                replies.flush();
            }
        }

        @Override
        public long machineId() {
            return machineId;
        }

        private void yieldTurn() {
            if (!waitsForTurn) {
                waitsForTurn = true;
                network.turns().runLater(turn);
            }
            readOrNot();
        }

        private void askForTurn() {
            if (!waitsForTurn) {
                waitsForTurn = true;
                if (hasReceived) {
                    network.turns().run(turn);
                } else {
                    // A hello must not time out behind other clients, which would waste its TLS handshake.
                    hasReceived = reads.bytes() > 0;
                    network.turns().runFirst(turn);
                }
            }
            if (waitsForTurn) {
                readOrNot();
                count();
            }
        }

        /** Handles the requests that were held back, then those that have arrived since. */
        private void turn() {
            waitsForTurn = false;
            if (memory.isClosed()) {
                return;
            }
            try {
                if (decoded != null) {
                    ClientRequest request = decoded;
                    decoded = null;
                    gateway.onRequest(client, request);
                    yieldTurn();
                }
                if (mayRead()) {
                    decoder.resume();
                }
                reads.deliver();
                if (client != null) {
                    gateway.onReadComplete(client);
                }
                readOrNot();
                count();
            } catch (RuntimeException | Error e) {
                exceptionCaught(context, e);
            }
        }

        private void count() {
            long decodedBytes = decoded == null ? 0 : measure.lastBytes();
            memory.hold(
                    reads.bytes() + decoder.bufferBytes() + decodedBytes + (client == null ? 0 : client.heldBytes()));
        }

        @Override
        public void send(ClientReply reply) {
            if (RequestSamples.isRefusal(reply.getOutcome())) {
                meter.onRefusal();
            }
            reportFounding();
            replies.add(reply);
            afterResponse();
        }

        @Override
        public void sendWritten(long requestId, int nodeId, long term, int leaderId, long index, int count) {
            reportFounding();
            replies.addWritten(requestId, nodeId, term, leaderId, index, count);
            afterResponse();
        }

        @Override
        public void sendEvaluatedSet(long requestId, int nodeId, Response.Evaluated evaluated) {
            reportFounding();
            replies.addJudgedSet(
                    requestId,
                    nodeId,
                    evaluated.term(),
                    evaluated.leader(),
                    evaluated.index(),
                    evaluated.result().timeMillis());
            afterResponse();
        }

        private void sendKeepalive() {
            send(ClientReply.getDefaultInstance());
            replies.flush();
        }

        private void afterResponse() {
            keepalive.onResponse();
            // Check after each response: one socket read may request many large values, and all are buffered before the
            // flush.
            count();
            Channel channel = context.channel();
            if (channel.isActive() && channel.bytesBeforeWritable() > limits.unreadBytesMax()) {
                log.warn("closed client connection {}: the client is not reading its responses", remoteAddress());
                closeChannel();
            }
        }

        @Override
        public boolean hasRoom() {
            return context.channel().isWritable();
        }

        @Override
        public boolean isCongested() {
            return context.channel().bytesBeforeWritable() > limits.unreadBytesMax() / 3;
        }

        @Override
        public void flush() {
            replies.flush();
        }

        @Override
        public void pauseReading() {
            pausedByGateway = true;
            keepalive.scheduleIfNeeded();
            readOrNot();
        }

        @Override
        public void resumeReading() {
            pausedByGateway = false;
            askForTurn();
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext ctx) {
            if (ctx.channel().isWritable()) {
                // Use a new task, because resuming reads inside a write could loop forever.
                ctx.executor().execute(this::askForTurn);
            } else {
                readOrNot();
                ctx.flush();
            }
        }

        private boolean mayRead() {
            return !waitsForTurn && !isBlocked();
        }

        private boolean isBlocked() {
            return pausedByGateway || !context.channel().isWritable();
        }

        /** Pauses or resumes reading. Only a {@link #turn} resumes the decoder. */
        private void readOrNot() {
            // Most clients that wait for their turn send nothing more, and each change costs a system call.
            boolean readsSocket = !isBlocked() && (!waitsForTurn || reads.isOneShortRead());
            if (context.channel().config().isAutoRead() != readsSocket) {
                context.channel().config().setAutoRead(readsSocket);
            }
            if (!mayRead()) {
                decoder.pause();
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            if (cause instanceof FrameException refusal) {
                log.warn(
                        "closed client connection {}: {}",
                        remoteAddress(),
                        network.loads().explain(refusal));
            } else {
                LOGGER.debug("client connection {} failed: {}", remoteAddress(), cause.toString());
            }
            closeChannel();
        }

        private Object remoteAddress() {
            return context.channel().remoteAddress();
        }

        private void closeChannel() {
            context.close().addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
        }
    }
}
