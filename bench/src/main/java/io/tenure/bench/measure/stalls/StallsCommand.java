package io.tenure.bench.measure.stalls;

import io.tenure.bench.harness.process.ClusterOptions;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.JvmOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code bench.jar stalls}. */
@Command(
        name = "stalls",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        exitCodeOnExecutionException = 2,
        description = {
            "Measures how long large requests delay heartbeats.",
            "Starts a cluster and sends it each request type at its largest size, from many connections at"
                    + " once. Prints how long each delayed a heartbeat at most, in milliseconds of CPU time.",
            "Exit code 1 means a stall of more than 25 ms after the warm-up, or an election; 2 means that"
                    + " it could not run."
        })
public final class StallsCommand implements Callable<Integer> {
    private static final double STALL_MILLIS_MAX = 25;

    @Mixin
    private ClusterOptions cluster;

    @Option(names = "--loads", paramLabel = "A,B", split = ",", description = "names of the loads to run (all)")
    private List<String> names = Stalls.names();

    @Option(
            names = "--warmup",
            paramLabel = "S",
            description = "seconds of each load that count as cold (${DEFAULT-VALUE})")
    private int warmupSeconds = 4;

    @Option(names = "--seconds", paramLabel = "S", description = "seconds of each load after that (${DEFAULT-VALUE})")
    private int seconds = 6;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!Stalls.names().containsAll(names)) {
            throw cluster.usageError("--loads must be among " + String.join(", ", Stalls.names()));
        }
        if (cluster.nodes() < 2 || warmupSeconds < 0 || seconds < 1) {
            throw cluster.usageError("--nodes must be at least 2, --warmup at least 0, and --seconds at least 1");
        }
        // The other loads run as on a node without that port.
        boolean isWithinLimit = measure(false);
        isWithinLimit &= measure(true);
        return isWithinLimit ? 0 : 1;
    }

    /** Runs the chosen loads of one kind on a new cluster, and returns whether all are within the limit. */
    private boolean measure(boolean isEtcd) throws IOException, InterruptedException {
        List<String> chosen = names.stream()
                .filter(name -> Stalls.needsEtcdPort(name) == isEtcd)
                .toList();
        if (chosen.isEmpty()) {
            return true;
        }
        List<String> options = new ArrayList<>(JvmOptions.deployed(cluster.nodes()));
        // Pre-touch the heap, or page faults on first use would show up as stalls of the network thread.
        options.addAll(List.of("-Xms1g", "-Xmx1g", "-XX:+AlwaysPreTouch"));
        ClusterPlan plan = cluster.plan("stalls", List.of(), options);
        boolean isWithinLimit = true;
        try (Stalls stalls = new Stalls(plan.below(isEtcd ? "etcd" : "native"), isEtcd)) {
            stalls.start();
            System.out.println();
            System.out.println(
                    "| load | connections | leader, ms | followers, ms | cold, ms | done | refused | elections |"
                            + (isEtcd ? " etcd port, ms |" : ""));
            System.out.println("|---|---:|---:|---:|---:|---:|---:|---:|" + (isEtcd ? "---:|" : ""));
            for (String name : chosen) {
                Stalls.Row row = stalls.measure(name, Duration.ofSeconds(warmupSeconds), Duration.ofSeconds(seconds));
                print(row, isEtcd);
                isWithinLimit &=
                        row.elections() == 0 && Math.max(row.leaderMillis(), row.followerMillis()) <= STALL_MILLIS_MAX;
            }
        }
        cluster.deleteIfTemporary(plan.folder());
        return isWithinLimit;
    }

    private static void print(Stalls.Row row, boolean isEtcd) {
        System.out.printf(
                Locale.ROOT,
                "| %s | %,d | %.0f | %.0f | %.0f | %,d | %,d | %d |%s%n",
                row.name(),
                row.connections(),
                row.leaderMillis(),
                row.followerMillis(),
                row.coldMillis(),
                row.done(),
                row.refused(),
                row.elections(),
                isEtcd ? " " + Math.round(row.etcdMillis()) + " |" : "");
    }
}
