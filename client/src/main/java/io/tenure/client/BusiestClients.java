package io.tenure.client;

import io.tenure.protocol.CallerLoads;
import io.tenure.protocol.proto.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The result of {@link TenureClient#busiestClients}. Rates are averages of the last 5 to 10 seconds. Immutable.
 *
 * @param clients up to 20, the busiest first
 * @param missing each node whose clients are not included, with the reason
 */
public record BusiestClients(List<Client> clients, List<String> missing) {
    /**
     * The connections of one user from one IP address to one kind of port.
     *
     * @param user {@code user:NAME}, the kind of certificate, {@code nobody} before a login, or empty without TLS
     * @param port {@code client}, {@code redis}, {@code redis_cluster}, {@code http} or {@code etcd}
     * @param nodes the IDs of the nodes that the client has used
     * @param bytesPerSecond both directions together, and the keys that the node has scanned for Redis commands
     * @param refusalsPerSecond the requests and connections that got an error
     * @param sample a recent operation with the start of its key, prefix or pattern; empty if the client was idle
     */
    public record Client(
            String address,
            String user,
            String port,
            List<Integer> nodes,
            int connections,
            double requestsPerSecond,
            double bytesPerSecond,
            double refusalsPerSecond,
            String sample) {}

    static BusiestClients of(Map<Integer, NodeStatus> statuses, ClusterStatus cluster) {
        List<String> missing = new ArrayList<>();
        for (ClusterStatus.Node node : cluster.nodes()) {
            NodeStatus status = statuses.get(node.id().orElse(-1));
            if (status == null) {
                missing.add((node.id().isPresent() ? "node " + node.id().getAsInt() : node.address()) + ": "
                        + node.error());
            }
        }
        if (statuses.isEmpty()) {
            throw new NotDoneException("not done: no node reported its clients: " + String.join("; ", missing));
        }
        List<Client> clients = CallerLoads.merge(statuses.values()).stream()
                .map(load -> new Client(
                        load.getAddress(),
                        load.getUser(),
                        load.getPort(),
                        load.getNodeIdsList(),
                        load.getConnections(),
                        load.getRequestsPerSecond(),
                        load.getBytesPerSecond(),
                        load.getRefusalsPerSecond(),
                        load.getSample()))
                .toList();
        return new BusiestClients(clients, List.copyOf(missing));
    }
}
