package io.tenure.transport;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.tenure.protocol.tls.TestCertificates;
import io.tenure.protocol.tls.TlsFiles;
import io.tenure.server.SecuredCluster;
import io.tenure.transport.tls.TlsProvider;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** TLS and the limits before authentication, on real sockets. */
@Timeout(60)
@Tag("full")
@ParameterizedClass
@EnumSource(TlsProvider.class)
final class SecuredListenerTest {
    @Parameter
    TlsProvider provider;

    @TempDir
    Path folder;

    private final LoggedLines log = new LoggedLines();
    private EchoPort port;

    @AfterEach
    void close() throws IOException {
        port.close();
        log.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void thePortKnowsTheClientsIdentityBeforeItsFirstRead(boolean acceptsPlaintext) throws Exception {
        port = new EchoPort(folder, provider, acceptsPlaintext, PortRules.Kind.CLIENTS, 100, Long.MAX_VALUE)
                .runHandshakes();

        assertThat(EchoPort.greet(port.connect(port.files))).isEqualTo("node");
        assertThat(EchoPort.greet(port.connect(port.certificates.root()))).isEqualTo("root");
        assertThat(EchoPort.greet(port.connect(port.certificates.user("alice"))))
                .isEqualTo("user:alice");
        assertThat(EchoPort.greet(port.connect(port.certificates.anonymous()))).isEqualTo("nobody");
        Socket plaintext = port.plaintext();
        assertThat(EchoPort.greet(plaintext)).isEqualTo(acceptsPlaintext ? "plaintext" : "needs_tls");
        assertThat(port.tls.plaintextConnections()).isEqualTo(acceptsPlaintext ? 1 : 0);
        plaintext.close();
        Await.until("it is no longer counted", () -> port.tls.plaintextConnections() == 0);
    }

    @Test
    void refusesCertificatesWithTheCauseInTheLog() throws Exception {
        port = EchoPort.start(folder, provider);
        Instant yesterday = Instant.now().minus(Duration.ofDays(1));

        assertRefused(
                port.certificates.issue("a", "urn:tenure:other:root", UnaryOperator.identity()),
                "belongs to realm other, not to test");
        assertRefused(
                port.certificates.issue("b", "urn:example:root", UnaryOperator.identity()),
                "its certificate names no role");
        assertRefused(
                port.certificates.issue(
                        "c",
                        "urn:tenure:test:root",
                        old -> old.notBefore(yesterday.minusSeconds(9)).notAfter(yesterday)),
                "its certificate has expired");
        SSLSocket old = port.connect(port.certificates.root());
        old.setEnabledProtocols(new String[] {"TLSv1.2"});
        assertThatThrownBy(old::startHandshake).hasMessageContaining("protocol_version");
        log.await("it does not offer TLS 1.3");
        assertThat(port.served).isEmpty();
    }

    private void assertRefused(TlsFiles client, String cause) throws IOException {
        SSLSocket socket = port.connect(client);
        assertThatThrownBy(() -> EchoPort.greet(socket))
                .hasMessageMatching(".*Received fatal alert: (bad_certificate|certificate_.*)");
        log.await(cause);
    }

    @Test
    void theEventLoopDoesNoPartOfATlsHandshake() throws Exception {
        port = new EchoPort(folder, provider, false, PortRules.Kind.CLIENTS, 100, Long.MAX_VALUE);
        SSLSocket accepted = port.connect(port.certificates.root());
        accepted.setSoTimeout(300);
        assertThatThrownBy(accepted::startHandshake).isInstanceOf(SocketTimeoutException.class);

        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CompletableFuture<String> failure = dial(server.getLocalSocketAddress());
            try (Socket dialed = server.accept()) {
                dialed.setSoTimeout(300);
                assertThatThrownBy(dialed.getInputStream()::read).isInstanceOf(SocketTimeoutException.class);
                port.runHandshakes();
                dialed.setSoTimeout(20_000);
                assertThat(dialed.getInputStream().read()).as("a ClientHello").isEqualTo(0x16);
            }
            assertThat(failure.get()).contains("closed the connection during the TLS handshake");
        }
    }

