package io.tenure.transport.peer;

import static io.tenure.transport.peer.FieldChecks.atLeast;
import static io.tenure.transport.peer.FieldChecks.index;
import static io.tenure.transport.peer.FieldChecks.malformed;
import static io.tenure.transport.peer.FieldChecks.term;

import io.tenure.cluster.HealthReport;
import io.tenure.cluster.HealthReport.Majority;
import io.tenure.cluster.Ping;
import io.tenure.cluster.Pong;
import io.tenure.cluster.PortLoad;
import io.tenure.protocol.Limits;
import io.tenure.protocol.LinkState;
import io.tenure.protocol.proto.AppendEntry;
import io.tenure.protocol.proto.PeerHealth;
import io.tenure.protocol.proto.ReadIndex;
import io.tenure.protocol.proto.ReadIndexReply;
import io.tenure.protocol.proto.RoundTrip;
import io.tenure.raft.Message;
import io.tenure.raft.PeerMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The part of {@link PeerCodec} for follower reads, and for pings, which use the same frames. */
final class ReadIndexCodec {
    private static final long NANOS_PER_MICRO = 1000;

    private ReadIndexCodec() {}

    /** Encodes a ping as a ReadIndex request. */
    static ReadIndex encode(Ping ping) {
        return ReadIndex.newBuilder().setNumber(ping.number()).setPing(true).build();
    }

    static ReadIndexReply encode(Pong pong) {
        ReadIndexReply.Builder reply = ReadIndexReply.newBuilder()
                .setNumber(pong.number())
                .setPong(true)
                .setAllowsGeoHeartbeats(pong.allowsGeoHeartbeats());
        pong.roundTrips()
                .forEach(each -> reply.addRoundTrips(
                        RoundTrip.newBuilder().setNodeId(each.peer()).setMicros(each.nanos() / NANOS_PER_MICRO)));
        if (pong.load() != null) {
            reply.getPortLoadBuilder()
                    .setReads(pong.load().reads())
                    .setWrites(pong.load().writes());
        }
        return reply.setHealth(encode(pong.health())).build();
    }

    private static PeerHealth encode(HealthReport report) {
        PeerHealth.Builder health = PeerHealth.newBuilder()
                .setMayLead(report.mayLead())
                .setExplainsDelay(report.explainsDelay())
                .setHasMajority(report.majority() != Majority.NONE)
                .setHasFastMajority(report.majority() == Majority.FAST);
        report.links()
                .forEach((peer, state) -> health.addLinks(PeerHealth.Link.newBuilder()
                        .setNodeId(peer)
                        .setIsLossy(report.lossyPeers().contains(peer))
                        .setState(PeerHealth.Link.State.valueOf(state.name()))));
        if (report.fsyncNanos() != HealthReport.UNKNOWN) {
            health.setFsyncMicros(report.fsyncNanos() / NANOS_PER_MICRO);
        }
        return health.build();
    }

    private static HealthReport decode(PeerHealth health) throws MalformedFrameException {
        String what = "PeerHealth";
        if (health.getLinksCount() > Limits.ROUND_TRIPS_MAX) {
            throw malformed(what, health.getLinksCount() + " links; at most " + Limits.ROUND_TRIPS_MAX);
        }
        atLeast(what, "fsync_micros", health.getFsyncMicros(), 0);
        Map<Integer, LinkState> links = new TreeMap<>();
        Set<Integer> lossyPeers = new TreeSet<>();
        for (PeerHealth.Link link : health.getLinksList()) {
            if (link.getIsLossy()) {
                lossyPeers.add(link.getNodeId());
            }
            // Skip link states that only a later version knows.
            if (link.getState() != PeerHealth.Link.State.UNRECOGNIZED) {
                links.put(link.getNodeId(), LinkState.valueOf(link.getState().name()));
            }
        }
        long nanos = Math.min(health.getFsyncMicros(), Limits.ROUND_TRIP_MICROS_MAX) * NANOS_PER_MICRO;
        return new HealthReport(
                links,
                lossyPeers,
                health.hasFsyncMicros() ? nanos : HealthReport.UNKNOWN,
                health.getMayLead(),
                health.getExplainsDelay(),
                health.getHasFastMajority() ? Majority.FAST : health.getHasMajority() ? Majority.SLOW : Majority.NONE);
    }

