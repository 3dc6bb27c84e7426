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
     * Listens. If the network has TLS, {@code setUp} gets a connection only once its {@link ChannelSecurity} knows the identity.
     *
     * @throws BindException whose message names host and port, and why not
     */
    public static Listener open(Network network, HostPort bind, PortRules rules, Consumer<SocketChannel> setUp)
            throws BindException {
        String who = rules.who();
        int openMax = rules.openMax();
        InetSocketAddress address = bind.resolve();
        if (address.isUnresolved()) {
            throw new BindException("can't listen on " + bind + " for " + who + ": unknown host " + bind.host());
        }
        Consumer<SocketChannel> accept =
                network.tls().map(tls -> secured(network, tls, rules, setUp)).orElse(setUp);
        ChannelGroup accepted = new DefaultChannelGroup(network.loop(), true);
        ChannelFuture bound = network.channels()
                .listen(address, channel -> {
                    channel.config().setRecvByteBufAllocator(rules.readSizes().get());
                    accepted.add(channel);
                    channel.closeFuture().addListener(closed -> acceptWhileBelow(openMax, channel.parent(), accepted));
                    accept.accept(channel);
                    acceptWhileBelow(openMax, channel.parent(), accepted);
                })
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            BindException failed = new BindException(
                    "can't listen on " + bind + " for " + who + ": " + SocketErrors.inWords(bound.cause()));
            failed.initCause(bound.cause());
            throw failed;
        }
        return new Listener(accepted, bound.channel());
    }

    private static Consumer<SocketChannel> secured(
            Network network, NodeTls tls, PortRules rules, Consumer<SocketChannel> setUp) {
        RateLimitedLog log = new RateLimitedLog(LoggerFactory.getLogger(Listener.class), network.clock());
        // A flood of strangers must not hide why a handshake has failed.
        RateLimitedLog evictions = new RateLimitedLog(LoggerFactory.getLogger(Strangers.class), network.clock());
        SecuredConnection.Port port =
                new SecuredConnection.Port(network, tls, rules, new Strangers(rules, evictions), log, setUp);
        return channel -> channel.pipeline().addLast(new SecuredConnection(port, channel));
    }

    private static void acceptWhileBelow(int openMax, Channel server, ChannelGroup accepted) {
        boolean accepts = accepted.size() < openMax;
        if (server.config().isAutoRead() != accepts) {
            server.config().setAutoRead(accepts);
        }
    }

    /** Where it listens; tells the port chosen if 0 was asked for. */
    public InetSocketAddress address() {
        return (InetSocketAddress) server.localAddress();
    }

    /** Stops listening and closes what came in; returns when that is done. */
    public void close() {
        server.close().awaitUninterruptibly();
        accepted.close().awaitUninterruptibly();
    }
}
