package io.tenure.bench.measure.etcd;

import io.tenure.api.etcd.client.GrpcException;
import io.tenure.bench.harness.etcd.EtcdCluster;
import io.tenure.bench.harness.etcd.Requests;
import io.tenure.bench.harness.etcd.Store;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.Footprint;
import io.tenure.bench.harness.process.OtherProcesses;
import io.tenure.bench.harness.process.Progress;
import io.tenure.bench.harness.process.ThreadState;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;

/** Measures rows on one new cluster, and adds their figures to the report. A row with a wrong response gets none. */
final class ClusterRun {
    /** How long each load runs at a time while the nodes warm up. */
    private static final double TURN_SECONDS = 0.7;

    private static final double JIT_PERIOD_SECONDS = 4;
    private static final double JIT_CORES_MAX = 0.1;
    private static final double JIT_SHARE_MAX = 0.1;
    private static final double OTHER_CORES_MAX = 0.05;
    private static final Pattern PERF_FIGURES = Pattern.compile(
            "Throughput\\D+(\\d+) writes/s.*Slowest request\\D+([\\d.]+)s.*Stddev\\D+([\\d.]+)s", Pattern.DOTALL);

    /**
     * The times are in seconds.
     *
     * @param profiles the directory for a flight recording of each window and node of Tenure, or null
     */
    record Plan(double settle, double warmup, double seconds, int kills, Path profiles) {}

    /** The CPU times are in microseconds for each result, and the latencies in milliseconds. */
    record Window(double perSecond, double serverCpu, double clientCpu, double p50, double p99) {}

    private final EtcdCluster cluster;
    private final Store store;
    private final Plan plan;
    private final EtcdReport report;

    ClusterRun(EtcdCluster cluster, Plan plan, EtcdReport report) {
        this.cluster = cluster;
        this.plan = plan;
        this.report = report;
        store = cluster.store();
    }

    void run(List<Row> rows) throws IOException, InterruptedException {
        if (rows.contains(Row.FIRST_MINUTE) || rows.contains(Row.MEMORY)) {
            fillNewNodes(rows.contains(Row.FIRST_MINUTE));
        } else {
            try (Callers callers = new Callers(cluster, cluster.ids().size())) {
                KeyTraffic.create(callers, 0, KeyTraffic.KEYS);
            }
        }
        measure(rows.stream()
                .filter(row -> row != Row.FIRST_MINUTE && row != Row.MEMORY)
                .toList());
    }

    /** Warms up, and measures rows whose keys exist. */
    void measure(List<Row> rows) throws IOException, InterruptedException {
        List<Row> failed = settle(rows);
        for (Row row : rows) {
            if (!failed.contains(row)) {
                attempt(row, () -> measureRow(row));
            }
        }
    }

    private interface Step {
        void run() throws IOException, InterruptedException;
    }

    private boolean attempt(Row row, Step step) throws InterruptedException {
        try {
            step.run();
            return true;
        } catch (IOException | IllegalStateException | GrpcException e) {
            report.addFailure(store + ", " + row + ": " + e.getMessage());
            return false;
        }
    }

    /** Creates the keys one Put at a time, and continues until the nodes are a minute old if that is wanted. */
    private void fillNewNodes(boolean lastsAMinute) throws IOException, InterruptedException {
        report.add("From the start of the processes until all nodes serve, s", store, ageSeconds());
        long[] writesByAge = new long[6];
        try (Callers callers = new Callers(cluster, Row.MEMORY.connections)) {
            callers.start(Row.MEMORY.inFlight, Row.MEMORY.prepare(callers, 1));
            long writes = 0;
            while (writes < KeyTraffic.KEYS || (lastsAMinute && ageSeconds() < 60)) {
                pause(0.05);
                long more = callers.take().getTotalCount();
                int tens = (int) (ageSeconds() / 10);
                if (tens < writesByAge.length) {
                    writesByAge[tens] += more;
                }
                if (writes < KeyTraffic.KEYS && writes + more >= KeyTraffic.KEYS) {
                    report.add(Row.MEMORY.title, store, largestResidentBytes() / (double) (1 << 20));
                }
                writes += more;
            }
            callers.stop();
        }
        for (int tens = 0; lastsAMinute && tens < writesByAge.length; tens++) {
            String age = 10 * tens + " to " + 10 * (tens + 1) + " s after their start";
            report.add(Row.FIRST_MINUTE.title + ", " + age + ", a second", store, writesByAge[tens] / 10.0);
        }
    }

