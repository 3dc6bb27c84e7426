package io.tenure.sim;

import io.tenure.raft.Message;
import io.tenure.raft.PeerMessage;

/** Extracts lease requests, lease replies and entries from the different kinds of peer messages. */
final class LeaseTalk {
    /** A request for a promise. */
    record Ask(long term, long epoch, long seq, long leaseMillis) {}

    /** A reply to a request for a promise. */
    record Answer(long term, long seq, boolean granted) {}

    private LeaseTalk() {}

    /** The request in a message, null if there is none. */
    static Ask askIn(PeerMessage message) {
        if (message instanceof Message.AppendEntry append) {
            return new Ask(append.term(), append.leaseEpoch(), append.seq(), append.leaseMillis());
        }
        if (message instanceof Message.Pulse pulse) {
            return new Ask(pulse.term(), pulse.leaseEpoch(), pulse.seq(), pulse.leaseMillis());
        }
        if (message instanceof Message.InstallSnapshot install) {
            return new Ask(install.term(), install.leaseEpoch(), install.seq(), install.leaseMillis());
        }
        return null;
    }

    /** The answer in a message, null if there is none. */
    static Answer answerIn(PeerMessage message) {
        if (message instanceof Message.AppendEntryReply reply) {
            return new Answer(reply.term(), reply.seq(), reply.leaseGranted());
        }
        if (message instanceof Message.PulseReply reply) {
            return new Answer(reply.term(), reply.seq(), reply.leaseGranted());
        }
        if (message instanceof Message.InstallSnapshotReply reply) {
            return new Answer(reply.term(), reply.seq(), reply.leaseGranted());
        }
        return null;
    }
}
