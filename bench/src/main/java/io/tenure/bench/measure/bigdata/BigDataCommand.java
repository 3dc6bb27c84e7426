package io.tenure.bench.measure.bigdata;

import io.tenure.bench.harness.load.KeyDistribution;
import io.tenure.bench.harness.load.KeyGenerator;
import io.tenure.bench.harness.load.Latencies;
import io.tenure.bench.harness.load.Load;
import io.tenure.bench.harness.load.LoadPlan;
import io.tenure.bench.harness.load.LoadReport;
import io.tenure.bench.harness.load.LoadRun;
import io.tenure.bench.harness.load.Preload;
import io.tenure.bench.harness.load.Target;
import io.tenure.bench.harness.load.TenureTarget;
import io.tenure.bench.harness.load.ValueGenerator;
import io.tenure.bench.harness.load.ValueKind;
import io.tenure.bench.harness.load.Workload;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClusterOptions;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.Directories;
import io.tenure.bench.harness.process.Footprint;
import io.tenure.bench.harness.process.GcPauses;
import io.tenure.bench.harness.process.JvmOptions;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.bench.harness.process.ProcessOptions;
import io.tenure.protocol.NamedNumbers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code bench.jar bigdata}. */
@Command(
        name = "bigdata",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Measures a cluster with millions of keys.",
            "Fills a new cluster, then overwrites keys at a fixed rate with values of 50 to 150%% of the"
                    + " size. Reports elections, GC pauses, the slowest writes, the effect of snapshots, the memory"
                    + " per key, and the recovery time of a restarted and of a wiped node. Finally replaces every"
                    + " second key.",
            "Exit code 1 if there was an election, if a write failed, or if snapshots raise the 99th"
                    + " percentile by more than" + " 50 ms."
        })
public final class BigDataCommand implements Callable<Integer> {
    /** With millions of keys, a single step can exceed the usual timeout. */
    private static final Duration TIMEOUT = Duration.ofMinutes(30);
    /**
     * How long memory use must stay unchanged to be final. A node that is compacting its memory frees slabs far more
     * often.
     */
    private static final Duration CLEANING_STEP = Duration.ofMillis(500);

    private static final int CLIENTS = 4;
    private static final int OUTSTANDING = 40_000;
    private static final int OUTSTANDING_OF_FILLING = 256;
    private static final int OUTSTANDING_OF_SET = 1024;
    private static final int OUTSTANDING_OF_GET = 64;
    /** A p99 needs at least this many samples to be meaningful. */
    private static final int COMPARED_MIN = 10_000;

    private static final double RAISE_MILLIS_MAX = 50;
    private static final long MIB = 1 << 20;
    private static final String KEY_PREFIX = "key-";
    private static final int KEY_BYTES = 16;
    /**
     * A node's memory overhead per key. Data may fill only part of the heap, because a snapshot retains overwritten
     * values.
     */
    private static final int KEY_OVERHEAD_BYTES = 62;

    private static final double SLACK = 1.2;
    private static final double DATA_SHARE = 0.5;
    private static final int HEAP_MIB_MIN = 512;
    /** The memory that a node reserves for its log and sessions, regardless of the amount of data. */
    private static final int WINDOW_MIB = 128;

    private static final List<String> SETTINGS =
            List.of("limits: {segmentBytes: 32 MiB}", "snapshots: {everyLogBytes: 32 MiB, keepLogBytes: 32 MiB}");
    private static final List<String> SETTINGS_WITHOUT_COMPACTION =
            List.of("limits: {segmentBytes: 32 MiB}", "snapshots: {everyLogBytes: 100 GiB, keepLogBytes: 100 GiB}");

    @Option(
            names = "--setting",
            paramLabel = "YAML",
            description = "a further line of the nodes' settings; may be repeated")
    private List<String> moreSettings = new ArrayList<>();

    @Mixin
    private ClusterOptions cluster;

    @Option(names = "--keys", paramLabel = "N", description = "number of keys (${DEFAULT-VALUE})")
    private int keys = 1_000_000;

    @Option(names = "--value-size", paramLabel = "BYTES", description = "length of values (${DEFAULT-VALUE})")
    private int valueBytes = 100;

    @Option(names = "--seconds", paramLabel = "S", description = "how long to overwrite (${DEFAULT-VALUE})")
    private int seconds = 60;

    @Option(
            names = "--rate",
            paramLabel = "R",
            description = "overwrites per second; 0: half the rate of the initial fill (0)")
    private double rate;

    @Option(
            names = "--wiped-rate",
            paramLabel = "R",
            description = "writes per second while a wiped node comes back (${DEFAULT-VALUE})")
    private double wipedRate = 5000;

    @Option(
            names = "--log",
            paramLabel = "MIB",
            description = "minimum size of the log at the restart (${DEFAULT-VALUE})")
    private long logMib = 256;

