package io.tenure.bench.measure.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.load.ReportPage;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("measuring")
final class CurveTest {
    private final ReportPage page = new ReportPage();

    @Test
    void anOverloadShowsTheLostThroughputAndTheElectionsOfAllRounds() {
        LoadCurve curve =
                new LoadCurve(new ComparisonPlan(3, 20, 5, 10, 30, 1, 1, List.of(), List.of(), false, Path.of("x")));
        curve.describe(page, Map.of("Tenure", List.of(overload(500, 1), overload(900, 0), overload(600, 1))));
        assertThat(page.markdown())
                .contains("| 2,000 (2,000 to 2,000) | 600 (500 to 900) |", "| 21 | 2 |", "it keeps 60% of its best");
    }

    @Test
    void theBestThroughputIsAtLeastTheLimit() {
        LoadCurve curve =
                new LoadCurve(new ComparisonPlan(1, 20, 5, 10, 30, 1, 1, List.of(), List.of(), false, Path.of("x")));

        curve.describe(page, Map.of("Tenure", List.of(List.of(new LoadCurve.Point(2_000, 700, 50, 90, 0, 0L)))));

        assertThat(page.markdown()).contains("Its limit is 1,000 SET/s.", "it keeps 70% of its best");
    }

    @Test
    void theWarmRateIgnoresTheSlowStart() {
        List<Double> rates = IntStream.range(0, 24)
                .mapToObj(step -> step < 14 ? 400.0 : 800.0)
                .toList();
        new WarmupCurve().describe(page, Map.of("Tenure", List.of(rates)));
        assertThat(page.markdown()).contains("| Tenure | 800 | 70 |");
    }

    private static List<LoadCurve.Point> overload(double served, long elections) {
        return List.of(
                new LoadCurve.Point(1_000, 1_000, 1, 2, 0, 0L),
                new LoadCurve.Point(2_000, served, 50, 90, 7, elections));
    }
}
