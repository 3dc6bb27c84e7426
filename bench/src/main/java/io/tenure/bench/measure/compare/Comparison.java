package io.tenure.bench.measure.compare;

import io.tenure.bench.harness.load.Workload;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.Directories;
import io.tenure.bench.measure.baseline.FsyncBaseline;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;

/**
 * Measures each system in each round. If a system fails, the failure is recorded and the others still run. Not
 * thread-safe.
 */
final class Comparison {
    /** The key of the ratio between the throughputs of {@link LoadSpec#M64} and {@link LoadSpec#W64} in one round. */
    static final String BY_ONE_CLIENT = "by_one_client";

    /** An echo server needs only a short JIT warm-up. */
    static final int BASELINE_SETTLE_SECONDS_MAX = 20;

    static final int READY_SECONDS = 60;
    private static final double FSYNC_SECONDS = 1;
    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration PRELOAD_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration BEFORE_KILL = Duration.ofSeconds(2);
    private static final Duration AFTER_KILL = Duration.ofSeconds(6);
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(30);

    private final ComparisonPlan plan;
    private final Systems systems;
    private final Consumer<String> progress;
    private final ComparisonResults results = new ComparisonResults();

    Comparison(ComparisonPlan plan, Systems systems, Consumer<String> progress) {
        this.plan = plan;
        this.systems = systems;
        this.progress = progress;
    }

    /** Receives the results so far after each round. */
    interface RoundListener {
        void onRoundsDone(int rounds, ComparisonResults results) throws IOException;
    }

    ComparisonResults run(RoundListener listener) throws IOException, InterruptedException {
        for (int round = 1; round <= plan.rounds(); round++) {
            for (int writers : new int[] {1, 3}) {
                FsyncBaseline fsyncs = FsyncBaseline.measure(plan.directory(), writers, FSYNC_SECONDS);
                results.add(fsyncs);
                progress.accept(String.format(
                        Locale.ROOT,
                        "round %d: %d writers sync %,.0f times/s together, p50 %,.0f us",
                        round,
                        writers,
                        fsyncs.perSecond(),
                        fsyncs.p50Micros()));
            }
            for (String name : plan.order(round)) {
                if (plan.specs().contains(LoadSpec.COLD1024) && Systems.runs(name, LoadSpec.COLD1024)) {
                    run(name, round, List.of(LoadSpec.COLD1024));
                }
                List<LoadSpec> others = plan.specs().stream()
                        .filter(spec -> spec != LoadSpec.COLD1024 && spec != LoadSpec.Q64)
                        .toList();
                if (!others.isEmpty()) {
                    run(name, round, others);
                }
                if (plan.specs().contains(LoadSpec.Q64) && Systems.runs(name, LoadSpec.Q64)) {
                    run(name, round, List.of(LoadSpec.Q64));
                }
            }
            listener.onRoundsDone(round, results);
        }
        return results;
    }

    /** Starts a new cluster and measures these loads on it. */
    private void run(String name, int round, List<LoadSpec> specs) throws IOException, InterruptedException {
        Path directory = plan.directory().resolve(name + "-" + round);
        progress.accept("round " + round + ": " + name);
        try {
            boolean needsQuorumReads = specs.contains(LoadSpec.Q64);
            Systems.Prepared prepared = systems.make(needsQuorumReads ? Systems.QUORUM : name, directory);
            if (!needsQuorumReads) {
                results.add(prepared.info());
            }
            try (ComparedCluster cluster = prepared.cluster()) {
                cluster.startAll();
                measure(name, round, specs, cluster, directory);
            }
        } catch (IOException | IllegalStateException e) {
            failure(new ComparisonResults.Failure(name, round, null, reasonOf(e)));
        } finally {
            Directories.remove(directory);
        }
    }

