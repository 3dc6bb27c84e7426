package io.tenure.server.cli;

import io.tenure.protocol.BlockingLink;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Majority;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.NodeStatus;
import io.tenure.protocol.proto.StatusRequest;
import io.tenure.protocol.tls.Dialer;
import io.tenure.storage.format.DirectoryIdentity;
import io.tenure.storage.format.StorageException;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/**
 * Asks the nodes of a cluster whether it really needs {@code tenure recover}. Each refusal is a
 * {@link StorageException}.
 */
final class OldCluster {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final DirectoryIdentity survivor;
    private final Dialer dialer;
    private final PrintWriter out;
    private final Map<Integer, NodeStatus> running = new TreeMap<>();

    OldCluster(DirectoryIdentity survivor, Dialer dialer, PrintWriter out) {
        this.dialer = dialer;
        this.survivor = survivor;
        this.out = out;
    }

    /**
     * Refuses if the cluster has a leader, or would have a majority with the survivor, which was stopped for this
     * command.
     */
    void requireLostMajority(List<HostPort> given, List<HostPort> inLog, boolean survivorVotes) {
        for (HostPort address : given) {
            probe(address).ifPresent(status -> onRunning(address, status));
        }
        for (HostPort address : inLog) {
            if (!given.contains(address)) {
                probeFormerAddress(address).ifPresent(status -> onRunning(address, status));
            }
        }
        IntPredicate votes = id -> id == survivor.nodeId() ? survivorVotes : Majority.canVote(running.get(id));
        if (running.values().stream().anyMatch(status -> Majority.isQuorum(status, votes))) {
            throw new StorageException(
                    "node " + survivor.nodeId() + " and the running nodes " + running.keySet()
                            + " are a majority, so the old cluster needs no recovery. Start node " + survivor.nodeId()
                            + " again. If they cannot elect a leader, stop them all and repeat the command. Nothing was changed");
        }
    }

    private Optional<NodeStatus> probe(HostPort address) {
        return acceptsConnections(address) ? Optional.of(status(address)) : Optional.empty();
    }

    /**
     * Probes an address from the survivor's member list. A failure is only reported, because the address may be
     * outdated and the operator cannot correct it.
     */
    private Optional<NodeStatus> probeFormerAddress(HostPort address) {
        try {
            return probe(address);
        } catch (StorageException e) {
            out.println(address + ", which the survivor knows as a member, does not respond as one.");
            return Optional.empty();
        }
    }

    private void onRunning(HostPort address, NodeStatus status) {
        if (status.getLeaderId() >= 0) {
            throw new StorageException("the old cluster has a leader, as " + address
                    + " reports, so it needs no recovery. Nothing was changed");
        }
        running.put(status.getNodeId(), status);
        out.println(address + " is running without a leader. Stop it before you start the new cluster.");
    }

    /** Refuses if a running node has committed entries that the survivor lacks. */
    void requireNothingCommittedAfter(long lastIndex) {
        for (NodeStatus status : running.values()) {
            if (status.getCommitIndex() > lastIndex) {
                throw new StorageException("node " + status.getNodeId() + " has committed writes up to index "
                        + status.getCommitIndex() + ", but this log ends at " + lastIndex + ". Recover from that node");
            }
        }
    }

    private boolean acceptsConnections(HostPort address) {
        String reason = "";
        for (InetSocketAddress each : resolve(address)) {
            try (Socket socket = new Socket()) {
                socket.connect(each, (int) TIMEOUT.toMillis());
                return true;
            } catch (IOException e) {
                reason = e.getMessage();
            }
        }
        out.println(address + " is down: " + reason);
        return false;
    }

    private static List<InetSocketAddress> resolve(HostPort address) {
        List<InetSocketAddress> addresses = address.resolveAll();
        if (addresses.isEmpty()) {
            throw new StorageException(
                    "the host " + address.host()
                            + " in --cluster is unknown. Correct it, check DNS, or leave it out if that machine no longer exists");
        }
        return addresses;
    }

    private NodeStatus status(HostPort address) {
        try (BlockingLink link = new BlockingLink(TIMEOUT, dialer)) {
            String clusterId = link.connect(address).getClusterId();
            if (!clusterId.equals(survivor.clusterId())) {
                throw new StorageException(address + " belongs to cluster " + clusterId + ", not to "
                        + survivor.clusterId() + ". Check --cluster");
            }
            return link.call(ClientRequest.newBuilder().setStatus(StatusRequest.getDefaultInstance()))
                    .getStatus();
        } catch (IOException e) {
            throw new StorageException(address + " accepts connections, but does not respond as a node's client port: "
                    + e.getMessage() + ". --cluster needs the client addresses, not the peer, Redis or HTTP ports."
                    + " If the address is right, stop that node");
        }
    }
}
