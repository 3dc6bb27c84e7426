package io.tenure.bench.measure.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TlsCostTest {
    @ParameterizedTest
    @CsvSource({
        "set1024, RATE, 80, 0",
        "set1024, RATE, 79, 1",
        "get64, RATE, 120, 0",
        "get64, RATE, 79, 1",
        "set1, RATE, 70, 0",
        "set1, P50, 70, 0",
        "set1, P50, 115, 0",
        "set1, P50, 116, 1"
    })
    void tlsOverheadIsComparedWithItsGoalByMedians(String row, Quantity quantity, double withTls, int missed) {
        Report report = new Report(List.of("TLS", "plaintext"));
        for (double value : new double[] {1, withTls, 1_000}) {
            report.figures(row, "TLS").add(row, quantity, value);
            report.figures(row, "plaintext").add(row, quantity, 100);
        }

        assertThat(TlsCost.problems(report)).hasSize(missed);
    }
}
