package io.tenure.bench.measure.compare;

import io.tenure.bench.harness.load.Charts;
import io.tenure.bench.harness.load.Median;
import io.tenure.bench.harness.load.ReportPage;
import io.tenure.bench.harness.load.Rounded;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.knowm.xchart.XYChart;
import tools.jackson.databind.JsonNode;

/** The throughput of large writes in a new cluster's first two minutes. Each point is the rate of one step. */
final class WarmupCurve implements Curve<Double> {
    private static final LoadSpec LOAD = LoadSpec.W_JSON100K;
    private static final int STEP_SECONDS = 5;
    private static final int STEPS = 24;

    /** These last steps give the warm rate. */
    private static final int WARM_STEPS = 8;

    private static final double NEARLY_WARM_SHARE = 0.75;

    @Override
    public String title() {
        return "Large writes after a start";
    }

    @Override
    public List<Double> measure(ComparedCluster cluster, DriverProcess driver, RepeatRule repeats, String label)
            throws IOException, InterruptedException {
        // The driver may not report the last second.
        String command = Comparison.loadCommand(LOAD, 0, STEPS * STEP_SECONDS + 1);
        JsonNode rates = repeats.measureCold(label, window -> driver.execute(command, COMMAND_TIMEOUT, window::onEvent))
                .get("each_second");
        return IntStream.range(0, STEPS)
                .mapToObj(step -> meanRate(rates, step * STEP_SECONDS))
                .toList();
    }

    private static double meanRate(JsonNode rates, int firstSecond) {
        return IntStream.range(firstSecond, firstSecond + STEP_SECONDS)
                .mapToDouble(second -> rates.required(second).asDouble())
                .average()
                .orElseThrow();
    }

    @Override
    public void describe(ReportPage page, Map<String, List<List<Double>>> results) {
        page.paragraph("A new client writes to a new cluster (" + LOAD.conditions()
                + "). The time starts when each of the " + LOAD.payload().keys
                + " keys has been written once. Each point is the mean of " + STEP_SECONDS
                + " s, and the warm rate is the median of the last " + WARM_STEPS
                + " points. Repeated rounds show their median and range.");
        List<List<String>> rows = new ArrayList<>();
        results.forEach((system, rounds) -> rows.add(List.of(
                system,
                Rounded.withRange(
                        rounds.stream().mapToDouble(WarmupCurve::warmRate).toArray()),
                Rounded.withRange(
                        rounds.stream().mapToDouble(WarmupCurve::coldSeconds).toArray()))));
        page.heading(2, "Summary");
        page.table(List.of("System", "Warm SET/s", "Seconds until it first reaches three quarters of that"), rows);
    }

    private static double warmRate(List<Double> rates) {
        return Median.of(rates.stream()
                        .skip(rates.size() - WARM_STEPS)
                        .mapToDouble(rate -> rate)
                        .toArray())
                .orElseThrow();
    }

    private static double coldSeconds(List<Double> rates) {
        double nearlyWarm = NEARLY_WARM_SHARE * warmRate(rates);
        return (double) STEP_SECONDS
                * rates.stream().takeWhile(rate -> rate < nearlyWarm).count();
    }

    @Override
    public List<XYChart> charts(Map<String, List<List<Double>>> results) {
        XYChart chart =
                Charts.lines("Writes of " + LOAD.payload().title + " to a new cluster", "Seconds", "Writes per second");
        chart.getStyler().setXAxisMin(0.0).setYAxisMin(0.0);
        List<Double> seconds = IntStream.range(0, STEPS)
                .mapToObj(step -> (step + 0.5) * STEP_SECONDS)
                .toList();
        results.forEach(
                (system, rounds) -> Charts.addSystem(chart, system, seconds, Curve.medians(rounds, rate -> rate)));
        return List.of(chart);
    }
}
