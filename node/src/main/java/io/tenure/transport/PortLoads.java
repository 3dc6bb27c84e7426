package io.tenure.transport;

import io.tenure.protocol.CallerLoads;
import io.tenure.protocol.ClientPort;
import io.tenure.protocol.FrameException;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.proto.ClientsReport;
import io.tenure.protocol.proto.NodeStatus;
import io.tenure.protocol.proto.StatusRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/** The loads of all ports of a process. Thread-safe. */
public final class PortLoads {
    private final Map<ClientPort, PortLoad> ports = new ConcurrentSkipListMap<>();

    private volatile String etcdAdvice = "etcd's clients need the setting etcd.port, but this node has no such port";

    public PortLoads() {}

    /** Records where the etcd port listens, or will once the node has caught up. */
    public void onEtcdPort(HostPort bind) {
        etcdAdvice = "etcd's clients need this node's etcd port, " + bind;
    }

    /** Those clients show no response in another protocol, so only the log can name the port that they need. */
    public String adviceForEtcdClients() {
        return etcdAdvice;
    }

    /** Returns the text for the log, with that advice if it may apply. */
    public String explain(FrameException refusal) {
        return refusal.getMessage() + (refusal.isHttp() ? "; " + etcdAdvice : "");
    }

    /** Begins to count for a port, in place of any earlier server of that port. */
    public PortLoad add(ClientPort port, int connectionsMax, Network network) {
        PortLoad load = new PortLoad(port, connectionsMax, network);
        ports.put(port, load);
        return load;
    }

    public List<PortLoad> all() {
        return List.copyOf(ports.values());
    }

    /** Adds the numbers of connections to a status, and the busiest callers if the request asks for them. */
    public void addTo(StatusRequest request, NodeStatus.Builder status) {
        for (PortLoad load : ports.values()) {
            status.addNumbersBuilder().setName(load.port().connectionsName()).setValue(load.connections());
            status.addNumbersBuilder().setName(load.port().connectionsMaxName()).setValue(load.connectionsMax());
            if (request.getClients()) {
                ClientsReport.Builder report = status.getClientsBuilder();
                // A caller may be among the busiest only when all nodes are added up.
                load.busiest(2 * CallerLoads.SHOWN_MAX)
                        .forEach(caller -> report.addCallers(caller.addNodeIds(status.getNodeId())));
            }
        }
    }
}