    private void measure(String name, int round, List<LoadSpec> specs, ComparedCluster cluster, Path directory)
            throws IOException, InterruptedException {
        try (DriverProcess driver = new DriverProcess(cluster.driverCommand(), directory.resolve("driver.err"))) {
            try {
                driver.execute("ready " + READY_SECONDS, COMMAND_TIMEOUT);
                if (specs.get(0).isCold()) {
                    measure(name, round, specs.get(0), cluster, driver);
                    if (specs.size() == 1) {
                        return;
                    }
                }
                driver.execute("preload " + plan.preload(), PRELOAD_TIMEOUT);
                driver.execute(
                        "settle " + settleSeconds(name) + " "
                                + (specs.stream().anyMatch(spec -> spec.clients() > 1) ? LoadSpec.M64.clients() : 1),
                        PRELOAD_TIMEOUT);
            } catch (DriverProcess.RefusedException e) {
                throw new IOException("did not start: " + e.getMessage() + "; " + cluster.lastWords(), e);
            }
            for (LoadSpec spec : specs) {
                if (spec != LoadSpec.COLD && Systems.runs(name, spec)) {
                    measure(name, round, spec, cluster, driver);
                }
                if (!driver.isRunning()) {
                    return;
                }
            }
        }
    }

    private void measure(String name, int round, LoadSpec spec, ComparedCluster cluster, DriverProcess driver)
            throws InterruptedException {
        String label = name + ", round " + round + ", " + spec;
        RepeatRule repeats = results.repeats();
        try {
            if (!spec.isLoad()) {
                Queue<Integer> killed = new ArrayDeque<>();
                for (int kill = 0; kill < plan.kills(); kill++) {
                    Map<String, Double> figures = repeats.measure(label, window -> {
                        JsonNode response = kill(cluster, driver, killed, window);
                        recordFailures(name, round, spec, response);
                        return figures(response);
                    });
                    add(new ComparisonResults.Sample(name, round, spec, figures));
                }
            } else if (spec.opsPerSecond() > 0 && spec.opsPerSecond() > fullRate(name)) {
                failure(new ComparisonResults.Failure(
                        name, round, spec, "skipped, because the rate exceeds the throughput of W1024"));
            } else {
                RepeatRule.Measurement<Map<String, Double>> load =
                        window -> load(name, round, spec, cluster, driver, window);
                Map<String, Double> figures =
                        spec.isCold() ? repeats.measureCold(label, load) : repeats.measure(label, load);
                add(new ComparisonResults.Sample(name, round, spec, figures));
            }
        } catch (IOException | IllegalStateException e) {
            failure(new ComparisonResults.Failure(name, round, spec, reasonOf(e)));
        }
    }

    private double settleSeconds(String name) {
        return Systems.isBaseline(name)
                ? Math.min(BASELINE_SETTLE_SECONDS_MAX, plan.settleSeconds())
                : plan.settleSeconds();
    }

    /**
     * Returns the system's peak throughput. At a higher fixed rate, latency would only reflect the length of the
     * window.
     */
    private double fullRate(String name) {
        return results.median(name, LoadSpec.W1024, "ops_s").orElse(Double.POSITIVE_INFINITY);
    }

    private Map<String, Double> load(
            String name,
            int round,
            LoadSpec spec,
            ComparedCluster cluster,
            DriverProcess driver,
            RepeatRule.Window window)
            throws IOException, InterruptedException {
        // The first attempt has warmed the nodes, but a load with many clients connects them again.
        double warmupSeconds =
                window.isRepeat() && spec.clients() == 1 ? plan.warmupSeconds() : plan.warmupSeconds(spec);
        double seconds = plan.windowSeconds(spec);
        String command = loadCommand(spec, warmupSeconds, seconds);
        // Compare-and-set first tries every key, so it needs a longer timeout.
        Duration allowance = spec.workload() == Workload.CAS ? PRELOAD_TIMEOUT : COMMAND_TIMEOUT;
        Duration timeout = allowance.plusMillis((long) (1000 * (warmupSeconds + seconds)));
        try (NodeMeter meter = new NodeMeter(cluster, driver)) {
            JsonNode response = driver.execute(command, timeout, event -> {
                if (event.equals("open")) {
                    meter.begin();
                } else {
                    meter.end();
                }
                window.onEvent(event);
            });
            Map<String, Double> figures = figures(response);
            meter.report(figures);
            figures.put("p99_by_p50", figures.get("p99_us") / figures.get("p50_us"));
            figures.put("p999_by_p99", figures.get("p999_us") / figures.get("p99_us"));
            if (spec == LoadSpec.M64) {
                results.latest(name, round, LoadSpec.W64, "ops_s")
                        .ifPresent(ofOne -> figures.put(BY_ONE_CLIENT, figures.get("ops_s") / ofOne));
            }
            recordFailures(name, round, spec, response);
            return figures;
        }
    }

