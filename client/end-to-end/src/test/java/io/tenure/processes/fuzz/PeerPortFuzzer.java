package io.tenure.processes.fuzz;

import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.fuzz.FramedBytes;
import io.tenure.fuzz.HarmlessPeerFrames;
import io.tenure.protocol.ProtocolVersion;
import io.tenure.protocol.proto.ConnectionRole;
import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.HelloReply;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** Connects to the peer port as a member, and sends {@link HarmlessPeerFrames}. */
final class PeerPortFuzzer extends PortFuzzer {
    private final int member;
    private final long memberIncarnation;
    private final int target;
    private final String clusterId;
    private final HarmlessPeerFrames frames;

    /**
     * Creates a fuzzer that poses as {@code member}, the last of the founders, to the node {@code target}. {@code term}
     * is the current term, at least 1.
     */
    PeerPortFuzzer(
            int port,
            AtomicLong framesLeft,
            long seed,
            String clusterId,
            int member,
            long memberIncarnation,
            int target,
            long term) {
        super(port, framesLeft, seed);
        this.clusterId = clusterId;
        this.member = member;
        this.memberIncarnation = memberIncarnation;
        this.target = target;
        this.frames = new HarmlessPeerFrames(choices, member, target, term);
    }

    @Override
    byte[] handshakeToMutate() {
        return handshake(0xbad);
    }

    private byte[] handshake(long incarnation) {
        return FramedBytes.of(Hello.newBuilder()
                .setProtocolVersion(ProtocolVersion.CURRENT)
                .setRole(ConnectionRole.PEER)
                .setClusterId(clusterId)
                .setNodeId(member)
                .setIncarnation(incarnation)
                .setBootCount(2)
                .setTargetNodeId(target)
                .addAllMembers(IntStream.rangeClosed(0, member).boxed().toList())
                .setFormatRead(ProcessCluster.NEWEST_FORMAT)
                .build());
    }

    @Override
    void fuzzAfterHandshake(FrameSocket connection) throws IOException {
        connection.send(handshake(memberIncarnation));
        byte[] helloReply = connection.receive();
        if (helloReply == null || !HelloReply.parseFrom(helloReply).getAccepted()) {
            problem("a valid peer handshake was refused: "
                    + (helloReply == null ? "closed" : HelloReply.parseFrom(helloReply)));
            return;
        }
        byte[][] stream = frames.ofOneConnection();
        count(stream.length);
        connection.send(FramedBytes.join(stream));
        connection.drain();
    }
}
