package io.tenure.bench.measure.builds;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.measure.builds.FigureResult.Round;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("measuring")
final class TlsCostTest {
    @ParameterizedTest
    @CsvSource({
        "WRITES, 80, 0",
        "WRITES, 79, 1",
        "READS, 120, 0",
        "READS, 79, 1",
        "LATENCY, 70, 0",
        "LATENCY, 115, 0",
        "LATENCY, 116, 1"
    })
    void tlsOverheadIsComparedWithItsGoalByMedians(Figure figure, double withTls, int missed) {
        List<Round> rounds = List.of(new Round(100, 1), new Round(100, withTls), new Round(100, 1_000));

        assertThat(TlsCost.evaluate(figure, rounds, line -> {})).hasSize(missed);
    }
}
