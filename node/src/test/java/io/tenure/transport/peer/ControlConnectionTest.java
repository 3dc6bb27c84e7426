package io.tenure.transport.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.google.protobuf.Parser;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Limits;
import io.tenure.protocol.Transport;
import io.tenure.protocol.proto.ConnectionRole;
import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.PeerFrame;
import io.tenure.protocol.proto.PubSubNote;
import io.tenure.raft.Message;
import io.tenure.transport.Await;
import io.tenure.transport.LoggedLines;
import io.tenure.transport.RawConnection;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the control connection, which carries small urgent messages such as pulses (heartbeats). Node 1 is real, and
 * plain sockets stand in for node 2.
 */
final class ControlConnectionTest {
    private static final int TIMEOUT_MILLIS = 20_000;
    private static final Message.Pulse PULSE = new Message.Pulse(3, 350, 1, 9, 0);
    private static final HelloReply WELCOME = PeerLinksTest.welcomeOfTwo().build();

    private final List<AutoCloseable> opened = new ArrayList<>();
    private ServerSocket port;
    private PeerNode node;

    @BeforeEach
    void start() throws IOException {
        port = open(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()));
        port.setSoTimeout(TIMEOUT_MILLIS);
        node = open(new PeerNode(
                PeerNode.identity(1),
                new TreeMap<>(Map.of(2, new HostPort("127.0.0.1", port.getLocalPort()))),
                PeerNode.ANY_PORT,
                PeerLinkLimits.of(1 << 20)));
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @Test
    void aControlConnectionIsAcceptedOnlyFromTheProcessThatOwnsTheMainConnection() throws IOException {
        assertThat(connect().hello(controlHello().build()).getReason())
                .contains("needs an established main connection");
        accepted(PeerServerTest.helloOfTwo());
        assertThat(connect().hello(controlHello().setBootId(8).build()).getAccepted())
                .isFalse();
        assertThat(connect().hello(controlHello().setIncarnation(8).build()).getAccepted())
                .isFalse();
        accepted(controlHello());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theControlConnectionClosesWithTheMainConnection(boolean isReplaced) throws IOException {
        RawConnection main = accepted(PeerServerTest.helloOfTwo());
        RawConnection control = accepted(controlHello());
        control.send(PeerFrame.getDefaultInstance());
        assertThat(control.receive(PeerFrame.parser())).as("the keep-alive").isEqualTo(PeerFrame.getDefaultInstance());
        if (isReplaced) {
            accepted(PeerServerTest.helloOfTwo());
        } else {
            main.close();
        }
        assertThat(control.isClosedByOtherSide()).isTrue();
    }

    @Test
    void aHeartbeatOvertakesAPartlyReceivedFrameAndReportsThatFramesSize() throws Exception {
        List<Integer> progressing = new CopyOnWriteArrayList<>();
        node.links.publications().deliverTo(new PeerPublications.Listener() {
            @Override
            public void onNote(int peer, PubSubNote note) {}

            @Override
            public void onProgress(int peer) {
                progressing.add(peer);
            }
        });
        RawConnection main = accepted(PeerServerTest.helloOfTwo());
        RawConnection control = accepted(controlHello());
        main.bytes(ByteBuffer.allocate(100_000).putInt(1 << 20).array());
        Await.until("the bytes have arrived", () -> node.links.bytesCarried(2) >= 100_000);
        control.send(new PeerCodec(2).encode(PULSE));
        assertThat(node.next().message()).isEqualTo(PULSE.withArrivedBytes(100_000));
        assertThat(progressing).as("subscribers stay connected meanwhile").containsExactly(2);
    }

    @Test
    @Tag("full")
    void heartbeatsUseTheControlConnectionWhichReconnectsSeparatelyWhenSilent() throws IOException {
        assumeThat(Transport.best())
                .as("Java's own sockets open further connections to test the path")
                .isNotEqualTo(Transport.NIO);
        node.links.open();
        Socket main = welcome(ConnectionRole.PEER, WELCOME);
        Await.until("the link", () -> node.links.isUp(2));
        send(PULSE);
        assertThat(readMessage(main).hasPulse()).isTrue();

        Socket control = welcome(ConnectionRole.PEER_CONTROL, WELCOME);
        assertThat(read(control, PeerFrame.parser())).as("a keep-alive").isEqualTo(PeerFrame.getDefaultInstance());
        send(PULSE);
        send(PeerLinksTest.append(1, 10));
        assertThat(readMessage(main).hasAppendEntry()).isTrue();
        assertThat(read(main, PeerFrame.parser()).hasPublications())
                .as("the idle main connection is kept open")
                .isTrue();
        assertThat(control.getInputStream().readAllBytes())
                .containsSequence(new PeerCodec(1).encode(PULSE).toByteArray());

        welcome(ConnectionRole.PEER_CONTROL, WELCOME);
        assertThat(node.up).containsExactly(2);
        assertThat(node.lost).isEmpty();
    }

    @Test
    void aControlConnectionThatCannotOpenIsLoggedAsAWarning() throws IOException {
        openWithShortTimeouts();
        try (LoggedLines log = new LoggedLines()) {
            welcome(ConnectionRole.PEER, WELCOME);
            port.close();
            log.await("WARN can't open the control connection to node 2");
        }
    }

    /** A peer that reads nothing causes the same timeout as a path that drops large packets. */
    @Test
    void theHandshakeAfterATimeoutNeedsLargePackets() throws IOException {
        port.setReceiveBufferSize(8192);
        openWithShortTimeouts();
        welcome(ConnectionRole.PEER, WELCOME);
        welcome(ConnectionRole.PEER_CONTROL, WELCOME);
        Await.until("the link", () -> node.links.isUp(2));
        send(PeerLinksTest.append(1, 500_000));

        Hello next;
        do {
            next = read(open(port.accept()), Hello.parser());
        } while (next.getRole() == ConnectionRole.PEER_CONTROL);

        assertThat(next.getSerializedSize()).isBetween(1500, Limits.HANDSHAKE_FRAME_BYTES_MAX);
    }

    private void openWithShortTimeouts() throws IOException {
        assumeThat(Transport.best())
                .as("Java's own sockets open further connections to test the path")
                .isNotEqualTo(Transport.NIO);
        node = open(new PeerNode(
                PeerNode.identity(1),
                new TreeMap<>(Map.of(2, new HostPort("127.0.0.1", port.getLocalPort()))),
                PeerNode.ANY_PORT,
                new PeerLinkLimits(1 << 20, 20, 100, 600)));
        node.links.open();
    }

    @Test
    void nothingIsSentToAnotherProcessAtTheSameAddress() throws IOException {
        node.links.open();
        welcome(ConnectionRole.PEER, WELCOME);
        Socket control = welcome(
                ConnectionRole.PEER_CONTROL, WELCOME.toBuilder().setBootId(77).build());
        assertThat(control.getInputStream().read()).isEqualTo(-1);
    }

    @Test
    void aRefusedPreVoteUsesTheMainConnectionSoThatItOvertakesNoEntries() {
        assertThat(Lane.of(new Message.RequestVoteReply(3, true, false, 0, List.of())))
                .isEqualTo(Lane.MAIN);
        assertThat(Lane.of(new Message.RequestVoteReply(3, true, true, 4, List.of())))
                .isEqualTo(Lane.CONTROL);
    }

    private void send(Message message) {
        assertThat(node.links.send(2, message)).isTrue();
        node.links.flush();
    }

    private Socket welcome(ConnectionRole role, HelloReply reply) throws IOException {
        Socket socket = open(port.accept());
        socket.setSoTimeout(TIMEOUT_MILLIS);
        assertThat(read(socket, Hello.parser()).getRole()).isEqualTo(role);
        new DataOutputStream(socket.getOutputStream()).writeInt(reply.getSerializedSize());
        reply.writeTo(socket.getOutputStream());
        return socket;
    }

    /** Skips keep-alives. */
    private static PeerFrame readMessage(Socket main) throws IOException {
        PeerFrame frame = read(main, PeerFrame.parser());
        return frame.hasPublications() ? readMessage(main) : frame;
    }

    private static <M> M read(Socket socket, Parser<M> parser) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return parser.parseFrom(in.readNBytes(in.readInt()));
    }

    private static Hello.Builder controlHello() {
        return PeerServerTest.helloOfTwo().setRole(ConnectionRole.PEER_CONTROL);
    }

    private RawConnection accepted(Hello.Builder hello) throws IOException {
        RawConnection connection = connect();
        assertThat(connection.hello(hello.build()).getReason()).isEmpty();
        return connection;
    }

    private RawConnection connect() throws IOException {
        return open(new RawConnection(node.server.address()));
    }

    private <C extends AutoCloseable> C open(C resource) {
        opened.add(resource);
        return resource;
    }
}
