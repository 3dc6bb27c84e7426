package io.tenure.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.Errors;
import io.tenure.protocol.proto.ConnectionPurpose;
import io.tenure.protocol.tls.Dialer;
import java.lang.reflect.Proxy;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Followers start an election sooner if the leader refuses connections, so a refusal must be recognized in any locale.
 */
class SocketErrorsTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRefusedConnectionIsRecognizedWithEachTransport(boolean isNative) throws Exception {
        Transport transport = isNative ? Transport.best() : Transport.NIO;
        EventLoopGroup group = transport.newGroup(1, Thread::new);
        try {
            Throwable refusal = connect(group, transport, closedPort());

            assertThat(SocketErrors.isRefusal(refusal)).as("%s", refusal).isTrue();
            assertThat(SocketErrors.inWords(refusal)).isEqualTo("connection refused");
        } finally {
            group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
        }
    }

    @Test
    void aClientLinkReportsAClosedPortBeforeItsEnd() throws Exception {
        BlockingQueue<String> events = new LinkedBlockingQueue<>();
        Object listener = Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ClientLink.Listener.class},
                (proxy, method, arguments) -> events.add(method.getName()));
        Resolver.Answer host = Resolver.ofProcess().await(new HostPort("127.0.0.1", closedPort()));
        EventLoopGroup group = Transport.NIO.newGroup(1, Thread::new);
        try {
            Channels channels = new Channels(group.next(), Transport.NIO, Dialer.PLAINTEXT);
            ClientLink link = new ClientLink(
                    1, (ClientLink.Listener) listener, channels, ConnectionPurpose.APPLICATION, 60_000, 60_000);
            group.execute(() -> link.open(host));

            assertThat(events.poll(1, TimeUnit.MINUTES)).isEqualTo("portClosed");
            assertThat(events.poll(1, TimeUnit.MINUTES)).isEqualTo("disconnected");
        } finally {
            group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
        }
    }

    @Test
    void aRefusedConnectionIsRecognizedInOtherLanguages() {
        assertThat(SocketErrors.isRefusal(new ConnectException("Verbindungsaufbau abgelehnt: /127.0.0.1:7100")))
                .isTrue();
        assertThat(SocketErrors.isRefusal(new ConnectTimeoutException("connection timed out after 500 ms")))
                .isFalse();
    }

    @Test
    void aNativeErrorIsClassifiedByItsErrno() {
        assumeThat(Epoll.isAvailable()).isTrue();
        int refused = Errors.ERROR_ECONNREFUSED_NEGATIVE;
        String message = "connect(..) failed with error(%d): %s";

        assertThat(SocketErrors.isRefusal(new ConnectException(message.formatted(refused, "Connexion refusée"))))
                .isTrue();
        assertThat(SocketErrors.isRefusal(new ConnectException(message.formatted(refused - 1, "refusée"))))
                .isFalse();
    }

    private static int closedPort() throws Exception {
        try (ServerSocket once = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return once.getLocalPort();
        }
    }

    private static Throwable connect(EventLoopGroup group, Transport transport, int port) {
        ChannelFuture attempted = new Bootstrap()
                .group(group)
                .channel(transport.channel())
                .handler(new ChannelInboundHandlerAdapter())
                .connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                .awaitUninterruptibly();
        return attempted.cause();
    }
}
