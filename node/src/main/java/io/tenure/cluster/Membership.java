package io.tenure.cluster;

import io.tenure.protocol.ClusterIdentity;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.PeerRefusal;
import io.tenure.raft.Configuration;
import io.tenure.raft.EntryId;
import io.tenure.raft.Member;
import io.tenure.raft.MemberView;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Decides which nodes this node connects to and admits, by the {@link MemberView} that the core has published. The peer
 * server and the outgoing connections share it. Confined to the network thread.
 */
public final class Membership {
    /**
     * A process that states an unknown address is dialed there only after this many handshakes, which take about ten
     * seconds. That gives a clone the time to meet a member that reaches the original, and the original the time to
     * finish a restart.
     */
    public static final int HANDSHAKES_BEFORE_MOVE = 20;

    private final NodeIdentity self;
    private final SortedMap<Integer, HostPort> listedAddresses;
    private final KnownPeers known;
    private final String listedIn;
    private final List<Runnable> listeners = new ArrayList<>();

    /**
     * The addresses that peers have stated in their handshakes. A peer may be a new member, may have moved, or may have
     * a wrong address in the log. This node can get a better configuration only if it responds to them.
     */
    private final SortedMap<Integer, HostPort> stated = new TreeMap<>();

    private Runnable onLostData = () -> {};

    private MemberView view;

    /**
     * Begins with the members of the settings, until {@link #follow} is called.
     *
     * @param listedAddresses the peer addresses in the settings, including this node's own
     * @param members the IDs in the settings
     * @param listedIn the settings file, for error messages
     */
    public Membership(
            NodeIdentity self,
            SortedMap<Integer, HostPort> listedAddresses,
            KnownPeers known,
            List<Integer> members,
            String listedIn) {
        this.self = self;
        this.listedAddresses = listedAddresses;
        this.known = known;
        this.listedIn = listedIn;
        view = MemberView.of(Configuration.ofVoters(members));
    }

    public NodeIdentity self() {
        return self;
    }

    public KnownPeers known() {
        return known;
    }

    public MemberView view() {
        return view;
    }

    /** {@code listener} runs whenever {@link #peers} or {@link #isRemoved} may have changed. */
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    public void follow(MemberView next) {
        view = next;
        stated.keySet().removeIf(this::isRemoved);
        known.forget(this::isRemoved);
        known.processes().retain(peers());
        listeners.forEach(Runnable::run);
    }

    /** The nodes to keep a connection to. A removed or quarantined node has none. */
    public SortedSet<Integer> peers() {
        SortedSet<Integer> peers = new TreeSet<>(view.contacts().keySet());
        peers.addAll(stated.keySet());
        peers.removeIf(id -> view.isRemoved()
                || isQuarantined()
                || id == self.nodeId()
                || addressesOf(id).isEmpty());
        return peers;
    }

    /** The addresses to try in turn. The settings come first, so that all addresses of a cluster can change at once. */
    public List<HostPort> addressesOf(int peer) {
        Member member = view.contacts().get(peer);
        HostPort inLog = member == null || member.peerAddress().isEmpty() ? null : HostPort.parse(member.peerAddress());
        return Stream.of(listedAddresses.get(peer), inLog, stated.get(peer))
                .filter(Objects::nonNull)
                // Never dial this node's own address, which a member that this node replaces may have had.
                .filter(address -> peer == self.nodeId() || !address.equals(listedAddresses.get(self.nodeId())))
                .distinct()
                .toList();
    }

    /** Whether this node must have no connection to any peer. */
    public boolean isQuarantined() {
        return known.quarantine().cause().isPresent();
    }

