package io.tenure.bench.measure.builds;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.measure.builds.FigureResult.Round;
import io.tenure.bench.measure.builds.FigureResult.Verdict;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("measuring")
final class FigureResultTest {
    @ParameterizedTest
    @CsvSource({
        "WRITES, 94, WORSE",
        "WRITES, 95, EQUAL",
        "WRITES, 105, EQUAL",
        "WRITES, 106, BETTER",
        "READS, 94, WORSE",
        "LATENCY, 94, BETTER",
        "LATENCY, 105, EQUAL",
        "LATENCY, 106, WORSE",
        "FAILOVER, 106, WORSE"
    })
    void onlyADifferenceAboveFivePercentCountsAsBetterOrWorse(Figure figure, double current, Verdict expected) {
        assertThat(new FigureResult(figure, List.of(new Round(100, current))).verdict())
                .isEqualTo(expected);
    }

    @Test
    void aMachineThatSlowsDownInTheMiddleOfARoundDoesNotDecideTheVerdict() {
        List<Round> rounds = List.of(new Round(200, 200), new Round(200, 100), new Round(100, 100));
        assertThat(new FigureResult(Figure.WRITES, rounds).verdict()).isEqualTo(Verdict.EQUAL);
    }

    @Test
    void aLineShowsMediansWithQuartiles() {
        List<Round> odd = List.of(
                new Round(5_000, 1_000),
                new Round(1_000, 900),
                new Round(3_000, 2_400),
                new Round(2_000, 4_000),
                new Round(4_000, 2_800));
        assertThat(cells(odd))
                .containsExactly(
                        "SET/s, 1,024 in flight",
                        "3,000 (2,000 to 4,000)",
                        "2,400 (1,000 to 2,800)",
                        "0.80 (0.70 to 0.90)",
                        "worse");
        assertThat(cells(odd.subList(0, 4))).contains("2,500 (1,500 to 4,000)");
    }

    private static String[] cells(List<Round> rounds) {
        return new FigureResult(Figure.WRITES, rounds).toLine().split(" {2,}", -1);
    }
}
