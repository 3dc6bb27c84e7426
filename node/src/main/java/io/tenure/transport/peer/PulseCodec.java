package io.tenure.transport.peer;

import static io.tenure.transport.peer.FieldChecks.atLeast;
import static io.tenure.transport.peer.FieldChecks.millis;
import static io.tenure.transport.peer.FieldChecks.term;

import io.tenure.protocol.proto.Pulse;
import io.tenure.protocol.proto.PulseReply;
import io.tenure.raft.Message;

/** The part of {@link PeerCodec} for pulses and their replies. */
final class PulseCodec {
    private PulseCodec() {}

    static Pulse encode(Message.Pulse pulse) {
        return Pulse.newBuilder()
                .setTerm(pulse.term())
                .setLeaseMillis(pulse.leaseMillis())
                .setLeaseEpoch(pulse.leaseEpoch())
                .setSeq(pulse.seq())
                .build();
    }

    static Message decode(Pulse pulse) throws MalformedFrameException {
        String what = "Pulse";
        term(what, pulse.getTerm());
        millis(what, "lease_millis", pulse.getLeaseMillis());
        atLeast(what, "lease_epoch", pulse.getLeaseEpoch(), 0);
        atLeast(what, "seq", pulse.getSeq(), 1);
        return new Message.Pulse(pulse.getTerm(), pulse.getLeaseMillis(), pulse.getLeaseEpoch(), pulse.getSeq(), 0);
    }

    static PulseReply encode(Message.PulseReply reply) {
        return PulseReply.newBuilder()
                .setTerm(reply.term())
                .setSeq(reply.seq())
                .setLeaseGranted(reply.leaseGranted())
                .setArrivedBytes(reply.arrivedBytes())
                .build();
    }

    static Message decode(PulseReply reply) throws MalformedFrameException {
        String what = "PulseReply";
        term(what, reply.getTerm());
        atLeast(what, "seq", reply.getSeq(), 0);
        atLeast(what, "arrived_bytes", reply.getArrivedBytes(), 0);
        return new Message.PulseReply(
                reply.getTerm(), reply.getSeq(), reply.getLeaseGranted(), reply.getArrivedBytes());
    }
}
