package io.tenure.transport.peer;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.util.concurrent.Future;
import io.tenure.protocol.Channels;
import io.tenure.transport.Network;
import java.io.IOException;
import java.net.NoRouteToHostException;
import java.util.concurrent.TimeUnit;

/**
 * Ends a connection whose network path is cut. Otherwise it would wait for TCP's own retries, which are minutes apart,
 * even after the path is back. Confined to the event loop.
 *
 * <p>With epoll, the kernel limits the wait for acknowledgements. Java's own sockets have no such option, and a peer
 * sends nothing on this connection, so they test the path with a second connection that carries no data.
 */
final class LinkTimeout {
    private final Channel link;
    private final Channels channels;
    private final int timeoutMillis;
    private Future<?> nextProbe;

    private LinkTimeout(Channel link, Network network, int timeoutMillis) {
        this.link = link;
        this.timeoutMillis = timeoutMillis;
        channels = new Channels(network.loop(), network.transport());
    }

    /** The link's handlers get an {@link IOException} at most twice {@code timeoutMillis} after the cut. */
    static void set(Channel link, Network network, int timeoutMillis) {
        if (link instanceof EpollSocketChannel epoll) {
            epoll.config().setTcpUserTimeout(timeoutMillis);
            return;
        }
        LinkTimeout timeout = new LinkTimeout(link, network, timeoutMillis);
        timeout.probeLater();
        link.closeFuture().addListener(closed -> timeout.nextProbe.cancel(false));
    }

    private void probeLater() {
        nextProbe = link.eventLoop().schedule(this::probe, timeoutMillis, TimeUnit.MILLISECONDS);
    }

    private void probe() {
        if (link.isActive()) {
            channels.connect(link.remoteAddress(), timeoutMillis, probe -> {})
                    .addListener((ChannelFutureListener) this::onProbed);
        } else {
            probeLater();
        }
    }

    private void onProbed(ChannelFuture probe) {
        if (probe.isSuccess()) {
            probe.channel().close().addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
        }
        if (!link.isOpen()) {
            return;
        }
        // Other failures, such as a lack of file descriptors, say nothing about the path.
        if (probe.cause() instanceof ConnectTimeoutException || probe.cause() instanceof NoRouteToHostException) {
            link.pipeline().fireExceptionCaught(new IOException("its machine is no longer reachable"));
        } else {
            probeLater();
        }
    }
}
