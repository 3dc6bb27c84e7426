package io.tenure.transport.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.cluster.NodeIdentity;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.ProtocolVersion;
import io.tenure.protocol.Transport;
import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.Input;
import io.tenure.raft.Message;
import io.tenure.storage.entry.Format;
import io.tenure.testing.GrowingTime;
import io.tenure.transport.Await;
import io.tenure.transport.FreePorts;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Links between two nodes over real sockets. */
class PeerLinksTest {
    private static final PeerLinkLimits LIMITS = new PeerLinkLimits(1 << 20, 5, 50, Await.TIMEOUT_MILLIS);
    private static final EntryId PREV = new EntryId(9, 3);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void messagesArriveInOrderFromTheLoopAndFromAnotherThread(boolean onLoop) throws Exception {
        try (PeerNode two = node(2, new TreeMap<>(), PeerNode.ANY_PORT);
                PeerNode one = node(1, peers(2, two), PeerNode.ANY_PORT)) {
            // Node 2 knows only the ID of node 1, and never connects to it.
            one.links.open();
            Await.until("the link", () -> one.links.isUp(2));

            Runnable turn = () -> {
                for (int seq = 1; seq <= 10; seq++) {
                    assertThat(one.links.send(2, append(seq, 100))).isTrue();
                }
                one.links.flush();
            };
            if (onLoop) {
                one.loop.submit(turn).get(1, TimeUnit.MINUTES);
            } else {
                turn.run();
            }

            for (int seq = 1; seq <= 10; seq++) {
                Input.Receive receive = two.next();
                assertThat(receive.from()).isEqualTo(1);
                assertThat(((Message.AppendEntry) receive.message()).seq()).isEqualTo(seq);
            }
        }
    }

    @Test
    void messagesArriveOverTheNioTransport() throws Exception {
        try (PeerNode two = new PeerNode(PeerNode.identity(2), members(), PeerNode.ANY_PORT, LIMITS, Transport.NIO);
                PeerNode one =
                        new PeerNode(PeerNode.identity(1), peers(2, two), PeerNode.ANY_PORT, LIMITS, Transport.NIO)) {
            one.links.open();
            Await.until("the link", () -> one.links.isUp(2));

            one.links.send(2, append(1, 100));
            one.links.flush();

            assertThat(two.next().from()).isEqualTo(1);
        }
    }

