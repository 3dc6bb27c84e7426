package io.tenure.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.sun.management.UnixOperatingSystemMXBean;
import io.netty.util.ResourceLeakDetector;
import io.tenure.client.TenureClient;
import io.tenure.client.security.Credentials;
import io.tenure.client.security.Rights;
import io.tenure.client.security.Token;
import io.tenure.protocol.BlockingLink;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.ConnectionRole;
import io.tenure.protocol.proto.GetRequest;
import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.SetRequest;
import io.tenure.protocol.tls.CommonKeys;
import io.tenure.server.SecuredCluster;
import io.tenure.storage.entry.Format;
import io.tenure.transport.Await;
import io.tenure.transport.LoggedLines;
import io.tenure.transport.RawConnection;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends corrupt input to every port of a secured node, at each step from the first byte to an authenticated request. No
 * caller may write, so the node must stay as it was. {@code -Dfuzz.rounds=N} makes the run longer.
 */
@Tag("full")
final class SecuredPortsFuzzTest {
    private static final int ROUNDS = Integer.getInteger("fuzz.rounds", 6);
    private static final int TIMEOUT_MILLIS = 20_000;

    private final Choices choices = Choices.by(new SplittableRandom(1));
    private final Token token = Token.generate();

    /** Whether connections send the ALPN name with which the client port chooses BoringSSL. */
    private boolean announces;

    /** A port, the bytes that authenticate on it, and the requests that follow them. */
    private record Port(int number, ByteString login, ByteString requests) {}

    private interface Fuzzing {
        void run() throws IOException;
    }

    /**
     * The cluster has one node, because in a larger cluster a node opens connections of its own for Redis and HTTP
     * requests.
     */
    @Test
    void corruptInputChangesNoDataAndLeaksNothing(@TempDir Path directory) throws Exception {
        try (SecuredCluster cluster = new SecuredCluster(directory, 1)) {
            try (TenureClient root = connectAsRoot(cluster)) {
                root.users().add("reader", Rights.NONE.withRead(""), token);
            }
            checkUnharmed(cluster, 0, () -> {
                fuzz(cluster, 0);
                announces = true;
                fuzz(cluster, 0);
            });
        }
    }

    @Test
    void corruptInputFromAnAuthenticatedMemberChangesNoDataAndLeaksNothing(@TempDir Path directory) throws Exception {
        try (SecuredCluster cluster = new SecuredCluster(directory, 3)) {
            int leader = cluster.leader();
            Hello ofMember = stopAFollower(cluster, leader);
            checkUnharmed(cluster, leader, () -> fuzzAsMember(cluster, ofMember));
        }
    }

