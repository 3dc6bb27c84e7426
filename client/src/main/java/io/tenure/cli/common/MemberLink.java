package io.tenure.cli.common;

import io.tenure.client.ClusterStatus;
import io.tenure.client.RoutedStatus;
import io.tenure.client.TenureClient;
import io.tenure.client.driver.CredentialFiles;
import io.tenure.protocol.BlockingLink;
import io.tenure.protocol.ClusterIdentity;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.proto.HelloReply;
import java.io.IOException;
import java.util.Optional;

/** A command's own connection to a node of a status, by the route that the status took. Not thread-safe. */
public final class MemberLink implements AutoCloseable {
    private final TenureClient client;
    private final RoutedStatus routed;
    private BlockingLink link;

    public MemberLink(TenureClient client, RoutedStatus routed) {
        this.client = client;
        this.routed = routed;
    }

    /** Like {@link #connect}, but an address that the user gave, such as a balancer, may lead to any member. */
    public HelloReply connectOrAnother(ClusterStatus.Node node) throws IOException {
        return isGivenAndDirect(node) ? verified(newLink().connect(HostPort.parse(node.address()))) : connect(node);
    }

    /** Connects to exactly this node. If its address leads to another, it uses a tunnel. */
    public HelloReply connect(ClusterStatus.Node node) throws IOException {
        Optional<String> entrance = routed.routeTo(node).entrance();
        if (entrance.isPresent()) {
            return connectThrough(entrance.get(), node);
        }
        HelloReply hello = newLink().connect(HostPort.parse(node.address()));
        Optional<String> mismatch = mismatch(node, hello);
        if (mismatch.isEmpty()) {
            return verified(hello);
        }
        ClusterStatus.Node reached = routed.status().nodes().stream()
                .filter(other -> other.report().isPresent() && isGivenAndDirect(other))
                .findFirst()
                .orElseThrow(() -> new IOException(mismatch.get()));
        try {
            return connectThrough(reached.address(), node);
        } catch (IOException e) {
            throw new IOException(mismatch.get() + "; " + e.getMessage(), e);
        }
    }

    private HelloReply connectThrough(String entrance, ClusterStatus.Node node) throws IOException {
        HelloReply hello = newLink()
                .connectThrough(
                        HostPort.parse(entrance),
                        HostPort.parse(routed.routeTo(node).clientAddress()));
        Optional<String> mismatch = mismatch(node, hello);
        if (mismatch.isPresent()) {
            throw new IOException("through " + entrance + ": " + mismatch.get());
        }
        return verified(hello);
    }

    /** On this machine, an advertised address may lead to another cluster with the same name and node IDs. */
    private Optional<String> mismatch(ClusterStatus.Node node, HelloReply hello) {
        if (hello.getNodeId() != node.id().orElseThrow()) {
            return Optional.of("node " + hello.getNodeId() + " responds at its address " + node.address());
        }
        long expected = isGivenAndDirect(node) ? 0 : routed.routeTo(node).incarnation();
        return expected == 0 || expected == hello.getIncarnation()
                ? Optional.empty()
                : Optional.of("a node with another data directory responds at its address " + node.address());
    }

    private boolean isGivenAndDirect(ClusterStatus.Node node) {
        return routed.routeTo(node).entrance().isEmpty()
                && client.options().addresses().contains(node.address());
    }

    private HelloReply verified(HelloReply hello) throws IOException {
        Optional<String> cluster = client.clusterId();
        if (cluster.isPresent()) {
            ClusterIdentity.parse(cluster.get()).require(hello);
        }
        return hello;
    }

    private BlockingLink newLink() {
        close();
        link = new BlockingLink(client.options().timeout(), CredentialFiles.dialerOf(client.credentials()));
        return link;
    }

    /** The connection, once it stands. */
    public BlockingLink link() {
        return link;
    }

    @Override
    public void close() {
        if (link != null) {
            link.close();
            link = null;
        }
    }
}
