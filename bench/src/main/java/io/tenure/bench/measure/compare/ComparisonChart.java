package io.tenure.bench.measure.compare;

import java.awt.Color;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import org.knowm.xchart.BitmapEncoder;
import org.knowm.xchart.CategoryChart;
import org.knowm.xchart.CategoryChartBuilder;

/** Draws a bar chart for each of the main rows of a comparison. */
final class ComparisonChart {
    private static final int WIDTH = 880;
    private static final int HEIGHT = 320;
    private static final int COLUMNS = 2;
    private static final List<String> LABELS = List.of(
            "W1024 SET/s",
            "W64 SET/s",
            "W_JSON4K SET/s",
            "W_JSON100K SET/s",
            "W1 p50, us",
            "W64 p99, us",
            "M64 SET/s",
            "O2000 p99, us",
            "R64 GET/s",
            "R1 p50, us",
            "CPU s of the nodes per 100k SET (W1024)",
            "resident MiB per node (after W1024)");

    private ComparisonChart() {}

    /**
     * Draws into a PNG file.
     *
     * @return whether there was anything to draw
     * @throws IOException if the file can't be written, or this machine can't draw (no fonts, say)
     */
    static boolean write(Path file, ComparisonResults results) throws IOException {
        System.setProperty("java.awt.headless", "true");
        List<CategoryChart> charts = new ArrayList<>();
        try {
            for (Row row : Row.ALL) {
                if (LABELS.contains(row.label())) {
                    addIfMeasured(charts, row, results);
                }
            }
            if (charts.isEmpty()) {
                return false;
            }
            // The chart library requires a full grid.
            int columns = charts.size() % COLUMNS == 0 ? COLUMNS : 1;
            try (OutputStream out = Files.newOutputStream(file)) {
                int specs = charts.size() / columns;
                BitmapEncoder.saveBitmap(charts, specs, columns, out, BitmapEncoder.BitmapFormat.PNG);
            }
            return true;
        } catch (LinkageError | InternalError e) {
            throw new IOException("this JVM can't draw: " + e, e);
        }
    }

    private static void addIfMeasured(List<CategoryChart> charts, Row row, ComparisonResults results) {
        List<String> names = new ArrayList<>();
        List<Double> values = new ArrayList<>();
        for (SystemInfo system : results.systems()) {
            OptionalDouble value = row.of(results, system.name());
            if (value.isPresent() && (system.name().equals(Systems.TENURE) || Systems.isPeer(system.name()))) {
                names.add(system.title());
                values.add(value.getAsDouble());
            }
        }
        if (names.isEmpty()) {
            return;
        }
        CategoryChart chart = new CategoryChartBuilder()
                .width(WIDTH)
                .height(HEIGHT)
                .title(row.label() + (row.larger() ? " (more is better)" : " (less is better)"))
                .build();
        chart.getStyler().setLegendVisible(false);
        chart.getStyler().setLabelsVisible(true);
        // The label of a short bar overlaps the background, so use a fixed color that is readable on both.
        chart.getStyler().setLabelsFontColorAutomaticEnabled(false);
        chart.getStyler().setLabelsFontColor(Color.BLACK);
        chart.getStyler().setSeriesColors(new Color[] {new Color(0x9EC5FE)});
        chart.getStyler().setDecimalPattern(row.digits() > 0 ? "#,##0.00" : "#,##0");
        chart.getStyler().setAvailableSpaceFill(0.6);
        chart.addSeries("median", names, values);
        charts.add(chart);
    }
}
