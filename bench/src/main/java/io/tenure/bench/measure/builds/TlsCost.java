package io.tenure.bench.measure.builds;

import io.tenure.bench.harness.load.Median;
import io.tenure.bench.harness.process.ClusterCertificates;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.measure.builds.FigureResult.Round;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/** Measures a plaintext cluster and one with TLS and a user's token in turns, and compares them with the goals. */
public final class TlsCost {
    private static final List<Figure> FIGURES = List.of(Figure.WRITES, Figure.READS, Figure.LATENCY);
    private static final double ROUND_SECONDS = 1;
    private static final double THROUGHPUT_RATIO_MIN = 0.8;
    private static final double LATENCY_RATIO_MAX = 1.15;

    private TlsCost() {}

    /**
     * Returns the goals that were missed.
     *
     * @param warmupSeconds for each of the two clusters
     * @param rounds how often each figure is measured on each cluster
     */
    public static List<String> run(ClusterPlan plan, double warmupSeconds, int rounds, Consumer<String> progress)
            throws IOException, InterruptedException {
        // A secured node omits values from dump.txt by default, which would hide a part of the cost.
        ClusterPlan securedPlan = part(plan, "tls", "dump: {values: true}");
        try (MeasuredCluster plain = new MeasuredCluster(part(plan, "plaintext"));
                MeasuredCluster secured = new MeasuredCluster(securedPlan)) {
            progress.accept("Starting both clusters and warming them up. All nodes and the load generator share "
                    + Runtime.getRuntime().availableProcessors() + " cores, so the client's cost of TLS counts too.");
            secured.start(new ClusterCertificates(securedPlan));
            plain.start();
            double stepSeconds = CompareBuildsCommand.WARMUP_STEP_SECONDS;
            for (int step = 0; step * stepSeconds < warmupSeconds; step++) {
                CompareBuildsCommand.round(step, FIGURES.get(step % FIGURES.size()), stepSeconds, plain, secured);
            }
            List<String> missed = new ArrayList<>();
            for (Figure figure : FIGURES) {
                List<Round> measured = new ArrayList<>();
                for (int number = 0; number < rounds; number++) {
                    measured.add(CompareBuildsCommand.round(number, figure, ROUND_SECONDS, plain, secured));
                }
                missed.addAll(evaluate(figure, measured, progress));
            }
            return missed;
        }
    }

    private static ClusterPlan part(ClusterPlan plan, String name, String... more) {
        List<String> settings = new ArrayList<>(plan.settings());
        settings.addAll(List.of(more));
        return new ClusterPlan(plan.nodes(), plan.nodeJar(), plan.folder().resolve(name), settings, plan.jvmOptions());
    }

    /**
     * Reports the medians of a figure, and returns its goal if that was missed. The baseline of a round is plaintext.
     */
    static List<String> evaluate(Figure figure, List<Round> rounds, Consumer<String> progress) {
        double plain = Median.of(rounds.stream().mapToDouble(Round::baseline).toArray())
                .orElseThrow();
        double secured =
                Median.of(rounds.stream().mapToDouble(Round::current).toArray()).orElseThrow();
        double[] ratios = rounds.stream()
                .mapToDouble(round -> round.current() / round.baseline())
                .sorted()
                .toArray();
        double ratio = secured / plain;
        boolean isMet = figure.isHigherBetter() ? ratio >= THROUGHPUT_RATIO_MIN : ratio <= LATENCY_RATIO_MAX;
        String goal = figure.isHigherBetter()
                ? "at least " + Math.round(100 * THROUGHPUT_RATIO_MIN)
                : "at most " + Math.round(100 * LATENCY_RATIO_MAX);
        progress.accept(String.format(
                Locale.ROOT,
                "%-30s plaintext %,9.0f, TLS %,9.0f: %5.1f %% (rounds %.0f to %.0f %%), goal %s %%: %s",
                figure.label(),
                plain,
                secured,
                100 * ratio,
                100 * ratios[0],
                100 * ratios[ratios.length - 1],
                goal,
                isMet ? "met" : "MISSED"));
        return isMet ? List.of() : List.of(figure.label() + ": TLS must be " + goal + " % of plaintext");
    }
}
