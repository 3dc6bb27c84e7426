package io.tenure.bench.measure.compare;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tenure.bench.check.Outage;
import io.tenure.bench.load.Latencies;
import io.tenure.bench.load.Load;
import io.tenure.bench.load.LoadPlan;
import io.tenure.bench.load.LoadReport;
import io.tenure.bench.load.LoadRun;
import io.tenure.bench.load.Preload;
import io.tenure.bench.load.Target;
import io.tenure.bench.load.Workload;
import io.tenure.bench.process.Await;
import io.tenure.history.Operation;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.HdrHistogram.Histogram;

/**
 * The client process of a comparison. It reads one command per line until its input ends, and replies to each with a
 * line of JSON, which is {@code {"error":...}} after a failure. The commands are {@code ready SECONDS}, {@code preload
 * KEYS}, {@code settle SECONDS [CLIENTS]}, {@code load SET|GET|CAS OUTSTANDING WARMUP SECONDS [PER-SECOND CLIENTS
 * [PAYLOAD]]}, {@code outage-begin OUTSTANDING}, {@code outage-reset}, {@code outage-end} and {@code leader}. A load
 * also prints {@code {"event":"open"}} and {@code {"event":"close"}} around its measured window. Not thread-safe.
 */
public final class Driver {
    public static final int KEYS = 100_000;
    public static final int KEY_BYTES = 16;
    public static final int VALUE_BYTES = 100;

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final double SETTLE_CYCLE_SECONDS = 10;
    private static final double SETTLE_SHARE_OF_MANY = 0.15;

    private static final Duration ATTEMPT = Duration.ofSeconds(5);
    private static final Duration BETWEEN_ATTEMPTS = Duration.ofMillis(100);

    private final Contender contender;
    private final BufferedReader orders;
    private final PrintStream answers;

    /** The large values that were last written to all their keys. */
    private Payload preloaded;

    private Load outageLoad;
    private final Outage outage = new Outage();

    /** The caller remains responsible for closing the client. */
    public Driver(Contender contender, BufferedReader orders, PrintStream answers) {
        this.contender = contender;
        this.orders = orders;
        this.answers = answers;
    }

    /** Executes commands until the input ends. */
    public void serve() throws IOException, InterruptedException {
        for (String order = orders.readLine(); order != null; order = orders.readLine()) {
            ObjectNode answer;
            try {
                answer = carryOut(order.strip().split(" "));
            } catch (CompletionException | ExecutionException e) {
                answer = failure(e.getCause());
            } catch (IllegalStateException | IOException | TimeoutException e) {
                answer = failure(e);
            }
            say(answer);
        }
    }

    private static ObjectNode failure(Throwable error) {
        String message = error.getMessage() == null ? error.toString() : error.getMessage();
        return JSON.createObjectNode().put("error", message);
    }

    private void announce(String event) {
        say(JSON.createObjectNode().put("event", event));
    }

    private void say(ObjectNode answer) {
        answers.println(answer);
        answers.flush();
    }

    private ObjectNode carryOut(String[] order)
            throws IOException, InterruptedException, ExecutionException, TimeoutException {
        return switch (order[0]) {
            case "ready" -> ready(Duration.ofSeconds(Long.parseLong(order[1])));
            case "preload" -> preload(Integer.parseInt(order[1]));
            case "settle" -> settle(Double.parseDouble(order[1]), order.length > 2 ? Integer.parseInt(order[2]) : 1);
            case "load" -> load(order);
            case "outage-begin" -> beginOutage(Integer.parseInt(order[1]));
            case "outage-reset" -> resetOutage();
            case "outage-end" -> endOutage();
            case "leader" -> JSON.createObjectNode().put("leader", contender.leader());
            default -> throw new IllegalStateException("unknown command: " + String.join(" ", order));
        };
    }

    static LoadPlan plan(Workload workload, int outstanding) {
        return Payload.SMALL.plan(workload, outstanding, 0);
    }

    private ObjectNode ready(Duration patience) throws InterruptedException, ExecutionException, TimeoutException {
        long start = System.nanoTime();
        awaitReady(contender, patience);
        return JSON.createObjectNode().put("millis", (System.nanoTime() - start) / 1_000_000);
    }

    /** Waits until the client can write a key and read it back. */
    private static void awaitReady(Target client, Duration patience)
            throws InterruptedException, ExecutionException, TimeoutException {
        long deadline = System.nanoTime() + patience.toNanos();
        while (true) {
            try {
                client.set("ready", "yes").get(ATTEMPT.toMillis(), TimeUnit.MILLISECONDS);
                String found = client.get("ready").get(ATTEMPT.toMillis(), TimeUnit.MILLISECONDS);
                if (!"yes".equals(found)) {
                    throw new IllegalStateException("a read after a write returned " + found);
                }
                return;
            } catch (ExecutionException | TimeoutException e) {
                if (System.nanoTime() - deadline > 0) {
                    throw e;
                }
                Await.pause(BETWEEN_ATTEMPTS);
            }
        }
    }

    private ObjectNode preload(int keys) throws InterruptedException {
        LoadPlan plan = Payload.SMALL.plan(Workload.SET, 1, 0, Math.min(keys, KEYS));
        long start = System.nanoTime();
        Preload.run(plan, List.of(contender));
        return JSON.createObjectNode().put("millis", (System.nanoTime() - start) / 1_000_000);
    }