    private double ageSeconds() {
        return (System.nanoTime() - cluster.startNanos()) / 1e9;
    }

    private long largestResidentBytes() throws IOException, InterruptedException {
        long largest = 0;
        for (long pid : cluster.pids()) {
            largest = Math.max(largest, Footprint.residentBytes(pid));
        }
        return largest;
    }

    /**
     * Runs the loads in turns, so that the JIT compilers see all of them before the first is measured. Returns the rows
     * that have failed.
     */
    private List<Row> settle(List<Row> rows) throws IOException, InterruptedException {
        List<Row> loads = new ArrayList<>(rows);
        loads.removeIf(row -> row.kind != Row.Kind.LOAD && row.kind != Row.Kind.SECURED_LOAD);
        Collections.reverse(loads); // The first window must not follow the large values.
        List<Row> failed = new ArrayList<>();
        if (!loads.isEmpty() || rows.contains(Row.FAILOVER) || rows.contains(Row.CHECK_PERF)) {
            repeatUntilCompiled(plan.settle, () -> {
                for (Row row : loads.isEmpty() ? List.of(Row.PUT) : loads) {
                    if (!failed.contains(row) && !attempt(row, () -> warmUp(row))) {
                        failed.add(row);
                    }
                }
            });
        }
        return failed;
    }

    /** Repeats a step until the JIT compilers of the nodes and the client are almost idle, or the time is up. */
    private void repeatUntilCompiled(double secondsMax, Step step) throws IOException, InterruptedException {
        List<Long> pids = new ArrayList<>(cluster.pids());
        pids.add(ProcessHandle.current().pid());
        double start = ageSeconds();
        boolean isIdle;
        do {
            double begin = ageSeconds();
            long before = ThreadState.compilerNanos(pids);
            do {
                step.run();
            } while (ageSeconds() < Math.min(begin + JIT_PERIOD_SECONDS, start + secondsMax));
            double cores = (ThreadState.compilerNanos(pids) - before) / 1e9 / (ageSeconds() - begin);
            isIdle = before > 0 && cores < JIT_CORES_MAX; // Only Linux reports that time.
        } while (!isIdle && ageSeconds() < start + secondsMax);
        Progress.print(store + ": warmed up for " + Math.round(ageSeconds() - start) + " s");
    }

    private void warmUp(Row row) throws InterruptedException {
        try (Callers callers = new Callers(cluster, row.connections)) {
            callers.start(row.inFlight, row.prepare(callers, 1));
            pause(Math.min(TURN_SECONDS, plan.seconds));
            callers.stop();
        }
    }

    private void measureRow(Row row) throws IOException, InterruptedException {
        if (row == Row.CHECK_PERF) {
            checkPerf();
        } else if (row == Row.FAILOVER) {
            for (int kill = 0; kill < plan.kills; kill++) {
                restartKilledNodes();
                report.add(row.title, store, FailoverGap.measure(cluster));
            }
        } else if (row.kind == Row.Kind.TENFOLD) {
            double before = window(row, 1).serverCpu;
            double after = window(row, 10).serverCpu;
            report.add(row.title + ": CPU time, µs", store, before);
            report.add(row.title + ": CPU time with ten times as many, µs", store, after);
            report.add(row.title + ": growth factor", store, after / before);
        } else {
            report.add(row, store, window(row, 1));
        }
    }

    private void restartKilledNodes() throws IOException, InterruptedException {
        for (int id : cluster.ids()) {
            if (!cluster.node(id).isRunning()) {
                cluster.node(id).start();
            }
        }
        cluster.awaitCaughtUp();
    }

    private Window window(Row row, int scale) throws IOException, InterruptedException {
        String name = row + (scale == 1 ? "" : "-x" + scale);
        try (Callers callers = new Callers(cluster, row.connections)) {
            Traffic traffic = row.prepare(callers, scale);
            int leader = cluster.leader();
            long term = cluster.status(leader).getRaftTerm();
            record(id -> List.of("JFR.start", "name=window", "settings=profile"));
            callers.start(row.inFlight, traffic);
            pause(plan.warmup);
            if (row.kind == Row.Kind.TENFOLD) {
                repeatUntilCompiled(plan.settle / 3, () -> pause(TURN_SECONDS));
            }
            Window window = observe(callers, name);
            callers.stop();
            record(id -> List.of(
                    "JFR.stop",
                    "name=window",
                    "filename=" + plan.profiles.resolve(name + (id == leader ? "-leader" : "-node" + id) + ".jfr")));
            if (cluster.status(leader).getRaftTerm() != term) {
                report.addRemark(store + ", " + name + ": there was an election");
            }
            return window;
        }
    }

