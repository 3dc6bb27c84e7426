package io.tenure.bench.measure.geo;

import io.tenure.bench.measure.geo.FaultTimeline.Impact;
import io.tenure.client.ReadMode;
import java.awt.Color;
import java.awt.Graphics2D;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.imageio.ImageIO;
import org.knowm.xchart.BitmapEncoder;
import org.knowm.xchart.CategoryChart;
import org.knowm.xchart.CategoryChartBuilder;
import org.knowm.xchart.XYChart;
import org.knowm.xchart.XYChartBuilder;
import org.knowm.xchart.internal.chartpart.Chart;
import org.knowm.xchart.style.Styler;
import org.knowm.xchart.style.markers.SeriesMarkers;

/** Draws each load's latency by region, and the throughput around each fault. */
final class GeoChart {
    private static final int WIDTH = 640;
    private static final int HEIGHT = 320;
    private static final int COLUMNS = 2;
    private static final double MILLIS_PER_SECOND = 1_000;
    private static final double CATCHING_UP_MAX = 3;
    /**
     * The read modes in the chart. The other modes add nothing: follower reads resemble lease reads, and session reads
     * resemble bounded reads.
     */
    private static final Set<ReadMode> DRAWN = EnumSet.of(ReadMode.LEASE, ReadMode.QUORUM, ReadMode.BOUNDED);
    /** Smaller values are labelled with one decimal place. */
    private static final double WHOLE_MILLIS_MIN = 10;

    private GeoChart() {}

    /**
     * Draws all loads, and the first round of each fault, into a PNG file.
     *
     * @throws IOException if the file can't be written, or this machine can't draw (no fonts, say)
     */
    static void write(Path file, GeoResults results) throws IOException {
        List<Chart<?, ?>> charts = new ArrayList<>();
        specs(results).forEach(spec -> charts.add(latencies(spec, results)));
        for (SystemResults system : results.systems()) {
            Set<String> drawn = new HashSet<>();
            system.timelines().stream()
                    .filter(timeline -> drawn.add(timeline.fault()))
                    .forEach(timeline -> charts.add(overTime(system.note().name(), timeline)));
        }
        draw(file, charts);
    }

    /** Draws only the first loads, and the first fault of each system. */
    static void writeSummary(Path file, GeoResults results) throws IOException {
        List<Chart<?, ?>> charts = new ArrayList<>();
        specs(results).limit(COLUMNS).forEach(spec -> charts.add(latencies(spec, results)));
        for (SystemResults system : results.systems()) {
            system.timelines().stream()
                    .limit(1)
                    .forEach(timeline -> charts.add(overTime(system.note().name(), timeline)));
        }
        draw(file, charts);
    }

    private static Stream<GeoLoadSpec> specs(GeoResults results) {
        FastWrites fastWrites = results.systems().get(0).fastWrites();
        if (fastWrites.inUse()) {
            GeoLoadSpec read = fastWrites.prefixes().isEmpty()
                    ? FastWrites.OTHER_GET
                    : fastWrites.leasedReads().get(0);
            return Stream.of(GeoLoadSpec.SET, read);
        }
        return results.specs().stream()
                .filter(spec -> DRAWN.contains(spec.reads().mode()) && isMeasured(spec, results));
    }

    private static boolean isMeasured(GeoLoadSpec spec, GeoResults results) {
        return results.systems().stream()
                .flatMap(system -> system.figures().stream())
                .anyMatch(figures -> figures.line().equals(spec.name()));
    }

    private static void draw(Path file, List<Chart<?, ?>> charts) throws IOException {
        System.setProperty("java.awt.headless", "true");
        try {
            int rows = (charts.size() + COLUMNS - 1) / COLUMNS;
            BufferedImage picture =
                    new BufferedImage(COLUMNS * WIDTH, Math.max(1, rows) * HEIGHT, BufferedImage.TYPE_INT_RGB);
            Graphics2D graphics = picture.createGraphics();
            graphics.setColor(Color.WHITE);
            graphics.fillRect(0, 0, picture.getWidth(), picture.getHeight());
            for (int i = 0; i < charts.size(); i++) {
                BufferedImage chart = BitmapEncoder.getBufferedImage(charts.get(i));
                graphics.drawImage(chart, i % COLUMNS * WIDTH, i / COLUMNS * HEIGHT, null);
            }
            graphics.dispose();
            ImageIO.write(picture, "png", file.toFile());
        } catch (LinkageError | InternalError e) {
            throw new IOException("this JVM can't draw: " + e, e);
        }
    }

