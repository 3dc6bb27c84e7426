package io.tenure.transport;

import io.tenure.cluster.KnownPeer;
import io.tenure.cluster.Membership;
import io.tenure.cluster.NodeIdentity;
import io.tenure.cluster.Objection;
import io.tenure.cluster.Quarantine;
import io.tenure.protocol.ProtocolVersion;
import io.tenure.protocol.proto.ConnectionRole;
import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.PeerRefusal;
import io.tenure.storage.entry.Format;

/** Validates handshakes on the peer and client ports. A refusal gives its reason, for the logs of both sides. */
public final class HandshakeValidator {
    private final NodeIdentity self;

    public HandshakeValidator(NodeIdentity self) {
        this.self = self;
    }

    /**
     * Returns the reply to a handshake on the peer port.
     *
     * @param revisionBefore {@code KnownPeers.revision()} when the connection was accepted
     */
    public HelloReply validatePeer(Hello hello, Membership membership, int revisionBefore) {
        String otherCluster = wrongWithCluster(hello, membership);
        boolean isRemoved = otherCluster == null && membership.isRemoved(hello.getNodeId());
        String wrong = otherCluster != null ? otherCluster : wrongWithMember(hello, membership);
        Objection objection = wrong != null ? Objection.of(wrong) : null;
        if (otherCluster == null && membership.isQuarantined()) {
            objection = objectionToSelf(membership.known().quarantine());
        } else if (wrong == null) {
            objection = membership.objectionToProcess(hello, revisionBefore);
        }
        return membership
                .addTo(objection == null ? accept() : refuse(objection.reason()).setPeerRefusal(objection.kind()))
                .setRemoved(isRemoved)
                .setFormatRead(Format.LATEST)
                .setDeletesInParts(true)
                .build();
    }

    /**
     * Refuses a peer because this node is quarantined. The reply claims self-quarantine only once that is on disk,
     * because until then the peer must still ban this node's outdated directory itself.
     */
    private Objection objectionToSelf(Quarantine quarantine) {
        String reason = "node " + self.nodeId() + " is refused until it rejoins; see its log";
        return quarantine.isRecorded() ? new Objection(PeerRefusal.SELF_QUARANTINED, reason) : Objection.of(reason);
    }

    /** Returns the reply to a handshake on the client port. */
    public HelloReply validateClient(Hello hello, int keyBytesMax, int valueBytesMax, String objection) {
        String wrong = wrongWithClient(hello, objection);
        return (wrong == null ? accept() : refuse(wrong))
                .setKeyBytesMax(keyBytesMax)
                .setValueBytesMax(valueBytesMax)
                .build();
    }

    /**
     * Returns what is wrong with a reply that accepts this node's handshake, or null.
     *
     * @param revisionBefore {@code KnownPeers.revision()} before connecting to the peer
     */
    public String wrongWithReply(HelloReply reply, int target, Membership membership, int revisionBefore) {
        if (!reply.getClusterId().equals(self.clusterId())) {
            return "it belongs to cluster \"" + reply.getClusterId() + "\", but this node belongs to \""
                    + self.clusterId() + "\"; check clusterId and the members' addresses";
        }
        if (reply.getNodeId() != target) {
            return "it is node " + reply.getNodeId() + ", not node " + target;
        }
        if (reply.getFormatRead() < Format.LATEST || !reply.getDeletesInParts()) {
            return tooOld(target);
        }
        String otherMembers = membership.objectionToCluster(target, reply.getClusterUid(), reply.getFoundingId());
        if (otherMembers == null) {
            otherMembers = membership.objectionToFounders(
                    target, reply.getMembersList(), reply.getConfigurationIndex() > 0, reply.getRejoining());
        }
        if (otherMembers != null) {
            return otherMembers;
        }
        return membership
                .known()
                .admit(
                        new KnownPeer(target, reply.getIncarnation(), reply.getBootCount(), reply.getBootId()),
                        reply.getRejoining(),
                        revisionBefore);
    }

    private String wrongWithCluster(Hello hello, Membership membership) {
        String wrong = wrongWithVersion(hello);
        if (wrong != null) {
            return wrong;
        }
        if (hello.getRole() != ConnectionRole.PEER) {
            return "this is the peer port of node " + self.nodeId() + "; clients must connect to its client port";
        }
        if (!hello.getClusterId().equals(self.clusterId())) {
            return otherCluster(hello);
        }
        int from = hello.getNodeId();
        if (hello.getFormatRead() < Format.LATEST) {
            return tooOld(from);
        }
        String otherMembers = membership.objectionToOwnData(hello);
        if (otherMembers == null) {
            otherMembers = membership.objectionToCluster(from, hello.getClusterUid(), hello.getFoundingId());
        }
        if (otherMembers == null) {
            otherMembers = membership.objectionToFounders(
                    from, hello.getMembersList(), hello.getConfigurationIndex() > 0, hello.getRejoining());
        }
        return otherMembers;
    }

    private String wrongWithMember(Hello hello, Membership membership) {
        int from = hello.getNodeId();
        if (from == self.nodeId()) {
            return "node id " + from + " is this node's own; each node needs a different nodeId";
        }
        String notMember = membership.isRemoved(from)
                ? "node " + from + " has been removed from the cluster"
                : membership.objectionToStranger(hello);
        if (notMember != null) {
            return notMember;
        }
        if (hello.getTargetNodeId() != self.nodeId()) {
            return "this is node " + self.nodeId() + ", not node " + hello.getTargetNodeId();
        }
        return null;
    }

    private String wrongWithClient(Hello hello, String objection) {
        String wrong = wrongWithVersion(hello);
        if (wrong != null) {
            return wrong;
        }
        if (hello.getRole() != ConnectionRole.CLIENT) {
            return "this is the client port of node " + self.nodeId() + "; peers must connect to its peer port";
        }
        if (!hello.getClusterId().isEmpty() && !hello.getClusterId().equals(self.clusterId())) {
            return otherCluster(hello);
        }
        return objection;
    }

    private static String wrongWithVersion(Hello hello) {
        return hello.getProtocolVersion() == ProtocolVersion.CURRENT
                ? null
                : "protocol version " + Integer.toUnsignedString(hello.getProtocolVersion())
                        + " is not supported; this node uses version " + ProtocolVersion.CURRENT;
    }

    private String tooOld(int peer) {
        return "node " + peer + " runs a version that is too old for node " + self.nodeId()
                + "; upgrade it to version 0.11.0 first";
    }

    private String otherCluster(Hello hello) {
        return "this node belongs to cluster \"" + self.clusterId() + "\", not to \"" + hello.getClusterId() + "\"";
    }

    private HelloReply.Builder accept() {
        return identified().setAccepted(true);
    }

    private HelloReply.Builder refuse(String reason) {
        return identified().setReason(reason);
    }

    private HelloReply.Builder identified() {
        return HelloReply.newBuilder()
                .setProtocolVersion(ProtocolVersion.CURRENT)
                .setClusterId(self.clusterId())
                .setNodeId(self.nodeId())
                .setIncarnation(self.incarnation())
                .setBootCount(self.bootCount())
                .setBootId(self.bootId())
                .setRejoining(self.rejoining());
    }
}
