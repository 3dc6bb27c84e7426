package io.tenure.bench.fault.transactions;

import io.tenure.bench.process.ClusterOptions;
import io.tenure.bench.process.ClusterPlan;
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
            "Starts a cluster of processes of its own, kills its leaders and loses its answers, while clients add to a counter,"
                    + " contend for a lock, change and read two keys together, and delete and compare-and-set a few keys, which others watch. Then"
                    + " holds all that they were told against the log.",
            "Exit code 1 if anything is not as it should be, and the data then stays; 2 if it could not run."
        },
        exitCodeOnExecutionException = 2)
public final class TransactionsCommand implements Callable<Integer> {
    private static final List<String> JVM_OPTIONS = List.of("-XX:+UseSerialGC", "-Xmx256m");

    @Option(names = "--adds", paramLabel = "N", description = "additions at least (${DEFAULT-VALUE})")
    private long adds = 100_000;

    @Option(names = "--kills", paramLabel = "N", description = "leaders to kill (${DEFAULT-VALUE})")
    private int kills = 10;

    @Option(names = "--seconds", paramLabel = "S", description = "how long at least (${DEFAULT-VALUE})")
    private int seconds = 60;

    @Mixin
    private ClusterOptions cluster;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (adds < 0 || kills < 0 || seconds < 0) {
            throw cluster.usageError("--adds, --kills and --seconds must not be negative");
        }
        if (cluster.nodes() < 3) {
            throw cluster.usageError("--nodes must be at least 3: fewer can't do without one");
        }
        ClusterPlan plan = cluster.plan("transactions", Trial.SETTINGS, JVM_OPTIONS);
        List<String> violations =
                Trial.run(plan, new Trial.Goal(adds, kills, Duration.ofSeconds(seconds)), System.out::println);
        if (violations.isEmpty()) {
            System.out.println(
                    "0 violations: the sum is exact, the lock had one holder at a time, no half transaction was"
                            + " seen, every condition was judged truthfully, watchers were told all.");
            cluster.deleteIfTemporary(plan.folder());
            return 0;
        }
        violations.forEach(violation -> System.out.println("VIOLATION: " + violation));
        System.out.println("The data stays in " + plan.folder());
        return 1;
    }
}
