package io.tenure.bench.measure.load;

import io.tenure.bench.harness.load.Charts;
import io.tenure.bench.harness.load.Latencies;
import io.tenure.bench.harness.load.LoadReport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.HdrHistogram.Histogram;
import org.knowm.xchart.XYChart;

/** The picture of a load run: latency by percentile, and throughput and latency over time. */
public final class LoadChart {
    /** The latency axis ends at the 99.999th percentile. */
    private static final double NINES_MAX = 5;

    private static final double NINES_STEP = 0.05;

    private LoadChart() {}

    /**
     * Draws into a PNG file.
     *
     * @throws IOException if the file can't be written, or this machine can't draw (no fonts, say)
     */
    public static void write(Path file, LoadReport report, List<Latencies.Interval> intervals) throws IOException {
        List<XYChart> charts = new ArrayList<>(List.of(byPercentile(report.latencies())));
        if (!intervals.isEmpty()) {
            XYChart throughput = Charts.lines(report.toText().split(":", 2)[0], "Seconds", "Operations per second");
            addLine(throughput, "throughput", intervals, Latencies.Interval::opsPerSecond);
            XYChart latency = Charts.lines("Latency over time", "Seconds", "Microseconds");
            addLine(latency, "p50", intervals, Latencies.Interval::p50Micros);
            addLine(latency, "p99", intervals, Latencies.Interval::p99Micros);
            charts.addAll(List.of(latency, throughput));
        }
        Charts.write(file, charts);
    }

    private static XYChart byPercentile(Histogram latencies) {
        List<Double> nines = new ArrayList<>();
        List<Double> millis = new ArrayList<>();
        for (double n = 0; n <= NINES_MAX; n += NINES_STEP) {
            nines.add(n);
            millis.add(Math.max(1e-3, latencies.getValueAtPercentile(100 * (1 - Math.pow(10, -n))) / 1e6));
        }
        XYChart chart = Charts.lines("Latency by percentile", "Nines (1 is p90, 2 is p99, 3 is p99.9)", "Milliseconds");
        chart.getStyler().setYAxisLogarithmic(true);
        Charts.addLine(chart, "latency", nines, millis);
        return chart;
    }

    private static void addLine(
            XYChart chart,
            String name,
            List<Latencies.Interval> intervals,
            Function<Latencies.Interval, Double> figure) {
        Charts.addLine(
                chart,
                name,
                intervals.stream().map(Latencies.Interval::untilSeconds).toList(),
                intervals.stream().map(figure).toList());
    }
}