    /**
     * Warms up the JIT compilers with several loads, because single writes, bulk writes and many clients use different
     * code paths.
     */
    private ObjectNode settle(double seconds, int clients)
            throws IOException, InterruptedException, ExecutionException, TimeoutException {
        double manySeconds = clients > 1 ? seconds * SETTLE_SHARE_OF_MANY : 0;
        long done = 0;
        List<Target> others = new ArrayList<>();
        try {
            connect(clients, others);
            if (!others.isEmpty()) {
                done += keepBusy(Line.M64, others, manySeconds);
            }
        } finally {
            others.forEach(Target::close);
        }
        List<Line> lines = List.of(Line.W1024, Line.W1, Line.W64, Line.W1);
        int turns = lines.size() * (int) Math.ceil(seconds / SETTLE_CYCLE_SECONDS);
        for (int turn = 0; turn < turns; turn++) {
            done += keepBusy(lines.get(turn % lines.size()), List.of(contender), (seconds - manySeconds) / turns);
        }
        return JSON.createObjectNode().put("ops", done);
    }

    /** Returns how many operations were done. */
    private static long keepBusy(Line line, List<Target> clients, double seconds)
            throws IOException, InterruptedException {
        LoadRun run = new LoadRun(plan(line.workload(), line.outstanding()), clients);
        run.run(0, seconds);
        return run.load().done();
    }

    /** Opens this many additional clients. A load with one client uses the main client instead. */
    private void connect(int clients, List<Target> others)
            throws IOException, InterruptedException, ExecutionException, TimeoutException {
        while (clients > 1 && others.size() < clients) {
            others.add(contender.connectAnother());
            awaitReady(others.get(others.size() - 1), Await.TIMEOUT);
        }
    }

    private ObjectNode load(String[] order)
            throws IOException, InterruptedException, ExecutionException, TimeoutException {
        double opsPerSecond = order.length > 5 ? Double.parseDouble(order[5]) : 0;
        int clients = order.length > 6 ? Integer.parseInt(order[6]) : 1;
        Payload payload = order.length > 7 ? Payload.valueOf(order[7]) : Payload.SMALL;
        if (payload != Payload.SMALL && payload != preloaded) {
            Preload.run(payload.plan(Workload.SET, 1, 0), List.of(contender));
            preloaded = payload;
        }
        List<Target> others = new ArrayList<>();
        try {
            connect(clients, others);
            return load(
                    payload.plan(Workload.valueOf(order[1]), Integer.parseInt(order[2]), opsPerSecond),
                    others.isEmpty() ? List.of(contender) : others,
                    Double.parseDouble(order[3]),
                    Double.parseDouble(order[4]));
        } finally {
            others.forEach(Target::close);
        }
    }

    private ObjectNode load(LoadPlan plan, List<Target> clients, double warmupSeconds, double seconds)
            throws IOException, InterruptedException {
        LoadRun run = new LoadRun(plan, clients);
        LoadReport report = run.run(warmupSeconds, seconds, () -> announce("open"), () -> announce("close"));
        Load load = run.load();
        Histogram all = report.latencies();
        if (all.getTotalCount() == 0) {
            String cause = load.firstError() == null ? "" : "; the first failure: " + load.firstError();
            throw new IllegalStateException("no operation succeeded" + cause);
        }
        ObjectNode answer = JSON.createObjectNode()
                .put("ops", Math.round(report.opsPerSecond() * report.seconds()))
                .put("ops_s", report.opsPerSecond())
                .put("p50_us", all.getValueAtPercentile(50) / 1e3)
                .put("p99_us", all.getValueAtPercentile(99) / 1e3)
                .put("p999_us", all.getValueAtPercentile(99.9) / 1e3)
                .put("max_us", all.getMaxValue() / 1e3)
                .put("conflicts", load.conflicts())
                .put("errors", load.errors())
                .put("unknown", load.unknown());
        return withFirstError(answer, load);
    }

    private static ObjectNode withFirstError(ObjectNode answer, Load load) {
        return load.firstError() == null
                ? answer
                : answer.put("first_error", load.firstError().toString());
    }

    private ObjectNode beginOutage(int outstanding) {
        outageLoad =
                new Load(plan(Workload.SET, outstanding), List.of(contender), new Latencies(), this::countForOutage);
        outageLoad.start();
        return JSON.createObjectNode();
    }

    private void countForOutage(Operation operation) {
        if (operation.outcome() == Operation.Outcome.OK) {
            outage.success();
        }
    }

    private ObjectNode resetOutage() {
        outage.reset();
        return JSON.createObjectNode().put("writes", outage.successes());
    }

    /** Waits until writes succeed again, and reports the longest gap since the reset. */
    private ObjectNode endOutage() throws InterruptedException {
        long before = outage.successes();
        Await.until(() -> outage.successes() > before, () -> "writes that succeed again");
        long gapNanos = outage.longestNanos();
        outageLoad.finish();
        ObjectNode answer = JSON.createObjectNode()
                .put("gap_ms", gapNanos / 1e6)
                .put("errors", outageLoad.errors())
                .put("unknown", outageLoad.unknown());
        return withFirstError(answer, outageLoad);
    }
}
