package io.tenure.bench.fault.clients;

import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.protocol.NamedNumbers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Adds up the TLS handshakes and the CPU time of the nodes, whose own counts start again with each process. */
final class NodeCosts {
    private final ProcessCluster cluster;
    private final Map<Long, Long> handshakesByPid = new HashMap<>();
    private final Map<Long, Duration> cpuByPid = new HashMap<>();

    NodeCosts(ProcessCluster cluster) {
        this.cluster = cluster;
    }

    /** Asks the running nodes, and returns the TLS connections of each. Call it also before a node stops. */
    List<Long> sample() throws InterruptedException {
        List<Long> connections = new ArrayList<>();
        for (int id : cluster.ids()) {
            if (cluster.isRunning(id) && !cluster.process(id).isPaused()) {
                Map<String, Long> numbers = NamedNumbers.of(Await.await(
                        Await.TIMEOUT, () -> cluster.report(id).orElse(null), () -> "the status of node " + id));
                handshakesByPid.put(cluster.pid(id), numbers.getOrDefault(NamedNumbers.TLS_HANDSHAKES, 0L));
                connections.add(numbers.getOrDefault(NamedNumbers.TLS_CONNECTIONS, 0L));
                cpuByPid.put(cluster.pid(id), cluster.cpuTime(id));
            }
        }
        return connections;
    }

    long handshakes() {
        return handshakesByPid.values().stream().mapToLong(Long::longValue).sum();
    }

    Duration cpuTime() {
        return cpuByPid.values().stream().reduce(Duration.ZERO, Duration::plus);
    }
}
