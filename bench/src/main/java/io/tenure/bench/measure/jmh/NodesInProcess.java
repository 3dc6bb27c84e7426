package io.tenure.bench.measure.jmh;

import io.tenure.config.Settings;
import io.tenure.server.TenureNode;
import io.tenure.storage.format.DirectoryIdentity;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Whole nodes in this JVM, on free ports of the loopback address, with the default settings and timing. */
final class NodesInProcess implements AutoCloseable {
    private static final String CLUSTER = "benchmark";

    private final List<Settings> settings = new ArrayList<>();
    private final List<TenureNode> running = new ArrayList<>();
    private final List<Integer> ports;

    /**
     * Chooses ports without starting the nodes.
     *
     * @param directory the parent of the nodes' data directories
     * @param threading the nodes' {@code threading} setting
     */
    NodesInProcess(int count, Path directory, String threading) throws IOException {
        ports = FreePorts.find(2 * count);
        String members = IntStream.range(0, count)
                .mapToObj(id -> "  - {id: " + id + ", peer: \"127.0.0.1:" + ports.get(id) + "\", client: \""
                        + clientAddress(id) + "\"}\n")
                .collect(Collectors.joining());
        for (int id = 0; id < count; id++) {
            String text = "nodeId: " + id + "\nclusterId: " + CLUSTER + "\nmembers:\n" + members + "dataDir: '"
                    + directory.toString().replace("'", "''") + "'\nthreading: " + threading + "\n";
            settings.add(Settings.parse("node" + id + ".yaml", text));
        }
    }

    /** Returns the identity that a node's journal records. */
    static DirectoryIdentity identity(int id) {
        return new DirectoryIdentity(CLUSTER, id);
    }

    /** Returns a node's data directory. */
    static Path nodeDirectory(Path directory, int id) {
        return directory.resolve("logs_node_" + id);
    }

    /** Starts all nodes, and returns once they have recovered their data and are listening. */
    void start() {
        settings.forEach(each -> running.add(TenureNode.start(each)));
    }

    String clientAddresses() {
        return IntStream.range(0, settings.size()).mapToObj(this::clientAddress).collect(Collectors.joining(","));
    }

    private String clientAddress(int id) {
        return "127.0.0.1:" + ports.get(ports.size() / 2 + id);
    }

    /** Stops the running nodes. They can be started again. */
    @Override
    public void close() {
        running.forEach(TenureNode::close);
        running.clear();
    }
}
