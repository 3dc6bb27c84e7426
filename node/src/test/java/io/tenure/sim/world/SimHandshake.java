package io.tenure.sim.world;

import io.tenure.cluster.KnownPeers;
import io.tenure.cluster.Membership;
import io.tenure.cluster.NodeIdentity;
import io.tenure.cluster.Quarantine;
import io.tenure.config.Settings;
import io.tenure.protocol.ProtocolVersion;
import io.tenure.protocol.proto.ConnectionRole;
import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.raft.Input;
import io.tenure.raft.MemberView;
import io.tenure.sim.invariants.Violation;
import io.tenure.storage.entry.Format;
import io.tenure.transport.HandshakeValidator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The peer handshakes of one process, validated by the production code. A connection is made when its first frame
 * arrives, and the frames of a refused node are dropped. If members may change, a node also dials its peers
 * periodically, so that joins and removals are noticed without other traffic.
 */
public final class SimHandshake {
    private static final long DIAL_NANOS = 50_000_000;

    /** These refusals end once both nodes know the same configuration. */
    private static final List<String> TEMPORARY_REFUSALS = List.of(
            " is not a member",
            " has been removed",
            " in its settings, but ",
            "as soon as this node has recorded",
            "will be accepted once it has responded");

    private final World world;
    private final SimProcess process;
    private final SimNode node;
    private final NodeIdentity self;
    private final Consumer<Input> linkEvents;
    private final Membership membership;
    private final HandshakeValidator validator;

    /** For each peer process, whether its connection was accepted or permanently refused. */
    private final Map<SimHandshake, Boolean> admitted = new HashMap<>();

    /** The peers to which this node wants a new connection, to see which process responds. */
    private final Set<Integer> unconfirmed = new HashSet<>();

    private Set<Integer> peers;
    private boolean open = true;

    SimHandshake(World world, SimProcess process, NodeIdentity self, KnownPeers known, Consumer<Input> linkEvents) {
        this.linkEvents = linkEvents;
        this.world = world;
        this.process = process;
        this.node = process.node();
        this.self = self;
        membership = membershipOf(node.settings, self, known);
        known.processes().onUnconfirmed(unconfirmed::add);
        validator = new HandshakeValidator(self);
        peers = membership.peers();
        membership.onChange(this::updateConnections);
        node.incarnation = self.incarnation();
    }

    static Membership membershipOf(Settings settings, NodeIdentity self, KnownPeers known) {
        return new Membership(
                self,
                settings.addresses(Settings.Member::peer),
                known,
                settings.memberIds(),
                settings.source().fileName());
    }

    public int nodeId() {
        return node.id;
    }

    /** Starts dialing peers, if the members may change. */
    void open() {
        if (world.scenario().machines > world.scenario().nodes) {
            world.timeline().in(0, this::dial);
        }
    }

    void close() {
        open = false;
    }

    /** Returns whether this node keeps a connection to {@code peer}. */
    boolean dials(int peer) {
        return peers.contains(peer);
    }

    Optional<Quarantine.Cause> refusal() {
        return membership.known().quarantine().cause();
    }

    void follow(MemberView members) {
        membership.follow(members);
    }

    private void updateConnections() {
        if (membership.isQuarantined() && !isUnaware()) {
            throw new Violation(
                    "HealthyNodeStays",
                    node + " has all its data, but "
                            + membership.known().quarantine().cause().orElseThrow());
        }
        Set<Integer> before = peers;
        peers = membership.peers();
        admitted.keySet().removeIf(other -> membership.isRemoved(other.nodeId()) || membership.isQuarantined());
        for (int peer : before) {
            if (!dials(peer) && world.process(peer) != null) {
                world.process(peer).handshake().admitted.remove(this);
            }
        }
    }

    private void dial() {
        if (!open) {
            return;
        }
        world.timeline().in(DIAL_NANOS, this::dial);
        for (int peer : peers) {
            SimProcess other = world.process(peer);
            boolean isReachable =
                    !world.network().isCut(node.id, peer) && !world.network().isCut(peer, node.id);
            if (other != null && isReachable && process.takesConnections() && other.takesConnections()) {
                other.handshake().admits(this);
            }
        }
    }

