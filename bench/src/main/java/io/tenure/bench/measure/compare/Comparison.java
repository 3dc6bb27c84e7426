package io.tenure.bench.measure.compare;

import com.fasterxml.jackson.databind.JsonNode;
import io.tenure.bench.load.Workload;
import io.tenure.bench.measure.floor.Forces;
import io.tenure.bench.process.Await;
import io.tenure.bench.process.Directories;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Consumer;

/**
 * Measures each system in each round. If a system fails, the failure is recorded and the others still run. Not
 * thread-safe.
 */
final class Comparison {
    /** The key of the ratio between the throughputs of {@link Line#M64} and {@link Line#W64} in one round. */
    static final String BY_ONE_CLIENT = "by_one_client";

    /** An echo server needs only a short JIT warm-up. */
    static final int FLOOR_SETTLE_SECONDS_MAX = 20;

    private static final int READY_SECONDS = 60;
    private static final double FORCE_SECONDS = 1;
    private static final Duration ORDER_PATIENCE = Duration.ofMinutes(3);
    private static final Duration PRELOAD_PATIENCE = Duration.ofMinutes(10);
    private static final Duration BEFORE_KILL = Duration.ofSeconds(2);
    private static final Duration AFTER_KILL = Duration.ofSeconds(6);
    private static final Duration LEADER_PATIENCE = Duration.ofSeconds(30);

    private final ComparisonPlan plan;
    private final Systems systems;
    private final Consumer<String> progress;
    private final Results results = new Results();

    Comparison(ComparisonPlan plan, Systems systems, Consumer<String> progress) {
        this.plan = plan;
        this.systems = systems;
        this.progress = progress;
    }

    /** Receives the results so far after each round. */
    interface RoundListener {
        void onRoundsDone(int rounds, Results results) throws IOException;
    }

    Results run(RoundListener listener) throws IOException, InterruptedException {
        for (int round = 1; round <= plan.rounds(); round++) {
            for (int writers : new int[] {1, 3}) {
                Forces forces = Forces.measure(plan.folder(), writers, FORCE_SECONDS);
                results.add(forces);
                progress.accept(String.format(
                        Locale.ROOT,
                        "round %d: %d writers sync %,.0f times/s together, p50 %,.0f us",
                        round,
                        writers,
                        forces.perSecond(),
                        forces.p50Micros()));
            }
            for (String name : plan.order(round)) {
                if (plan.lines().contains(Line.COLD1024) && Systems.runs(name, Line.COLD1024)) {
                    run(name, round, List.of(Line.COLD1024));
                }
                List<Line> others = plan.lines().stream()
                        .filter(line -> line != Line.COLD1024)
                        .toList();
                if (!others.isEmpty()) {
                    run(name, round, others);
                }
            }
            listener.onRoundsDone(round, results);
        }
        return results;
    }

    /** Starts a new cluster and measures these loads on it. */
    private void run(String name, int round, List<Line> lines) throws IOException, InterruptedException {
        Path folder = plan.folder().resolve(name + "-" + round);
        progress.accept("round " + round + ": " + name);
        try {
            Systems.Made made = systems.make(name, folder);
            results.add(made.info());
            try (Contestant contestant = made.contestant()) {
                contestant.startAll();
                measure(name, round, lines, contestant, folder);
            }
        } catch (IOException | IllegalStateException e) {
            trouble(new Results.Trouble(name, round, null, reasonOf(e)));
        } finally {
            Directories.remove(folder);
        }
    }

    private void measure(String name, int round, List<Line> lines, Contestant contestant, Path folder)
            throws IOException, InterruptedException {
        try (DriverProcess driver = new DriverProcess(contestant.driverCommand(), folder.resolve("driver.err"))) {
            try {
                driver.order("ready " + READY_SECONDS, ORDER_PATIENCE);
                if (lines.get(0) == Line.COLD || lines.get(0) == Line.COLD1024) {
                    measure(name, round, lines.get(0), contestant, driver);
                    if (lines.size() == 1) {
                        return;
                    }
                }
                contestant.awaitSettings();
                driver.order("preload " + plan.preload(), PRELOAD_PATIENCE);
                driver.order(
                        "settle " + settleSeconds(name) + " "
                                + (plan.lines().contains(Line.M64) ? Line.M64.clients() : 1),
                        PRELOAD_PATIENCE);
            } catch (DriverProcess.RefusedException e) {
                throw new IOException("did not start: " + e.getMessage() + "; " + contestant.lastWords(), e);
            }
            for (Line line : lines) {
                if (line != Line.COLD && Systems.runs(name, line)) {
                    measure(name, round, line, contestant, driver);
                }
                if (!driver.isRunning()) {
                    return;
                }
            }
        }
    }

    private void measure(String name, int round, Line line, Contestant contestant, DriverProcess driver)
            throws InterruptedException {
        try {
            if (!line.isLoad()) {
                for (int kill = 0; kill < plan.kills(); kill++) {
                    add(new Results.Sample(
                            name, round, line, kill(name, round, contestant, driver, kill == plan.kills() - 1)));
                }
            } else if (line.opsPerSecond() > 0 && line.opsPerSecond() > fullRate(name)) {
                trouble(new Results.Trouble(
                        name, round, line, "skipped, because the rate exceeds the throughput of W1024"));
            } else {
                add(new Results.Sample(name, round, line, load(name, round, line, contestant, driver)));
            }
        } catch (IOException | IllegalStateException e) {
            trouble(new Results.Trouble(name, round, line, reasonOf(e)));
        }
    }

