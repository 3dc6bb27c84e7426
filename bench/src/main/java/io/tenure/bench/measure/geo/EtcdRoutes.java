package io.tenure.bench.measure.geo;

import io.tenure.bench.harness.load.EtcdTarget;
import io.tenure.bench.harness.load.Target;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.measure.geo.network.Wan;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Connects clients of etcd's API in each region to the nodes of etcd or Tenure. Not thread-safe. */
final class EtcdRoutes {
    static final String DESCRIPTION = "gRPC clients of etcd's API use the node in their region, and after a failure the"
            + " quickest node that knows a leader";

    private final Wan wan;
    private final List<Integer> ports;
    private final Map<String, List<String>> endpoints = new HashMap<>();

    /** {@code ports} begins with the client port of each region's node. */
    EtcdRoutes(Wan wan, List<Integer> ports) {
        this.wan = wan;
        this.ports = ports;
    }

    /** Returns a client that has completed a write. */
    Target connect(String region) throws IOException, InterruptedException {
        if (!endpoints.containsKey(region)) {
            List<String> regions = wan.matrix().regions();
            List<String> byDistance = new ArrayList<>(regions);
            byDistance.sort(Comparator.comparingDouble(other -> wan.matrix().roundTripMillis(region, other)));
            List<String> all = new ArrayList<>();
            for (String other : byDistance) {
                all.add("127.0.0.1:" + wan.openForClients(region, other, ports.get(regions.indexOf(other))));
            }
            endpoints.put(region, all);
        }
        Target target = EtcdTarget.to(endpoints.get(region));
        Await.until(
                () -> target.set("ready", "yes")
                        .handle((done, error) -> error == null)
                        .join(),
                () -> "a response to etcd's clients in " + region);
        return target;
    }
}