    private static Pong pong(ReadIndexReply reply) throws MalformedFrameException {
        String what = "ReadIndexReply";
        if (reply.getRoundTripsCount() > Limits.ROUND_TRIPS_MAX) {
            throw malformed(what, reply.getRoundTripsCount() + " round trips; at most " + Limits.ROUND_TRIPS_MAX);
        }
        List<Pong.RoundTrip> roundTrips = new ArrayList<>();
        for (RoundTrip each : reply.getRoundTripsList()) {
            atLeast(what, "micros", each.getMicros(), 0);
            long micros = Math.min(each.getMicros(), Limits.ROUND_TRIP_MICROS_MAX);
            roundTrips.add(new Pong.RoundTrip(each.getNodeId(), micros * NANOS_PER_MICRO));
        }
        PortLoad load =
                new PortLoad(reply.getPortLoad().getReads(), reply.getPortLoad().getWrites());
        atLeast(what, "reads", load.reads(), 0);
        atLeast(what, "writes", load.writes(), 0);
        return new Pong(
                reply.getNumber(),
                roundTrips,
                decode(reply.getHealth()),
                reply.hasPortLoad() ? load : null,
                reply.getAllowsGeoHeartbeats());
    }

    static ReadIndex encode(Message.ReadIndex question) {
        return ReadIndex.newBuilder()
                .setTerm(question.term())
                .setNumber(question.number())
                .setNeedsMajority(question.needsMajority())
                .setSentMillis(question.sentMillis())
                .build();
    }

    static PeerMessage decode(ReadIndex question) throws MalformedFrameException {
        String what = "ReadIndex";
        term(what, question.getTerm());
        atLeast(what, "number", question.getNumber(), 1);
        return question.getPing()
                ? new Ping(question.getNumber())
                : new Message.ReadIndex(
                        question.getTerm(),
                        question.getNumber(),
                        question.getNeedsMajority(),
                        question.getSentMillis());
    }

    static ReadIndexReply encode(Message.ReadIndexReply reply) {
        return ReadIndexReply.newBuilder()
                .setTerm(reply.term())
                .setNumber(reply.number())
                .setReadIndex(reply.index())
                .setOfferedIndex(reply.offeredIndex())
                .build();
    }

    static PeerMessage decode(ReadIndexReply reply) throws MalformedFrameException {
        String what = "ReadIndexReply";
        // A node that has no term yet may get a request by mistake, and replies with term -1.
        term(what, "term", reply.getTerm(), -1);
        atLeast(what, "number", reply.getNumber(), 1);
        if (reply.getPong()) {
            return pong(reply);
        }
        if (reply.getReadIndex() == -1) {
            return Message.ReadIndexReply.refusal(reply.getTerm(), reply.getNumber());
        }
        index(what, "read_index", reply.getReadIndex());
        index(what, "offered_index", reply.getOfferedIndex());
        return new Message.ReadIndexReply(
                reply.getTerm(), reply.getNumber(), reply.getReadIndex(), reply.getOfferedIndex());
    }

    /** Decodes the leader's echo of the follower's latest stamp, or returns null if the message has none. */
    static Message.Echo echoIn(AppendEntry append) throws MalformedFrameException {
        String what = "AppendEntry";
        if (append.getEchoStamp() == 0) {
            return null;
        }
        atLeast(what, "echo_stamp", append.getEchoStamp(), 1);
        index(what, "echo_commit", append.getEchoCommit());
        if (append.getEchoCommit() < append.getLeaderCommit()) {
            throw malformed(
                    what, "echo_commit " + append.getEchoCommit() + " below leader_commit " + append.getLeaderCommit());
        }
        return new Message.Echo(append.getEchoStamp(), append.getEchoCommit(), append.getGrantsReadLease());
    }
}
