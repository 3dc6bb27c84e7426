package io.tenure.bench.measure.builds;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.measure.builds.FigureResult.Round;
import io.tenure.bench.measure.builds.FigureResult.Verdict;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("measuring")
final class WriteCostTest {
    @Test
    void theTotalCountsBothFollowersAndALowerCostIsBetter() {
        WriteCost current = new WriteCost(31, 22, 13, 3004, 2005).perWriteSince(new WriteCost(1, 2, 3, 4, 5), 10);
        List<FigureResult> lines = WriteCost.compare(List.of(new WriteCost(6, 5, 4, 600, 400)), List.of(current));
        assertThat(lines)
                .flatExtracting(FigureResult::rounds)
                .containsExactly(
                        new Round(20, 8),
                        new Round(6, 3),
                        new Round(5, 2),
                        new Round(4, 1),
                        new Round(600, 300),
                        new Round(400, 200));
        assertThat(lines).extracting(FigureResult::verdict).containsOnly(Verdict.BETTER);
    }
}
