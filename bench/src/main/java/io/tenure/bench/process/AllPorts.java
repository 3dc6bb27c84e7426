package io.tenure.bench.process;

import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.util.List;

/** Gives each node of a cluster free ports for Redis clients and for HTTP. */
public final class AllPorts implements NodeEnvironment {
    private final List<Integer> ports;

    public AllPorts(int nodes) throws IOException {
        ports = FreePorts.find(2 * nodes);
    }

    public int redis(int id) {
        return ports.get(2 * id);
    }

    public int http(int id) {
        return ports.get(2 * id + 1);
    }

    @Override
    public List<String> settings(int id) {
        return List.of("redis: {port: " + redis(id) + "}", "http: {port: " + http(id) + "}");
    }
}
