package io.tenure.bench.harness.relay;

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
import io.tenure.protocol.tls.TlsFileException;
import io.tenure.protocol.tls.TlsFiles;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
 * An emulated network between freely named sites, such as nodes or regions. A relay is a loopback port through which
 * the callers of one site reach a service at another. All relays between two sites share the same conditions. A relay
 * refuses connections while its target is down. Thread-safe; a change has taken effect when the call returns.
 */
public final class RelayNet implements AutoCloseable {
    private static final int CONNECT_MILLIS_MAX = 2_000;

    private final Transport transport = Transport.best();
    private final EventLoop loop =
            transport.newGroup(1, new DefaultThreadFactory("relay", true)).next();
    private final RandomGenerator random;
    /** Event loop only. */
    private final Map<Route, RelayLink> links = new HashMap<>();

    /** The ports of {@link #openForPeers}, by node ID. */
    private final Map<Integer, Integer> peerRelayPorts = new ConcurrentHashMap<>();

    private final Map<Route, LinkConditions> usual = new ConcurrentHashMap<>();

    private volatile Optional<RelayTls> peerTls = Optional.empty();

    private record Route(String from, String to) {}

    /** Creates a network without delays. {@code seed} determines the jitter and when connections break. */
    public RelayNet(long seed) {
        random = new SplittableRandom(seed);
    }

    /**
     * Opens a relay. The target need not be listening yet.
     *
     * @param targetPort where the service listens on the loopback address
     * @return the port at which callers at the site {@code from} reach the service at {@code to}
     * @throws IOException if there is no free port
     */
    public int open(String from, String to, int targetPort) throws IOException {
        return open(from, to, targetPort, freeAddress());
    }

    /** Opens a relay that listens at the given address. */
    public int open(String from, String to, int targetPort, InetSocketAddress address) throws IOException {
        Bootstrap dialler = dialler();
        InetSocketAddress target = new InetSocketAddress(InetAddress.getLoopbackAddress(), targetPort);
        return openPort(
                address,
                target,
                () -> link(from, to).isHeld(),
                (caller, watch) ->
                        RelayConnection.open(caller, link(from, to), link(to, from), dialler, target, watch));
    }

    /**
     * Opens one relay for all peers of a node, and returns its port. Once the members have changed, nodes take each
     * other's addresses from the log, where a node has only one. So this relay tells its callers apart by the node ID
     * in their handshake.
     *
     * @param sites maps each node ID to its site
     * @throws IOException if there is no free port
     */
    public int openForPeers(IntFunction<String> sites, int node, int peerPort) throws IOException {
        InetSocketAddress target = new InetSocketAddress(InetAddress.getLoopbackAddress(), peerPort);
        String to = sites.apply(node);
        int port = openPort(freeAddress(), target, () -> false, (caller, watch) -> {
            peerTls.ifPresent(tls -> tls.accept(caller));
            Bootstrap dialler =
                    peerTls.map(tls -> tls.dialler(dialler(), target)).orElseGet(this::dialler);
            HelloReader.read(caller, this::withRelayAddress, hello -> {
                String from = sites.apply(hello.getNodeId());
                RelayConnection.open(caller, link(from, to), link(to, from), dialler, target, watch);
            });
        });
        peerRelayPorts.put(node, port);
        return port;
    }

    /** Makes the relays of {@link #openForPeers} use TLS with a node's certificate, for all later connections. */
    public void useTlsForPeers(TlsFiles nodeFiles) throws IOException {
        try {
            peerTls = Optional.of(new RelayTls(nodeFiles.load()));
        } catch (TlsFileException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Replaces the address that a node advertises. Its peers would otherwise use it to bypass a relay that is cut. */
    private Hello withRelayAddress(Hello hello) {
        Integer port = peerRelayPorts.get(hello.getNodeId());
        return port == null || hello.getPeerAddress().isEmpty()
                ? hello
                : hello.toBuilder().setPeerAddress("127.0.0.1:" + port).build();
    }

    /**
     * Returns a free address for a relay. It avoids ephemeral ports, because the port must still be free when the
     * target restarts.
     */
    private static InetSocketAddress freeAddress() throws IOException {
        return new InetSocketAddress(
                InetAddress.getLoopbackAddress(), FreePorts.find(1).get(0));
    }

    private int openPort(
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
            RelayPort relayPort = new RelayPort(server, dialler(), address, target, isHeld, connect);
            relayPort.open().addListener(bound -> {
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
     * Opens a SOCKS 5 proxy through which the callers of one site can reach exactly these services.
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
                        caller.pipeline().addLast(new SocksHandshake(address -> {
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
        RelayConnection.open(
                caller,
                link(from, to.place()),
                link(to.place(), from),
                dialler,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), to.targetPort()),
                TargetWatch.NONE);
    }

    /** Sets the conditions from one site to another. A cut also affects the bytes in flight. */
    public void set(String from, String to, LinkConditions conditions) {
        loop.submit(() -> link(from, to).set(conditions)).syncUninterruptibly();
    }

    /** Sets the conditions that apply from now on, and again after each {@link #heal}. */
    public void setUsual(String from, String to, LinkConditions conditions) {
        usual.put(new Route(from, to), conditions);
        set(from, to, conditions);
    }

    /** Restores the conditions of {@link #setUsual}. All other links lose their delays and faults. */
    public void heal() {
        loop.submit(() -> links.forEach((route, link) -> link.set(usual.getOrDefault(route, LinkConditions.FREE))))
                .syncUninterruptibly();
    }

    private RelayLink link(String from, String to) {
        return links.computeIfAbsent(new Route(from, to), route -> new RelayLink(random));
    }

    /** Closes all relays and connections. */
    @Override
    public void close() {
        loop.parent().shutdownGracefully(0, 5, TimeUnit.SECONDS).syncUninterruptibly();
    }
}
