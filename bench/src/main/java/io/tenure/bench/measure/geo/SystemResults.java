package io.tenure.bench.measure.geo;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The results of one system.
 *
 * @param leader the leader's region during the loads
 * @param troubles one sentence for each problem during the run
 * @param holders the regions whose nodes held read leases
 */
record SystemResults(
        SystemNote note,
        String leader,
        List<RegionFigures> figures,
        List<FaultTimeline> timelines,
        List<String> troubles,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> holders,
        FastWrites fastWrites) {
    SystemResults {
        fastWrites = fastWrites == null ? FastWrites.OFF : fastWrites;
        holders = holders == null ? List.of() : List.copyOf(holders);
        figures = List.copyOf(figures);
        timelines = List.copyOf(timelines);
        troubles = List.copyOf(troubles);
    }

    Optional<RegionFigures> figures(String region, GeoLoadSpec spec) {
        return figures.stream()
                .filter(each -> each.region().equals(region) && each.line().equals(spec.name()))
                .findFirst();
    }

    /** Whether the loads of {@link FastWrites} have used the etcd port. Only the SDK's runs read the hot key. */
    boolean hasFastWritesThroughEtcdPort() {
        return fastWrites.inUse() && figures(leader, FastWrites.HOT_GET).isEmpty();
    }

    /** Groups the rounds by fault, in the order in which the faults first ran. */
    Map<String, List<FaultTimeline>> byFault() {
        return timelines.stream()
                .collect(Collectors.groupingBy(FaultTimeline::fault, LinkedHashMap::new, Collectors.toList()));
    }
}