    private static CategoryChart latencies(GeoLoadSpec spec, GeoResults results) {
        CategoryChart chart = new CategoryChartBuilder()
                .width(WIDTH)
                .height(HEIGHT)
                .title(spec.name() + ", ms by region of the client (less is better)")
                .build();
        below(chart.getStyler());
        chart.getStyler().setLabelsVisible(true);
        List<String> regions = results.measured().regions();
        List<Double> lowerBounds = regions.stream()
                .map(region -> spec.lowerBoundMillis(
                        results.measured(), region, results.systems().get(0)))
                .toList();
        chart.getStyler().setDecimalPattern(Collections.max(lowerBounds) < WHOLE_MILLIS_MIN ? "0.0" : "#,##0");
        chart.addSeries("lower bound", regions, lowerBounds);
        for (SystemResults system : results.systems()) {
            List<RegionFigures> figures = regions.stream()
                    .flatMap(region -> system.figures(region, spec).stream())
                    .toList();
            if (figures.size() == regions.size()) {
                String name = system.note().name();
                chart.addSeries(
                        name + " p50",
                        regions,
                        figures.stream().map(RegionFigures::p50Millis).toList());
                chart.addSeries(
                        name + " p99",
                        regions,
                        figures.stream().map(RegionFigures::p99Millis).toList());
            }
        }
        return chart;
    }

    private static XYChart overTime(String system, FaultTimeline timeline) {
        XYChart chart = new XYChartBuilder()
                .width(WIDTH)
                .height(HEIGHT)
                .title(system + ", " + timeline.fault() + " at 0: successes of all clients")
                .xAxisTitle("s")
                .yAxisTitle("per second")
                .build();
        below(chart.getStyler());
        chart.getStyler().setXAxisDecimalPattern("0");
        // The axis is capped, because the burst after a fault would dwarf everything else.
        double usual = Math.max(usual(timeline, true), usual(timeline, false));
        chart.getStyler().setYAxisMin(0.0).setYAxisMax(Math.max(1, usual * CATCHING_UP_MAX));
        add(chart, "reads", timeline, false);
        add(chart, "writes", timeline, true);
        return chart;
    }

    private static void below(Styler styler) {
        styler.setLegendPosition(Styler.LegendPosition.OutsideS);
        styler.setLegendLayout(Styler.LegendLayout.Horizontal);
        styler.setChartBackgroundColor(Color.WHITE);
    }

    /** Returns the peak throughput before the fault. */
    private static double usual(FaultTimeline timeline, boolean writes) {
        return perSecond(timeline, writes).headMap(0.0).values().stream()
                .mapToDouble(each -> each)
                .max()
                .orElse(0);
    }

    private static void add(XYChart chart, String name, FaultTimeline timeline, boolean writes) {
        SortedMap<Double, Double> perSecond = perSecond(timeline, writes);
        chart.addSeries(name, new ArrayList<>(perSecond.keySet()), new ArrayList<>(perSecond.values()))
                .setMarker(SeriesMarkers.NONE);
    }

    /** Returns the throughput, keyed by seconds since the fault. */
    private static SortedMap<Double, Double> perSecond(FaultTimeline timeline, boolean writes) {
        SortedMap<Double, Double> perSecond = new TreeMap<>();
        long first = Math.round(timeline.beginMillis() / FaultTimeline.STEP_MILLIS);
        long last = Math.round(timeline.endMillis() / FaultTimeline.STEP_MILLIS);
        // The first and last intervals are incomplete.
        for (long step = first + 1; step < last - 1; step++) {
            perSecond.put(step * FaultTimeline.STEP_MILLIS / MILLIS_PER_SECOND, 0.0);
        }
        timeline.regions().stream()
                .filter(seen -> seen.writes() == writes)
                .map(Impact::steps)
                .flatMap(List::stream)
                .forEach(step -> perSecond.computeIfPresent(
                        step.atMillis() / MILLIS_PER_SECOND,
                        (at, sum) -> sum + step.succeeded() * MILLIS_PER_SECOND / FaultTimeline.STEP_MILLIS));
        return perSecond;
    }
}
