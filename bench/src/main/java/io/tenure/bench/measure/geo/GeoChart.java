package io.tenure.bench.measure.geo;

import io.tenure.bench.harness.load.Charts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.knowm.xchart.CategoryChart;
import org.knowm.xchart.XYChart;

/** The charts of a multi-region run. Each shows all systems side by side. */
final class GeoChart {
    private static final double MILLIS_PER_SECOND = 1_000;

    /** All lines of a fault begin at the same time, so that they are level until the fault. */
    private static final double FIRST_MILLIS = -1_500;

    /** Smaller values are labelled with one decimal place. */
    private static final double WHOLE_MILLIS_MIN = 10;

    private GeoChart() {}

    /** Returns the p50 and p99 of writes and of linearizable reads, under the load of the report's summary. */
    static List<CategoryChart> latencies(GeoResults results) {
        FastWrites fast = results.systems().get(0).fastWrites();
        List<GeoLoadSpec> writes = List.of(fast.shownWrite(), GeoLoadSpec.SET);
        List<GeoLoadSpec> reads = List.of(
                fast.shownRead(),
                GeoLoadSpec.DEFAULT_GET,
                GeoLoadSpec.RANGE,
                GeoLoadSpec.QUORUM_RANGE,
                GeoLoadSpec.QUORUM_GET);
        String read = "Linearizable reads"
                + (fast.prefixes().isEmpty() ? "" : " of " + fast.prefixes().get(0));
        return Stream.of(
                        byRegion(results, "Writes: p50", writes, RegionFigures::p50Millis),
                        byRegion(results, read + ": p50", reads, RegionFigures::p50Millis),
                        byRegion(results, "Writes: p99", writes, RegionFigures::p99Millis),
                        byRegion(results, read + ": p99", reads, RegionFigures::p99Millis))
                .filter(chart -> !chart.getSeriesCollection().isEmpty())
                .toList();
    }

    /** Each system is shown with the first of the loads that it has run. */
    private static CategoryChart byRegion(
            GeoResults results, String title, List<GeoLoadSpec> loads, Function<RegionFigures, Double> figure) {
        CategoryChart chart = Charts.bars(title + " in ms");
        List<String> regions = results.measured().regions();
        for (SystemResults system : results.systems()) {
            List<Double> values = regions.stream()
                    .flatMap(region -> loads.stream()
                            .flatMap(load -> system.figures(region, load).stream())
                            .limit(1))
                    .map(figure)
                    .map(millis -> millis < WHOLE_MILLIS_MIN ? Math.rint(10 * millis) / 10 : Math.rint(millis))
                    .toList();
            if (values.size() == regions.size()) {
                Charts.addSystem(chart, system.note().name(), regions, values);
            }
        }
        return chart;
    }

    static List<XYChart> faults(GeoResults results) {
        return results.systems().get(0).byFault().keySet().stream()
                .map(fault -> overTime(results, fault))
                .toList();
    }

    /**
     * Plots the running total of writes in each system's median trial. An outage is flat, and failed writes leave a
     * lasting gap.
     */
    private static XYChart overTime(GeoResults results, String fault) {
        XYChart chart = Charts.lines(FaultTimeline.title(fault), "Seconds since the fault", "Successful writes so far");
        // Without a minimum, the labels of the axis are taken from the data, and are not round.
        chart.getStyler().setXAxisMin(Math.floor(FIRST_MILLIS / MILLIS_PER_SECOND));
        for (SystemResults system : results.systems()) {
            List<FaultTimeline> trials = system.byFault().getOrDefault(fault, List.of()).stream()
                    .sorted(Comparator.comparingDouble(
                            trial -> trial.outageMillis().orElse(0)))
                    .toList();
            if (!trials.isEmpty()) {
                addTotals(chart, system.note().name(), trials.get(trials.size() / 2));
            }
        }
        return chart;
    }

    private static void addTotals(XYChart chart, String name, FaultTimeline trial) {
        List<FaultTimeline.Step> steps =
                trial.survivingWrites().flatMap(seen -> seen.steps().stream()).toList();
        List<Double> seconds = new ArrayList<>();
        List<Double> totals = new ArrayList<>();
        for (double at = FIRST_MILLIS; at <= trial.mendedMillis(); at += FaultTimeline.STEP_MILLIS) {
            double untilMillis = at;
            seconds.add(at / MILLIS_PER_SECOND);
            totals.add(steps.stream()
                    .filter(step -> step.atMillis() >= FIRST_MILLIS && step.atMillis() < untilMillis)
                    .mapToDouble(FaultTimeline.Step::succeeded)
                    .sum());
        }
        Charts.addSystem(chart, name, seconds, totals);
    }
}
