package io.tenure.bench.fault.failover;

import io.tenure.bench.harness.load.Median;
import io.tenure.bench.harness.load.ReportPage;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;

/** A table with a row for each figure of each scenario: its median, and all its values in ascending order. */
final class FailoverReport {
    private final List<List<String>> rows = new ArrayList<>();

    void add(FailoverScenario scenario, List<FailoverRound> rounds) {
        boolean endsWithAll = scenario == FailoverScenario.HEAL || scenario == FailoverScenario.ROLLING;
        String done = endsWithAll ? "all caught up after, ms" : "new leader after, ms";
        addRow(scenario, "longest gap in writes, ms", rounds, FailoverRound::writeGapMillis);
        addRow(scenario, "longest gap in reads, ms", rounds, FailoverRound::readGapMillis);
        addRow(scenario, done, rounds, FailoverRound::doneMillis);
        addRow(scenario, "failed operations", rounds, FailoverRound::failures);
    }

    private void addRow(
            FailoverScenario scenario,
            String title,
            List<FailoverRound> rounds,
            ToDoubleFunction<FailoverRound> figure) {
        double[] sorted = rounds.stream().mapToDouble(figure).sorted().toArray();
        String all = DoubleStream.of(sorted).mapToObj(FailoverReport::text).collect(Collectors.joining(" "));
        rows.add(List.of(name(scenario), title, text(Median.of(sorted).orElseThrow()), all));
    }

    String toTable() {
        ReportPage page = new ReportPage();
        page.table(List.of("scenario", "figure", "median", "all"), rows);
        return page.markdown();
    }

    static String name(FailoverScenario scenario) {
        return scenario.name().toLowerCase(Locale.ROOT);
    }

    private static String text(double value) {
        return String.format(Locale.ROOT, value >= 10 || value == Math.rint(value) ? "%.0f" : "%.1f", value);
    }
}
