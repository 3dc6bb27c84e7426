package io.tenure.transport.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.epoll.Epoll;
import io.tenure.cluster.KnownPeer;
import io.tenure.fuzz.FramedBytes;
import io.tenure.protocol.Frames;
import io.tenure.protocol.Limits;
import io.tenure.protocol.ProtocolVersion;
import io.tenure.protocol.proto.ConnectionRole;
import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.PeerFrame;
import io.tenure.protocol.proto.RequestVote;
import io.tenure.raft.Input;
import io.tenure.storage.entry.Format;
import io.tenure.transport.Await;
import io.tenure.transport.Listener;
import io.tenure.transport.PortRules;
import io.tenure.transport.RawConnection;
import java.net.BindException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests which connections and frames the peer port of node 1 accepts. */
class PeerServerTest {
    private static final String RECOVERY_ADVICE =
            "it has lost its votes, lease promises and acknowledged writes. To recover: stop"
                    + " that node and check that its disk is mounted. If its own data directory is"
                    + " gone or was replaced by a copy, run \"tenure rejoin --conf FILE\" there. Then start it again";

    private PeerNode node;

    @BeforeEach
    void open() throws Exception {
        node = PeerLinksTest.node(1, PeerLinksTest.members(), PeerNode.ANY_PORT);
    }

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    @SuppressWarnings("deprecation") // Netty's allocators hand out no other kind of handle.
    void theReadBufferStaysLargeAfterManyShortReads() {
        EmbeddedChannel channel = new EmbeddedChannel();
        RecvByteBufAllocator.Handle reads = PeerServer.readSizes().newHandle();
        for (int i = 0; i < 100; i++) {
            reads.reset(channel.config());
            reads.attemptedBytesRead(reads.guess());
            reads.lastBytesRead(40);
            reads.readComplete();
        }
        channel.finishAndReleaseAll();

        assertThat(reads.guess()).isGreaterThanOrEqualTo(1024);
    }

    @Test
    void aPeersMessageDoesNotWaitBehindAllReadyClients() throws Exception {
        assumeTrue(Epoll.isAvailable(), "NIO handles all ready sockets in each poll");
        int count = 300;
        AtomicInteger accepted = new AtomicInteger();
        AtomicInteger readBeforePeer = new AtomicInteger();
        Listener port = Listener.open(node.network, PeerNode.ANY_PORT, new PortRules("clients", count), channel -> {
            accepted.incrementAndGet();
            channel.pipeline().addLast(new SimpleChannelInboundHandler<Object>() {
                @Override
                protected void channelRead0(ChannelHandlerContext ctx, Object bytes) {
                    readBeforePeer.addAndGet(node.received.isEmpty() ? 1 : 0);
                }
            });
        });
        List<RawConnection> clients = new ArrayList<>();
        try (RawConnection peer = new RawConnection(node.server.address())) {
            assertThat(peer.hello(helloOfTwo().build()).getAccepted()).isTrue();
            while (clients.size() < count) {
                clients.add(new RawConnection(port.address()));
            }
            Await.until("all clients are connected", () -> accepted.get() == count);

            // The event loop polls nothing while it sends these bytes itself.
            node.loop
                    .submit(() -> {
                        for (RawConnection client : clients) {
                            client.bytes(new byte[1]);
                        }
                        peer.bytes(FramedBytes.of(vote(7)));
                        return null;
                    })
                    .sync();

            Await.until("the vote has arrived", () -> !node.received.isEmpty());
            assertThat(readBeforePeer).hasValueLessThan(count / 2);
        } finally {
            for (RawConnection client : clients) {
                client.close();
            }
            port.close();
        }
    }

    static Stream<Arguments> refusals() {
        return Stream.of(
                refusal(h -> h.setProtocolVersion(1), "protocol version 1 is not supported; this node uses version 3"),
                refusal(
                        h -> h.setProtocolVersion(-1),
                        "protocol version 4294967295 is not supported; this node uses version 3"),
                refusal(
                        h -> h.setRole(ConnectionRole.CLIENT),
                        "this is the peer port of node 1; clients must connect to its client port"),
                refusal(h -> h.clearRole(), "this is the peer port of node 1; clients must connect to its client port"),
                refusal(h -> h.setClusterId("other"), "this node belongs to cluster \"test\", not to \"other\""),
                refusal(h -> h.clearClusterId(), "this node belongs to cluster \"test\", not to \"\""),
                refusal(
                        h -> h.setFormatRead(5),
                        "node 2 runs a version that is too old for node 1; upgrade it to version 0.11.0 first"),
                refusal(h -> h.setNodeId(1), "node id 1 is this node's own; each node needs a different nodeId"),
                refusal(h -> h.setNodeId(9), "node 9 is not a member; members are [0, 1, 2]"),
                refusal(
                        h -> h.addAllMembers(List.of(3, 4)),
                        "node 2 has members [0, 1, 2, 3, 4] in its settings, but node 1 has [0, 1,"
                                + " 2] in a test. Two different lists could elect two leaders. To recover:"
                                + " give all nodes the list that the cluster was created with, and add nodes with \"tenure join\""),
                refusal(h -> h.setTargetNodeId(0), "this is node 1, not node 0"));
    }