    @Test
    void anOutgoingPeerConnectionRequiresANodeCertificateForTheRightRealmAndHost() throws Exception {
        port = EchoPort.start(folder, provider);

        assertThat(dial(port.address()).get()).isEqualTo("node\n");
        InetAddress otherName = InetAddress.getByAddress(
                "other.test", InetAddress.getLoopbackAddress().getAddress());
        assertThat(dial(new InetSocketAddress(otherName, port.address().getPort()))
                        .get())
                .contains("No subject alternative DNS name matching other.test");
        assertThat(dialServerWith(port.certificates.issue("a", "urn:tenure:test:root", TestCertificates::forLoopback)))
                .contains("not that of a node");
        assertThat(dialServerWith(port.certificates.issue("b", "urn:tenure:other:node", TestCertificates::forLoopback)))
                .contains("belongs to realm other");
        assertThat(dialServerWith(new TestCertificates(folder.resolve("other"), "test").node()))
                .contains("not signed by a CA that this node trusts");
        assertThat(dialServerWith(port.certificates.nodeUnderNameConstraints()))
                .contains("a CA in that chain has name constraints");
        assertThat(dialServerWith(port.certificates.issue(
                        "c",
                        "urn:tenure:test:node",
                        node -> TestCertificates.forLoopback(node).addExtensionUtf8String("1.2.3.4", true, "x"))))
                .contains("Java refuses its certificate chain", "critical extension");
    }

    private String dialServerWith(TlsFiles files) throws Exception {
        try (ServerSocket server = SecuredCluster.sslContext(files)
                .getServerSocketFactory()
                .createServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CompletableFuture<String> result = dial(server.getLocalSocketAddress());
            try (SSLSocket dialed = (SSLSocket) server.accept()) {
                assertThatThrownBy(dialed::startHandshake).isInstanceOf(IOException.class);
            }
            return result.get();
        }
    }

