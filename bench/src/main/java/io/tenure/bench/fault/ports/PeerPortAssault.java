package io.tenure.bench.fault.ports;

import io.tenure.bench.measure.compare.Line;
import io.tenure.fuzz.FramedBytes;
import io.tenure.fuzz.HarmlessPeerFrames;
import io.tenure.protocol.ProtocolVersion;
import io.tenure.protocol.proto.ConnectionRole;
import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.HelloReply;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;

/** Connects to the peer port as a member, and sends {@link HarmlessPeerFrames}. */
final class PeerPortAssault extends Assault {
    private final int member;
    private final long memberIncarnation;
    private final int target;
    private final String clusterId;
    private final HarmlessPeerFrames frames;

    /**
     * Prepares it.
     *
     * @param member whom it plays
     * @param target the node at the port
     * @param term the cluster's current one, at least 1
     */
    PeerPortAssault(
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
    byte[] strangersGreeting() {
        return greeting(0xbad);
    }

    private byte[] greeting(long incarnation) {
        return FramedBytes.of(Hello.newBuilder()
                .setProtocolVersion(ProtocolVersion.CURRENT)
                .setRole(ConnectionRole.PEER)
                .setClusterId(clusterId)
                .setNodeId(member)
                .setIncarnation(incarnation)
                .setBootCount(2)
                .setTargetNodeId(target)
                .build());
    }

    @Override
    void visit(Line line) throws IOException {
        line.send(greeting(memberIncarnation));
        byte[] welcome = line.receive();
        if (welcome == null || !HelloReply.parseFrom(welcome).getAccepted()) {
            problem("a member is not let in: " + (welcome == null ? "closed" : HelloReply.parseFrom(welcome)));
            return;
        }
        byte[][] stream = frames.ofOneConnection();
        count(stream.length);
        line.send(FramedBytes.join(stream));
        line.drain();
    }
}
