package io.tenure.protocol.tls;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;

/** Secures outgoing connections. It is called on their event loop, so it must not block. */
public interface Dialer {
    /** No TLS and no token. */
    Dialer PLAINTEXT = (channel, address) -> {};

    /**
     * Adds TLS to the end of the pipeline of a new channel or tunnel. The server's certificate must name the host
     * string of {@code address}.
     */
    void secure(Channel channel, InetSocketAddress address);

    /** The token for the handshake on a client port, or the empty string. Only a dialer that adds TLS may have one. */
    default String token() {
        return "";
    }

    /** Returns a dialer with fixed credentials; {@code token} may be empty. */
    static Dialer of(SslContext context, String token) {
        return new Dialer() {
            @Override
            public void secure(Channel channel, InetSocketAddress address) {
                SslHandler tls = context.newHandler(channel.alloc(), address.getHostString(), address.getPort());
                if (channel.isActive()) {
                    // In a tunnel, Netty's timer would start at once. The link has its own.
                    tls.setHandshakeTimeoutMillis(0);
                }
                channel.pipeline().addLast(tls);
            }

            @Override
            public String token() {
                return token;
            }
        };
    }
}
