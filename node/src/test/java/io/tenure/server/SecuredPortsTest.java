package io.tenure.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.ssl.SslHandler;
import io.tenure.protocol.BlockingLink;
import io.tenure.protocol.Channels;
import io.tenure.protocol.NamedNumbers;
import io.tenure.protocol.Transport;
import io.tenure.protocol.proto.ConnectionRole;
import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.tls.Dialer;
import io.tenure.protocol.tls.TlsFiles;
import io.tenure.transport.Await;
import io.tenure.transport.EchoPort;
import io.tenure.transport.PortRules;
import io.tenure.transport.RawConnection;
import io.tenure.transport.tls.TlsProvider;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests all ports of a cluster with {@code security.stage: require}. */
@Timeout(120)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("full")
final class SecuredPortsTest {
    private static final List<Socket> SILENT = new ArrayList<>();

    private static SecuredCluster cluster;
    private static SSLContext root;
    private static long silentSinceNanos;
    private static EchoPort overloaded;
    private static FutureTask<String> waitingClient;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        cluster = new SecuredCluster(folder, 3);
        root = SecuredCluster.sslContext(cluster.root());
        // Open the idle connections now, so that their 10 s authentication timeout passes during the other tests.
        overloaded = new EchoPort(
                folder.resolve("echo"), TlsProvider.AUTO, false, PortRules.Kind.CLIENTS, 1, Long.MAX_VALUE);
        SSLSocket waiting = overloaded.connect(overloaded.certificates.root());
        waiting.setSoTimeout(0);
        waitingClient = new FutureTask<>(() -> EchoPort.greet(waiting));
        new Thread(waitingClient).start();
        silentSinceNanos = System.nanoTime();
        SSLContext anonymous = SecuredCluster.sslContext(cluster.certificates().anonymous());
        for (int port : List.of(
                cluster.redisPort(0),
                cluster.clusterPort(0),
                cluster.httpPort(0),
                cluster.clientPort(0),
                cluster.peerPort(0))) {
            SILENT.add(new Socket(InetAddress.getLoopbackAddress(), port));
            SSLSocket socket = SecuredCluster.socket(anonymous, port);
            socket.startHandshake();
            SILENT.add(socket);
        }
    }

    @AfterAll
    static void stop() throws IOException {
        for (Socket socket : SILENT) {
            socket.close();
        }
        overloaded.close();
        cluster.close();
    }

    @Test
    void aFollowerForwardsALargeWriteAndAnswersAClientThatHasClosedItsSide() throws IOException {
        String value = "v".repeat(1 << 20);
        String commands =
                "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$" + value.length() + "\r\n" + value + "\r\n" + "GET k\r\n".repeat(6);

        String replies = exchange(cluster.redisPort(cluster.follower()), commands);

        assertThat(replies.replace(value, "VALUE")).isEqualTo("+OK\r\n" + "$1048576\r\nVALUE\r\n".repeat(6));
        assertThat(exchange(cluster.clusterPort(0), "PING\r\n")).isEqualTo("+PONG\r\n");
    }

    @Test
    void statusAndMetricsReportTheSecurityStageAndCertificateExpiry() throws Exception {
        long expiry = TlsFiles.readCertificates(cluster.nodeFiles().certificate())
                .get(0)
                .getNotAfter()
                .toInstant()
                .getEpochSecond();
        long caExpiry = TlsFiles.readCertificates(cluster.nodeFiles().ca())
                .get(0)
                .getNotAfter()
                .toInstant()
                .getEpochSecond();

        assertThat(NamedNumbers.of(cluster.status(0)))
                .containsAllEntriesOf(Map.of(
                        "certificateExpiresSeconds",
                        expiry,
                        "caExpiresSeconds",
                        caExpiry,
                        "securityStage",
                        3L,
                        "plaintextConnections",
                        0L));
        assertThat(exchange(cluster.httpPort(0), "GET /metrics HTTP/1.0\r\n\r\n")
                        .lines())
                .contains(
                        "tenure_security_stage 3",
                        "tenure_certificate_expiry_timestamp_seconds " + expiry,
                        "tenure_ca_expiry_timestamp_seconds " + caExpiry,
                        "tenure_certificate_reload_failing 0",
                        "tenure_plaintext_connections 0");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(cluster.directory(0))))
                .isEqualTo("rwx------");
    }

    @Test
    void statusAndMetricsNameTheFirstClientCertificateToExpireWhileItIsConnected() throws Exception {
        long expiry = Instant.now().getEpochSecond() + 3_600;
        String number = "clientCertificateExpiresSeconds:monitor";
        Dialer aging = SecuredCluster.dialer(
                cluster.certificates()
                        .issue(
                                "aging",
                                "urn:tenure:secured:monitor",
                                each -> each.notAfter(Instant.ofEpochSecond(expiry))),
                "");

        BlockingLink link = cluster.link(0, aging);
        try (link) {
            cluster.link(0, aging).close();
            assertThat(NamedNumbers.of(cluster.status(0))).containsEntry(number, expiry);
            assertThat(exchange(cluster.httpPort(0), "GET /metrics HTTP/1.0\r\n\r\n")
                            .lines())
                    .contains("tenure_client_certificate_expiry_timestamp_seconds{user=\"monitor\"} " + expiry);
        }
        Await.until("it is forgotten", () -> !NamedNumbers.of(cluster.status(0)).containsValue(expiry));
    }

    @Test
    void thePeerPortTakesOnlyNodesAndRevealsNothingToOthers() throws IOException {
        Hello hello = RawConnection.clientHello()
                .setRole(ConnectionRole.PEER)
                .setClusterId(SecuredCluster.REALM)
                .setNodeId(1)
                .build();
        List<HelloReply> replies = new ArrayList<>();
        try (RawConnection plaintext = new RawConnection(new InetSocketAddress(cluster.peerPort(0)))) {
            replies.add(plaintext.hello(hello));
        }
        for (TlsFiles files : List.of(
                cluster.certificates().anonymous(),
                cluster.root(),
                cluster.certificates().user("alice"))) {
            try (SSLSocket socket = SecuredCluster.socket(SecuredCluster.sslContext(files), cluster.peerPort(0))) {
                new DataOutputStream(socket.getOutputStream()).writeInt(hello.getSerializedSize());
                hello.writeTo(socket.getOutputStream());
                DataInputStream in = new DataInputStream(socket.getInputStream());
                replies.add(HelloReply.parseFrom(in.readNBytes(in.readInt())));
            }
        }

        assertThat(replies)
                .allMatch(reply ->
                        !reply.getAccepted() && reply.getClusterId().isEmpty() && reply.getMembersCount() == 0);
        assertThat(replies)
                .map(HelloReply::getReason)
                .satisfiesExactly(
                        reason -> assertThat(reason).contains("accepts only TLS"),
                        reason -> assertThat(reason).contains("none was shown"),
                        reason -> assertThat(reason).contains("not that of root"),
                        reason -> assertThat(reason).contains("not that of user:alice"));
    }

    @Test
    void fiveHundredClientsOfOneAddressAllConnectWithoutCausingAnElection() throws Exception {
        int leader = cluster.leader();
        long term = cluster.status(leader).getTerm();
        EventLoopGroup group = Transport.NIO.newGroup(1, (ThreadFactory) Thread::new);
        BlockingQueue<String> results = new LinkedBlockingQueue<>();
        Channels channels = new Channels(group.next(), Transport.NIO, SecuredCluster.dialer(cluster.root(), ""));
        try {
            InetSocketAddress address =
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), cluster.redisPort(leader));
            for (int i = 0; i < 500; i++) {
                channels.connect(address, 60_000, channel -> ping(channel, results))
                        .sync();
            }
            for (int i = 0; i < 500; i++) {
                assertThat(results.take()).isEqualTo("+PONG\r\n");
            }
        } finally {
            group.shutdownGracefully(0, 5, TimeUnit.SECONDS).sync();
        }

        assertThat(cluster.status(leader).getTerm()).isEqualTo(term);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // A failure closes the connection.
    private static void ping(Channel channel, BlockingQueue<String> results) {
        channel.pipeline().get(SslHandler.class).setHandshakeTimeoutMillis(0);
        channel.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelActive(ChannelHandlerContext ctx) {
                ctx.writeAndFlush(Unpooled.copiedBuffer("PING\r\n", US_ASCII));
            }

            @Override
            public void channelRead(ChannelHandlerContext ctx, Object message) {
                results.add(((ByteBuf) message).toString(US_ASCII));
                ((ByteBuf) message).release();
            }

            @Override
            public void channelInactive(ChannelHandlerContext ctx) {
                results.add("closed");
            }
        });
    }

    @Test
    @Order(Integer.MAX_VALUE - 1)
    void everyPortClosesConnectionsThatDoNotAuthenticate() throws IOException {
        for (Socket socket : SILENT) {
            socket.setSoTimeout(30_000);
            socket.getInputStream().readAllBytes();
            assertThat(Duration.ofNanos(System.nanoTime() - silentSinceNanos)).isGreaterThan(Duration.ofSeconds(10));
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void waitingForAHandshakeThreadDoesNotCountTowardTheLoginTimeout() throws Exception {
        Await.until(
                "the authentication timeout to pass",
                () -> System.nanoTime() - silentSinceNanos > TimeUnit.MILLISECONDS.toNanos(10_500));

        overloaded.runHandshakes();

        assertThat(waitingClient.get()).isEqualTo("root");
    }

    private static String exchange(int port, String request) throws IOException {
        try (SSLSocket socket = SecuredCluster.socket(root, port)) {
            socket.getOutputStream().write(request.getBytes(US_ASCII));
            socket.shutdownOutput();
            return new String(socket.getInputStream().readAllBytes(), US_ASCII);
        }
    }
}
