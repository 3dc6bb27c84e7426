package io.tenure.bench.measure.console;

import io.tenure.bench.harness.load.LoadPlan;
import io.tenure.bench.harness.load.LoadRun;
import io.tenure.bench.harness.load.Median;
import io.tenure.bench.harness.load.Preload;
import io.tenure.bench.harness.load.TenureTarget;
import io.tenure.bench.harness.load.Workload;
import io.tenure.bench.harness.process.AllPorts;
import io.tenure.bench.harness.process.ClusterOptions;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.JvmOptions;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.client.TenureClient;
import io.tenure.client.security.Credentials;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code bench.jar console}. */
@Command(
        name = "console",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Measures how much open web consoles slow down writes.",
            "Replays the requests of ten consoles. The exit code is 1 if throughput drops by 5 %% or more."
        })
public final class ConsoleCommand implements Callable<Integer> {
    private static final int CONSOLES = 10;
    private static final double LOSS_PERCENT_MAX = 5;
    private static final double ROUND_SECONDS = 2;
    private static final LoadPlan BULK_WRITES = new LoadPlan(Workload.SET, 1_024, 0, 100_000, "k", 100, false);

    @Mixin
    private ClusterOptions options;

    @Option(names = "--warmup", paramLabel = "S", description = "seconds of load before measuring (${DEFAULT-VALUE})")
    private int warmupSeconds = 60;

    @Option(names = "--rounds", paramLabel = "N", description = "pairs of measurements (${DEFAULT-VALUE})")
    private int rounds = 30;

    @Override
    public Integer call() throws IOException, InterruptedException, ExecutionException {
        if (rounds < 1 || warmupSeconds < 1) {
            throw options.usageError("--rounds and --warmup must be at least 1");
        }
        ClusterPlan plan = options.plan("console", List.of(), JvmOptions.deployed(options.nodes()));
        AllPorts ports = new AllPorts(plan.nodes());
        double lossPercent;
        try (ProcessCluster cluster = new ProcessCluster(plan, ports)) {
            cluster.startAll();
            cluster.awaitLeader(Duration.ofSeconds(60));
            try (TenureClient client = TenureClient.connect(cluster.addresses());
                    TenureTarget target = TenureTarget.connect(cluster.addresses(), Credentials.NONE);
                    ConsoleReplay consoles = new ConsoleReplay(
                            CONSOLES, cluster.ids().stream().map(ports::http).toList())) {
                client.set("open", "the key that the consoles show");
                Preload.run(BULK_WRITES, List.of(target));
                lossPercent = compare(target, consoles);
            }
        }
        options.deleteIfTemporary(plan.folder());
        return lossPercent < LOSS_PERCENT_MAX ? 0 : 1;
    }

    /**
     * Compares write throughput with and without open consoles. It uses the ratio within each round and alternates the
     * order, because a machine's speed drifts.
     */
    private double compare(TenureTarget target, ConsoleReplay consoles)
            throws IOException, InterruptedException, ExecutionException {
        writesPerSecond(target, consoles, true, warmupSeconds);
        double[] without = new double[rounds];
        double[] ratios = new double[rounds];
        for (int round = 0; round < rounds; round++) {
            boolean isOpenFirst = round % 2 == 0;
            double first = writesPerSecond(target, consoles, isOpenFirst, ROUND_SECONDS);
            double second = writesPerSecond(target, consoles, !isOpenFirst, ROUND_SECONDS);
            without[round] = isOpenFirst ? second : first;
            ratios[round] = isOpenFirst ? first / second : second / first;
        }
        double lossPercent = 100 * (1 - Median.of(ratios).orElseThrow());
        System.out.printf(
                Locale.ROOT,
                "Without consoles: %,.0f writes/s. Loss with %d consoles (%,d requests): %.1f %%, as the"
                        + " median of %d rounds. The limit is %.0f %%.%n",
                Median.of(without).orElseThrow(),
                CONSOLES,
                consoles.responses(),
                lossPercent,
                rounds,
                LOSS_PERCENT_MAX);
        return lossPercent;
    }

    private static double writesPerSecond(TenureTarget target, ConsoleReplay consoles, boolean isOpen, double seconds)
            throws IOException, InterruptedException {
        consoles.setOpen(isOpen);
        LoadRun run = new LoadRun(BULK_WRITES, List.of(target));
        double rate = run.run(0.2, seconds).opsPerSecond();
        if (run.firstError() != null) {
            throw new IllegalStateException("a write failed", run.firstError());
        }
        return rate;
    }
}
