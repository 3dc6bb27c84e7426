package io.tenure.bench.measure.geo;

import io.tenure.bench.measure.geo.network.Wan;
import java.util.Collections;
import java.util.Comparator;

/**
 * Cuts the link between the leader and one other region. The leader keeps its majority, so no election helps that
 * region.
 */
final class CutLink implements Fault {
    static final String NAME = "link";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public String description() {
        return "the link between the leader's region and the farthest one is cut; then it is repaired";
    }

    @Override
    public void inject(GeoSystem system, Wan wan, String leader) {
        Comparator<String> byDistance =
                Comparator.comparingDouble(region -> wan.matrix().roundTripMillis(leader, region));
        wan.cutBetween(
                leader,
                Collections.max(
                        wan.matrix().regions().stream()
                                .filter(region -> !region.equals(leader))
                                .toList(),
                        byDistance));
    }
}