    private double settleSeconds(String name) {
        return Systems.isFloor(name) ? Math.min(FLOOR_SETTLE_SECONDS_MAX, plan.settleSeconds()) : plan.settleSeconds();
    }

    /**
     * Returns the system's peak throughput. At a higher fixed rate, latency would only reflect the length of the
     * window.
     */
    private double fullRate(String name) {
        return results.median(name, Line.W1024, "ops_s").orElse(Double.POSITIVE_INFINITY);
    }

    private Map<String, Double> load(String name, int round, Line line, Contestant contestant, DriverProcess driver)
            throws IOException, InterruptedException {
        double warmupSeconds = plan.warmupSeconds(line);
        double seconds = plan.windowSeconds(line);
        String order = loadOrder(line, warmupSeconds, seconds);
        // Compare-and-set first tries every key.
        Duration beside = line.workload() == Workload.CAS ? PRELOAD_PATIENCE : ORDER_PATIENCE;
        Duration patience = beside.plusMillis((long) (1000 * (warmupSeconds + seconds)));
        try (NodeMeter meter = new NodeMeter(contestant)) {
            JsonNode answer = driver.order(order, patience, event -> {
                if (event.equals("open")) {
                    meter.begin();
                } else {
                    meter.end();
                }
            });
            Map<String, Double> figures = figures(answer);
            meter.report(figures);
            figures.put("p99_by_p50", figures.get("p99_us") / figures.get("p50_us"));
            figures.put("p999_by_p99", figures.get("p999_us") / figures.get("p99_us"));
            if (line == Line.M64) {
                results.latest(name, round, Line.W64, "ops_s")
                        .ifPresent(ofOne -> figures.put(BY_ONE_CLIENT, figures.get("ops_s") / ofOne));
            }
            tellOfFailures(name, round, line, answer);
            return figures;
        }
    }

    private static String loadOrder(Line line, double warmupSeconds, double seconds) {
        return "load " + line.workload() + " " + line.outstanding() + " " + warmupSeconds + " " + seconds + " "
                + line.opsPerSecond() + " " + line.clients() + " " + line.payload();
    }

    /** Kills the leader under load, and restarts it unless this is the last kill. */
    private Map<String, Double> kill(
            String name, int round, Contestant contestant, DriverProcess driver, boolean isLast)
            throws IOException, InterruptedException {
        driver.order("outage-begin " + Line.FAILOVER.outstanding(), ORDER_PATIENCE);
        Await.pause(BEFORE_KILL);
        int leader = awaitLeader(contestant, driver);
        driver.order("outage-reset", ORDER_PATIENCE);
        contestant.node(leader).kill();
        try {
            Await.pause(AFTER_KILL);
            JsonNode answer = driver.order("outage-end", ORDER_PATIENCE);
            tellOfFailures(name, round, Line.FAILOVER, answer);
            return figures(answer);
        } finally {
            if (!isLast) {
                contestant.restart(leader);
                Await.pause(contestant.restartTime());
            }
        }
    }

    private static int awaitLeader(Contestant contestant, DriverProcess driver)
            throws IOException, InterruptedException {
        long deadline = System.nanoTime() + LEADER_PATIENCE.toNanos();
        while (true) {
            OptionalInt known = contestant.leader();
            int leader = known.isPresent()
                    ? known.getAsInt()
                    : driver.order("leader", ORDER_PATIENCE).get("leader").asInt();
            if (leader >= 0) {
                return leader;
            }
            if (System.nanoTime() - deadline > 0) {
                throw new IOException("no leader was found");
            }
            Await.pause(Duration.ofMillis(200));
        }
    }

    private static Map<String, Double> figures(JsonNode answer) {
        Map<String, Double> figures = new LinkedHashMap<>();
        answer.properties().forEach(field -> {
            if (field.getValue().isNumber()) {
                figures.put(field.getKey(), field.getValue().asDouble());
            }
        });
        return figures;
    }

    private void tellOfFailures(String name, int round, Line line, JsonNode answer) {
        long failed = answer.get("errors").asLong();
        long unknown = answer.get("unknown").asLong();
        if (failed + unknown > 0) {
            String first = answer.path("first_error").asText("not reported");
            trouble(new Results.Trouble(
                    name,
                    round,
                    line,
                    failed + " operations failed and " + unknown + " had no known outcome; the first: " + first));
        }
    }

    private void add(Results.Sample sample) {
        results.add(sample);
        Map<String, Double> figures = sample.figures();
        progress.accept(String.format(
                Locale.ROOT,
                "round %d: %s %s: %s",
                sample.round(),
                sample.system(),
                sample.line(),
                sample.line().isLoad()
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

    private void trouble(Results.Trouble trouble) {
        results.add(trouble);
        progress.accept("round " + trouble.round() + ": " + trouble.system()
                + (trouble.line() == null ? "" : " " + trouble.line()) + ": " + trouble.reason());
    }

    /** Returns the error's message without the path of the run's temporary directory. */
    private String reasonOf(Exception error) {
        String message = error.getMessage() == null ? error.toString() : error.getMessage();
        return message.replace(plan.folder().toString(), "DIR");
    }
}
