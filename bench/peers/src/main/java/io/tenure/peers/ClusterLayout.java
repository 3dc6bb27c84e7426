package io.tenure.peers;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * What the three nodes and their client agree on.
 *
 * @param buffers the directory for the buffers of the media drivers, which should be in shared memory
 * @param ports five free ports for each node: for ingress, consensus, the log, catch-up and the archive
 */
record ClusterLayout(Path buffers, List<String> ports) {
    static final String ANY_PORT = "aeron:udp?endpoint=127.0.0.1:0";

    private static final int NODES = 3;
    private static final int PORTS_PER_NODE = 5;

    /** With its default of 128 KiB, Aeron is much slower with large values. */
    private static final int SOCKET_BUFFER_BYTES = 2 << 20;

    /** Takes the ports as a comma-separated list. */
    ClusterLayout(String buffers, String ports) {
        this(Path.of(buffers), List.of(ports.split(",")));
    }

    private String address(int node, int which) {
        return "127.0.0.1:" + ports.get(node * PORTS_PER_NODE + which);
    }

    String archiveAddress(int node) {
        return address(node, PORTS_PER_NODE - 1);
    }

    String members() {
        return IntStream.range(0, NODES)
                .mapToObj(node -> IntStream.range(0, PORTS_PER_NODE)
                        .mapToObj(which -> address(node, which))
                        .collect(Collectors.joining(",", node + ",", "|")))
                .collect(Collectors.joining());
    }

    String ingressEndpoints() {
        return IntStream.range(0, NODES)
                .mapToObj(node -> node + "=" + address(node, 0))
                .collect(Collectors.joining(","));
    }

    /** Returns the settings of a node's or the client's media driver. */
    MediaDriver.Context driver(String owner) {
        return new MediaDriver.Context()
                .aeronDirectoryName(buffers.resolve(owner).toString())
                .threadingMode(ThreadingMode.SHARED)
                .socketRcvbufLength(SOCKET_BUFFER_BYTES)
                .socketSndbufLength(SOCKET_BUFFER_BYTES)
                .initialWindowLength(SOCKET_BUFFER_BYTES);
    }
}
