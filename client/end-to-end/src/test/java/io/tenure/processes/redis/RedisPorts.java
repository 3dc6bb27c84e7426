package io.tenure.processes.redis;

import io.tenure.bench.harness.process.NodeEnvironment;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.util.List;
import java.util.function.IntFunction;

/** Gives each node a free Redis port, which forwards commands to the leader. */
final class RedisPorts implements NodeEnvironment {
    private final List<Integer> ports;
    private final IntFunction<List<String>> more;

    RedisPorts(int nodes) throws IOException {
        this(nodes, id -> List.of());
    }

    /**
     * Finds the ports.
     *
     * @param more further settings of a node's section {@code redis}, each as {@code name: value}
     */
    RedisPorts(int nodes, IntFunction<List<String>> more) throws IOException {
        ports = FreePorts.find(nodes);
        this.more = more;
    }

    int of(int id) {
        return ports.get(id);
    }

    @Override
    public List<String> settings(int id) {
        StringBuilder section = new StringBuilder("redis: {port: " + of(id));
        more.apply(id).forEach(setting -> section.append(", ").append(setting));
        return List.of(section + "}");
    }
}
