package io.tenure.bench.measure.geo.network;

import io.tenure.replica.placement.Distances;
import io.tenure.replica.placement.Layout;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToDoubleBiFunction;

/**
 * The round-trip times between regions.
 *
 * @param millis a square table whose rows and columns are in the order of {@code regions}
 */
public record RttTable(List<String> regions, List<List<Double>> millis) {
    public RttTable {
        regions = List.copyOf(regions);
        millis = millis.stream().map(List::copyOf).toList();
    }

    public static RttTable of(List<String> regions, ToDoubleBiFunction<String, String> millis) {
        return new RttTable(
                regions,
                regions.stream()
                        .map(from -> regions.stream()
                                .map(to -> millis.applyAsDouble(from, to))
                                .toList())
                        .toList());
    }

    public double between(String from, String to) {
        return millis.get(regions.indexOf(from)).get(regions.indexOf(to));
    }

    /**
     * Returns the round-trip time from a leader to its nearest majority.
     *
     * @param nodes regions that have a node, the leader's included
     */
    public double toMajority(String leader, List<String> nodes) {
        List<String> others = new ArrayList<>(nodes);
        others.remove(leader);
        List<Double> distances =
                others.stream().map(other -> between(leader, other)).sorted().toList();
        int needed = nodes.size() / 2;
        return needed == 0 ? 0 : distances.get(needed - 1);
    }

    /** Returns the network time of a write with a voter in each region, as {@code kv placement} forecasts it. */
    public double writeMillis(String client, String leader, List<String> holders, boolean earlyCommit) {
        List<Integer> ids = regions.stream().map(regions::indexOf).toList();
        SortedMap<Integer, SortedMap<Integer, Long>> nanos = new TreeMap<>();
        for (int from : ids) {
            nanos.put(from, new TreeMap<>());
            ids.forEach(to ->
                    nanos.get(from).put(to, Math.round(millis.get(from).get(to) * 1e6)));
        }
        Layout layout = new Layout(
                new Distances(nanos),
                ids,
                regions.indexOf(leader),
                holders.stream().map(regions::indexOf).toList(),
                earlyCommit);
        return layout.writeNanos(regions.indexOf(client)) / 1e6 + (client.equals(leader) ? between(client, leader) : 0);
    }

    /** Returns the largest deviation from the given round-trip times. */
    public double largestDifference(RttTable wanted) {
        double largest = 0;
        for (String from : regions) {
            for (String to : regions) {
                largest = Math.max(largest, Math.abs(between(from, to) - wanted.between(from, to)));
            }
        }
        return largest;
    }

    /** Returns the leader region that minimizes the mean write latency over all regions. */
    public String bestLeader() {
        String best = regions.get(0);
        for (String region : regions) {
            if (meanWriteMillis(region) < meanWriteMillis(best)) {
                best = region;
            }
        }
        return best;
    }

    private double meanWriteMillis(String leader) {
        return regions.stream()
                .mapToDouble(client -> LowerBound.TO_LEADER_AND_MAJORITY.millis(this, client, leader))
                .average()
                .orElseThrow();
    }
}