    /**
     * Handles the result of dialing a peer, which shows which process runs at its address and whether it refuses this
     * node.
     *
     * @param reply the response to the handshake, whether it accepts or not; null if there was none
     * @param revisionBefore {@link KnownPeers#revision()} when the connection was begun
     */
    public void onDialed(int peer, HelloReply reply, int revisionBefore) {
        boolean isMember = reply != null
                && reply.getClusterId().equals(self.clusterId())
                && reply.getNodeId() == peer
                && objectionToCluster(peer, reply.getClusterUid(), reply.getFoundingId()) == null
                && reply.getPeerRefusal() != PeerRefusal.SELF_QUARANTINED;
        if (!isMember) {
            known.processes().onNoResponse(peer);
            return;
        }
        KnownPeer process = new KnownPeer(peer, reply.getIncarnation(), reply.getBootCount(), reply.getBootId());
        known.processes().onResponse(process, reply.getRejoining(), revisionBefore);
        if (known.quarantine().onReply(reply, view.current())) {
            listeners.forEach(Runnable::run);
        }
    }

    /** Why the process that sent this handshake cannot be the member that it names, or null. */
    public Objection objectionToProcess(Hello hello, int revisionBefore) {
        KnownPeer process =
                new KnownPeer(hello.getNodeId(), hello.getIncarnation(), hello.getBootCount(), hello.getBootId());
        Objection objection = known.processes().admit(process, hello.getRejoining(), revisionBefore);
        if (objection == null
                || objection.kind() != PeerRefusal.UNCONFIRMED_PROCESS
                || known.processes().responds(process.id())) {
            return objection;
        }
        if (statesUnknownAddress(hello) && known.processes().countHandshake(process) < HANDSHAKES_BEFORE_MOVE) {
            return new Objection(
                    PeerRefusal.UNCONFIRMED_PROCESS,
                    "node " + process.id() + " is known at " + addressesOf(process.id())
                            + ", so this process may be a clone. It will be accepted in about ten seconds if nothing responds there");
        }
        learnAddress(hello); // A new or moved member can be confirmed only by dialing the address that it states.
        return objection;
    }

    /**
     * Whether a known member states an address at which no member is expected. Members may exchange their addresses.
     */
    private boolean statesUnknownAddress(Hello hello) {
        HostPort address = PortAddresses.parse(hello.getPeerAddress());
        return address != null
                && peers().contains(hello.getNodeId())
                && Stream.concat(peers().stream(), Stream.of(self.nodeId()))
                        .noneMatch(id -> addressesOf(id).contains(address));
    }

    /** Whether a committed configuration has removed the node. */
    public boolean isRemoved(int node) {
        return view.committed().hasRemoved(node);
    }

    /** Completes a handshake with what this node knows of the members. */
    public Hello.Builder addTo(Hello.Builder hello) {
        Configuration current = view.current();
        hello.addAllMembers(current.founders()).setClusterUid(view.committed().clusterUid());
        hello.setFoundingId(known.foundingId());
        if (!current.isFounding()) {
            hello.setConfigurationIndex(current.position().index())
                    .setConfigurationTerm(current.position().term());
            addressesOf(self.nodeId()).stream().findFirst().ifPresent(own -> hello.setPeerAddress(own.toString()));
        }
        return hello;
    }

    /** Like {@link #addTo(Hello.Builder)}. */
    public HelloReply.Builder addTo(HelloReply.Builder reply) {
        return reply.addAllMembers(view.current().founders())
                .setClusterUid(view.committed().clusterUid())
                .setFoundingId(known.foundingId())
                .setConfigurationIndex(view.current().position().index());
    }

    /** Why a peer with this cluster UID and founding ID belongs to another cluster, or null. */
    public String objectionToCluster(int peer, long uid, long foundingId) {
        if (ClusterIdentity.areDifferent(foundingId, known.foundingId())) {
            return "node " + peer + " and node " + self.nodeId()
                    + " belong to clusters that were founded separately under one clusterId (founding IDs "
                    + HexFormat.of().toHexDigits(foundingId) + " and "
                    + HexFormat.of().toHexDigits(known.foundingId())
                    + "). Each has its own data. Check the addresses and the disks, and see"
                    + " docs/backup.md#if-the-addresses-lead-to-two-clusters";
        }
        long own = view.committed().clusterUid();
        return uid == own || uid == Configuration.NO_UID || own == Configuration.NO_UID
                ? null
                : "node " + peer + " and node " + self.nodeId()
                        + " belong to different clusters with the same clusterId (UIDs " + Long.toHexString(uid)
                        + " and " + Long.toHexString(own) + "); check the addresses";
    }

