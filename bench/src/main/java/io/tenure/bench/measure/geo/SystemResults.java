package io.tenure.bench.measure.geo;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Optional;

/**
 * What was measured of a system.
 *
 * @param leader region of the node that led while lines were measured
 * @param troubles what did not go as it should, a sentence each
 * @param holders the regions whose nodes had their read lease switched on
 */
record SystemResults(
        SystemNote note,
        String leader,
        List<RegionFigures> figures,
        List<Timeline> timelines,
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

    Optional<RegionFigures> figures(String region, Line line) {
        return figures.stream()
                .filter(each -> each.region().equals(region) && each.line().equals(line.name()))
                .findFirst();
    }
}
