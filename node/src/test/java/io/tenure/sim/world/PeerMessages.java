package io.tenure.sim.world;

import io.tenure.raft.Message;
import io.tenure.raft.PeerMessage;

/** Extracts lease requests, lease replies and entries from the different kinds of peer messages. */
public final class PeerMessages {
    /** A request for a lease promise. */
    public record LeaseRequest(long term, long epoch, long seq, long leaseMillis) {}

    /** A reply to a request for a lease promise. */
    public record LeaseReply(long term, long seq, boolean granted) {}

    private PeerMessages() {}

    /** Returns the lease request in a message, or null. */
    public static LeaseRequest leaseRequestIn(PeerMessage message) {
        if (message instanceof Message.AppendEntry append) {
            return new LeaseRequest(append.term(), append.leaseEpoch(), append.seq(), append.leaseMillis());
        }
        if (message instanceof Message.Pulse pulse) {
            return new LeaseRequest(pulse.term(), pulse.leaseEpoch(), pulse.seq(), pulse.leaseMillis());
        }
        if (message instanceof Message.InstallSnapshot install) {
            return new LeaseRequest(install.term(), install.leaseEpoch(), install.seq(), install.leaseMillis());
        }
        return null;
    }

    /** Returns the lease reply in a message, or null. */
    public static LeaseReply leaseReplyIn(PeerMessage message) {
        if (message instanceof Message.AppendEntryReply reply) {
            return new LeaseReply(reply.term(), reply.seq(), reply.leaseGranted());
        }
        if (message instanceof Message.PulseReply reply) {
            return new LeaseReply(reply.term(), reply.seq(), reply.leaseGranted());
        }
        if (message instanceof Message.InstallSnapshotReply reply) {
            return new LeaseReply(reply.term(), reply.seq(), reply.leaseGranted());
        }
        return null;
    }

    public static boolean hasEntries(PeerMessage message) {
        return message instanceof Message.AppendEntry append
                && !append.entries().isEmpty();
    }

    public static long lastIndexIn(PeerMessage message) {
        return message instanceof Message.AppendEntry append
                ? append.prev().index() + append.entries().size()
                : 0;
    }
}
