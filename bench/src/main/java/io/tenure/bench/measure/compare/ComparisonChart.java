package io.tenure.bench.measure.compare;

import io.tenure.bench.harness.load.Charts;
import io.tenure.bench.harness.load.Rounded;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import org.knowm.xchart.CategoryChart;

/** Draws a bar chart for each of the main rows of a comparison. */
final class ComparisonChart {
    private static final int CHARTS_MAX = 10;

    /** The first of these that were measured are drawn. */
    private static final List<Row> ROWS = List.of(
            PublishedTables.rate(LoadSpec.W1024),
            PublishedTables.rate(LoadSpec.W64),
            PublishedTables.rate(LoadSpec.M256),
            PublishedTables.rate(LoadSpec.W_JSON4K),
            PublishedTables.rate(LoadSpec.W_JSON100K),
            PublishedTables.rate(LoadSpec.R64),
            new Row("The same GET/s, Tenure with quorum reads", LoadSpec.Q64, "ops_s", 0, true, Row.Baseline.NONE),
            PublishedTables.latency(LoadSpec.W1, "p50"),
            PublishedTables.latency(LoadSpec.W1, "p99"),
            PublishedTables.rate(LoadSpec.M64),
            PublishedTables.rate(LoadSpec.MR64),
            networkThread(LoadSpec.M64),
            networkThread(LoadSpec.MR64));

    private ComparisonChart() {}

    private static Row networkThread(LoadSpec spec) {
        String label = "CPU µs of the network thread per " + spec.operation();
        return new Row(label, spec, NodeMeter.NETWORK_MICROS, 0, false, Row.Baseline.NONE);
    }

    /**
     * Draws into a PNG file, and returns whether there was anything to draw. It throws as {@link Charts#write} does.
     */
    static boolean write(Path file, ComparisonResults results) throws IOException {
        List<CategoryChart> charts = ROWS.stream()
                .flatMap(row -> chart(row, results).stream())
                .limit(CHARTS_MAX)
                .toList();
        if (!charts.isEmpty()) {
            Charts.write(file, charts);
        }
        return !charts.isEmpty();
    }

    private static Optional<CategoryChart> chart(Row row, ComparisonResults results) {
        List<String> names = new ArrayList<>();
        List<Double> values = new ArrayList<>();
        for (SystemInfo system : results.systems()) {
            OptionalDouble value = row.of(results, system.name());
            if (value.isPresent() && !Systems.isBaseline(system.name())) {
                names.add(system.title());
                values.add(Rounded.number(value.getAsDouble() / PublishedTables.divisor(row))
                        .doubleValue());
            }
        }
        if (names.isEmpty()) {
            return Optional.empty();
        }
        CategoryChart chart = Charts.bars(row.label() + (row.larger() ? "" : " (less is better)"));
        chart.getStyler()
                .setOverlapped(true)
                .setAvailableSpaceFill(0.5)
                .setXAxisLabelRotation(names.size() > 4 ? 30 : 0)
                .setLegendVisible(false);
        List<String> labels =
                names.stream().map(name -> name.replace("Tenure, ", "with ")).toList();
        // A series has one colour, so each system is a series with a single bar.
        for (int i = 0; i < names.size(); i++) {
            List<Double> bar = new ArrayList<>(Collections.nCopies(names.size(), null));
            bar.set(i, values.get(i));
            Charts.addSystem(chart, names.get(i), labels, bar);
        }
        return Optional.of(chart);
    }
}