    @ParameterizedTest
    @MethodSource("refusals")
    void anInvalidHandshakeIsRefusedWithItsReason(UnaryOperator<Hello.Builder> corrupt, String reason)
            throws Exception {
        try (RawConnection connection = new RawConnection(node.server.address())) {
            HelloReply reply = connection.hello(corrupt.apply(helloOfTwo()).build());

            assertThat(reply.getAccepted()).isFalse();
            assertThat(reply.getReason()).isEqualTo(reason);
            assertThat(reply.getNodeId()).isEqualTo(1);
            assertThat(connection.isClosedByOtherSide()).isTrue();
        }
        assertValidPeerIsAccepted();
    }

    @Test
    void thePreviousVersionGetsWhatItReads() throws Exception {
        try (RawConnection connection = new RawConnection(node.server.address())) {
            HelloReply reply = connection.hello(helloOfTwo().build());

            assertThat(reply.getAccepted()).isTrue();
            assertThat(reply.getFormatRead()).isEqualTo(6);
            assertThat(reply.getDeletesInParts()).isTrue();
            assertThat(PeerFrame.getDescriptor().getOneofs().get(0).getFields())
                    .allMatch(message -> (reply.getPeerMessages() >>> message.getNumber() & 1) == 1);
        }
    }

    @Test
    void anotherDataDirectoryWithTheSameNodeIdIsRefused() throws Exception {
        assertValidPeerIsAccepted();

        assertRefused(
                helloOfTwo().setIncarnation(0xbad),
                "node 2 connected with a different data directory than before (incarnation bad, previously 66), so "
                        + RECOVERY_ADVICE);
    }

    @Test
    void anOlderCopyOfTheDataDirectoryIsRefused() throws Exception {
        node.confirm(new KnownPeer(2, 102, 7, 0), false);
        try (RawConnection later = new RawConnection(node.server.address())) {
            assertThat(later.hello(helloOfTwo().setBootCount(7).build()).getAccepted())
                    .isTrue();
        }

        node.loseConnectionTo(2);
        assertRefused(
                helloOfTwo().setBootCount(6),
                "node 2 connected with boot count 6, but had already reached 7:"
                        + " its data directory was restored from an old copy, so " + RECOVERY_ADVICE);
    }

    @Test
    void aPeerThatLostAcknowledgedEntriesIsRefusedUntilItRejoins() throws Exception {
        node.confirm(new KnownPeer(2, 102, 5, 3), false);
        try (RawConnection peer = new RawConnection(node.server.address())) {
            assertThat(peer.hello(helloOfTwo().setBootId(3).build()).getAccepted())
                    .isTrue();
            node.links.shutOut(2);
            assertThat(peer.isClosedByOtherSide()).isTrue();
        }
        node.loseConnectionTo(2);
        assertRefused(
                helloOfTwo().setBootCount(6).setBootId(4),
                "node 2 has lost entries that it had acknowledged, or its"
                        + " data directory was restored from an old copy, so " + RECOVERY_ADVICE);
        node.confirm(new KnownPeer(2, 7, 1, 0), true);
        try (RawConnection rejoining = new RawConnection(node.server.address())) {
            Hello hello = helloOfTwo()
                    .setIncarnation(7)
                    .setBootCount(1)
                    .setRejoining(true)
                    .build();
            assertThat(rejoining.hello(hello).getAccepted()).isTrue();
        }
    }

    private void assertRefused(Hello.Builder hello, String reason) throws Exception {
        try (RawConnection connection = new RawConnection(node.server.address())) {
            assertThat(connection.hello(hello.build()).getReason()).isEqualTo(reason);
            assertThat(connection.isClosedByOtherSide()).isTrue();
        }
    }

    static Stream<byte[]> garbage() {
        return Stream.of(
                "GET / HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(StandardCharsets.US_ASCII),
                new byte[] {-1, -1, -1, -1, 0},
                ByteBuffer.allocate(4)
                        .putInt(Limits.HANDSHAKE_FRAME_BYTES_MAX + 1)
                        .array(),
                new byte[] {0, 0, 0, 3, -1, -1, -1},
                new byte[] {0, 0, 0, 0},
                new byte[100_000]);
    }

    @ParameterizedTest
    @MethodSource("garbage")
    void garbageClosesItsConnectionOnly(byte[] bytes) throws Exception {
        try (RawConnection connection = new RawConnection(node.server.address())) {
            connection.bytes(bytes);

            assertThat(connection.isClosedByOtherSide()).isTrue();
        }
        assertValidPeerIsAccepted();
        assertThat(node.received).isEmpty();
    }

