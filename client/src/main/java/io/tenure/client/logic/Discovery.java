package io.tenure.client.logic;

import io.tenure.client.logic.cluster.ClusterChoice;
import io.tenure.client.logic.cluster.Connection;
import io.tenure.client.logic.cluster.ConnectionState.Handshake;
import io.tenure.client.logic.cluster.KnownNodes;
import io.tenure.client.logic.cluster.Node;
import io.tenure.client.logic.request.InFlight;
import io.tenure.client.logic.request.Outbox;
import io.tenure.client.logic.route.LeaderSearch;
import io.tenure.client.logic.value.Nanos;
import io.tenure.protocol.ClusterIdentity;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.HelloReply;

/** Learns from handshakes and statuses which cluster a node belongs to, who its members are, and which one leads. */
final class Discovery {
    private final Parts parts;
    private final Sender sender;
    private final KnownNodes known;
    private final LeaderSearch search;
    private final ClusterChoice choice;

    Discovery(Parts parts, Sender sender) {
        this.parts = parts;
        this.sender = sender;
        known = parts.known;
        search = parts.search;
        choice = parts.choice;
    }

    void connected(long now, Node node, Handshake handshake, HelloReply hello) {
        parts.connections.keepOnly(node, handshake);
        String mismatch = known.advertised.mismatch(node, hello);
        if (mismatch != null && !choice.isForeign(ClusterIdentity.of(hello))) {
            parts.connections.close(now, node, mismatch);
            return;
        }
        if (!admit(now, node, ClusterIdentity.of(hello), hello)) {
            return;
        }
        if (choice.awaitsFirstNode()) {
            search.prefer(node);
        }
        if (node.isAvoided(now)) {
            search.resume();
        }
        parts.connections.closeFormer(now, node);
        if (node.isVouched()) {
            known.checkDataDirectory(hello);
        }
        node.onConnected(new Connection(now, node, handshake, parts.pacing, new InFlight(node)), hello);
        parts.pacing.crowd.onLatency(now, (now - handshake.sinceNanos) / 2);
        known.onConnected(node);
        search.onConnected(now, node);
        if (node.isTunnel()) {
            known.all().stream().filter(Node::isConnected).forEach(entrance -> entrance.onDenied(null, now));
            parts.nearest.measureSoon();
        }
        boolean haveCallersGivenUp = parts.need.leaderSinceNanos() != Nanos.NEVER && !parts.need.isLeaderAwaited();
        // The member list precedes all other responses, so a client that has been served can also fail over.
        if (parts.pacing.isSdk() && (known.reportedMembers().isEmpty() || haveCallersGivenUp) && !node.hasWaiting()) {
            parts.outbox.askForStatus(now, node.connection());
        }
        sender.sendWaiting(now, node);
    }

    /** Returns the node whose connection has delivered bytes, or null. That revives one which was set aside. */
    Node onBytes(long now, int connection) {
        Node node = known.nodeOf(connection);
        if (node != null && node.isFormer(connection)) {
            parts.connections.revive(node);
            node.connection().onBytes(now);
            if (admit(now, node, node.cluster())) {
                known.onConnected(node);
                search.onConnected(now, node);
            }
        }
        return node != null && node.isConnected() ? node : null;
    }

    /** Returns whether the node has stated the client's cluster, and otherwise closes its connection. */
    boolean admit(long now, Node node, ClusterIdentity stated) {
        return admit(now, node, stated, node.hello());
    }

    private boolean admit(long now, Node node, ClusterIdentity stated, HelloReply hello) {
        String objection = choice.objection(now, node, stated, hello);
        if (objection != null) {
            parts.connections.close(now, node, objection);
        }
        return objection == null;
    }

    void chooseCluster(long now, ClusterIdentity cluster) {
        choice.choose(cluster);
        known.all().stream().filter(Node::isConnected).forEach(node -> admit(now, node, node.cluster()));
    }

    /** Handles the reply to {@link Outbox#askForStatus}. */
    void onAskedStatus(long now, Node node, ClientReply reply) {
        if (reply.hasStatus() && choice.conflict() == null && node.isVouched()) {
            onStatus(now, node, reply);
            parts.poll.onStatus(now, node, reply);
        }
    }

    /** Takes the members and the leader from a node's status. */
    void onStatus(long now, Node node, ClientReply reply) {
        if (choice.conflict() != null || !node.isVouched()) {
            return;
        }
        int before = known.version();
        boolean hadHolders = !known.holders().isEmpty();
        known.onStatus(now, reply);
        parts.operations.numbers.renew(reply.getStatus().getCommitIndex());
        search.onStatus(node, known.connectedTo(reply.getLeaderId()), reply);
        if (!hadHolders && !known.holders().isEmpty()) {
            sender.measure(now, true);
        }
        if (known.version() != before) {
            parts.nearest.measureSoon();
            if (known.haveMembersChanged()) {
                parts.refresh.onMembersChanged(now);
            }
        }
    }
}