    /** A port whose backlog is full ignores new connections, as a cut network does. */
    @Test
    void theNioTransportClosesALinkOnlyWhenThePeerIsUnreachable() throws Exception {
        GrowingTime.fromMillis(200, timeout -> {
            try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                    PeerNode one = new PeerNode(
                            PeerNode.identity(1),
                            peers(2, new HostPort("127.0.0.1", other.getLocalPort())),
                            PeerNode.ANY_PORT,
                            new PeerLinkLimits(1 << 20, 5, 50, (int) timeout.toMillis()),
                            Transport.NIO)) {
                other.setSoTimeout(Await.TIMEOUT_MILLIS);
                one.links.open();
                try (Socket accepted = other.accept()) {
                    GrowingTime.needsTime(() -> {
                        welcome(accepted);
                        Await.until("the link", () -> one.links.isUp(2));
                        awaitProbe(other);
                        assertThat(one.lost).isEmpty();
                    });

                    Await.until("the end of the link", () -> one.lost.contains(2));
                    assertThat(one.gone).isEmpty();
                }
            }
        });
    }

    /** Accepts connections until one ends without a byte. The control connection sends a hello instead. */
    private static void awaitProbe(ServerSocket server) {
        Await.until("a probe", () -> {
            try (Socket next = server.accept()) {
                return next.getInputStream().read() == -1;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    @Test
    void aPeersHostNameIsResolved() throws Exception {
        try (PeerNode two = node(2, members(), PeerNode.ANY_PORT);
                PeerNode one = node(
                        1,
                        peers(2, new HostPort("localhost", two.server.address().getPort())),
                        PeerNode.ANY_PORT)) {
            one.links.open();

            Await.until("the link", () -> one.links.isUp(2));
        }
    }

    @Test
    void noMessageIsSentBeforeTheFlush() throws Exception {
        try (PeerNode two = node(2, members(), PeerNode.ANY_PORT);
                PeerNode one = node(1, peers(2, two), PeerNode.ANY_PORT)) {
            one.links.open();
            Await.until("the link", () -> one.links.isUp(2));

            one.links.send(2, append(1, 100));
            one.loop.submit(() -> {}).get(1, TimeUnit.MINUTES);
            assertThat(two.received).isEmpty();

            one.links.flush();
            two.next();
        }
    }

    @Test
    void sendReturnsFalseWithoutALink() throws Exception {
        try (PeerNode one = node(1, peers(2, freePort()), PeerNode.ANY_PORT)) {
            assertThat(one.links.send(2, append(1, 100))).isFalse();
            one.links.flush();
            assertThat(one.links.send(7, append(1, 100)))
                    .as("a node that is not a member")
                    .isFalse();
        }
    }

    @Test
    void nothingIsSentToAPeerThatIsBannedEvenWhileTheLinkIsUp() throws Exception {
        try (PeerNode two = node(2, members(), PeerNode.ANY_PORT);
                PeerNode one = node(1, peers(2, two), PeerNode.ANY_PORT)) {
            one.links.open();
            Await.until("the link", () -> one.links.isUp(2));

            one.loop
                    .submit(() -> {
                        one.links.shutOut(2);
                        assertThat(one.links.isUp(2)).isTrue();
                        assertThat(one.links.send(2, append(1, 100))).isFalse();
                    })
                    .get(1, TimeUnit.MINUTES);
            Await.until("the loss", () -> !one.lost.isEmpty());
        }
    }

    @Test
    void aRejoiningPeerIsNotBannedForLostEntries() throws Exception {
        NodeIdentity rejoining = new NodeIdentity("test", 2, 102, 1, 9, true);
        try (PeerNode two = new PeerNode(rejoining, members(), PeerNode.ANY_PORT, LIMITS);
                PeerNode one = node(1, peers(2, two), PeerNode.ANY_PORT)) {
            one.links.open();
            Await.until("the link", () -> one.links.isUp(2));

            one.loop.submit(() -> one.links.shutOut(2)).get(1, TimeUnit.MINUTES);
            one.loop.submit(() -> {}).get(1, TimeUnit.MINUTES);
            assertThat(one.links.send(2, append(1, 100))).isTrue();
            one.links.flush();
            two.next();
            assertThat(one.lost).isEmpty();
        }
    }

    @Test
    void aLostLinkIsReportedAndReconnected() throws Exception {
        HostPort address;
        PeerNode two = node(2, members(), PeerNode.ANY_PORT);
        address = PeerNode.hostPort(two.server.address());
        try (PeerNode one = node(1, peers(2, address), PeerNode.ANY_PORT)) {
            one.links.open();
            Await.until("the link", () -> one.links.isUp(2));

            two.close();
            Await.until("the loss", () -> !one.lost.isEmpty());
            assertThat(one.lost).containsExactly(2);
            assertThat(one.links.send(2, append(1, 100))).isFalse();
            Await.until("the hint", () -> !one.gone.isEmpty());
            assertThat(one.gone).containsExactly(2);
            assertThat(one.up).containsExactly(2);

            try (PeerNode again = node(2, members(), address)) {
                Await.until("the link again", () -> one.links.isUp(2));
                one.links.send(2, append(2, 100));
                one.links.flush();
                again.next();
                assertThat(one.lost).as("an attempt that fails is no loss").containsExactly(2);
                assertThat(one.gone).as("reported once").containsExactly(2);
                assertThat(one.up).containsExactly(2, 2);
            }
        } finally {
            two.close();
        }
    }

    @Test
    void anIncomingConnectionTriggersAnImmediateReconnect() throws Exception {
        PeerLinkLimits slowReconnect = new PeerLinkLimits(1 << 20, 600_000, 600_000, Await.TIMEOUT_MILLIS);
        HostPort addressOfTwo = freePort();
        try (PeerNode one =
                new PeerNode(PeerNode.identity(1), peers(2, addressOfTwo), PeerNode.ANY_PORT, slowReconnect)) {
            one.links.open();
            // Node 1's first connection attempt fails now, and its next one would come only after minutes.
            one.loop.schedule(() -> {}, 100, TimeUnit.MILLISECONDS).get(1, TimeUnit.MINUTES);

            try (PeerNode two = new PeerNode(
                    PeerNode.identity(2),
                    peers(1, PeerNode.hostPort(one.server.address())),
                    addressOfTwo,
                    slowReconnect)) {
                two.links.open();
                Await.until("the link back", () -> one.links.isUp(2));
            }
        }
    }

    @Test
    void aFullSendQueueRefusesLargeMessagesButStillAcceptsHeartbeats() throws Exception {
        try (ServerSocket notReading = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                PeerNode one =
                        node(1, peers(2, new HostPort("127.0.0.1", notReading.getLocalPort())), PeerNode.ANY_PORT)) {
            one.links.open();
            try (Socket accepted = notReading.accept()) {
                welcome(accepted);
                Await.until("the link", () -> one.links.isUp(2));

                Message large = append(1, 100_000);
                Await.until("a full queue", () -> {
                    boolean taken = one.links.send(2, large);
                    one.links.flush();
                    // Otherwise the queue may be full only because the event loop has not written to the socket yet.
                    one.loop.submit(() -> {}).syncUninterruptibly();
                    return !taken;
                });

                assertThat(one.links.send(2, large)).isFalse();
                assertThat(one.links.send(2, heartbeat(2)))
                        .as("a heartbeat has room of its own")
                        .isTrue();
                int heartbeats = 0;
                while (one.links.send(2, heartbeat(2))) {
                    heartbeats++;
                }
                assertThat(heartbeats).as("queued heartbeats are bounded too").isLessThan(10_000);
            }
        }
    }

    @Test
    void aMessageLargerThanTheQueueGetsThroughAlone() throws Exception {
        PeerLinkLimits small = new PeerLinkLimits(1000, 5, 50, Await.TIMEOUT_MILLIS);
        try (PeerNode two = node(2, members(), PeerNode.ANY_PORT);
                PeerNode one = new PeerNode(PeerNode.identity(1), peers(2, two), PeerNode.ANY_PORT, small)) {
            one.links.open();
            Await.until("the link", () -> one.links.isUp(2));

            for (int seq = 1; seq <= 3; seq++) {
                Message large = append(seq, 500_000);
                Await.until("an empty queue", () -> one.links.send(2, large));
                one.links.flush();
                two.next();
            }
        }
    }

    @Test
    void aLinkThatIsClosedStaysClosed() throws Exception {
        try (PeerNode two = node(2, members(), PeerNode.ANY_PORT);
                PeerNode one = node(1, peers(2, two), PeerNode.ANY_PORT)) {
            one.links.open();
            Await.until("the link", () -> one.links.isUp(2));

            one.links.close().get(1, TimeUnit.MINUTES);
            one.links.reconnectNow(2);
            one.loop.schedule(() -> {}, 100, TimeUnit.MILLISECONDS).get(1, TimeUnit.MINUTES);

            assertThat(one.links.isUp(2)).isFalse();
            assertThat(one.lost).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"cluster", "node", "version", "members"})
    void nothingIsSentIfADifferentNodeAnswersAtAPeersAddress(String wrong) throws Exception {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                PeerNode one = node(1, peers(2, new HostPort("127.0.0.1", other.getLocalPort())), PeerNode.ANY_PORT)) {
            one.links.open();
            for (int attempt = 0; attempt < 2; attempt++) {
                try (Socket accepted = other.accept()) {
                    accepted.setSoTimeout(Await.TIMEOUT_MILLIS);
                    HelloReply.Builder reply = welcomeOfTwo();
                    switch (wrong) {
                        case "cluster" -> reply.setClusterId("other");
                        case "node" -> reply.setNodeId(0);
                        case "members" -> reply.clearMembers().addAllMembers(List.of(1, 2, 3));
                        default -> reply.setProtocolVersion(ProtocolVersion.CURRENT + 1);
                    }
                    answer(accepted, reply.build());
                    assertThat(accepted.getInputStream().read()).as("closed").isEqualTo(-1);
                }
                assertThat(one.links.isUp(2)).isFalse();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"5, true", "6, false"})
    void aPeerThatIsOlderThanThePreviousVersionGetsNoConnection(int formatRead, boolean deletesInParts)
            throws Exception {
        try (ServerSocket old = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                PeerNode one = node(1, peers(2, new HostPort("127.0.0.1", old.getLocalPort())), PeerNode.ANY_PORT)) {
            one.links.open();
            try (Socket accepted = old.accept()) {
                accepted.setSoTimeout(Await.TIMEOUT_MILLIS);
                answer(
                        accepted,
                        welcomeOfTwo()
                                .setFormatRead(formatRead)
                                .setDeletesInParts(deletesInParts)
                                .build());
                Await.until(
                        "a result",
                        () -> one.links.isUp(2) || !one.links.refusal().isEmpty());

                assertThat(one.links.refusal())
                        .endsWith(
                                "node 2 runs a version that is too old for node 1; upgrade it to version 0.11.0 first");
                assertThat(accepted.getInputStream().read()).as("closed").isEqualTo(-1);
            }
        }
    }

    static PeerNode node(int id, SortedMap<Integer, HostPort> peers, HostPort bind) throws Exception {
        return new PeerNode(PeerNode.identity(id), peers.isEmpty() ? members() : peers, bind, LIMITS);
    }

    /** Returns three members whose address has no listener. */
    static SortedMap<Integer, HostPort> members() throws Exception {
        SortedMap<Integer, HostPort> members = new TreeMap<>();
        HostPort nobody = freePort();
        for (int id = 0; id < 3; id++) {
            members.put(id, nobody);
        }
        return members;
    }

    private static SortedMap<Integer, HostPort> peers(int id, PeerNode node) {
        return peers(id, PeerNode.hostPort(node.server.address()));
    }

    private static SortedMap<Integer, HostPort> peers(int id, HostPort address) {
        return new TreeMap<>(Map.of(id, address));
    }

    private static HostPort freePort() throws Exception {
        return new HostPort("127.0.0.1", FreePorts.find(1).get(0));
    }

    static HelloReply.Builder welcomeOfTwo() {
        return HelloReply.newBuilder()
                .setAccepted(true)
                .setFormatRead(Format.LATEST)
                .setDeletesInParts(true)
                .addAllMembers(List.of(0, 1, 2))
                .setProtocolVersion(ProtocolVersion.CURRENT)
                .setClusterId("test")
                .setNodeId(2)
                .setIncarnation(102)
                .setBootCount(5);
    }

    private static void welcome(Socket accepted) throws Exception {
        answer(accepted, welcomeOfTwo().build());
    }

    private static void answer(Socket accepted, HelloReply reply) throws Exception {
        DataInputStream input = new DataInputStream(accepted.getInputStream());
        Hello hello = Hello.parseFrom(input.readNBytes(input.readInt()));
        assertThat(hello.getNodeId()).isEqualTo(1);
        assertThat(hello.getTargetNodeId()).isEqualTo(2);
        assertThat(hello.getIncarnation()).isEqualTo(101);
        assertThat(hello.getBootCount()).isEqualTo(5);
        DataOutputStream output = new DataOutputStream(accepted.getOutputStream());
        output.writeInt(reply.getSerializedSize());
        reply.writeTo(output);
        output.flush();
    }

    static Message append(long seq, int valueBytes) {
        List<Entry> entries = List.of(Batches.write(4, "k", "v".repeat(valueBytes), 8, seq));
        return new Message.AppendEntry(4, PREV, entries, 8, 350, 0, seq);
    }

    private static Message heartbeat(long seq) {
        return new Message.AppendEntry(4, PREV, List.of(), 8, 350, 0, seq);
    }
}
