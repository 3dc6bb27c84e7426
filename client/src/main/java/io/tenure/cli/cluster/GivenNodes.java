package io.tenure.cli.cluster;

import io.tenure.client.ClusterStatus;
import io.tenure.client.TenureClient;
import io.tenure.client.driver.CredentialFiles;
import io.tenure.protocol.BlockingLink;
import io.tenure.protocol.ClusterIdentity;
import io.tenure.protocol.FixedReasons;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.NodeStatus;
import io.tenure.protocol.proto.StatusRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What responds at each address that the user gave. A cluster's status has one row for each node ID, so it can hide a
 * node of another cluster with the same name.
 *
 * @param silent each address without a status, and the reason. A node that has never joined is left out.
 */
record GivenNodes(List<Node> nodes, List<String> silent) {
    static final GivenNodes NONE = new GivenNodes(List.of(), List.of());

    record Node(String address, HelloReply hello, NodeStatus status) {
        boolean hasData() {
            return status.getLastIndex() > 0;
        }

        /** Whether this empty node would found a cluster of its own, instead of following that of the other. */
        boolean isStrangerTo(Node other) {
            boolean isListed =
                    other.status.getMembersList().stream().anyMatch(member -> member.getNodeId() == status.getNodeId());
            return status.getTerm() < 0
                    && status.getConfigurationIndex() == 0
                    && hello.getIncarnation() != other.hello.getIncarnation()
                    && (status.getMembersCount() == 1 || status.getNodeId() == other.status.getNodeId() || !isListed);
        }
    }

    /** Asks the addresses that have not just failed to respond to {@code status}, which would take another timeout. */
    static GivenNodes ask(TenureClient client, ClusterStatus status) {
        List<Node> nodes = new ArrayList<>();
        List<String> silent = new ArrayList<>();
        for (String address : client.options().addresses()) {
            if (status.nodes().stream()
                    .anyMatch(node ->
                            node.address().equals(address) && node.report().isEmpty())) {
                continue;
            }
            try (BlockingLink link = new BlockingLink(
                    client.options().attemptTimeout(), CredentialFiles.dialerOf(client.credentials()))) {
                HelloReply hello = link.connect(HostPort.parse(address));
                ClientReply reply = link.call(ClientRequest.newBuilder().setStatus(StatusRequest.getDefaultInstance()));
                if (!reply.hasStatus()) {
                    throw new IOException(reply.getReason());
                }
                nodes.add(new Node(address, hello, reply.getStatus()));
            } catch (IOException e) {
                if (!FixedReasons.isNeverJoined(e.getMessage(), status.cluster())) {
                    silent.add(address + " (" + e.getMessage() + ")");
                }
            }
        }
        return new GivenNodes(nodes, silent);
    }

    boolean hasData() {
        return nodes.stream().anyMatch(Node::hasData);
    }

    /** Describes a node with data, if an empty one does not belong to its cluster. */
    Optional<String> foreignData() {
        return nodes.stream()
                .filter(Node::hasData)
                .flatMap(full -> nodes.stream()
                        .filter(empty -> !empty.hasData() && empty.isStrangerTo(full))
                        .map(empty -> full.address + " has the data of cluster " + ClusterIdentity.of(full.status)
                                + ", and the empty node at " + empty.address + " would found another"))
                .findFirst();
    }
}
