package io.tenure.bench.measure.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ReportTest {
    private final Report report = new Report(List.of("new", "old"));

    private void add(String row, Quantity quantity, String system, double... turns) {
        for (double value : turns) {
            report.figures(row, system).add(row, quantity, value);
        }
    }

    @Test
    void ratiosAreTakenWithinEachTurn() {
        add("gap", Quantity.OTHER_COST, "new", 100, 400, 900);
        add("gap", Quantity.OTHER_COST, "old", 50, 800, 300);

        // The ratio of the medians would be 1.33.
        assertThat(report.markdown("Title", false, List.of()))
                .contains("| Figure | new | old | Ratio |")
                .contains("| gap | 400 (100 to 900) | 300 (50 to 800) | 2.00 (0.50 to 3.00) |");
    }

    @ParameterizedTest
    @CsvSource({"RATE, 95, 0", "RATE, 94, 1", "RATE, 150, 0", "CPU, 105, 0", "CPU, 106, 1", "CPU, 50, 0"})
    void onlyALossAboveTheLimitIsWorse(Quantity quantity, double value, int worse) {
        add("put", quantity, "new", 1, value, 1_000);
        add("put", quantity, "old", 100, 100, 100);

        assertThat(report.worse(_ -> true, quantity, 5)).hasSize(worse);
    }

    @Test
    void theRankingBeginsWithTheWorstCost() {
        add("cheap", Quantity.CPU, "new", 1_000);
        add("cheap", Quantity.CPU, "old", 4_000);
        add("dear", Quantity.OTHER_COST, "new", 3);
        add("dear", Quantity.OTHER_COST, "old", 2);
        add("alone", Quantity.CPU, "new", 7);

        assertThat(report.markdown("Title", true, List.of()))
                .contains(
                        "| dear | 3 | 2 | 1.50 |\n| cheap | 1,000 | 4,000 | 0.25 |\n\nThe median of 2 ratios is 0.88.");
    }
}
