package io.tenure.bench.measure.compare;

import io.tenure.bench.harness.load.Charts;
import io.tenure.bench.harness.load.ReportPage;
import io.tenure.bench.harness.load.Rounded;
import io.tenure.bench.measure.Progress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.knowm.xchart.XYChart;
import org.knowm.xchart.style.markers.SeriesMarkers;
import tools.jackson.databind.JsonNode;

/** The latency and throughput of small writes at fixed rates, from a light load to twice each system's limit. */
record LoadCurve(ComparisonPlan plan) implements Curve<LoadCurve.Point> {
    private static final int CLIENTS = 64;
    private static final List<Double> SHARES_OF_LIMIT = List.of(0.02, 0.1, 0.25, 0.5, 0.75, 1.0, 1.5, 2.0);

    /** Further writes wait in the load generator. With four times as many, requests to etcd fail. */
    private static final int IN_FLIGHT_MAX = 4_096;

    private static final List<Integer> IN_FLIGHT_FOR_LIMIT = List.of(1_024, IN_FLIGHT_MAX);

    /** The rates are per second. {@code elections} is null for a system whose term is unknown. */
    record Point(double offered, double served, double p50Millis, double p99Millis, long failed, Long elections) {}

    @Override
    public String title() {
        return "Latency against the offered load";
    }

    @Override
    public List<Point> measure(ComparedCluster cluster, DriverProcess driver, RepeatRule repeats, String label)
            throws IOException, InterruptedException {
        driver.execute("preload " + plan.preload(), COMMAND_TIMEOUT);
        // New connections start threads and discard compiled code, which would dominate the latency of a light load.
        driver.execute("connect " + CLIENTS, COMMAND_TIMEOUT);
        warmUp(driver);
        double limit = 0;
        for (int inFlight : IN_FLIGHT_FOR_LIMIT) {
            String command = command(inFlight, 0, plan.warmupSeconds(), plan.seconds());
            JsonNode figures = repeats.measure(
                    label + ", " + inFlight + " in flight",
                    window -> driver.execute(command, COMMAND_TIMEOUT, window::onEvent));
            limit = Math.max(limit, figures.get("ops_s").asDouble());
        }
        recover(driver, limit);
        List<Point> points = new ArrayList<>();
        for (double share : SHARES_OF_LIMIT) {
            Point point = offer(share * limit, cluster, driver, repeats, label);
            Progress.print(Rounded.of(point.served) + " of " + Rounded.of(point.offered) + " SET/s, p99 "
                    + Rounded.of(point.p99Millis) + " ms");
            points.add(point);
        }
        return points;
    }

    /** Failures and elections count in every attempt, so that a repeat cannot hide them. */
    private Point offer(
            double perSecond, ComparedCluster cluster, DriverProcess driver, RepeatRule repeats, String label)
            throws IOException, InterruptedException {
        OptionalLong term = cluster.term();
        AtomicLong failed = new AtomicLong();
        String command = command(IN_FLIGHT_MAX, perSecond, plan.warmupSeconds(), plan.seconds());
        JsonNode figures = repeats.measure(label + ", " + Rounded.of(perSecond) + " SET/s", window -> {
            JsonNode attempt = driver.execute(command, COMMAND_TIMEOUT, window::onEvent);
            failed.addAndGet(
                    attempt.get("errors").asLong() + attempt.get("unknown").asLong());
            return attempt;
        });
        return new Point(
                perSecond,
                figures.get("ops_s").asDouble(),
                figures.get("p50_us").asDouble() / 1e3,
                figures.get("p99_us").asDouble() / 1e3,
                failed.get(),
                term.isPresent() ? cluster.term().orElseThrow() - term.getAsLong() : null);
    }

    /** A light load has small batches, so it warms other code than a heavy one. */
    private void warmUp(DriverProcess driver) throws IOException {
        double seconds = Math.max(1, plan.settleSeconds() / 2);
        double rate = write(driver, IN_FLIGHT_FOR_LIMIT.get(0), 0, seconds)
                .get("ops_s")
                .asDouble();
        write(driver, IN_FLIGHT_MAX, rate / 10, seconds);
    }

