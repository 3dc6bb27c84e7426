package io.tenure.bench.measure.geo;

import java.util.List;

/**
 * The results of the load client on one host.
 *
 * @param roundTrips the milliseconds to the node in each of {@code regions}
 * @param leader the leader's region, or empty if the leader changed
 * @param host a short description of the host
 */
record ClientResults(
        String region,
        List<String> regions,
        List<Double> roundTrips,
        String leader,
        String host,
        List<RegionFigures> figures,
        List<String> troubles) {
    ClientResults {
        regions = List.copyOf(regions);
        roundTrips = List.copyOf(roundTrips);
        figures = List.copyOf(figures);
        troubles = List.copyOf(troubles);
    }
}