    /**
     * Why a peer that states these founding members must be refused, or null. The two lists must match only while one
     * of the two nodes could still be elected by its own list of founders.
     */
    public String objectionToFounders(int peer, List<Integer> theirs, boolean hasChanged, boolean isRejoining) {
        List<Integer> founders = view.current().founders();
        boolean ownHasChanged = !view.current().isFounding();
        boolean bothFollowTheLog = hasChanged && ownHasChanged;
        boolean oneRejoinsTheOther = (hasChanged && self.rejoining()) || (ownHasChanged && isRejoining);
        if (bothFollowTheLog || oneRejoinsTheOther || theirs.equals(founders)) {
            return null;
        }
        return "node " + peer + " has members " + theirs + " in its settings, but node " + self.nodeId() + " has "
                + founders + " in " + listedIn + ". Two different lists could elect two leaders. To recover: give"
                + " all nodes the list that the cluster was created with, and add nodes with \"tenure join\"";
    }

    /** Why the sender is not a peer, or null. */
    public String objectionToStranger(Hello hello) {
        int from = hello.getNodeId();
        if (view.contacts().containsKey(from) || stated.containsKey(from)) {
            return null;
        }
        boolean isValid =
                from >= 0 && from <= Configuration.NODE_ID_MAX && PortAddresses.parse(hello.getPeerAddress()) != null;
        return isNewer(configurationOf(hello)) && isValid && stated.size() < 2 * Configuration.MEMBERS_MAX
                ? null
                : "node " + from + " is not a member; members are "
                        + view.current().ids();
    }

    /**
     * The sender was admitted. This node also tries the address that it states, because replies use another connection.
     */
    public void onAdmitted(Hello hello) {
        known.onAdmitted(hello);
        learnAddress(hello);
    }

    private void learnAddress(Hello hello) {
        int from = hello.getNodeId();
        HostPort address = PortAddresses.parse(hello.getPeerAddress());
        if (address != null && !address.equals(stated.put(from, address))) {
            listeners.forEach(Runnable::run);
        }
    }

    private static EntryId configurationOf(Hello hello) {
        return new EntryId(hello.getConfigurationIndex(), hello.getConfigurationTerm());
    }

    private boolean isNewer(EntryId configuration) {
        return configuration.index() > 0 && !view.current().position().isAtLeastAsUpToDateAs(configuration);
    }

    /** {@code listener} runs when {@link #objectionToOwnData} finds that this node has lost its data. */
    public void onLostData(Runnable listener) {
        onLostData = listener;
    }

    /**
     * Why this node must not run, or null. The only founder of a cluster writes its first membership change itself. If
     * a peer knows of a change and this node does not, then this node has started empty in the place of a member, and
     * is serving as a second cluster.
     */
    public String objectionToOwnData(Hello hello) {
        boolean runsAlone = view.current().isFounding()
                && view.current().ids().equals(List.of(self.nodeId()))
                && self.bootId() != 0;
        if (!runsAlone
                || self.rejoining()
                || hello.getConfigurationIndex() == 0
                || hello.getTargetNodeId() != self.nodeId()) {
            return null;
        }
        onLostData.run();
        return "node " + self.nodeId() + " has lost its data, and has started as a new cluster of one";
    }

    /**
     * Whether a refusal proves that this node was removed. Removal is final, so a node of another cluster with the same
     * name must not be believed.
     */
    public boolean provesRemoval(HelloReply refusal) {
        boolean isOwnCluster = refusal.getClusterUid() == view.committed().clusterUid()
                || (view.committed().isFounding() && known.mayBe(refusal.getNodeId(), refusal.getIncarnation()));
        return refusal.getRemoved()
                && refusal.getClusterId().equals(self.clusterId())
                && isOwnCluster
                && !ClusterIdentity.areDifferent(refusal.getFoundingId(), known.foundingId());
    }
}
