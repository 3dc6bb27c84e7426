package io.tenure.bench.measure.load;

import io.tenure.bench.harness.load.HistoryWriter;
import io.tenure.bench.harness.load.KeyDistribution;
import io.tenure.bench.harness.load.LoadPlan;
import io.tenure.bench.harness.load.LoadReport;
import io.tenure.bench.harness.load.LoadRun;
import io.tenure.bench.harness.load.Preload;
import io.tenure.bench.harness.load.Target;
import io.tenure.bench.harness.load.TenureTarget;
import io.tenure.bench.harness.load.ValueKind;
import io.tenure.bench.harness.load.Workload;
import io.tenure.client.ReadMode;
import io.tenure.client.ReadOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code bench.jar load}. */
@Command(
        name = "load",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Measures the throughput and latency of a running cluster.",
            "A closed loop keeps --outstanding operations in flight. With --rate the loop is open:"
                    + " operations start on a fixed schedule, and latency counts from the scheduled time.",
            "Warm new nodes up for a minute, and measure for at least 30 s, because a snapshot distorts the p99 of a"
                    + " short window."
        })
public final class LoadCommand implements Callable<Integer> {
    private static final int VALUE_BYTES_DEFAULT = 100;
    private static final int OUTSTANDING_DEFAULT = 64;
    /**
     * The default limit on operations in flight. It sustains an open loop across regions, with 10,000 operations a
     * second that take 300 ms each.
     */
    private static final int OUTSTANDING_DEFAULT_OPEN = 4_096;

    @Option(names = "--cluster", paramLabel = "H:P,...", description = "client addresses (${DEFAULT-VALUE})")
    private String cluster = "127.0.0.1:7200,127.0.0.1:7201,127.0.0.1:7202";

    @Option(
            names = "--workload",
            description = "set, get, mixed: half and half, mostly_get: 95 %% reads, cas: compare-and-set by revision,"
                    + " counting only successes, or add: increment a counter (${DEFAULT-VALUE})")
    private Workload workload = Workload.MIXED;

    @Option(
            names = "--read",
            paramLabel = "MODE",
            description = "lease, quorum, follower, session or bounded: 2 s (lease)")
    private ReadMode reads = ReadMode.LEASE;

    @Option(
            names = "--outstanding",
            paramLabel = "N",
            description = "operations in flight at most (" + OUTSTANDING_DEFAULT + "; with --rate "
                    + OUTSTANDING_DEFAULT_OPEN + ")")
    private Integer outstandingMax;

    @Option(names = "--warmup", paramLabel = "S", description = "seconds before measuring (${DEFAULT-VALUE})")
    private double warmupSeconds = 5;

    @Option(names = "--seconds", paramLabel = "S", description = "seconds of measuring (${DEFAULT-VALUE})")
    private double seconds = 10;

    @Option(names = "--rate", paramLabel = "R", description = "operations to start per second; 0: closed loop")
    private double rate;

    @Option(names = "--keys", paramLabel = "N", description = "keys to pick from (${DEFAULT-VALUE})")
    private int keys = 100_000;

    @Option(names = "--key-distribution", description = "how keys are picked: uniform or zipf (${DEFAULT-VALUE})")
    private KeyDistribution keyDistribution = KeyDistribution.UNIFORM;

    @Option(names = "--key-size", paramLabel = "BYTES", description = "pad keys to this length (no padding)")
    private int keyBytes;

    @Option(
            names = "--value-size",
            paramLabel = "BYTES",
            description = "length of values (100; with --history as short as unique values can be)")
    private Integer valueBytes;

    @Option(
            names = "--value-kind",
            paramLabel = "KIND",
            description =
                    "letters, json: indented, non_latin: text in other scripts, or binary: random bytes (letters)")
    private ValueKind valueKind = ValueKind.LETTERS;

    @Option(
            names = "--clients",
            paramLabel = "C",
            description = "SDK clients, each with a thread and connections of its own (one)")
    private int clients = 1;

    @Option(
            names = "--preload",
            negatable = true,
            description = "write every key once first (the default for get and mostly_get without --history)")
    private Boolean preload;

    @Option(names = "--json", paramLabel = "FILE", description = "file for the JSON result; - is standard output")
    private String json = "-";

    @Option(names = "--chart", paramLabel = "FILE.png", description = "draw latency and throughput")
    private Path chart;