    /** Saturated cores leave compilations, garbage and snapshots behind, which must not delay the lightest loads. */
    private void recover(DriverProcess driver, double limit) throws IOException {
        write(driver, IN_FLIGHT_MAX, SHARES_OF_LIMIT.get(1) * limit, recoverySeconds() / 2);
        write(driver, IN_FLIGHT_MAX, SHARES_OF_LIMIT.get(0) * limit, recoverySeconds() / 2);
    }

    private double recoverySeconds() {
        return Math.max(2, plan.settleSeconds() / 2);
    }

    private static JsonNode write(DriverProcess driver, int inFlight, double perSecond, double seconds)
            throws IOException {
        return driver.execute(command(inFlight, perSecond, 0, seconds), COMMAND_TIMEOUT);
    }

    private static String command(int inFlight, double perSecond, double warmupSeconds, double seconds) {
        return "load SET " + inFlight + " " + warmupSeconds + " " + seconds + " " + perSecond + " " + CLIENTS;
    }

    @Override
    public void describe(ReportPage page, Map<String, List<List<Point>>> results) {
        page.paragraph(String.format(
                Locale.ROOT,
                "%d clients write values of %d bytes, and stay connected throughout."
                        + " After %.0f s of warm-up, a system's limit is its best"
                        + " throughput with %,d to %,d writes in flight. The system recovers under a light load for"
                        + " %.0f s. The clients then offer fixed rates, from the lowest to the highest, each for"
                        + " %.0f s after %.0f s of warm-up, with up to %,d writes in flight. Latency counts from the time"
                        + " when a write was due, so beyond the limit it only reflects the length of the run."
                        + " The excess then waits in the load generator, and is neither served nor failed."
                        + " Failures include those of the warm-up and of repeated windows,"
                        + " and are not part of the percentiles."
                        + " Repeated rounds show their median and range.",
                CLIENTS,
                Driver.VALUE_BYTES,
                plan.settleSeconds(),
                IN_FLIGHT_FOR_LIMIT.get(0),
                IN_FLIGHT_MAX,
                recoverySeconds(),
                plan.seconds(),
                plan.warmupSeconds(),
                IN_FLIGHT_MAX));
        results.forEach((system, rounds) -> {
            page.heading(2, system);
            page.table(
                    List.of("Offered SET/s", "Served SET/s", "p50 in ms", "p99 in ms", "Failed", "Elections"),
                    IntStream.range(0, rounds.get(0).size())
                            .mapToObj(point -> row(rounds, point))
                            .toList());
            List<Double> served = Curve.medians(rounds, Point::served);
            double limit = Collections.max(Curve.medians(rounds, Point::offered)) / Collections.max(SHARES_OF_LIMIT);
            double kept = served.get(served.size() - 1) / Math.max(limit, Collections.max(served));
            page.paragraph("Its limit is " + Rounded.of(limit) + " SET/s. At twice that load, it keeps "
                    + Math.round(100 * kept) + "% of its best throughput.");
        });
    }

    private static List<String> row(List<List<Point>> rounds, int point) {
        List<Point> all = rounds.stream().map(points -> points.get(point)).toList();
        return List.of(
                Rounded.withRange(Curve.byRound(rounds, point, Point::offered)),
                Rounded.withRange(Curve.byRound(rounds, point, Point::served)),
                Rounded.withRange(Curve.byRound(rounds, point, Point::p50Millis)),
                Rounded.withRange(Curve.byRound(rounds, point, Point::p99Millis)),
                Long.toString(all.stream().mapToLong(Point::failed).sum()),
                all.get(0).elections == null
                        ? "not counted"
                        : Long.toString(all.stream().mapToLong(Point::elections).sum()));
    }

    @Override
    public List<XYChart> charts(Map<String, List<List<Point>>> results) {
        return List.of(
                chart(results, "Median latency (p50) of a write", Point::p50Millis),
                chart(results, "Tail latency (p99) of a write", Point::p99Millis));
    }

    private static XYChart chart(Map<String, List<List<Point>>> results, String title, ToDoubleFunction<Point> figure) {
        XYChart chart = Charts.lines(title, "Offered writes per second", "Milliseconds");
        chart.getStyler().setXAxisLogarithmic(true).setYAxisLogarithmic(true);
        results.forEach((system, rounds) -> Charts.addSystem(
                        chart, system, Curve.medians(rounds, Point::offered), Curve.medians(rounds, figure))
                .setMarker(SeriesMarkers.CIRCLE));
        return chart;
    }
}
