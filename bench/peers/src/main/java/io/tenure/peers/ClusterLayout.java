package io.tenure.peers;

import java.nio.file.Path;
import java.util.List;

/**
 * The directories and ports of a three-node cluster.
 *
 * @param ports free ports on the loopback address
 */
public record ClusterLayout(Path directory, List<Integer> ports) {
    /** Node IDs start at 0. */
    public static final int NODES = 3;

    public static final String HOST = "127.0.0.1";

    private static final int PORTS_PER_NODE = 8;

    public ClusterLayout {
        ports = List.copyOf(ports);
        if (ports.size() < NODES * PORTS_PER_NODE) {
            throw new IllegalArgumentException("at least " + NODES * PORTS_PER_NODE + " ports are needed");
        }
    }

    /** Returns one of a node's eight ports, which are numbered from 0. */
    public int port(int node, int which) {
        return ports.get(node * PORTS_PER_NODE + which);
    }

    /** Returns one of a node's ports as {@code host:port}. */
    public String address(int node, int which) {
        return HOST + ":" + port(node, which);
    }

    public Path nodeDirectory(int node) {
        return directory.resolve("node" + node);
    }
}
