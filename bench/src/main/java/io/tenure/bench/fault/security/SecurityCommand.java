package io.tenure.bench.fault.security;

import io.tenure.bench.harness.process.ClusterOptions;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.JvmOptions;
import io.tenure.bench.harness.process.ProcessOptions;
import io.tenure.bench.measure.compare.TlsCost;
import io.tenure.client.TenureException;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code bench.jar security}. */
@Command(
        name = "security",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Checks TLS and tokens on its own cluster.",
            "migrate: moves a cluster to TLS in three rolling restarts, and then changes its CA, under load. No operation may fail, and the history must be linearizable.",
            "cost: measures a plaintext cluster and one with TLS and a token in turns. Bulk writes and lease reads must reach 80 %% of plaintext, and the p50 of a single write may be 15 %% longer.",
            "reconnect: has many clients connect to the leader at once, under light load. The term must not change. Run it on a quiet machine.",
            "The exit code is 1 if a check fails, and migrate and reconnect then keep the data. It is 2 if the command could not run."
        },
        exitCodeOnExecutionException = 2)
public final class SecurityCommand implements Callable<Integer> {
    /** Snapshots are frequent, so that restarted nodes receive some over TLS. */
    private static final List<String> MIGRATION_SETTINGS =
            List.of("limits: {segmentBytes: 128 KiB}", "snapshots: {everyLogBytes: 256 KiB, keepLogBytes: 256 KiB}");

    private static final int COST_ROUNDS = 11;
    private static final int RECONNECT_ROUNDS = 5;
    private static final double STEP_SECONDS = 1;

    private enum Check {
        MIGRATE("no operation failed, the history is linearizable, and all logs are equal"),
        COST("TLS with a token meets all three goals"),
        RECONNECT("all clients connected, the term did not change, and no operation failed");

        private final String success;

        Check(String success) {
            this.success = success;
        }
    }

    @Parameters(paramLabel = "CHECK", description = "migrate, cost or reconnect")
    private Check check;

    @Option(names = "--rate", paramLabel = "R", description = "migrate: writes per second (${DEFAULT-VALUE})")
    private double rate = 1_000;

    @Option(
            names = "--warmup",
            paramLabel = "S",
            description = "cost: seconds of warm-up per cluster (${DEFAULT-VALUE})")
    private double warmupSeconds = 42;

    @Option(
            names = "--clients",
            paramLabel = "N",
            description = "reconnect: clients that connect at once (${DEFAULT-VALUE})")
    private int clients = 500;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "cost: measurements of each figure (" + COST_ROUNDS + "); reconnect: repetitions ("
                    + RECONNECT_ROUNDS + ")")
    private Integer rounds;

    @Mixin
    private ClusterOptions options;

    @Override
    public Integer call() throws IOException, InterruptedException {
        checkOptions();
        ClusterPlan plan = switch (check) {
            case MIGRATE -> options.plan("security", MIGRATION_SETTINGS, JvmOptions.SHORT_LIVED);
            case COST -> options.plan("security", List.of(), JvmOptions.deployed(2 * options.nodes()));
            case RECONNECT -> options.plan("security", List.of(), JvmOptions.deployed(options.nodes()));
        };
        if (Stream.of("certs", "tls")
                .anyMatch(name -> Files.exists(plan.folder().resolve(name)))) {
            throw options.usageError(
                    plan.folder() + " has the files of an earlier run; name another directory with --data");
        }
        List<String> problems;
        try {
            problems = run(plan);
        } catch (IllegalStateException | TenureException | CompletionException e) {
            problems = List.of(e.getMessage());
        }
        return options.finish(plan.folder(), "FAILED", problems, "PASSED: " + check.success + ".");
    }

    private void checkOptions() {
        if (!(rate >= 1) || clients < 1 || (rounds != null && rounds < 1) || !(warmupSeconds >= 0)) {
            throw options.usageError(
                    "--rate, --clients and --rounds must be at least 1, and --warmup must not be negative");
        }
        if (check == Check.MIGRATE && options.nodes() < 3) {
            throw options.usageError("migrate needs at least 3 nodes, so that a majority is left during each restart");
        }
    }

    private List<String> run(ClusterPlan plan) throws IOException, InterruptedException {
        return switch (check) {
            case MIGRATE -> Migration.run(new Migration.Plan(plan, rate, STEP_SECONDS), System.out::println);
            case COST -> {
                ProcessOptions.warnIfInMemory(plan);
                yield TlsCost.run(plan, warmupSeconds, rounds == null ? COST_ROUNDS : rounds, System.out::println);
            }
            case RECONNECT ->
                Reconnects.run(plan, clients, rounds == null ? RECONNECT_ROUNDS : rounds, System.out::println);
        };
    }
}
