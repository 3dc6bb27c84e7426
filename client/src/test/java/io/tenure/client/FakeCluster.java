package io.tenure.client;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.tenure.protocol.AcceptHandshake;
import io.tenure.protocol.FrameDecoder;
import io.tenure.protocol.FrameEncoder;
import io.tenure.protocol.Limits;
import io.tenure.protocol.Transport;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.Member;
import io.tenure.protocol.proto.MemberRole;
import io.tenure.protocol.proto.MembersReply;
import io.tenure.protocol.proto.NamedNumber;
import io.tenure.protocol.proto.NodeStatus;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.Placement;
import io.tenure.protocol.proto.SessionOpened;
import io.tenure.protocol.proto.SetRequest;
import io.tenure.protocol.proto.SlowWrite;
import io.tenure.protocol.proto.Timing;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/**
 * Fake nodes that speak the client protocol on loopback and share one in-memory log. A test can pause them, drop their
 * connections or override their responses. They run on one event loop, so their shared state needs no lock; the fields
 * that tests set are volatile.
 */
public final class FakeCluster implements AutoCloseable {
    /** Overrides the responses of nodes. */
    @FunctionalInterface
    public interface Script {
        /** Returns the response, null for the default response, or {@link #SILENCE}. */
        ClientReply.Builder answer(int node, ClientRequest request);
    }

    /** A script returns this value to send no response. */
    public static final ClientReply.Builder SILENCE = ClientReply.newBuilder();

    public static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static final int WINDOW = 1_000;

    private static boolean isWarm;

    /** The ID of the leader, or -1 if there is none. */
    public volatile int leader;
    /** The placement forecast that the leader includes in its status, or null. */
    public volatile Placement placement;

    /** The slow write that each node reports, by node ID. */
    public final Map<Integer, SlowWrite> slowWrites = new ConcurrentHashMap<>();

    /**
     * The members, once they have changed; null while all nodes are voters. Other nodes report that they were removed.
     */
    public volatile Map<Integer, MemberRole> members;

    /** The term in every response. */
    public volatile long term = 7;

    /** The number of client connections that every response states. */
    public volatile int clientConnections;

    /** Additional metrics in the status, by node ID. */
    public volatile Map<Integer, Map<String, Long>> numbers = Map.of();

    public volatile Script script = (node, request) -> null;

    /** Stopped nodes accept connections but never respond, as after SIGSTOP. */
    public final Map<Integer, Boolean> stopped = new ConcurrentHashMap<>();

    /** The node that gets the new connections to another node's address, as behind a balancer. */
    public final Map<Integer, Integer> diverted = new ConcurrentHashMap<>();

    /** Secures new connections; null for plaintext. */
    public volatile SslContext tls;

    /** The token without which a new connection is denied; empty if none is needed. */
    public volatile String token = "";

    /** The key size limit for writes in the handshake; 0 as in version 0.4.0. */
    public volatile int writtenKeyBytesMax;

    /** The boot ID of node 0 in the handshake. Those of the other nodes are its multiples. */
    public volatile long bootId;

    /** The founding ID that handshakes state, or 0. */
    public volatile long foundingId;

    /** The number of requests received. */
    public final AtomicInteger requests = new AtomicInteger();

    /** The number of connections accepted. */
    public final AtomicInteger accepted = new AtomicInteger();

    /** Writes that the log holds, in order. */
    public final List<String> log = java.util.Collections.synchronizedList(new ArrayList<>());

    private final EventLoopGroup group = Transport.NIO.newGroup(1, new DefaultThreadFactory("fake-cluster", true));
    private final List<Channel> servers = new ArrayList<>();
    private final List<ChannelGroup> channels = new ArrayList<>();
    private final Map<String, String> store = new TreeMap<>();
    private final Map<List<Long>, Long> indexByRequestId = new HashMap<>();
    private long sessions = 1_000;

    /** Starts nodes on free ports; node 0 leads. */
    public FakeCluster(int nodes) {
        warmUp();
        for (int i = 0; i < nodes; i++) {
            start(i);
        }
    }

    /**
     * On a busy machine, loading the classes would delay the first response until the client sends its request again.
     */
    private static synchronized void warmUp() {
        if (!isWarm) {
            isWarm = true;
            try (FakeCluster first = new FakeCluster(1);
                    TenureClient client = TenureClient.connect(first.options())) {
                client.set("a", "1");
                client.get("a");
                client.status();
            }
        }
    }

