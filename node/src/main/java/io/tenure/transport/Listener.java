package io.tenure.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.SocketChannel;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.SocketErrors;
import io.tenure.transport.tls.NodeTls;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/** A listening socket and its accepted connections. Do not open or close it on the event loop. */
public final class Listener {
    private final ChannelGroup accepted;
    private final Channel server;

    private Listener(ChannelGroup accepted, Channel server) {
        this.accepted = accepted;
        this.server = server;
    }

    /**
     * Listens. If the network has TLS, {@code setUp} gets a connection only once its {@link ChannelSecurity} knows the
     * identity.
     *
     * @throws BindException whose message names host and port, and why not
     */
    public static Listener open(Network network, HostPort bind, PortRules rules, Consumer<Channel> setUp)
            throws BindException {
        String who = rules.who();
        InetSocketAddress address = bind.resolve();
        if (address.isUnresolved()) {
            throw new BindException("can't listen on " + bind + " for " + who + ": unknown host " + bind.host());
        }
        Consumer<Channel> accept =
                network.tls().map(tls -> secured(network, tls, rules, setUp)).orElse(setUp);
        Connections accepted = new Connections(network, rules, accept);
        ChannelFuture bound = accepted.listen(address).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            BindException failed = new BindException(
                    "can't listen on " + bind + " for " + who + ": " + SocketErrors.inWords(bound.cause()));
            failed.initCause(bound.cause());
            throw failed;
        }
        return new Listener(accepted.channels, bound.channel());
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
        return (InetSocketAddress) server.localAddress();
    }

    /** Stops listening and closes the connections. An I/O thread may close their sockets just after this returns. */
    public void close() {
        server.close().awaitUninterruptibly();
        accepted.close().awaitUninterruptibly();
    }

    /** Sets up new connections, and stops accepting while too many sockets are open. */
    private static final class Connections {
        private final Network network;
        private final PortRules rules;
        private final Consumer<Channel> setUp;
        private final ChannelGroup channels;
        private int openSockets;

        Connections(Network network, PortRules rules, Consumer<Channel> setUp) {
            this.network = network;
            this.rules = rules;
            this.setUp = setUp;
            channels = new DefaultChannelGroup(network.loop(), true);
        }

        ChannelFuture listen(InetSocketAddress address) {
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
                acceptWhileBelowLimit(channel.parent());
            });
            channel.closeFuture().addListener(closed -> {
                if (!channel.parent().config().isAutoRead() && channel.parent().isOpen()) {
                    // Check again once the handlers, whose listeners run later, have given up their other sockets.
                    network.loop().execute(() -> acceptWhileBelowLimit(channel.parent()));
                }
            });
            setUp.accept(channel);
            acceptWhileBelowLimit(channel.parent());
        }

        private void acceptWhileBelowLimit(Channel server) {
            boolean accepts = openSockets < rules.openMax();
            if (server.config().isAutoRead() != accepts) {
                server.config().setAutoRead(accepts);
            }
        }
    }
}