    /**
     * Returns whether the sender's frames are accepted. Frames of a dead process still are, unless its data directory
     * was replaced.
     */
    boolean admits(SimHandshake from) {
        if (from.self.incarnation() != from.node.incarnation) {
            return false;
        }
        Boolean before = admitted.get(from);
        if (before != null) {
            return before;
        }
        if (!from.open) {
            return !isUnaware() && !from.isUnaware() && dials(from.nodeId());
        }
        return from.dials(node.id) && world.stateLoss().mayMeet(node.id, from.nodeId()) && shakeHands(from);
    }

    /** Handles a connecting node's handshake, and passes the response back to that node. */
    HelloReply respondTo(Membership caller) {
        int revisionBefore = caller.known().revision();
        HelloReply reply = validator.validatePeer(
                hello(caller, node.id), membership, membership.known().revision());
        caller.onDialed(node.id, reply, revisionBefore);
        return reply;
    }

    /** Connects to the peer's address if a handshake has asked for that, and returns whether it has. */
    boolean connectBack(int peer, boolean isReachable) {
        if (!unconfirmed.remove(peer) || !dials(peer)) {
            return false;
        }
        if (isReachable) {
            world.process(peer).handshake().respondTo(membership);
        } else {
            membership.onDialed(peer, null, membership.known().revision());
        }
        return true;
    }

    private boolean shakeHands(SimHandshake from) {
        Hello hello = hello(from.membership, node.id);
        HelloReply reply = respondTo(from.membership);
        // Treat the peer as reachable, because its connection may have been made before the link was cut.
        if (connectBack(from.nodeId(), true) && from.dials(node.id)) {
            reply = respondTo(from.membership);
        }
        String reason = reply.getReason();
        if (reply.getAccepted()) {
            membership.onAdmitted(hello);
            reason = from.validator.wrongWithReply(
                    reply, node.id, from.membership, from.membership.known().revision());
        } else if (from.membership.provesRemoval(reply)) {
            from.linkEvents.accept(new Input.Removed());
        }
        if (reason == null) {
            admitted.put(from, true);
            world.stateLoss().onAdmitted(this, from);
            if (world.scenario().machines > world.scenario().nodes) {
                from.process.linkUp(node.id);
            }
        } else if (TEMPORARY_REFUSALS.stream().noneMatch(reason::contains)
                && !hasMissedRejoin(from, reason)
                && !from.hasMissedRejoin(this, reason)) {
            admitted.put(from, false);
            world.stateLoss().onRefused(this, from, reason);
        }
        return reason == null;
    }

    /**
     * Returns whether this node refuses a member only because it was removed and so missed that member's rejoin. A
     * restarted member still dials removed nodes until it knows that the removal is committed.
     */
    private boolean hasMissedRejoin(SimHandshake member, String reason) {
        return reason.startsWith("node " + member.nodeId() + " connected with a different data directory")
                && !member.isUnaware()
                && member.membership.view().current().hasRemoved(node.id);
    }

    private static Hello hello(Membership membership, int peer) {
        NodeIdentity self = membership.self();
        return membership
                .addTo(Hello.newBuilder())
                .setProtocolVersion(ProtocolVersion.CURRENT)
                .setRole(ConnectionRole.PEER)
                .setClusterId(self.clusterId())
                .setNodeId(self.nodeId())
                .setIncarnation(self.incarnation())
                .setBootCount(self.bootCount())
                .setBootId(self.bootId())
                .setRejoining(self.rejoining())
                .setTargetNodeId(peer)
                .setMachineId(SimClock.machineOf(self.nodeId()))
                .setFormatRead(Format.LATEST)
                .build();
    }

    private boolean isUnaware() {
        return world.stateLoss().isUnaware(node.id);
    }

    /** Bans a peer that has lost acknowledged entries, until it rejoins. */
    void shutOut(int peer) {
        membership.known().shutOut(peer);
        admitted.keySet().removeIf(other -> other.nodeId() == peer);
    }
}
