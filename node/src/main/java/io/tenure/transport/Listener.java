package io.tenure.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.SocketChannel;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Resolver;
import io.tenure.protocol.SocketErrors;
import io.tenure.transport.tls.NodeTls;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/** The listening sockets of a port, and its connections. Do not open or close it on the event loop. */
public final class Listener {

    private final ChannelGroup accepted;
    private final List<Channel> servers;

    private Listener(ChannelGroup accepted, List<Channel> servers) {
        this.accepted = accepted;
        this.servers = servers;
    }

    /**
     * Listens on the host's first address, and on its first address of the other IP version. If the network has TLS,
     * {@code setUp} gets a connection only once its {@link ChannelSecurity} knows the identity.
     *
     * @throws BindException whose message names host and port, and why not
     */
    public static Listener open(Network network, HostPort bind, PortRules rules, Consumer<Channel> setUp)
            throws BindException {
        String failure = "can't listen on " + bind + " for " + rules.who() + ": ";
        Resolver.Answer host = network.resolver().await(bind);
        if (host.addresses().isEmpty()) {
            throw new BindException(failure + host.whyEmpty());
        }
        Consumer<Channel> accept =
                network.tls().map(tls -> secured(network, tls, rules, setUp)).orElse(setUp);
        Connections accepted = new Connections(network, rules, accept);
        ChannelFuture bound = accepted.listen(host.addresses().get(0));
        if (!bound.isSuccess()) {
            BindException failed = new BindException(failure + SocketErrors.inWords(bound.cause()));
            failed.initCause(bound.cause());
            throw failed;
        }
        Listener listener = new Listener(accepted.channels, accepted.servers);
        ofOtherVersion(host.addresses()).ifPresent(other -> {
            ChannelFuture second = accepted.listen(
                    new InetSocketAddress(other, listener.address().getPort()));
            // Many machines have IPv6 in their hosts file, but not on their interfaces.
            if (!second.isSuccess()) {
                LoggerFactory.getLogger(Listener.class)
                        .info(
                                "listens for {} on {}, but not on {}: {}",
                                rules.who(),
                                listener.address(),
                                other,
                                SocketErrors.inWords(second.cause()));
            }
        });
        return listener;
    }

    /** A port on loopback stays there, because the warning about an unprotected port looks at the first address. */
    private static Optional<InetAddress> ofOtherVersion(List<InetSocketAddress> addresses) {
        InetAddress first = addresses.get(0).getAddress();
        return addresses.stream()
                .map(InetSocketAddress::getAddress)
                .filter(each -> each.getClass() != first.getClass() && !each.isLinkLocalAddress())
                .filter(each -> each.isLoopbackAddress() == first.isLoopbackAddress())
                .findFirst();
    }

    private static Consumer<Channel> secured(Network network, NodeTls tls, PortRules rules, Consumer<Channel> setUp) {
        RateLimitedLog log = new RateLimitedLog(LoggerFactory.getLogger(Listener.class), network.clock());
        // Evictions have their own rate limit, so that a flood of unauthenticated connections cannot hide handshake
        // errors.
        RateLimitedLog evictions = new RateLimitedLog(LoggerFactory.getLogger(Strangers.class), network.clock());
        SecuredConnection.Port port = new SecuredConnection.Port(
                network, tls, rules, new Strangers(rules, evictions, network.clock()), log, setUp);
        return channel -> channel.pipeline().addLast(new SecuredConnection(port, channel));
    }

    /** Where it listens; tells the port chosen if 0 was asked for. */
    public InetSocketAddress address() {
        return (InetSocketAddress) servers.get(0).localAddress();
    }

    /** Stops listening, and leaves the connections open. */
    public void stopAccepting() {
        servers.forEach(server -> server.close().awaitUninterruptibly());
    }

    /** Stops listening and closes the connections. An I/O thread may close their sockets just after this returns. */
    public void close() {
        stopAccepting();
        accepted.close().awaitUninterruptibly();
    }

    /** Sets up new connections, and stops accepting while too many sockets are open. */
    private static final class Connections {
        private final Network network;
        private final PortRules rules;
        private final Consumer<Channel> setUp;
        private final ChannelGroup channels;
        private final List<Channel> servers = new CopyOnWriteArrayList<>();
        private int openSockets;

        Connections(Network network, PortRules rules, Consumer<Channel> setUp) {
            this.network = network;
            this.rules = rules;
            this.setUp = setUp;
            channels = new DefaultChannelGroup(network.loop(), true);
        }

        /** Returns the completed attempt. */
        ChannelFuture listen(InetSocketAddress address) {
            ChannelFuture bound = bind(address).awaitUninterruptibly();
            if (bound.isSuccess()) {
                servers.add(bound.channel());
                network.loop().execute(this::acceptWhileBelowLimit);
            }
            return bound;
        }

        private ChannelFuture bind(InetSocketAddress address) {
            if (network.ioThreads().isPresent() && rules.isForSdkOrRedis()) {
                return network.channels().listenWithoutRegistering(address, this::relay);
            }
            return network.channels().listen(address, socket -> {
                setUpSocket(socket);
                if (rules.isForSdkOrRedis()) {
                    socket.pipeline()
                            .addFirst(new SpareCapacity(network.memory().open(socket, "new")));
                }
                setUpHandlers(socket);
            });
        }

        private void relay(SocketChannel socket) {
            RelayedChannel channel = network.ioThreads().orElseThrow().assign(socket);
            if (network.tls().isPresent()) {
                channel.setReadAheadBytes(SecuredConnection.STRANGER_BYTES_MAX);
            }
            channel.start(this::setUpSocket, this::setUpHandlers);
        }

        /** Runs on the thread that owns the socket. */
        private void setUpSocket(Channel socket) {
            socket.config().setRecvByteBufAllocator(rules.readSizes().get());
            network.tls().ifPresent(tls -> socket.pipeline().addFirst(new TlsDetector(tls, rules.kind())));
            socket.pipeline().addFirst(new HalfClosure());
        }

        private void setUpHandlers(Channel channel) {
            channels.add(channel);
            openSockets++;
            RelayedChannel.socketCloseFuture(channel).addListener(closed -> {
                openSockets--;
                acceptWhileBelowLimit();
            });
            channel.closeFuture().addListener(closed -> {
                if (!channel.parent().config().isAutoRead() && channel.parent().isOpen()) {
                    // Check again once the handlers, whose listeners run later, have given up their other sockets.
                    network.loop().execute(this::acceptWhileBelowLimit);
                }
            });
            setUp.accept(channel);
            acceptWhileBelowLimit();
        }

        private void acceptWhileBelowLimit() {
            boolean accepts = openSockets < rules.openMax();
            for (Channel server : servers) {
                if (server.config().isAutoRead() != accepts) {
                    server.config().setAutoRead(accepts);
                }
            }
        }
    }
}