    @Test
    void aMalformedMessageClosesTheConnectionAndNeverReachesTheCore() throws Exception {
        try (RawConnection connection = new RawConnection(node.server.address())) {
            assertThat(connection.hello(helloOfTwo().build()).getAccepted()).isTrue();
            connection.send(vote(7));
            assertThat(node.next().from()).isEqualTo(2);

            PeerFrame malformed = PeerFrame.newBuilder()
                    .setRequestVote(vote(8).getRequestVote().toBuilder().setCandidateId(0))
                    .build();
            ByteBuf together = Unpooled.buffer();
            for (PeerFrame frame : List.of(malformed, vote(9))) {
                ByteBuf bytes = Frames.encode(frame, UnpooledByteBufAllocator.DEFAULT);
                together.writeBytes(bytes);
                bytes.release();
            }
            connection.bytes(ByteBufUtil.getBytes(together));
            together.release();

            assertThat(connection.isClosedByOtherSide()).isTrue();
        }
        assertThat(node.received).isEmpty();
        assertValidPeerIsAccepted();
    }

    @Test
    void aFrameAboveTheLimitClosesTheConnection() throws Exception {
        try (RawConnection connection = new RawConnection(node.server.address())) {
            assertThat(connection.hello(helloOfTwo().build()).getAccepted()).isTrue();

            connection.bytes(ByteBuffer.allocate(4)
                    .putInt(Limits.PEER_FRAME_BYTES_MAX + 1)
                    .array());

            assertThat(connection.isClosedByOtherSide()).isTrue();
        }
    }

    /** A faulty member must not crowd the leader's heartbeats out of the Raft core's inbox. */
    @Test
    void aFloodFromOneMemberDropsNoMessagesOfOthers() throws Exception {
        node.whileBusy(() -> {
            sendAll(helloOfTwo().build(), 2, 1000);
            return sendAll(helloOfTwo().setNodeId(0).setIncarnation(100).build(), 0, 1);
        });

        assertThat(node.received).extracting(Input.Receive::from).contains(0, 2).hasSizeLessThan(100);
    }

    /** Sends {@code count} messages, and returns when all have arrived. */
    private boolean sendAll(Hello hello, int from, int count) throws Exception {
        try (RawConnection connection = new RawConnection(node.server.address())) {
            assertThat(connection.hello(hello).getAccepted()).isTrue();
            for (int i = 0; i < count; i++) {
                connection.send(vote(i, from));
            }
            connection.send(PeerFrame.getDefaultInstance()); // The node closes the connection at this malformed frame.
            return connection.isClosedByOtherSide();
        }
    }

    @Test
    void aPeersNewConnectionReplacesItsOldOne() throws Exception {
        try (RawConnection older = new RawConnection(node.server.address());
                RawConnection newer = new RawConnection(node.server.address())) {
            assertThat(older.hello(helloOfTwo().build()).getAccepted()).isTrue();
            assertThat(newer.hello(helloOfTwo().build()).getAccepted()).isTrue();

            assertThat(older.isClosedByOtherSide()).isTrue();
            newer.send(vote(7));
            assertThat(node.next().from()).isEqualTo(2);
        }
    }

    @Test
    void theErrorForAPortInUseNamesTheAddress() {
        int port = node.server.address().getPort();

        assertThatThrownBy(
                        () -> PeerLinksTest.node(0, PeerLinksTest.members(), PeerNode.hostPort(node.server.address())))
                .isInstanceOf(BindException.class)
                .hasMessage("can't listen on 127.0.0.1:" + port + " for peers: the address is already in use");
    }

    private void assertValidPeerIsAccepted() throws Exception {
        try (RawConnection good = new RawConnection(node.server.address())) {
            assertThat(good.hello(helloOfTwo().build()).getAccepted()).isTrue();
            good.send(vote(7));
            assertThat(node.next().from()).isEqualTo(2);
        }
    }

    private static Arguments refusal(UnaryOperator<Hello.Builder> corrupt, String reason) {
        return Arguments.of(corrupt, reason);
    }

    static Hello.Builder helloOfTwo() {
        return Hello.newBuilder()
                .setProtocolVersion(ProtocolVersion.CURRENT)
                .setRole(ConnectionRole.PEER)
                .setClusterId("test")
                .setNodeId(2)
                .setIncarnation(102)
                .setBootCount(5)
                .setTargetNodeId(1)
                .setFormatRead(Format.LATEST)
                .addAllMembers(List.of(0, 1, 2));
    }

    private static PeerFrame vote(long term) {
        return vote(term, 2);
    }

    private static PeerFrame vote(long term, int from) {
        return PeerFrame.newBuilder()
                .setRequestVote(RequestVote.newBuilder()
                        .setTerm(term)
                        .setCandidateId(from)
                        .setLastLogTerm(-1))
                .build();
    }
}
