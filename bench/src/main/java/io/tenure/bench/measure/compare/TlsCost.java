package io.tenure.bench.measure.compare;

import io.tenure.bench.harness.process.ClusterPlan;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Measures a plaintext cluster and one with TLS and a user's token in turns, and compares them with the goals. */
public final class TlsCost {
    private static final String SINGLE_WRITE = "set1";
    private static final List<String> ROWS = List.of(SINGLE_WRITE, "set1024", "get64");
    private static final int RATE_LOSS_PERCENT_MAX = 20;
    private static final int LATENCY_GAIN_PERCENT_MAX = 15;

    private TlsCost() {}

    /**
     * Returns the failures, and the goals that were missed.
     *
     * @param warmupSeconds for each of the two clusters
     * @param turns how often each figure is measured on each cluster
     */
    public static List<String> run(ClusterPlan plan, double warmupSeconds, int turns, Consumer<String> out)
            throws IOException, InterruptedException {
        // A secured node omits values from dump.txt by default, which would hide a part of the cost.
        List<String> settings = new ArrayList<>(plan.settings());
        settings.add("dump: {values: true}");
        ClusterPlan secured = new ClusterPlan(
                plan.nodes(), plan.nodeJar(), plan.folder().resolve("tls"), settings, plan.jvmOptions());
        List<Contender> systems = List.of(
                new Contender("TLS", _ -> new NativeServers(secured, true)),
                Contender.tenure("plaintext", plan.below("plaintext")));
        Report report = new Report(systems.stream().map(Contender::name).toList());
        new Comparison(
                        systems,
                        new Comparison.Plan(turns, 1, warmupSeconds, Math.min(5, warmupSeconds), true, null),
                        report)
                .run(Suite.SDK.rows().stream()
                        .filter(row -> ROWS.contains(row.name()))
                        .toList());
        out.accept(
                report.markdown("The cost of TLS and a token", false, List.of("The client's cost of TLS counts too.")));
        return problems(report);
    }

    static List<String> problems(Report report) {
        List<String> problems = new ArrayList<>(report.failures());
        problems.addAll(report.worse(row -> !row.equals(SINGLE_WRITE), Quantity.RATE, RATE_LOSS_PERCENT_MAX));
        problems.addAll(report.worse(SINGLE_WRITE::equals, Quantity.P50, LATENCY_GAIN_PERCENT_MAX));
        return problems;
    }
}