    /** Returns options with all addresses, and a timeout that is long enough for a busy machine. */
    public ClientOptions options() {
        return ClientOptions.of(addresses()).withTimeout(TIMEOUT);
    }

    /** Like {@link #options()}, with the address of only one node. */
    public ClientOptions options(int node) {
        return ClientOptions.of(address(node)).withTimeout(TIMEOUT);
    }

    private void start(int owner) {
        ChannelGroup open = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
        channels.add(open);
        servers.add(new ServerBootstrap()
                .group(group)
                .channel(Transport.NIO.serverChannel())
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        int node = diverted.getOrDefault(owner, owner);
                        open.add(channel);
                        accepted.incrementAndGet();
                        SslContext context = tls;
                        if (context != null) {
                            channel.pipeline().addLast(context.newHandler(channel.alloc()));
                        }
                        FrameDecoder decoder = AcceptHandshake.newDecoder();
                        channel.pipeline()
                                .addLast(new Stop(node))
                                .addLast(decoder)
                                .addLast(new FrameEncoder())
                                .addLast(new AcceptHandshake(
                                        decoder,
                                        hello -> handshakeReply(node, hello),
                                        ClientRequest.parser(),
                                        Limits.clientFrameBytesMax(1 << 20),
                                        TIMEOUT.toMillis()))
                                .addLast(new Serve(node));
                    }
                })
                .bind("127.0.0.1", reservePort())
                .syncUninterruptibly()
                .channel());
    }

    /** The port stays reserved, so that no node of a parallel test responds at the address of a killed one. */
    private static int reservePort() {
        try {
            return FreePorts.find(1).get(0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public String address(int node) {
        return "127.0.0.1:" + ((InetSocketAddress) servers.get(node).localAddress()).getPort();
    }

    /** Returns all addresses, separated by commas. */
    public String addresses() {
        return java.util.stream.IntStream.range(0, servers.size())
                .mapToObj(this::address)
                .collect(Collectors.joining(","));
    }

    /** Breaks all connections of a node. */
    public void disconnect(int node) {
        channels.get(node).close().syncUninterruptibly();
    }

    /** Breaks all connections and stops listening. */
    public void kill(int node) {
        servers.get(node).close().syncUninterruptibly();
        disconnect(node);
    }

    /** Returns the number of open connections. */
    public int connections() {
        return channels.stream().mapToInt(ChannelGroup::size).sum();
    }

    @Override
    public void close() {
        group.shutdownGracefully(0, 5, java.util.concurrent.TimeUnit.SECONDS).syncUninterruptibly();
    }

    private HelloReply handshakeReply(int node, Hello hello) {
        if (!hello.getToken().equals(token)) {
            return HelloReply.newBuilder()
                    .setDenied(true)
                    .setReason("the token is unknown")
                    .build();
        }
        return HelloReply.newBuilder()
                .setAccepted(true)
                .setProtocolVersion(hello.getProtocolVersion())
                .setClusterId("fake")
                .setNodeId(node)
                .setBootId(bootId * (node + 1))
                .setFoundingId(foundingId)
                .setKeyBytesMax(4096)
                .setWrittenKeyBytesMax(writtenKeyBytesMax)
                .setValueBytesMax(1 << 20)
                .build();
    }

    private ClientReply.Builder answer(int node, ClientRequest request) {
        ClientReply.Builder scripted = script.answer(node, request);
        if (scripted != null) {
            return scripted;
        }
        ClientReply.Builder reply = ClientReply.newBuilder().setOutcome(Outcome.DONE);
        if (request.hasStatus()) {
            return reply.setLeaderId(leader)
                    .setStatus(status(node, request.getStatus().getSlowWrites()));
        }
        if (node != leader) {
            return notLeader();
        }
        switch (request.getOperationCase()) {
            case OPEN_SESSION ->
                reply.setSession(SessionOpened.newBuilder()
                        .setSession(++sessions)
                        .setBirthIndex(log.size())
                        .setWindow(WINDOW));
            case SET -> reply.setIndex(append(request.getSet()));
            case GET -> {
                String value = store.get(request.getGet().getKey().toStringUtf8());
                reply.setFound(value != null);
                if (value != null) {
                    reply.setValue(com.google.protobuf.ByteString.copyFromUtf8(value));
                }
            }
            case GET_MANY ->
                reply.setOutcome(request.getGetMany().getKeysCount() == 0 ? Outcome.DONE : Outcome.INVALID);
            case MEMBERS -> reply.setMembers(MembersReply.newBuilder().setDone(true));
            case TRANSFER -> {
                leader = request.getTransfer().hasTarget()
                        ? request.getTransfer().getTarget()
                        : 1;
                reply.setLeaderId(leader);
            }
            default -> reply.setOutcome(Outcome.INVALID);
        }
        return reply;
    }

    /** Returns a NOT_LEADER response that names the current leader. */
    public ClientReply.Builder notLeader() {
        return ClientReply.newBuilder()
                .setOutcome(Outcome.NOT_LEADER)
                .setLeaderId(leader)
                .setLeaderAddress(leader < 0 ? "" : address(leader));
    }

    /** Appends a write unless the log already has its request ID, and returns its index. */
    public long append(SetRequest set) {
        return indexByRequestId.computeIfAbsent(List.of(set.getSession(), set.getNumber()), name -> {
            String key = set.getKey().toStringUtf8();
            String value = set.getValue().toStringUtf8();
            store.put(key, value);
            log.add(key + "=" + value);
            return (long) log.size();
        });
    }

    private NodeStatus status(int node, boolean wantsSlowWrites) {
        NodeStatus.Builder status = NodeStatus.newBuilder()
                .setNodeId(node)
                .setClusterId("fake")
                .setRole(node == leader ? "LEADER" : "FOLLOWER")
                .setTerm(term)
                .setLeaderId(leader)
                .setLeaseLeftMillis(node == leader ? 320 : -1)
                .setLastIndex(log.size())
                .setCommitIndex(log.size())
                .setAppliedIndex(log.size())
                .addNumbers(NamedNumber.newBuilder().setName("scrubPasses").setValue(3))
                .addNumbers(NamedNumber.newBuilder().setName("dataBytes").setValue(4_000_000))
                .addNumbers(NamedNumber.newBuilder().setName("dataBytesMax").setValue(63_000_000))
                .setTiming(Timing.newBuilder()
                        .setHeartbeatMillis(50)
                        .setLeaseMillis(350)
                        .setElectionTimeoutMinMillis(400)
                        .setElectionTimeoutMaxMillis(700));
        if (node != 0) { // Node 0 is of version 0.1.0, which reports no version.
            status.addNumbers(NamedNumber.newBuilder().setName("version").setValue(1_002_003));
        }
        numbers.getOrDefault(node, Map.of())
                .forEach((name, value) ->
                        status.addNumbers(NamedNumber.newBuilder().setName(name).setValue(value)));
        if (wantsSlowWrites && slowWrites.containsKey(node)) {
            status.addSlowWrites(slowWrites.get(node));
        }
        if (node == leader && placement != null) {
            status.setPlacement(placement);
        }
        Map<Integer, MemberRole> changed = members;
        if (changed != null) {
            status.setConfigurationIndex(1).setNextNodeId(servers.size()).setRemoved(!changed.containsKey(node));
        }
        for (int i = 0; i < servers.size(); i++) {
            MemberRole role = changed == null ? MemberRole.VOTER : changed.get(i);
            if (role != null) {
                status.addMembers(Member.newBuilder()
                        .setNodeId(i)
                        .setClientAddress(address(i))
                        .setRole(role));
            }
        }
        return status.build();
    }

    /** Discards all input while the node is stopped. */
    private final class Stop extends ChannelInboundHandlerAdapter {
        private final int node;

        Stop(int node) {
            this.node = node;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object bytes) {
            if (stopped.getOrDefault(node, false)) {
                io.netty.util.ReferenceCountUtil.release(bytes);
            } else {
                ctx.fireChannelRead(bytes);
            }
        }
    }

    private final class Serve extends ChannelInboundHandlerAdapter {
        private final int node;

        Serve(int node) {
            this.node = node;
        }

        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // A failed close needs no handling.
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            ctx.close();
        }

        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // The write fails only if the client has disconnected.
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            requests.incrementAndGet();
            ClientRequest request = (ClientRequest) message;
            ClientReply.Builder reply = answer(node, request);
            if (reply != SILENCE) {
                ctx.writeAndFlush(reply.setId(request.getId())
                        .setClientConnections(clientConnections)
                        .setNodeId(node)
                        .setTerm(term)
                        .build());
            }
        }
    }
}
