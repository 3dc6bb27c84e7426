package io.tenure.bench.harness.process;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Customizes the network, disk, settings and version of each node of a {@link ProcessCluster}. */
public interface NodeEnvironment {
    /** Nodes connect to each other directly, and share one parent directory. */
    NodeEnvironment PLAIN = new NodeEnvironment() {};

    /** The address at which all nodes listen. */
    String LISTENING_HOST = "127.0.0.1";

    /** The host that nodes advertise with {@link #hidesClientPorts}. */
    String HIDDEN_HOST = "127.0.0.2";

    /**
     * Returns the loopback port at which node {@code from} reaches node {@code to}.
     *
     * @param peerPort the port on which {@code to} listens for its peers
     * @throws IOException if no port is free
     */
    default int peerPort(int from, int to, int peerPort) throws IOException {
        return peerPort;
    }

    /**
     * Whether the founders advertise client addresses at which nothing listens. Otherwise a client bypasses a relay
     * that is cut, directly or through a tunnel. Such nodes cannot forward Redis or HTTP requests.
     */
    default boolean hidesClientPorts() {
        return false;
    }

    /** The host in the founders' advertised client addresses. */
    default String advertisedHost() {
        return hidesClientPorts() ? HIDDEN_HOST : LISTENING_HOST;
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
