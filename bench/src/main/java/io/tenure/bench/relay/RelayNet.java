package io.tenure.bench.relay;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.tenure.protocol.Transport;
import io.tenure.protocol.proto.Hello;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;

/**
 * A network between places, named as one likes (nodes, sites). For each service that callers of one place reach at another
 * there is a relay, a port on the loopback address; all relays between two places share the conditions of the two
 * directions. While nobody listens at the target, callers of the relay are refused, too. Thread-safe; a change has taken
 * effect when the call returns.
 */
public final class RelayNet implements AutoCloseable {
    private static final int CONNECT_MILLIS_MAX = 2_000;

    private final Transport transport = Transport.best();
    private final EventLoop loop =
            transport.newGroup(1, new DefaultThreadFactory("relay", true)).next();
    private final RandomGenerator random;
    /** Event loop only. */
    private final Map<Route, Link> links = new HashMap<>();

    /** The ports of {@link #openForPeers}, by node ID. */
    private final Map<Integer, Integer> peerRelayPorts = new ConcurrentHashMap<>();

    private final Map<Route, LinkConditions> usual = new ConcurrentHashMap<>();

    private record Route(String from, String to) {}

    /** A network in which everything arrives at once; {@code seed} is that of all that is random. */
    public RelayNet(long seed) {
        random = new SplittableRandom(seed);
    }

    /**
     * Opens a relay. The target need not be there yet.
     *
     * @param targetPort where the service listens on the loopback address
     * @return the port at which callers of the place {@code from} reach the service at {@code to}
     * @throws IOException if there is no free port
     */
    public int open(String from, String to, int targetPort) throws IOException {
        return open(from, to, targetPort, freeAddress());
    }

    /** Does the same with a relay that listens at this address. */
    public int open(String from, String to, int targetPort, InetSocketAddress address) throws IOException {
        Bootstrap dialler = dialler();
        InetSocketAddress target = new InetSocketAddress(InetAddress.getLoopbackAddress(), targetPort);
        return openGate(
                address,
                target,
                () -> link(from, to).isHeld(),
                (caller, watch) -> Connection.open(caller, link(from, to), link(to, from), dialler, target, watch));
    }

    /**
     * Opens one relay for all peers of a node, and returns its port. Once the members have changed, nodes take each other's addresses
     * from the log, where a node has only one. So this relay tells its callers apart by the node ID in their handshake.
     *
     * @param places the place of each node ID
     * @throws IOException if there is no free port
     */
    public int openForPeers(IntFunction<String> places, int node, int peerPort) throws IOException {
        Bootstrap dialler = dialler();
        InetSocketAddress target = new InetSocketAddress(InetAddress.getLoopbackAddress(), peerPort);
        String to = places.apply(node);
        int port = openGate(
                freeAddress(),
                target,
                () -> false,
                (caller, watch) -> HelloReader.read(caller, this::withRelayAddress, hello -> {
                    String from = places.apply(hello.getNodeId());
                    Connection.open(caller, link(from, to), link(to, from), dialler, target, watch);
                }));
        peerRelayPorts.put(node, port);
        return port;
    }

    /** A node states its own address, which its peers try when the relay fails them. That would lead past all delays and cuts. */
    private Hello withRelayAddress(Hello hello) {
        Integer port = peerRelayPorts.get(hello.getNodeId());
        return port == null || hello.getPeerAddress().isEmpty()
                ? hello
                : hello.toBuilder().setPeerAddress("127.0.0.1:" + port).build();
    }

    /** Not a port that systems hand out to connections: it must still be free when the target comes back. */
    private static InetSocketAddress freeAddress() throws IOException {
        return new InetSocketAddress(
                InetAddress.getLoopbackAddress(), FreePorts.find(1).get(0));
    }

    private int openGate(
            InetSocketAddress address,
            InetSocketAddress target,
            BooleanSupplier isHeld,
            BiConsumer<Channel, TargetWatch> connect)
            throws IOException {
        ServerBootstrap server = new ServerBootstrap()
                .group(loop)
                .channel(transport.serverChannel())
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.AUTO_READ, false);
        CompletableFuture<Void> opened = new CompletableFuture<>();
        loop.execute(() -> {
            Gate gate = new Gate(server, dialler(), address, target, isHeld, connect);
            gate.open().addListener(bound -> {
                if (bound.isSuccess()) {
                    opened.complete(null);
                } else {
                    opened.completeExceptionally(bound.cause());
                }
            });
        });
        try {
            opened.join();
        } catch (CompletionException e) {
            throw new IOException(
                    "port " + address.getPort() + ": " + e.getCause().getMessage(), e);
        }
        return address.getPort();
    }

    private Bootstrap dialler() {
        return new Bootstrap()
                .group(loop)
                .channel(transport.channel())
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS_MAX);
    }

    /**
     * A service that programs know by an address which need not exist.
     *
     * @param address host:port
     * @param targetPort where it listens on the loopback address
     */
    public record Service(String address, String place, int targetPort) {}

    /**
     * Opens a SOCKS 5 proxy at which callers of one place reach services, and nothing else, by their addresses.
     *
     * @return its port
     * @throws IOException if there is no free port
     */
    public int openSocks(String from, List<Service> services) throws IOException {
        Bootstrap dialler = dialler();
        Map<String, Service> byAddress = new HashMap<>();
        services.forEach(service -> byAddress.put(service.address(), service));
        ServerBootstrap server = new ServerBootstrap()
                .group(loop)
                .channel(transport.serverChannel())
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel caller) {
                        caller.pipeline().addLast(new SocksDoor(address -> {
                            Service to = byAddress.get(address);
                            return to == null ? null : () -> connect(caller, from, to, dialler);
                        }));
                    }
                });
        ChannelFuture bound = server.bind(InetAddress.getLoopbackAddress(), 0).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(bound.cause());
        }
        return ((InetSocketAddress) bound.channel().localAddress()).getPort();
    }

    private void connect(Channel caller, String from, Service to, Bootstrap dialler) {
        Connection.open(
                caller,
                link(from, to.place()),
                link(to.place(), from),
                dialler,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), to.targetPort()),
                TargetWatch.NONE);
    }

    /** Sets what happens to bytes from one place to another, those on their way included. */
    public void set(String from, String to, LinkConditions conditions) {
        loop.submit(() -> link(from, to).set(conditions)).syncUninterruptibly();
    }

    /** Sets the conditions that hold from now on, and again after each {@link #heal}. */
    public void setUsual(String from, String to, LinkConditions conditions) {
        usual.put(new Route(from, to), conditions);
        set(from, to, conditions);
    }

    /** Restores the usual conditions everywhere. Where none were set, everything arrives at once. */
    public void heal() {
        loop.submit(() -> links.forEach((route, link) -> link.set(usual.getOrDefault(route, LinkConditions.FREE))))
                .syncUninterruptibly();
    }

    private Link link(String from, String to) {
        return links.computeIfAbsent(new Route(from, to), route -> new Link(random));
    }

    /** Closes all relays and connections. */
    @Override
    public void close() {
        loop.parent().shutdownGracefully(0, 5, TimeUnit.SECONDS).syncUninterruptibly();
    }
}
