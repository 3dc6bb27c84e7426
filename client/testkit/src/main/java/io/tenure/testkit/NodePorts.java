package io.tenure.testkit;

import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.util.List;

/** The ports of one node. No other cluster of the kit gets them, even while the node is down. */
record NodePorts(int peer, int client, int redis, int redisCluster, int http, int etcd) {
    static NodePorts find() throws IOException {
        List<Integer> free = FreePorts.find(6);
        return new NodePorts(free.get(0), free.get(1), free.get(2), free.get(3), free.get(4), free.get(5));
    }

    static String address(int port) {
        return "127.0.0.1:" + port;
    }
}