    /** The node has TLS, but the rest of its first large packet never arrives. */
    @Test
    void aHandshakeThatStopsHalfwayNamesTheMtu() throws Exception {
        port = EchoPort.start(folder, provider);
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CompletableFuture<String> failure = dial(server.getLocalSocketAddress());
            try (Socket dialed = server.accept()) {
                dialed.getOutputStream().write(new byte[] {0x16, 3, 3, 0x10, 0});
                assertThat(failure.get()).contains("drops large packets (MTU)").doesNotContain("security setting");
            }
        }
    }

    private CompletableFuture<String> dial(SocketAddress address) {
        return port.dial(port.tls.dialer(), address);
    }

    @Test
    void anUnauthenticatedClientMaySendOnlyFourKibibytes() throws Exception {
        port = EchoPort.start(folder, provider);
        List<Socket> strangers = List.of(port.connect(port.certificates.anonymous()), port.plaintext());

        for (Socket stranger : strangers) {
            stranger.getOutputStream().write(new byte[10_000]);
        }

        for (Socket stranger : strangers) {
            EchoPort.awaitClosed(stranger);
        }
        assertThat(port.receivedBytes).hasValue(2 * 4096);
        log.await("it sent more than 4096 bytes before it authenticated");
    }

    @Test
    void dataAfterATokenArrivesCompletelyBeforeTheEndOfInput() throws Exception {
        port = EchoPort.start(folder, provider);
        String sent = "!" + "abcdefg".repeat(10_000);
        SSLSocket socket = port.connectUnannounced(SecuredCluster.sslContext(port.certificates.anonymous()));

        socket.getOutputStream().write(sent.getBytes(US_ASCII));
        socket.shutdownOutput();

        assertThat(new String(socket.getInputStream().readAllBytes(), US_ASCII)).isEqualTo("nobody\n" + sent + "end");
    }

    @Test
    void aClientMayCloseItsSideBeforeTheHandshakeIsProcessed() throws Exception {
        port = EchoPort.start(folder, provider);
        SSLContext root = SecuredCluster.sslContext(port.certificates.root());

        for (int i = 0; i < 10; i++) {
            SSLSocket socket = port.connectUnannounced(root);
            socket.getOutputStream().write('a');
            socket.shutdownOutput();
            assertThat(new String(socket.getInputStream().readAllBytes(), US_ASCII))
                    .isEqualTo("root\naend");
        }
    }

    @Test
    void aHandshakeHasABoundedSize() throws Exception {
        port = EchoPort.start(folder, provider);
        Socket socket = port.plaintext();
        // A ClientHello of 30,000 bytes, in records of one byte each.
        byte[] header = {1, 0, 0x75, 0x30};
        ByteArrayOutputStream records = new ByteArrayOutputStream();
        for (int i = 0; i < 6_000; i++) {
            records.writeBytes(new byte[] {0x16, 3, 3, 0, 1, i < header.length ? header[i] : 0});
        }

        socket.getOutputStream().write(records.toByteArray());

        log.await("its TLS handshake is larger than 32 KiB");
        EchoPort.awaitClosed(socket);
    }

    @Test
    void tlsKeyUpdatesWorkButAreLimited() throws Exception {
        port = EchoPort.start(folder, provider);
        SSLSocket socket = port.connect(port.certificates.root());
        EchoPort.greet(socket);

        for (int i = 0; i < 32; i++) {
            socket.startHandshake(); // In TLS 1.3, this updates the keys.
            assertThat(EchoPort.echoes(socket)).isTrue();
        }
        socket.startHandshake();

        log.await("more than 32 TLS records without data");
    }

    @Test
    void sendingDataAllowsMoreTlsKeyUpdatesButNotAFlood() throws Exception {
        port = EchoPort.start(folder, provider);
        SSLSocket socket = port.connect(port.certificates.root());
        EchoPort.greet(socket);
        socket.getOutputStream().write(new byte[32 << 10]);
        assertThat(socket.getInputStream().readNBytes(32 << 10)).hasSize(32 << 10);

        for (int i = 0; i < 128 + 32; i++) {
            socket.startHandshake();
            if (provider == TlsProvider.AUTO && i % 32 == 31) {
                // BoringSSL has its own limit on updates in a row.
                assertThat(EchoPort.echoes(socket)).isTrue();
            }
        }
        assertThat(EchoPort.echoes(socket)).isTrue();
        socket.startHandshake();

        log.await("more than 32 TLS records without data");
    }

    /** OpenSSL, and therefore curl and redis-cli, do not encrypt the alert with which they refuse a certificate. */
    @ParameterizedTest
    @CsvSource({
        "48, (TLS alert unknown_ca); give it the CA file of this cluster",
        "51, (TLS alert decrypt_error); give it the CA file of this cluster",
        "45, does not accept this node's certificate (TLS alert certificate_expired)",
        "90, it gave up during the TLS handshake",
        "80, it ended the TLS handshake with alert 80"
    })
    void anUnencryptedTlsAlertIsExplained(byte alert, String message) throws Exception {
        port = EchoPort.start(folder, provider);
        SSLEngine client =
                SecuredCluster.sslContext(port.certificates.anonymous()).createSSLEngine();
        client.setUseClientMode(true);
        ByteBuffer sent = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
        client.wrap(ByteBuffer.allocate(0), sent);
        sent.put(new byte[] {21, 3, 3, 0, 2, 2, alert});

        port.plaintext().getOutputStream().write(sent.array(), 0, sent.position());

        log.await(message);
    }

    @Test
    void aFullPortEvictsUnauthenticatedConnections() throws Exception {
        port = new EchoPort(folder, provider, false, PortRules.Kind.CLIENTS, 3, Long.MAX_VALUE).runHandshakes();
        TlsFiles root = port.certificates.root();
        SSLSocket first = port.connect(root);
        EchoPort.greet(first);
        Socket oldest = port.plaintext();
        EchoPort.greet(oldest);

        for (int i = 0; i < 20; i++) {
            port.plaintext();
        }

        assertThat(EchoPort.greet(port.connect(root))).isEqualTo("root");
        EchoPort.awaitClosed(oldest);
        assertThat(EchoPort.echoes(first)).isTrue();
        log.await("a newer connection needed its place");
    }

    @Test
    void aConnectionWithAUserCertificateCanBeEvictedUntilTheUserIsVerified() throws Exception {
        port = new EchoPort(folder, provider, false, PortRules.Kind.CLIENTS, 3, Long.MAX_VALUE).runHandshakes();
        SSLSocket removed = port.connect(port.certificates.user("removed"));
        EchoPort.greet(removed);

        connectUntilEvicted(removed);
    }

    @Test
    void aFullPeerPortEvictsAllConnectionsButThoseOfNodes() throws Exception {
        port = new EchoPort(folder, provider, false, PortRules.Kind.PEERS, 3, 0).runHandshakes();
        SSLSocket node = port.connect(port.files);
        EchoPort.greet(node);
        SSLSocket root = port.connect(port.certificates.root());
        EchoPort.greet(root);

        connectUntilEvicted(root);
        assertThat(EchoPort.echoes(node))
                .as("the budget for clients, of 0 bytes, does not apply")
                .isTrue();
    }

    /**
     * A finished handshake is spared at first. New connections come slowly, because evictions are logged at a limited
     * rate.
     */
    private void connectUntilEvicted(SSLSocket socket) {
        String closed = "closed connection " + socket.getLocalSocketAddress() + " ";
        AtomicLong nextNanos = new AtomicLong(System.nanoTime());
        Await.until("the eviction", () -> {
            if (System.nanoTime() - nextNanos.get() >= 0) {
                nextNanos.addAndGet(Strangers.HELLO_NANOS);
                port.plaintext();
            }
            return log.lines().stream().anyMatch(line -> line.contains(closed));
        });
        assertThat(log.lines()).anyMatch(line -> line.contains(closed) && line.contains("needed its place"));
    }

    @Test
    void theMemoryBudgetCountsUnfinishedHandshakesAndClosesThemFirst() throws Exception {
        port = new EchoPort(folder, provider, false, PortRules.Kind.CLIENTS, 100, 200 << 10).runHandshakes();
        SSLSocket root = port.connect(port.certificates.root());
        EchoPort.greet(root);
        port.network.memory().open(port.served.take(), "test").add(100 << 10);

        for (int i = 0; i < 10; i++) {
            port.plaintext().getOutputStream().write(new byte[] {0x16, 3, 3, 0x30, 0});
        }

        log.await("closed unauthenticated connection");
        assertThat(EchoPort.echoes(root)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aClientThatDoesNotReadIsHeldBackAndLosesNothing(boolean closesItsSide) throws Exception {
        port = EchoPort.start(folder, provider);
        SSLContext root = SecuredCluster.sslContext(port.certificates.root());
        SSLSocket socket = closesItsSide ? port.connectUnannounced(root) : port.connect(root);
        EchoPort.greet(socket);
        Channel channel = port.served.take();
        int bufferBytes = 128 << 10;
        socket.setSendBufferSize(bufferBytes);
        socket.setReceiveBufferSize(bufferBytes);
        channel.config().setOption(ChannelOption.SO_SNDBUF, bufferBytes);
        channel.config().setOption(ChannelOption.SO_RCVBUF, bufferBytes);
        byte[] sent = new byte[4 << 20];
        new Random(1).nextBytes(sent);

        CompletableFuture<Void> writing = CompletableFuture.runAsync(
                () -> {
                    try {
                        socket.getOutputStream().write(sent);
                        if (closesItsSide) {
                            socket.shutdownOutput();
                        }
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                task -> new Thread(task).start());
        Await.until("the port stops reading", () -> !channel.config().isAutoRead());

        assertThat(writing).isNotDone();
        assertThat(channel.bytesBeforeWritable()).isBetween(1L, 1L << 20);
        assertThat(Arrays.equals(socket.getInputStream().readNBytes(sent.length), sent))
                .isTrue();
        if (closesItsSide) {
            assertThat(socket.getInputStream().readAllBytes())
                    .asString(US_ASCII)
                    .isEqualTo("end");
        }
    }

    @Test
    @SuppressWarnings("FutureReturnValueIgnored") // The channel's state shows what has happened.
    void aLargeWriteIsEncryptedInChunksButItsMemoryIsCountedAndFreedAsAWhole() throws Exception {
        port = EchoPort.start(folder, provider);
        EchoPort.greet(port.connect(port.certificates.root()));
        Channel served = port.served.take();
        Channel channel = served instanceof RelayedChannel relayed ? relayed.socket : served;
        ByteBuf large = Unpooled.wrappedBuffer(new byte[32 << 20]);

        channel.eventLoop()
                .submit(() -> {
                    channel.writeAndFlush(large);
                    assertThat(large.readerIndex()).isBetween(1, 128 << 10);
                    assertThat(channel.bytesBeforeWritable()).isGreaterThan(31L << 20);
                    channel.close();
                    assertThat(channel.isOpen()).isFalse();
                })
                .sync();

        Await.until("the memory is free", () -> large.refCnt() == 0);
    }
}
