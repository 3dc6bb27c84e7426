package io.tenure.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.SocketChannel;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.SocketErrors;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.function.Consumer;

/** A listening socket and its accepted connections. Do not open or close it on the event loop. */
public final class Listener {
    private final ChannelGroup accepted;
    private final Channel server;

    private Listener(ChannelGroup accepted, Channel server) {
        this.accepted = accepted;
        this.server = server;
    }

    /**
     * Listens.
     *
     * @param who for the message: who is expected to connect
     * @param openMax connections that are open at once, as each takes a file descriptor of those that the node's own files need, too;
     *     one more waits, not accepted, until another is closed
     * @throws BindException whose message names host and port, and why not
     */
    public static Listener open(Network network, HostPort bind, String who, int openMax, Consumer<SocketChannel> setUp)
            throws BindException {
        InetSocketAddress address = bind.resolve();
        if (address.isUnresolved()) {
            throw new BindException("can't listen on " + bind + " for " + who + ": unknown host " + bind.host());
        }
        ChannelGroup accepted = new DefaultChannelGroup(network.loop(), true);
        ChannelFuture bound = network.channels()
                .listen(address, channel -> {
                    accepted.add(channel);
                    acceptWhileBelow(openMax, channel.parent(), accepted);
                    channel.closeFuture().addListener(closed -> acceptWhileBelow(openMax, channel.parent(), accepted));
                    setUp.accept(channel);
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