    private void checkUnharmed(SecuredCluster cluster, int id, Fuzzing fuzzing) throws IOException {
        ResourceLeakDetector.Level levelBefore = ResourceLeakDetector.getLevel();
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.PARANOID);
        try (LoggedLines log = new LoggedLines()) {
            // After a write, the running nodes are connected in both directions.
            try (TenureClient root = connectAsRoot(cluster)) {
                root.set("k", "v");
            }
            Path entries = cluster.directory(id).resolve("logs.txt");
            byte[] before = Files.readAllBytes(entries);
            long filesBefore = openFiles();

            fuzzing.run();

            Await.until("all connections are closed", () -> openFiles() <= filesBefore);
            // Compare first, because a full collection can pause the nodes for long enough to cause an election.
            assertThat(entries).hasBinaryContent(before);
            System.gc(); // Netty reports leaked buffers at the next allocation.
            try (TenureClient root = connectAsRoot(cluster)) {
                assertThat(root.get("k")).contains("v");
            }
            assertThat(log.lines())
                    .anyMatch(line -> line.contains("TLS with"))
                    .noneMatch(line -> line.startsWith("ERROR")
                            || line.contains(LoggedLines.STACK_TRACE)
                            || line.contains(token.secret()))
                    .allMatch(line -> line.chars().noneMatch(Character::isISOControl));
        } finally {
            ResourceLeakDetector.setLevel(levelBefore);
        }
    }

    private static TenureClient connectAsRoot(SecuredCluster cluster) {
        return TenureClient.connect(
                cluster.addresses(),
                Credentials.trusting(cluster.root().ca())
                        .withCertificate(
                                cluster.root().certificate(), cluster.root().key()));
    }

    private void fuzz(SecuredCluster cluster, int id) throws IOException {
        SSLContext anonymous = SecuredCluster.sslContext(cluster.certificates().anonymous());
        SSLContext monitor = SecuredCluster.sslContext(cluster.certificates().monitor());
        SSLContext node = SecuredCluster.sslContext(cluster.nodeFiles());
        byte[] clientHello = clientHello(anonymous);
        for (int round = 0; round < ROUNDS; round++) {
            for (Port port : ports(cluster, id)) {
                byte[] whole = port.login().concat(port.requests()).toByteArray();
                send(connect(port.number()), Spoiler.bytes(whole, choices));
                send(connect(port.number()), Spoiler.bytes(clientHello, choices));
                send(connect(port.number()), FramedBytes.join(clientHello, randomTlsRecord()));
                send(secure(anonymous, connect(port.number())), Spoiler.bytes(whole, choices));
                send(
                        secure(anonymous, connect(port.number())),
                        FramedBytes.join(
                                port.login().toByteArray(),
                                Spoiler.bytes(port.requests().toByteArray(), choices)));
                SSLContext certified = port.number() == cluster.peerPort(id) ? node : monitor;
                send(secure(certified, connect(port.number())), Spoiler.bytes(whole, choices));
                Socket underTls = connect(port.number());
                secure(certified, underTls).getOutputStream().write(port.login().toByteArray());
                send(underTls, randomTlsRecord());
            }
        }
    }

    /** Returns the handshake with which the stopped node would connect to the leader. */
    private static Hello stopAFollower(SecuredCluster cluster, int leader) throws IOException {
        int follower = cluster.follower();
        HelloReply identity;
        try (BlockingLink link =
                new BlockingLink(Duration.ofMillis(TIMEOUT_MILLIS), SecuredCluster.dialer(cluster.root(), ""))) {
            identity = link.connect(new HostPort("127.0.0.1", cluster.clientPort(follower)));
        }
        cluster.stop(follower);
        return RawConnection.clientHello()
                .setRole(ConnectionRole.PEER)
                .setClusterId(identity.getClusterId())
                .setNodeId(follower)
                .setIncarnation(identity.getIncarnation())
                .setBootCount(identity.getBootCount())
                .setBootId(identity.getBootId())
                .setTargetNodeId(leader)
                .addAllMembers(List.of(0, 1, 2))
                .setFormatRead(Format.LATEST)
                .build();
    }

    /**
     * Only the node certificate gets past the handshake of the peer port. A malformed frame or record then ends the
     * connection.
     */
    private void fuzzAsMember(SecuredCluster cluster, Hello hello) throws IOException {
        int leader = hello.getTargetNodeId();
        long term = cluster.status(leader).getTerm();
        HarmlessPeerFrames frames = new HarmlessPeerFrames(choices, hello.getNodeId(), leader, term);
        SSLContext node = SecuredCluster.sslContext(cluster.nodeFiles());
        for (int round = 0; round < ROUNDS; round++) {
            Socket member = secure(node, connect(cluster.peerPort(leader)));
            shakeHands(member, hello);
            send(member, FramedBytes.join(frames.ofOneConnection()));

            Socket underTls = connect(cluster.peerPort(leader));
            shakeHands(secure(node, underTls), hello);
            send(underTls, randomTlsRecord());
        }
        assertThat(cluster.status(leader).getTerm()).isEqualTo(term);
    }

    private static void shakeHands(Socket socket, Hello hello) throws IOException {
        socket.getOutputStream().write(FramedBytes.of(hello));
        DataInputStream in = new DataInputStream(socket.getInputStream());
        HelloReply reply = HelloReply.parseFrom(in.readNBytes(in.readInt()));
        assertThat(reply.getAccepted()).as(reply.getReason()).isTrue();
    }

    private List<Port> ports(SecuredCluster cluster, int id) {
        ByteString key = ByteString.copyFromUtf8("k");
        ByteString frames = ByteString.copyFrom(FramedBytes.join(
                FramedBytes.of(ClientRequest.newBuilder()
                        .setId(1)
                        .setGet(GetRequest.newBuilder().setKey(key))
                        .build()),
                FramedBytes.of(ClientRequest.newBuilder()
                        .setId(2)
                        .setSet(SetRequest.newBuilder()
                                .setSession(1L << 32 | 1)
                                .setNumber(1)
                                .setKey(key)
                                .setValue(key))
                        .build())));
        Hello.Builder hello = RawConnection.clientHello().setToken(token.secret());
        Hello ofNoMember = RawConnection.clientHello()
                .setRole(ConnectionRole.PEER)
                .setClusterId("another")
                .setNodeId(7)
                .build();
        ByteString auth = ByteString.copyFromUtf8("AUTH reader " + token.secret() + "\r\n");
        ByteString commands = ByteString.copyFromUtf8(
                "*2\r\n$3\r\nGET\r\n$1\r\nk\r\nMULTI\r\nSET k w\r\nEXEC\r\nRESET\r\nDEL k\r\nFLUSHDB\r\n");
        String headers = " HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer " + token.secret() + "\r\n";
        return List.of(
                new Port(cluster.peerPort(id), ByteString.copyFrom(FramedBytes.of(ofNoMember)), frames),
                new Port(cluster.clientPort(id), ByteString.copyFrom(FramedBytes.of(hello.build())), frames),
                new Port(cluster.redisPort(id), auth, commands),
                new Port(cluster.clusterPort(id), auth, commands),
                new Port(
                        cluster.httpPort(id),
                        ByteString.copyFromUtf8("GET /keys/k" + headers + "\r\n"),
                        ByteString.copyFromUtf8("PUT /keys/k" + headers + "Content-Length: 1\r\n\r\nwDELETE /keys/k"
                                + headers + "\r\n")));
    }

    private byte[] clientHello(SSLContext context) throws SSLException {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(true);
        engine.setSSLParameters(withAnnouncement(engine.getSSLParameters()));
        ByteBuffer record = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        int bytes = engine.wrap(ByteBuffer.allocate(0), record).bytesProduced();
        return Arrays.copyOf(record.array(), bytes);
    }

    /** Returns a TLS record of any of the four types, with random contents. */
    private byte[] randomTlsRecord() {
        byte[] body = choices.bytes(200);
        return ByteBuffer.allocate(5 + body.length)
                .put((byte) (20 + choices.below(4)))
                .putShort((short) 0x0303)
                .putShort((short) body.length)
                .put(body)
                .array();
    }

    private static Socket connect(int port) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
        return socket;
    }

    private Socket secure(SSLContext context, Socket socket) throws IOException {
        SSLSocket secured =
                (SSLSocket) context.getSocketFactory().createSocket(socket, "127.0.0.1", socket.getPort(), true);
        secured.setSSLParameters(withAnnouncement(secured.getSSLParameters()));
        return secured;
    }

    private SSLParameters withAnnouncement(SSLParameters parameters) {
        if (announces) {
            parameters.setApplicationProtocols(new String[] {CommonKeys.ANNOUNCEMENT});
        }
        return parameters;
    }

    /** The node must close the connection once the input has ended. */
    private static void send(Socket socket, byte[] bytes) throws IOException {
        try (socket) {
            socket.getOutputStream().write(bytes);
            socket.shutdownOutput();
            socket.getInputStream().readAllBytes();
        } catch (SocketException | SSLException e) {
            assertThat(e.getCause() instanceof SocketTimeoutException)
                    .as("the node may close first, but may not hang")
                    .isFalse();
        }
    }

    private static long openFiles() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getOpenFileDescriptorCount()
                : 0;
    }
}