    static String loadCommand(LoadSpec spec, double warmupSeconds, double seconds) {
        return "load " + spec.workload() + " " + spec.outstanding() + " " + warmupSeconds + " " + seconds + " "
                + spec.opsPerSecond() + " " + spec.clients() + " " + spec.payload();
    }

    /** Restarts the node that was killed before, if any. Then kills the leader under load, and adds it to the queue. */
    private static JsonNode kill(
            ComparedCluster cluster, DriverProcess driver, Queue<Integer> killed, RepeatRule.Window window)
            throws IOException, InterruptedException {
        if (!killed.isEmpty()) {
            cluster.restart(killed.remove());
            Await.pause(cluster.restartTime());
        }
        driver.execute("outage-begin " + LoadSpec.FAILOVER.outstanding(), COMMAND_TIMEOUT);
        Await.pause(BEFORE_KILL);
        int leader = awaitLeader(cluster, driver);
        driver.execute("outage-reset", COMMAND_TIMEOUT);
        window.open();
        cluster.node(leader).kill();
        killed.add(leader);
        Await.pause(AFTER_KILL);
        JsonNode response = driver.execute("outage-end", COMMAND_TIMEOUT);
        window.close();
        return response;
    }

    private static int awaitLeader(ComparedCluster cluster, DriverProcess driver)
            throws IOException, InterruptedException {
        long deadline = System.nanoTime() + LEADER_TIMEOUT.toNanos();
        while (true) {
            OptionalInt known = cluster.leader();
            int leader = known.isPresent()
                    ? known.getAsInt()
                    : driver.execute("leader", COMMAND_TIMEOUT).get("leader").asInt();
            if (leader >= 0) {
                return leader;
            }
            if (System.nanoTime() - deadline > 0) {
                throw new IOException("no leader was found");
            }
            Await.pause(Duration.ofMillis(200));
        }
    }

    private static Map<String, Double> figures(JsonNode response) {
        Map<String, Double> figures = new LinkedHashMap<>();
        response.properties().forEach(field -> {
            if (field.getValue().isNumber()) {
                figures.put(field.getKey(), field.getValue().asDouble());
            }
        });
        return figures;
    }

    private void recordFailures(String name, int round, LoadSpec spec, JsonNode response) {
        long failed = response.get("errors").asLong();
        long unknown = response.get("unknown").asLong();
        if (failed + unknown > 0) {
            String first = response.path("first_error").asString("not reported");
            failure(new ComparisonResults.Failure(
                    name,
                    round,
                    spec,
                    failed + " operations failed and " + unknown + " had no known outcome; the first: " + first));
        }
    }

    private void add(ComparisonResults.Sample sample) {
        results.add(sample);
        Map<String, Double> figures = sample.figures();
        progress.accept(String.format(
                Locale.ROOT,
                "round %d: %s %s: %s",
                sample.round(),
                sample.system(),
                sample.spec(),
                sample.spec().isLoad()
                        ? String.format(
                                Locale.ROOT,
                                "%,.0f/s, p50 %,.0f us, p99 %,.0f us, p99.9 %,.0f us, CPU %.2f s per 100k, %,.0f MiB,"
                                        + " %.0f errors, %.0f unknown",
                                figures.get("ops_s"),
                                figures.get("p50_us"),
                                figures.get("p99_us"),
                                figures.get("p999_us"),
                                figures.get("cpu_s_per_100k"),
                                figures.get("resident_mib"),
                                figures.get("errors"),
                                figures.get("unknown"))
                        : String.format(Locale.ROOT, "longest gap %,.0f ms", figures.get("gap_ms"))));
    }

    private void failure(ComparisonResults.Failure failure) {
        results.add(failure);
        progress.accept("round " + failure.round() + ": " + failure.system()
                + (failure.spec() == null ? "" : " " + failure.spec()) + ": " + failure.reason());
    }

    /** Returns the error's message without the path of the run's temporary directory. */
    private String reasonOf(Exception error) {
        String message = error.getMessage() == null ? error.toString() : error.getMessage();
        return message.replace(plan.directory().toString(), "DIR");
    }
}
