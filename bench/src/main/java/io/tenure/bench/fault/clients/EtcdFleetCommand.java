package io.tenure.bench.fault.clients;

import io.tenure.bench.harness.etcd.EtcdCluster;
import io.tenure.bench.harness.etcd.Store;
import io.tenure.bench.harness.load.ReportPage;
import io.tenure.bench.harness.load.Rounded;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClusterOptions;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.JvmOptions;
import io.tenure.bench.harness.process.NodeProcess;
import io.tenure.bench.harness.process.ProcessOptions;
import io.tenure.bench.harness.process.Programs;
import io.tenure.bench.harness.process.Progress;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code bench.jar etcd-fleet}. */
@Command(
        name = "etcd-fleet",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Takes a fleet of etcd clients through failovers, on Tenure and on the etcd on the PATH.",
            "Each client has TLS, a connection to every node, a lease of 15 s and a watch, and retries as Go's client"
                    + " does. The exit code is 1 if one of Tenure's clients loses its lease or misses an event, or if"
                    + " they cause log entries at rest. This needs Linux, strace and three file descriptors for each"
                    + " client."
        })
public final class EtcdFleetCommand implements Callable<Integer> {
    enum Step {
        REST,
        PAUSE,
        KILL,
        ROLLING;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Option(names = "--clients", paramLabel = "N", description = "number of clients (${DEFAULT-VALUE})")
    private int clients = 2_000;

    @Option(names = "--systems", paramLabel = "NAME", split = ",", description = "tenure, etcd or both (both)")
    private List<Store> stores = List.of(Store.values());

    @Option(
            names = "--events",
            paramLabel = "EVENT",
            split = ",",
            description = "any of ${COMPLETION-CANDIDATES} (all)")
    private List<Step> steps = List.of(Step.values());

    @Option(names = "--settle", paramLabel = "S", description = "seconds of Tenure's JIT warm-up (${DEFAULT-VALUE})")
    private int settleSeconds = 60;

    @Option(names = "--seconds", paramLabel = "S", description = "seconds of measuring at rest (${DEFAULT-VALUE})")
    private int seconds = 30;

    @Option(names = "--pause", paramLabel = "S", description = "seconds that the leader is paused (${DEFAULT-VALUE})")
    private int pauseSeconds = 5;

    @Mixin
    private ClusterOptions options;

    @Spec
    private CommandSpec spec;

    private final Map<String, Map<Store, String>> results = new LinkedHashMap<>();
    private final List<String> problems = new ArrayList<>();

    @Override
    public Integer call() throws IOException, InterruptedException, GeneralSecurityException {
        if (clients < 1 || seconds < 1 || pauseSeconds < 1 || settleSeconds < 0) {
            throw options.usageError("--clients, --seconds and --pause must be at least 1, and --settle not negative");
        }
        if (stores.contains(Store.ETCD) && Programs.etcdVersion().isEmpty()) {
            throw options.usageError("there is no etcd on the PATH; install it, or pass --systems tenure");
        }
        if (!FleetJvm.isThisOne()) {
            return FleetJvm.run(
                    FleetJvm.FOR_GRPC,
                    spec.root().commandLine().getParseResult().originalArgs());
        }
        NoPublicKeyWork.install();
        ClusterPlan plan = options.plan("etcd-fleet", List.of(), JvmOptions.deployed(options.nodes()));
        ProcessOptions.warnIfInMemory(plan);
        for (Store store : stores) {
            run(store, plan.withFolder(plan.folder().resolve(store.toString())));
        }
        ReportPage page = new ReportPage();
        page.table(
                row(clients + " clients", Store::toString),
                results.entrySet().stream()
                        .map(result -> row(result.getKey(), result.getValue()::get))
                        .toList());
        System.out.println(page.markdown());
        return options.finish(plan.folder(), "FAILED", problems, "PASSED");
    }

    private List<String> row(String title, Function<Store, String> cell) {
        return Stream.concat(Stream.of(title), stores.stream().map(cell)).toList();
    }

    private void run(Store store, ClusterPlan plan) throws IOException, InterruptedException {
        try (EtcdCluster cluster = EtcdCluster.start(store, plan, EtcdCluster.Security.TLS)) {
            Progress.print(store + ": starting the clients");
            EtcdFleet fleet = new EtcdFleet(
                    cluster,
                    clients,
                    number -> IntStream.range(0, plan.nodes())
                            .mapToObj(offset -> (number + offset) % plan.nodes())
                            .toList());
            fleet.watch();
            Await.pause(Duration.ofSeconds(store == Store.TENURE ? settleSeconds : Math.min(settleSeconds, 10)));
            for (Step step : steps) {
                Progress.print(store + ": " + step);
                long term = cluster.status(cluster.leader()).getRaftTerm();
                int canceled = fleet.canceledWatches();
                if (step == Step.REST) {
                    IdleCosts costs = fleet.measureAtRest(Duration.ofSeconds(seconds), plan.folder());
                    addCount(store, "rest: log entries", Math.round(costs.entriesPerSecond() * seconds));
                    add(store, "rest: fsyncs a second at the leader", Rounded.of(costs.fsyncsPerSecond()));
                    add(store, "rest: CPU s/min on all nodes, without JIT", Rounded.of(costs.cpuSecondsPerMinute()));
                } else {
                    disturb(cluster, fleet, step);
                }
                add(
                        store,
                        step + ": new terms",
                        cluster.status(cluster.leader()).getRaftTerm() - term);
                addCount(store, step + ": leases lost", fleet.replaceLostLeases());
                addCount(store, step + ": watches that miss the next event", fleet.silentWatches());
                add(store, step + ": watches canceled", fleet.canceledWatches() - canceled);
            }
        }
    }

    /** Returns when all nodes serve again, and every lease that is no longer renewed has expired or been given up. */
    private void disturb(EtcdCluster cluster, EtcdFleet fleet, Step step) throws IOException, InterruptedException {
        NodeProcess leader = cluster.node(cluster.leader());
        if (step == Step.PAUSE) {
            leader.pause();
            Await.pause(Duration.ofSeconds(pauseSeconds));
            leader.resume();
        } else if (step == Step.KILL) {
            leader.kill();
            Await.pause(EtcdInstance.TIME_TO_LIVE);
            restart(cluster, fleet, leader);
        } else {
            for (int id : cluster.ids()) {
                cluster.node(id).terminate(Await.TIMEOUT);
                restart(cluster, fleet, cluster.node(id));
            }
        }
        Await.pause(EtcdInstance.TIME_TO_LIVE.plusSeconds(1));
    }

    private static void restart(EtcdCluster cluster, EtcdFleet fleet, NodeProcess node)
            throws IOException, InterruptedException {
        node.start();
        cluster.awaitCaughtUp();
        fleet.connect();
    }

    /** Adds a count that must be zero for Tenure. */
    private void addCount(Store store, String title, long count) {
        add(store, title, count);
        if (store == Store.TENURE && count > 0) {
            problems.add(title + ": " + count);
        }
    }

    private void add(Store store, String title, Object value) {
        Progress.print(store + ", " + title + ": " + value);
        results.computeIfAbsent(title, _ -> new EnumMap<>(Store.class)).put(store, value.toString());
    }
}
