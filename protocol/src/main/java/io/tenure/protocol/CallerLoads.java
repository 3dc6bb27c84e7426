package io.tenure.protocol;

import io.tenure.protocol.proto.CallerLoad;
import io.tenure.protocol.proto.NodeStatus;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Ranks callers by their load, so that the nodes, {@code kv clients} and the console agree. */
public final class CallerLoads {
    /** How many callers a list shows. */
    public static final int SHOWN_MAX = 20;

    private CallerLoads() {}

    /** A connection weighs as much as a request, a refusal or a KiB in each second. */
    public static double weight(int connections, double requests, double bytes, double refusals) {
        return connections + requests + bytes / 1024 + refusals;
    }

    private static double weight(CallerLoad load) {
        return weight(
                load.getConnections(),
                load.getRequestsPerSecond(),
                load.getBytesPerSecond(),
                load.getRefusalsPerSecond());
    }

    /** Adds up each caller's load on these nodes, and returns the busiest first. */
    public static List<CallerLoad> merge(Collection<NodeStatus> nodes) {
        Map<List<String>, CallerLoad> sums = new LinkedHashMap<>();
        nodes.stream()
                .flatMap(node -> node.getClients().getCallersList().stream())
                .forEach(load ->
                        sums.merge(List.of(load.getAddress(), load.getUser(), load.getPort()), load, CallerLoads::sum));
        return sums.values().stream()
                .sorted(Comparator.comparingDouble(load -> -weight(load)))
                .limit(SHOWN_MAX)
                .map(CallerLoads::rounded)
                .toList();
    }

    private static CallerLoad rounded(CallerLoad load) {
        return load.toBuilder()
                .setRequestsPerSecond(Math.rint(10 * load.getRequestsPerSecond()) / 10)
                .setBytesPerSecond(Math.rint(load.getBytesPerSecond()))
                .setRefusalsPerSecond(Math.rint(10 * load.getRefusalsPerSecond()) / 10)
                .build();
    }

    private static CallerLoad sum(CallerLoad one, CallerLoad other) {
        return one.toBuilder()
                .setConnections(one.getConnections() + other.getConnections())
                .setRequestsPerSecond(one.getRequestsPerSecond() + other.getRequestsPerSecond())
                .setBytesPerSecond(one.getBytesPerSecond() + other.getBytesPerSecond())
                .setRefusalsPerSecond(one.getRefusalsPerSecond() + other.getRefusalsPerSecond())
                .setSample((one.getRequestsPerSecond() >= other.getRequestsPerSecond() ? one : other).getSample())
                .addAllNodeIds(other.getNodeIdsList())
                .build();
    }
}
