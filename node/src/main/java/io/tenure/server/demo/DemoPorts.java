package io.tenure.server.demo;

import io.tenure.protocol.HostPort;
import java.io.IOException;
import java.net.ServerSocket;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The addresses of the demo's nodes. They are the same as those of {@code deploy/local/up.sh}.
 *
 * @param hasUsualEtcdPort whether node 0 has the port to which etcd's clients connect by default
 */
record DemoPorts(int base, boolean hasEtcd, boolean hasUsualEtcdPort) {
    static final int NODES = 3;
    static final int BASE_DEFAULT = 7_000;
    static final int BASE_MIN = 1_024;
    static final int BASE_MAX = 65_000;
    static final String HOST = "127.0.0.1";
    private static final int USUAL_ETCD_PORT = 2379;

    /** What a port is for, and its distance from the base port on node 0. */
    enum Use {
        PEER("peer", 100),
        CLIENT("client", 200),
        REDIS("Redis", 260),
        REDIS_CLUSTER("Redis Cluster", 270),
        HTTP("HTTP", 280),
        ETCD("etcd", 290);

        private final String label;
        private final int offset;

        Use(String label, int offset) {
            this.label = label;
            this.offset = offset;
        }
    }

    /** A demo with another base port would take the usual port from the default demo, so it must ask for it. */
    static DemoPorts choose(int base, boolean hasEtcd, boolean asksForUsualEtcdPort) {
        boolean wantsUsualPort = hasEtcd && (base == BASE_DEFAULT || asksForUsualEtcdPort);
        return new DemoPorts(
                base, hasEtcd, wantsUsualPort && whyNotFree(USUAL_ETCD_PORT).isEmpty());
    }

    int port(Use use, int node) {
        return use == Use.ETCD && node == 0 && hasUsualEtcdPort ? USUAL_ETCD_PORT : base + use.offset + node;
    }

    String address(Use use, int node) {
        return HOST + ":" + port(use, node);
    }

    /** Returns the addresses of all nodes in the form that {@code kv --cluster} and {@code etcdctl} accept. */
    String addresses(Use use) {
        return IntStream.range(0, NODES).mapToObj(node -> address(use, node)).collect(Collectors.joining(","));
    }

    void checkFree() throws DemoException {
        for (int node = 0; node < NODES; node++) {
            for (Use use : Use.values()) {
                Optional<IOException> problem =
                        use == Use.ETCD && !hasEtcd ? Optional.empty() : whyNotFree(port(use, node));
                if (problem.isPresent()) {
                    throw new DemoException(
                            "cannot listen on " + address(use, node) + ", the " + use.label + " port of node " + node
                                    + ": " + problem.get().getMessage()
                                    + ". Stop the program that uses the port, or choose other"
                                    + " ports, for example with --base-port "
                                    + (base + 1_000 > BASE_MAX ? BASE_DEFAULT : base + 1_000) + "."
                                    + (use == Use.ETCD ? " With --no-etcd, the demo does not need this port." : ""),
                            problem.get());
                }
            }
        }
    }

    private static Optional<IOException> whyNotFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new HostPort(HOST, port).resolve());
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(e);
        }
    }
}