    @Option(names = "--history", paramLabel = "FILE", description = "record each operation, for check-history")
    private Path history;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        LoadPlan plan = plan();
        checkDirectory("--json", json.equals("-") ? null : Path.of(json));
        checkDirectory("--chart", chart);
        checkDirectory("--history", history);
        boolean isPreloaded = preload != null
                ? preload
                : (workload == Workload.GET || workload == Workload.MOSTLY_GET) && history == null;
        if (isPreloaded && history != null) {
            throw usage("--preload would write what --history does not record");
        }
        if (history != null && (reads == ReadMode.SESSION || reads == ReadMode.BOUNDED)) {
            throw usage("--history needs linearizable reads, but --read " + reads + " may be stale");
        }
        if (history != null && (workload == Workload.CAS || workload == Workload.ADD)) {
            throw usage("--history records only set and get; use the transactions command to check the others");
        }
        if (isPreloaded && workload == Workload.ADD) {
            throw usage("--preload would write values that are not numbers");
        }
        List<TenureTarget> targets = new ArrayList<>();
        try (HistoryWriter recorded = history == null ? null : new HistoryWriter(history)) {
            for (int i = 0; i < clients; i++) {
                targets.add(TenureTarget.connect(cluster, ReadOptions.of(reads)));
            }
            if (isPreloaded) {
                Preload.run(plan, targets);
            }
            LoadRun run = new LoadRun(plan, targets, recorded, progress());
            return report(run, run.run(warmupSeconds, seconds));
        } catch (CompletionException e) {
            return fail("preload: " + e.getCause().getMessage());
        } catch (IllegalStateException e) {
            return fail(e.getMessage());
        } finally {
            targets.forEach(Target::close);
        }
    }

    /** Checks an output directory in advance, so that the results are not lost after the run. */
    private void checkDirectory(String option, Path file) {
        Path directory = file == null ? null : file.toAbsolutePath().getParent();
        if (directory != null && !Files.isDirectory(directory)) {
            throw usage(option + ": there is no directory " + directory);
        }
    }

    private LoadPlan plan() {
        int outstanding =
                outstandingMax != null ? outstandingMax : rate > 0 ? OUTSTANDING_DEFAULT_OPEN : OUTSTANDING_DEFAULT;
        if (clients < 1 || outstanding < clients) {
            throw usage("--clients is " + clients + "; at least 1 and at most --outstanding (" + outstanding + ")");
        }
        if (!(seconds > 0) || !(warmupSeconds >= 0)) {
            throw usage("--seconds must be greater than 0, and --warmup not negative");
        }
        boolean isRecorded = history != null;
        int bytes = valueBytes != null ? valueBytes : isRecorded ? 0 : VALUE_BYTES_DEFAULT;
        // A history needs fresh keys, because a value from an earlier run would look like a value that nobody wrote.
        // Counters need their own keys because other loads write values that are not numbers.
        String prefix = isRecorded
                ? "h" + Long.toHexString(ThreadLocalRandom.current().nextLong()) + "-k"
                : workload == Workload.ADD ? "n" : "k";
        try {
            return new LoadPlan(
                    workload,
                    outstanding,
                    rate,
                    keys,
                    keyDistribution,
                    prefix,
                    keyBytes,
                    bytes,
                    isRecorded,
                    valueKind,
                    false);
        } catch (IllegalArgumentException e) {
            throw usage(e.getMessage());
        }
    }

    private int report(LoadRun run, LoadReport report) throws IOException {
        progress().accept("");
        System.err.println(report.toText());
        if (run.firstError() != null) {
            System.err.println("first failure: " + run.firstError().getMessage());
        }
        run.warnings().forEach(System.err::println);
        if (json.equals("-")) {
            System.out.println(report.toJson());
        } else {
            Files.writeString(Path.of(json), report.toJson() + System.lineSeparator());
        }
        if (chart != null) {
            LoadChart.write(chart, report, run.intervals());
        }
        if (run.invalid() != null) {
            return fail("the cluster refuses such operations: " + run.invalid().getMessage());
        }
        return report.latencies().getTotalCount() == 0 ? fail("no operation succeeded") : 0;
    }

    private static Consumer<String> progress() {
        boolean isTerminal = CommandLine.Help.Ansi.AUTO.enabled();
        return line -> {
            if (isTerminal) {
                System.err.print("\r\033[K" + line);
                System.err.flush();
            }
        };
    }

    private static int fail(String message) {
        System.err.println("load: " + message);
        return 1;
    }

    private ParameterException usage(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