    @Option(
            names = "--speed-seconds",
            paramLabel = "S",
            description = "how long to measure SET/s, then GET/s, after filling; 0: not at all (${DEFAULT-VALUE})")
    private int speedSeconds;

    private final List<TenureTarget> targets = new ArrayList<>();
    private ProcessCluster processes;
    private GcPauses pauses;
    private Path folder;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (keys < 1 || valueBytes < 1 || logMib < 1 || seconds < 1 || !(rate >= 0) || !(wipedRate > 0)) {
            throw cluster.usageError("--keys, --value-size, --seconds, --wiped-rate and --log must be greater than 0");
        }
        if (speedSeconds < 0) {
            throw cluster.usageError("--speed-seconds must not be negative");
        }
        cluster.checkThatOneNodeCanFail();
        ClusterPlan clusterPlan = GcPauses.withGcLog(cluster.plan("bigdata", withMoreSettings(SETTINGS), jvmOptions()));
        ProcessOptions.warnIfInMemory(clusterPlan);
        boolean passed;
        folder = clusterPlan.folder();
        try (ProcessCluster started = new ProcessCluster(clusterPlan)) {
            processes = started;
            pauses = new GcPauses(folder);
            processes.startAll();
            processes.awaitLeader(TIMEOUT);
            for (int i = 0; i < CLIENTS; i++) {
                targets.add(TenureTarget.connect(processes.addresses()));
                // Connect and open the session before any write is timed.
                targets.get(i).set(KEY_PREFIX, "").join();
            }
            passed = fill();
            if (speedSeconds > 0) {
                passed &= measureSpeed(Workload.SET, OUTSTANDING_OF_SET);
                passed &= measureSpeed(Workload.GET, OUTSTANDING_OF_GET);
            }
            passed &= overwrite();
            measureMemory();
            measureRestart();
            measureWiped();
            for (int id : processes.ids()) {
                System.out.printf(
                        Locale.ROOT,
                        "node %d: %d MiB resident%n",
                        id,
                        Footprint.residentBytes(processes.pid(id)) / MIB);
            }
            passed &= replaceHalf();
        } finally {
            targets.forEach(Target::close);
        }
        cluster.deleteIfTemporary(clusterPlan.folder());
        return passed ? 0 : 1;
    }

    private List<String> withMoreSettings(List<String> settings) {
        List<String> all = new ArrayList<>(settings);
        all.addAll(moreSettings);
        return all;
    }

    /** Returns the options for a node on a dedicated machine, with a heap that fits the data. */
    private List<String> jvmOptions() {
        double dataMib = SLACK * keys * (KEY_BYTES + valueBytes + KEY_OVERHEAD_BYTES) / MIB;
        long heapMib = Math.max(HEAP_MIB_MIN, Math.round(dataMib / DATA_SHARE) + WINDOW_MIB);
        List<String> options = new ArrayList<>(JvmOptions.deployed(1));
        options.addAll(List.of("-Xms" + heapMib + "m", "-Xmx" + heapMib + "m"));
        return options;
    }

    private LoadPlan plan(int outstanding, double opsPerSecond) {
        return plan(Workload.SET, outstanding, opsPerSecond, false);
    }

    private LoadPlan plan(Workload workload, int outstanding, double opsPerSecond, boolean varyingLengths) {
        return new LoadPlan(
                workload,
                outstanding,
                opsPerSecond,
                keys,
                KeyDistribution.UNIFORM,
                KEY_PREFIX,
                KEY_BYTES,
                valueBytes,
                false,
                ValueKind.LETTERS,
                varyingLengths);
    }

    private boolean fill() throws IOException, InterruptedException {
        long termBefore = processes.awaitLeader(TIMEOUT).term();
        long begin = System.nanoTime();
        List<String> slowest;
        try (SlowWrites slow = slowWrites()) {
            Preload.run(plan(OUTSTANDING_OF_FILLING, 0), targets, invoke -> slow.ended(invoke, System.nanoTime()));
            slowest = slow.report();
        }
        double took = secondsSince(begin);
        if (rate == 0) {
            rate = keys / took / 2;
        }
        long elections = processes.awaitLeader(TIMEOUT).term() - termBefore;
        System.out.printf(
                Locale.ROOT,
                "%d keys written in %.1f s, %.0f/s; %d elections, longest GC pause %.0f ms%n",
                keys,
                took,
                keys / took,
                elections,
                pauses.longestMillis());
        slowest.forEach(System.out::println);
        return elections == 0;
    }

    /** Measures throughput after a warm-up, which the read path has not had yet. */
    private boolean measureSpeed(Workload workload, int outstanding) throws IOException, InterruptedException {
        LoadReport report =
                new LoadRun(plan(workload, outstanding, 0, false), targets).run(speedSeconds / 2.0, speedSeconds);
        System.out.println(report.toText());
        return report.errors() + report.unknown() == 0;
    }

    /** Overwrites keys at a fixed rate while the nodes take snapshots. */
    private boolean overwrite() throws IOException, InterruptedException {
        List<Path> directories =
                processes.ids().stream().map(processes::dataFolder).toList();
        long termBefore = processes.awaitLeader(TIMEOUT).term();

        try (SnapshotWatch watch = new SnapshotWatch(directories);
                SlowWrites slow = slowWrites()) {
            Load load = new Load(plan(Workload.SET, OUTSTANDING, rate, true), targets, new Latencies(), operation -> {
                long returned = Math.min(operation.returned(), System.nanoTime());
                watch.ended(operation.invoke(), returned);
                slow.ended(operation.invoke(), returned);
            });
            long begin = System.nanoTime();
            load.start();
            Await.pause(Duration.ofSeconds(seconds));
            double took = secondsSince(begin);
            load.stop(TIMEOUT);
            long elections = processes.awaitLeader(TIMEOUT).term() - termBefore;
            System.out.printf(
                    Locale.ROOT,
                    "%.0f writes/s for %.0f s, %d snapshots of %d MiB; %d elections, longest GC pause so far"
                            + " %.0f ms; %d writes failed, %d of unknown outcome%n",
                    load.done() / took,
                    took,
                    watch.snapshots(),
                    Footprint.snapshotBytes(directories.get(0)) / MIB,
                    elections,
                    pauses.longestMillis(),
                    load.errors(),
                    load.unknown());
            print("without a snapshot", watch.otherwise());
            print("during a snapshot", watch.during());
            slow.report().forEach(System.out::println);
            return elections == 0 && load.errors() + load.unknown() == 0 && isSnapshotCostAcceptable(watch);
        }
    }

    private static boolean isSnapshotCostAcceptable(SnapshotWatch watch) {
        if (Math.min(watch.during().getTotalCount(), watch.otherwise().getTotalCount()) < COMPARED_MIN) {
            System.out.println("too few writes to measure the effect of snapshots");
            return true;
        }
        double raise = p99Millis(watch.during()) - p99Millis(watch.otherwise());
        boolean isSnapshotCostAcceptable = raise <= RAISE_MILLIS_MAX;
        System.out.printf(
                Locale.ROOT,
                "a snapshot raises p99 by %.1f ms; at most %.0f: %s%n",
                raise,
                RAISE_MILLIS_MAX,
                isSnapshotCostAcceptable ? "good" : "TOO MUCH");
        return isSnapshotCostAcceptable;
    }

    private static void print(String what, Histogram latencies) {
        System.out.printf(
                Locale.ROOT,
                "  %-20s %8d writes, p50 %.2f ms, p99 %.2f ms, p99.9 %.2f ms, longest %.0f ms%n",
                what,
                latencies.getTotalCount(),
                latencies.getValueAtPercentile(50) / 1e6,
                p99Millis(latencies),
                latencies.getValueAtPercentile(99.9) / 1e6,
                latencies.getMaxValue() / 1e6);
    }

    private static double p99Millis(Histogram latencies) {
        return latencies.getValueAtPercentile(99) / 1e6;
    }

    /** Returns the node's heldBytes metric, once its snapshot has finished and the retained memory is freed. */
    private long heldBytes(int node) throws InterruptedException {
        processes.awaitCaughtUp(node, TIMEOUT);
        Path written = processes.dataFolder(node).resolve("snapshot.tmp");
        long held = 0;
        long before;
        do {
            before = held;
            Await.until(TIMEOUT, () -> Files.notExists(written), () -> "the end of " + written);
            Await.pause(CLEANING_STEP);
            held = NamedNumbers.of(
                            Await.await(TIMEOUT, () -> processes.report(node).orElse(null), processes::describe))
                    .getOrDefault("heldBytes", 0L);
        } while (held != before);
        return held;
    }

    /** Measures a follower, because the full GC that this needs would stall a leader. */
    private void measureMemory() throws IOException, InterruptedException {
        int follower = follower();
        long held = heldBytes(follower);
        System.out.printf(
                Locale.ROOT,
                "memory for %d bytes of key and value: %.1f bytes of the heap in all, %.1f as the node"
                        + " counts its table%n",
                KEY_BYTES + valueBytes,
                (double) Footprint.liveHeapBytes(processes.pid(follower)) / keys,
                (double) held / keys);
    }

    private int follower() throws InterruptedException {
        return (processes.awaitLeader(TIMEOUT).id() + 1) % processes.ids().size();
    }

    /** Writes until a node's log reaches the size given by {@code --log}. */
    private void growLog(int node) throws IOException, InterruptedException {
        List<String> settings = withMoreSettings(SETTINGS_WITHOUT_COMPACTION);
        settings.add("profile: " + cluster.profile());
        processes.changeSettings(settings);
        processes.terminate(node);
        processes.start(node);
        processes.awaitCaughtUp(node, TIMEOUT);
        Load load = new Load(plan(OUTSTANDING_OF_FILLING, 0), targets, new Latencies(), operation -> {});
        load.start();
        while (Footprint.logTextBytes(processes.dataFolder(node)) < logMib * MIB) {
            Await.pause(Duration.ofMillis(100));
        }
        load.stop(TIMEOUT);
    }

    private void measureRestart() throws IOException, InterruptedException {
        int follower = follower();
        Path directory = processes.dataFolder(follower);
        if (Footprint.logTextBytes(directory) < logMib * MIB) {
            growLog(follower);
        }
        processes.awaitEqual(TIMEOUT);
        processes.terminate(follower);
        long begin = System.nanoTime();
        processes.start(follower);
        Await.until(
                TIMEOUT,
                () -> processes.report(follower).isPresent(),
                () -> "an answer of node " + follower + ". " + processes.describe());
        double respondsAfter = secondsSince(begin);
        processes.awaitCaughtUp(follower, TIMEOUT);
        double back = secondsSince(begin);
        System.out.printf(
                Locale.ROOT,
                "restart with a snapshot of %d MiB and %d MiB of log: answers after %.1f s, has caught up"
                        + " after %.1f s, and %.1f s of CPU time%n",
                Footprint.snapshotBytes(directory) / MIB,
                Footprint.logTextBytes(directory) / MIB,
                respondsAfter,
                back,
                processes.cpuTime(follower).toMillis() / 1e3);
    }

    private void measureWiped() throws IOException, InterruptedException {
        int follower = follower();
        Load load = new Load(plan(OUTSTANDING, wipedRate), targets, new Latencies(), operation -> {});
        load.start();
        processes.kill(follower);
        Directories.remove(processes.dataFolder(follower));
        ClusterPlan.CommandResult rejoin = processes.rejoin(follower);
        if (rejoin.exitCode() != 0) {
            throw new IllegalStateException(String.join("; ", rejoin.output()));
        }
        long begin = System.nanoTime();
        processes.start(follower);
        processes.awaitCaughtUp(follower, TIMEOUT);
        System.out.printf(
                Locale.ROOT,
                "a wiped node has caught up after %.1f s, under %.0f writes/s%n",
                secondsSince(begin),
                wipedRate);
        load.stop(TIMEOUT);
    }

    /**
     * Replaces every second key. No memory slab becomes empty that way, so the node must compact them to reclaim
     * memory.
     */
    private boolean replaceHalf() throws IOException, InterruptedException {
        ProcessCluster.Leader leader = processes.awaitLeader(TIMEOUT);
        LoadPlan plan = plan(OUTSTANDING_OF_FILLING, 0);
        KeyGenerator names = new KeyGenerator(plan);
        ValueGenerator values = new ValueGenerator("others", plan);
        AtomicLong missing = new AtomicLong();
        long before = heldBytes(leader.id());
        writeHalf(
                "keys deleted",
                i -> targets.get(i % CLIENTS)
                        .delete(names.name(2 * i))
                        .thenAccept(wasThere -> missing.addAndGet(wasThere ? 0 : 1)));
        long between = heldBytes(leader.id());
        writeHalf("other keys set", i -> targets.get(i % CLIENTS).set(names.name(keys + i), values.next()));
        long after = heldBytes(leader.id());
        long elections = processes.awaitLeader(TIMEOUT).term() - leader.term();
        System.out.printf(
                Locale.ROOT,
                "heldBytes of the leader: %d before, %d after the deletions, %d at the end; %d elections, %d keys were"
                        + " missing%n",
                before,
                between,
                after,
                elections,
                missing.get());
        return elections == 0 && missing.get() == 0;
    }

    private void writeHalf(String what, IntFunction<CompletableFuture<?>> write)
            throws IOException, InterruptedException {
        int half = keys / 2;
        long begin = System.nanoTime();
        try (SlowWrites slow = slowWrites()) {
            Preload.each(half, write, invoke -> slow.ended(invoke, System.nanoTime()));
            double took = secondsSince(begin);
            System.out.printf(Locale.ROOT, "%d %s in %.1f s, %.0f/s%n", half, what, took, half / took);
            slow.report().forEach(System.out::println);
        }
    }

    private SlowWrites slowWrites() throws IOException, InterruptedException {
        int leader = processes.awaitLeader(TIMEOUT).id();
        List<Long> pids = processes.ids().stream()
                .sorted(Comparator.comparing(id -> id != leader))
                .map(processes::pid)
                .toList();
        return new SlowWrites(folder, pids);
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
