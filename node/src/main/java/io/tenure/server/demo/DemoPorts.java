package io.tenure.server.demo;

import io.tenure.protocol.HostPort;
import java.io.IOException;
import java.net.ServerSocket;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The addresses of the demo's nodes. They are the same as those of {@code deploy/local/up.sh}. */
record DemoPorts(int base) {
    static final int NODES = 3;
    static final int BASE_DEFAULT = 7_000;
    static final int BASE_MIN = 1_024;
    static final int BASE_MAX = 65_000;
    static final String HOST = "127.0.0.1";

    /** What a port is for, and its distance from the base port on node 0. */
    enum Use {
        PEER("peer", 100),
        CLIENT("client", 200),
        REDIS("Redis", 260),
        REDIS_CLUSTER("Redis Cluster", 270),
        HTTP("HTTP", 280);

        private final String label;
        private final int offset;

        Use(String label, int offset) {
            this.label = label;
            this.offset = offset;
        }
    }

    int port(Use use, int node) {
        return base + use.offset + node;
    }

    String address(Use use, int node) {
        return HOST + ":" + port(use, node);
    }

    /** Returns the client addresses in the form that {@code kv --cluster} accepts. */
    String cluster() {
        return IntStream.range(0, NODES)
                .mapToObj(node -> address(Use.CLIENT, node))
                .collect(Collectors.joining(","));
    }

    void checkFree() throws DemoException {
        for (int node = 0; node < NODES; node++) {
            for (Use use : Use.values()) {
                try (ServerSocket socket = new ServerSocket()) {
                    socket.bind(new HostPort(HOST, port(use, node)).resolve());
                } catch (IOException e) {
                    throw new DemoException(
                            "cannot listen on " + address(use, node) + ", the " + use.label + " port of node " + node
                                    + ": " + e.getMessage() + ". Stop the program that uses the port, or choose other"
                                    + " ports, for example with --base-port "
                                    + (base + 1_000 > BASE_MAX ? BASE_DEFAULT : base + 1_000) + ".",
                            e);
                }
            }
        }
    }
}
