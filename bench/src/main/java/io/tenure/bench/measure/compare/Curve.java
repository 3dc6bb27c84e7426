package io.tenure.bench.measure.compare;

import io.tenure.bench.harness.load.Median;
import io.tenure.bench.harness.load.ReportPage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.knowm.xchart.XYChart;

/**
 * A comparison that measures a series of points on a new cluster of each system.
 *
 * @param <P> one point
 */
interface Curve<P> {
    Duration COMMAND_TIMEOUT = Duration.ofMinutes(15);

    String title();

    /**
     * Measures the points of one round. The cluster is empty, and has just served its first requests.
     *
     * @param label names the system and the round in the list of repeats
     */
    List<P> measure(ComparedCluster cluster, DriverProcess driver, RepeatRule repeats, String label)
            throws IOException, InterruptedException;

    /** Adds the method and the tables. The map has the rounds of each system, by its title. */
    void describe(ReportPage page, Map<String, List<List<P>>> results);

    List<XYChart> charts(Map<String, List<List<P>>> results);

    /** Returns a figure of one point in each round. */
    static <P> double[] byRound(List<List<P>> rounds, int point, ToDoubleFunction<P> figure) {
        return rounds.stream()
                .map(points -> points.get(point))
                .mapToDouble(figure)
                .toArray();
    }

    /** Returns the median of a figure for each point. */
    static <P> List<Double> medians(List<List<P>> rounds, ToDoubleFunction<P> figure) {
        return IntStream.range(0, rounds.get(0).size())
                .mapToObj(point -> Median.of(byRound(rounds, point, figure)).orElseThrow())
                .toList();
    }
}