    private Window observe(Callers callers, String name) throws IOException, InterruptedException {
        OtherProcesses others = OtherProcesses.onThisMachine();
        double otherSeconds = -others.cpuSeconds().orElse(0);
        long compilerNanos = -ThreadState.compilerNanos(cluster.pids());
        callers.take();
        long nanos = -System.nanoTime();
        long serverNanos = -cluster.cpuTime().toNanos();
        long clientNanos = -ownCpuNanos();
        pause(plan.seconds);
        Histogram latencies = callers.take();
        nanos += System.nanoTime();
        serverNanos += cluster.cpuTime().toNanos();
        clientNanos += ownCpuNanos();
        compilerNanos += ThreadState.compilerNanos(cluster.pids());
        otherSeconds += others.cpuSeconds().orElse(0);
        long results = latencies.getTotalCount();
        Requests.check(results > 0, "no operation has ended within the window");
        if (otherSeconds > OTHER_CORES_MAX * plan.seconds) {
            report.addRemark(store + ", " + name + ": other processes used "
                    + Math.round(100 * otherSeconds / plan.seconds) + " % of a core");
        }
        if (compilerNanos > JIT_SHARE_MAX * serverNanos) {
            report.addRemark(store + ", " + name + ": " + 100 * compilerNanos / serverNanos
                    + " % of the CPU time was JIT compilation");
        }
        Window window = new Window(
                results * 1e9 / nanos,
                serverNanos / 1e3 / results,
                clientNanos / 1e3 / results,
                latencies.getValueAtPercentile(50) / 1e6,
                latencies.getValueAtPercentile(99) / 1e6);
        Progress.print(String.format(
                Locale.ROOT,
                "%s, %s: %,.0f/s, p50 %.2f ms, p99 %.2f ms; CPU time %.1f us in the servers (%.0f %% of it JIT), %.1f us in the client",
                store,
                name,
                window.perSecond,
                window.p50,
                window.p99,
                window.serverCpu,
                100.0 * compilerNanos / serverNanos,
                window.clientCpu));
        return window;
    }

    private static long ownCpuNanos() {
        return ProcessHandle.current()
                .info()
                .totalCpuDuration()
                .orElse(Duration.ZERO)
                .toNanos();
    }

    /** Sends a command to each node's flight recorder, if profiles are wanted. */
    private void record(IntFunction<List<String>> arguments) throws IOException, InterruptedException {
        for (int id : plan.profiles != null && store == Store.TENURE ? cluster.ids() : List.<Integer>of()) {
            List<String> command = new ArrayList<>(List.of(
                    Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                    Long.toString(cluster.node(id).pid())));
            command.addAll(arguments.apply(id));
            ClusterPlan.CommandResult result = ClusterPlan.CommandResult.of(command);
            Requests.check(result.exitCode() == 0, "jcmd has failed: " + result.output());
        }
    }

    private void checkPerf() throws IOException, InterruptedException {
        Progress.print(store + ": etcdctl check perf");
        ClusterPlan.CommandResult result = cluster.runEtcdctl("check", "perf", "--load=s");
        // This leaves out its progress bar and its log.
        String output = result.output().stream()
                .filter(line -> !line.isBlank() && !line.contains(" / 60 ") && !line.startsWith("{"))
                .collect(Collectors.joining("; "));
        Matcher figures = PERF_FIGURES.matcher(output);
        Requests.check(figures.find() && !output.contains("too many errors"), output);
        String title = Row.CHECK_PERF.title;
        report.add(title + ": writes a second", store, Double.parseDouble(figures.group(1)));
        report.add(title + ": slowest request, ms", store, 1e3 * Double.parseDouble(figures.group(2)));
        report.add(title + ": standard deviation, ms", store, 1e3 * Double.parseDouble(figures.group(3)));
        report.addRemark(store + (result.exitCode() == 0 ? " passes " : " fails ") + title);
    }

    private static void pause(double seconds) throws InterruptedException {
        Await.pause(Duration.ofNanos((long) (seconds * 1e9)));
    }
}
