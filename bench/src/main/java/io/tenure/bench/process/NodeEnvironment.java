package io.tenure.bench.process;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Customizes the network, disk, settings and version of each node of a {@link ProcessCluster}. */
public interface NodeEnvironment {
    /** Nodes connect to each other directly, and share one parent directory. */
    NodeEnvironment PLAIN = new NodeEnvironment() {};

    /**
     * Returns the loopback port at which node {@code from} reaches node {@code to}.
     *
     * @param peerPort the port on which {@code to} listens for its peers
     * @throws IOException if no port is free
     */
    default int peerPort(int from, int to, int peerPort) throws IOException {
        return peerPort;
    }

    /** Returns a node's {@code dataDir} setting, given the directory of the whole cluster. */
    default Path dataDir(int id, Path folder) {
        return folder;
    }

    /** Returns lines of YAML that only this node gets. */
    default List<String> settings(int id) {
        return List.of();
    }

    /** The plan whose jar and JVM options start one node. */
    default ClusterPlan planOf(int id, ClusterPlan plan) {
        return plan;
    }

    /** Returns the command that starts a node, given its usual command. */
    default List<String> command(int id, List<String> usual) {
        return usual;
    }
}
