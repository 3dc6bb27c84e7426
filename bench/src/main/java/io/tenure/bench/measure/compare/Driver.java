package io.tenure.bench.measure.compare;

import io.tenure.bench.fault.check.Outage;
import io.tenure.bench.harness.load.Latencies;
import io.tenure.bench.harness.load.Load;
import io.tenure.bench.harness.load.LoadPlan;
import io.tenure.bench.harness.load.LoadReport;
import io.tenure.bench.harness.load.LoadRun;
import io.tenure.bench.harness.load.Preload;
import io.tenure.bench.harness.load.Target;
import io.tenure.bench.harness.load.Workload;
import io.tenure.bench.harness.process.Await;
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
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The client process of a comparison. It reads one command per line until its input ends, and replies to each with a
 * line of JSON, which is {@code {"error":...}} after a failure. The commands are {@code ready SECONDS}, {@code preload
 * KEYS}, {@code settle SECONDS [CLIENTS]}, {@code load SET|GET|CAS OUTSTANDING WARMUP SECONDS [PER-SECOND CLIENTS
 * [PAYLOAD]]}, {@code outage-begin OUTSTANDING}, {@code outage-reset}, {@code outage-end} and {@code leader}. A load
 * also prints {@code {"event":"open"}} and {@code {"event":"close"}} around its measured window. It connects and closes
 * its own clients, unless {@code connect CLIENTS} has opened that many for all later loads. Not thread-safe.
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

    private final ComparedClient client;
    private final BufferedReader commands;
    private final PrintStream responses;

    /** The large-value payload that the keys were last preloaded with. */
    private Payload preloaded;

    private final List<Target> lastingClients = new ArrayList<>();

    private Load outageLoad;
    private final Outage outage = new Outage();

    /** The caller remains responsible for closing the client. */
    public Driver(ComparedClient client, BufferedReader commands, PrintStream responses) {
        this.client = client;
        this.commands = commands;
        this.responses = responses;
    }

    /** Executes commands until the input ends. */
    public void serve() throws IOException, InterruptedException {
        try {
            executeAll();
        } finally {
            lastingClients.forEach(Target::close);
        }
    }

    private void executeAll() throws IOException, InterruptedException {
        for (String command = commands.readLine(); command != null; command = commands.readLine()) {
            ObjectNode response;
            try {
                response = execute(command.strip().split(" "));
            } catch (CompletionException | ExecutionException e) {
                response = failure(e.getCause());
            } catch (IllegalStateException | IOException | TimeoutException e) {
                response = failure(e);
            }
            print(response);
        }
    }

    private static ObjectNode failure(Throwable error) {
        String message = error.getMessage() == null ? error.toString() : error.getMessage();
        return JSON.createObjectNode().put("error", message);
    }

    private void announce(String event) {
        print(JSON.createObjectNode().put("event", event));
    }

    private void print(ObjectNode response) {
        responses.println(response);
        responses.flush();
    }

    private ObjectNode execute(String[] command)
            throws IOException, InterruptedException, ExecutionException, TimeoutException {
        return switch (command[0]) {
            case "ready" -> ready(Duration.ofSeconds(Long.parseLong(command[1])));
            case "preload" -> preload(Integer.parseInt(command[1]));
            case "settle" ->
                settle(Double.parseDouble(command[1]), command.length > 2 ? Integer.parseInt(command[2]) : 1);
            case "connect" -> {
                connect(Integer.parseInt(command[1]), lastingClients);
                yield JSON.createObjectNode();
            }
            case "load" -> load(command);
            case "outage-begin" -> beginOutage(Integer.parseInt(command[1]));
            case "outage-reset" -> resetOutage();
            case "outage-end" -> endOutage();
            case "leader" -> JSON.createObjectNode().put("leader", client.leader());
            default -> throw new IllegalStateException("unknown command: " + String.join(" ", command));
        };
    }

    static LoadPlan plan(Workload workload, int outstanding) {
        return Payload.SMALL.plan(workload, outstanding, 0);
    }

    private ObjectNode ready(Duration timeout) throws InterruptedException, ExecutionException, TimeoutException {
        long start = System.nanoTime();
        awaitReady(client, timeout);
        return JSON.createObjectNode().put("millis", (System.nanoTime() - start) / 1_000_000);
    }

    /** Waits until the client can write a key and read it back. */
    private static void awaitReady(Target client, Duration timeout)
            throws InterruptedException, ExecutionException, TimeoutException {
        long deadline = System.nanoTime() + timeout.toNanos();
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
        Preload.run(plan, List.of(client));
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
                done += keepBusy(LoadSpec.M64, others, manySeconds);
            }
        } finally {
            others.forEach(Target::close);
        }
        List<LoadSpec> specs = List.of(LoadSpec.W1024, LoadSpec.W1, LoadSpec.W64, LoadSpec.W1);
        int turns = specs.size() * (int) Math.ceil(seconds / SETTLE_CYCLE_SECONDS);
        for (int turn = 0; turn < turns; turn++) {
            done += keepBusy(specs.get(turn % specs.size()), List.of(client), (seconds - manySeconds) / turns);
        }
        return JSON.createObjectNode().put("ops", done);
    }

    /** Returns how many operations were done. */
    private static long keepBusy(LoadSpec spec, List<Target> clients, double seconds)
            throws IOException, InterruptedException {
        LoadRun run = new LoadRun(plan(spec.workload(), spec.outstanding()), clients);
        run.run(0, seconds);
        return run.load().done();
    }

    /** Opens this many additional clients. A load with one client uses the main client instead. */
    private void connect(int clients, List<Target> others)
            throws IOException, InterruptedException, ExecutionException, TimeoutException {
        while (clients > 1 && others.size() < clients) {
            others.add(client.connectAnother());
            awaitReady(others.get(others.size() - 1), Await.TIMEOUT);
        }
    }

    private ObjectNode load(String[] command)
            throws IOException, InterruptedException, ExecutionException, TimeoutException {
        double opsPerSecond = command.length > 5 ? Double.parseDouble(command[5]) : 0;
        int clients = command.length > 6 ? Integer.parseInt(command[6]) : 1;
        Payload payload = command.length > 7 ? Payload.valueOf(command[7]) : Payload.SMALL;
        if (payload != Payload.SMALL && payload != preloaded) {
            Preload.run(payload.plan(Workload.SET, 1, 0), List.of(client));
            preloaded = payload;
        }
        List<Target> others = new ArrayList<>();
        try {
            List<Target> targets = lastingClients.size() == clients ? lastingClients : others;
            connect(clients, targets);
            return load(
                    payload.plan(Workload.valueOf(command[1]), Integer.parseInt(command[2]), opsPerSecond),
                    targets.isEmpty() ? List.of(client) : targets,
                    Double.parseDouble(command[3]),
                    Double.parseDouble(command[4]));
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
        ObjectNode response = JSON.createObjectNode()
                .put("ops", Math.round(report.opsPerSecond() * report.seconds()))
                .put("ops_s", report.opsPerSecond())
                .put("p50_us", all.getValueAtPercentile(50) / 1e3)
                .put("p99_us", all.getValueAtPercentile(99) / 1e3)
                .put("p999_us", all.getValueAtPercentile(99.9) / 1e3)
                .put("max_us", all.getMaxValue() / 1e3)
                .put("conflicts", load.conflicts())
                .put("errors", load.errors())
                .put("unknown", load.unknown());
        report.intervalsOpsPerSecond().forEach(response.putArray("each_second")::add);
        return withFirstError(response, load);
    }

    private static ObjectNode withFirstError(ObjectNode response, Load load) {
        return load.firstError() == null
                ? response
                : response.put("first_error", load.firstError().toString());
    }

    private ObjectNode beginOutage(int outstanding) {
        outageLoad = new Load(plan(Workload.SET, outstanding), List.of(client), new Latencies(), this::countForOutage);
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
        ObjectNode response = JSON.createObjectNode()
                .put("gap_ms", gapNanos / 1e6)
                .put("errors", outageLoad.errors())
                .put("unknown", outageLoad.unknown());
        return withFirstError(response, outageLoad);
    }
}
