package io.tenure.bench.fault.transactions;

import io.tenure.bench.harness.process.ClusterOptions;
import io.tenure.bench.harness.process.ClusterPlan;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code bench.jar transactions}. */
@Command(
        name = "transactions",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Starts a local cluster, kills its leaders and drops its responses. Meanwhile, clients"
                    + " increment a counter, contend for locks, run transactions and compare-and-set, and watch"
                    + " these keys. Then it checks all responses against the log.",
            "The exit code is 1 if a check fails, and the data is then kept. It is 2 if the command could not run."
        },
        exitCodeOnExecutionException = 2)
public final class TransactionsCommand implements Callable<Integer> {
    private static final List<String> JVM_OPTIONS = List.of("-XX:+UseSerialGC", "-Xmx256m");

    @Option(names = "--adds", paramLabel = "N", description = "minimum number of increments (${DEFAULT-VALUE})")
    private long adds = 100_000;

    @Option(names = "--kills", paramLabel = "N", description = "leaders to kill (${DEFAULT-VALUE})")
    private int kills = 10;

    @Option(names = "--seconds", paramLabel = "S", description = "minimum duration (${DEFAULT-VALUE})")
    private int seconds = 60;

    @Mixin
    private ClusterOptions cluster;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (adds < 0 || kills < 0 || seconds < 0) {
            throw cluster.usageError("--adds, --kills and --seconds must not be negative");
        }
        cluster.checkThatOneNodeCanFail();
        ClusterPlan plan = cluster.plan("transactions", TransactionsRun.SETTINGS, JVM_OPTIONS);
        List<String> violations = TransactionsRun.run(
                plan, new TransactionsRun.Goal(adds, kills, Duration.ofSeconds(seconds)), System.out::println);
        return cluster.finish(
                plan.folder(),
                "VIOLATION",
                violations,
                "0 violations: the sum is exact, the lock had one holder at a time, transactions were atomic,"
                        + " conditions were evaluated correctly, and watchers missed no change.");
    }
}
