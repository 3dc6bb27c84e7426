package io.tenure.bench.fault.chaos;

import io.tenure.bench.harness.relay.RelayNet;
import io.tenure.bench.measure.geo.network.Matrix;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;

/** Places nodes and clients in regions, and delays the traffic between them. Thread-safe. */
final class Geography {
    private final Matrix matrix;
    private final RelayNet net;
    private final Map<Integer, String> regionsByNode = new HashMap<>();
    private final Map<Route, Integer> clientRelayPorts = new HashMap<>();

    private record Route(String region, int node) {}

    Geography(Matrix matrix, RelayNet net) {
        this.matrix = matrix;
        this.net = net;
    }

    /** Assigns regions to node or client numbers round-robin. */
    String region(int number) {
        return matrix.regions().get(number % matrix.regions().size());
    }

    synchronized String regionOfNode(int id) {
        return regionsByNode.get(id);
    }

    synchronized void place(int id, String region) {
        regionsByNode.forEach((other, itsRegion) -> link(id, region, ChaosEnvironment.place(other), itsRegion));
        matrix.regions().forEach(ofClients -> link(id, region, clients(ofClients), ofClients));
        regionsByNode.put(id, region);
    }

    private void link(int id, String region, String otherPlace, String otherRegion) {
        net.setUsual(ChaosEnvironment.place(id), otherPlace, matrix.route(region, otherRegion));
        net.setUsual(otherPlace, ChaosEnvironment.place(id), matrix.route(otherRegion, region));
    }

    /** The address at which the clients of a region reach a node. */
    synchronized String address(String region, int id, int clientPort) {
        return "127.0.0.1:"
                + clientRelayPorts.computeIfAbsent(new Route(region, id), route -> {
                    try {
                        return net.open(clients(region), ChaosEnvironment.place(id), clientPort);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
    }

    /**
     * Returns the client address for the member list. It has the delay of the farthest region, so clients cannot use it
     * to bypass their own delay.
     */
    String advertisedAddress(int id, int clientPort) {
        String farthest = Collections.max(
                matrix.regions(),
                Comparator.comparingDouble(region -> matrix.roundTripMillis(region, regionOfNode(id))));
        return address(farthest, id, clientPort);
    }

    private static String clients(String region) {
        return region + " clients";
    }
}
