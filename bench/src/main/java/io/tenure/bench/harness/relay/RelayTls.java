package io.tenure.bench.harness.relay;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.tenure.protocol.tls.TlsFileException;
import io.tenure.protocol.tls.TlsKeys;
import java.net.InetSocketAddress;

/**
 * Ends a node's TLS connection at the relay, and opens another one to the target. Otherwise the relay could not read
 * which node is calling. Thread-safe.
 */
final class RelayTls {
    private final SslContext accepting;
    private final SslContext dialing;

    RelayTls(TlsKeys nodeKeys) throws TlsFileException {
        accepting = nodeKeys.serverContext();
        dialing = nodeKeys.peerContext();
    }

    void accept(Channel caller) {
        caller.pipeline().addFirst(withoutTimeout(accepting.newHandler(caller.alloc())));
    }

    /** Returns a copy of {@code plain} whose connections to the target use TLS. */
    Bootstrap dialler(Bootstrap plain, InetSocketAddress target) {
        return plain.clone().handler(new ChannelInitializer<Channel>() {
            @Override
            protected void initChannel(Channel channel) {
                String host = target.getAddress().getHostAddress();
                channel.pipeline()
                        .addFirst(withoutTimeout(dialing.newHandler(channel.alloc(), host, target.getPort())));
            }
        });
    }

    /** A real network does not close a connection to a paused node either. */
    private static SslHandler withoutTimeout(SslHandler handler) {
        handler.setHandshakeTimeoutMillis(0);
        return handler;
    }
}
