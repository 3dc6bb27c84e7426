package io.tenure.transport.peer;

import io.tenure.cluster.KnownPeers;
import io.tenure.cluster.Membership;
import io.tenure.cluster.NodeIdentity;
import io.tenure.cluster.PeerInbox;
import io.tenure.fuzz.Choices;
import io.tenure.fuzz.CoreUnderFuzz;
import io.tenure.fuzz.FramedBytes;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Limits;
import io.tenure.protocol.ProtocolVersion;
import io.tenure.protocol.Transport;
import io.tenure.protocol.proto.ConnectionRole;
import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.PeerFrame;
import io.tenure.raft.PeerMessage;
import io.tenure.storage.entry.Format;
import io.tenure.transport.Network;
import io.tenure.transport.WatchedChannel;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Fuzzes the peer port of node 1. The first input byte decides whether a valid handshake comes first, and the second
 * where the rest is split in two. The core must get as many messages as a reference parser finds, and none after a
 * malformed frame.
 */
public final class PeerPortTarget {
    private static final int SENDER = 2;
    private static final int MESSAGES_MAX = 256;
    private static final NodeIdentity SELF = new NodeIdentity("test", CoreUnderFuzz.SELF, 101, 5, 9, false);
    static final TreeMap<Integer, HostPort> PEERS = new TreeMap<>(Map.of(
            0, new HostPort("node0", 7100), 1, new HostPort("node1", 7101), SENDER, new HostPort("node2", 7102)));

    private PeerPortTarget() {}

    public static void run(byte[] input) {
        Choices choices = Choices.of(input);
        boolean hasHandshake = choices.flip();
        int cut = choices.below(256);
        byte[] sent = choices.rest();
        PeerInbox inbox = new PeerInbox(List.of(SENDER), MESSAGES_MAX, () -> {});
        Network network = new Network(null, Transport.NIO, () -> 1);
        PeerServer server = new PeerServer(
                network,
                new Membership(
                        SELF, PEERS, new KnownPeers(List.of(), peers -> {}), List.copyOf(PEERS.keySet()), "a test"),
                inbox,
                peer -> {});
        List<PeerMessage> expected = new ArrayList<>();
        boolean bad = expect(hasHandshake ? sent : afterFirstFrame(sent), expected);
        CoreUnderFuzz core = new CoreUnderFuzz();
        String before = core.state();
        try (WatchedChannel channel = new WatchedChannel(server::accept)) {
            byte[] hello = hasHandshake ? FramedBytes.of(hello()) : new byte[0];
            if (bad) {
                channel.allowClose();
            }
            channel.receive(FramedBytes.join(hello, sent), cut);
            if (hasHandshake && channel.isOpen() == bad) {
                throw new AssertionError(
                        bad ? "open after a malformed frame" : "closed although all frames were valid");
            }
        }
        List<PeerMessage> received = new ArrayList<>();
        inbox.drain((from, message) -> received.add(message), MESSAGES_MAX);
        if (hasHandshake && received.size() != Math.min(expected.size(), MESSAGES_MAX)) {
            throw new AssertionError(received.size() + " messages instead of " + expected.size());
        }
        received.forEach(one -> core.receive(SENDER, one));
        if (received.isEmpty() && !core.state().equals(before)) {
            throw new AssertionError("the state changed without a message");
        }
    }

    /** The first frame may be a valid handshake that the fuzzer has built itself. */
    private static byte[] afterFirstFrame(byte[] sent) {
        long frameBytes = sent.length < Integer.BYTES
                ? 0
                : Integer.toUnsignedLong(ByteBuffer.wrap(sent).getInt());
        return Arrays.copyOfRange(sent, (int) Math.min(sent.length, Integer.BYTES + frameBytes), sent.length);
    }

    /** Whether the input is a good handshake with nothing but good frames after it, at least one. */
    public static boolean isGood(byte[] input) {
        Choices choices = Choices.of(input);
        boolean hasHandshake = choices.flip();
        choices.below(256);
        List<PeerMessage> messages = new ArrayList<>();
        return hasHandshake && !expect(choices.rest(), messages) && !messages.isEmpty();
    }

    /** Adds the valid messages to {@code expected}, and returns whether a malformed frame follows them. */
    private static boolean expect(byte[] sent, List<PeerMessage> expected) {
        FramedBytes<PeerFrame> frames = new FramedBytes<>(sent, PeerFrame.parser(), Limits.PEER_FRAME_BYTES_MAX);
        PeerCodec codec = new PeerCodec(CoreUnderFuzz.SELF);
        CompressedFrames blocks = new CompressedFrames(Limits.PEER_FRAME_BYTES_MAX);
        for (PeerFrame frame : frames.messages()) {
            try {
                PeerFrame whole = blocks.next(frame);
                if (whole != null && !whole.hasPublications()) {
                    expected.add(codec.decode(SENDER, whole));
                }
            } catch (MalformedFrameException e) {
                WatchedChannel.requireReadable(e.getMessage());
                return true;
            }
        }
        return frames.isMalformed();
    }

    static Hello hello() {
        return Hello.newBuilder()
                .setProtocolVersion(ProtocolVersion.CURRENT)
                .setRole(ConnectionRole.PEER)
                .setClusterId(SELF.clusterId())
                .setNodeId(SENDER)
                .setIncarnation(102)
                .setBootCount(5)
                .setTargetNodeId(SELF.nodeId())
                .setFormatRead(Format.LATEST)
                .addAllMembers(PEERS.keySet())
                .build();
    }
}
