package io.tenure.bench.measure.history;

import io.tenure.api.redis.RespClient;
import io.tenure.bench.load.Preload;
import io.tenure.bench.process.AllPorts;
import io.tenure.bench.process.Await;
import io.tenure.bench.process.ClusterOptions;
import io.tenure.bench.process.ClusterPlan;
import io.tenure.bench.process.JvmOptions;
import io.tenure.bench.process.ProcessCluster;
import io.tenure.bench.process.ProcessOptions;
import io.tenure.bench.process.Transfers;
import io.tenure.client.ClientOptions;
import io.tenure.client.KeyRange;
import io.tenure.client.TenureClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code bench.jar history}. */
@Command(
        name = "history",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Measures reads of past revisions, and a revert.",
            "Starts a cluster, writes keys, deletes them with FLUSHDB, reads the past, and reverts the"
                    + " deletion while the leader is killed.",
            "Exit code 1 if one past key takes more than 2 s of the nodes' CPU time, a past export 20 s or"
                    + " a check 1 s per node, if they cause an election,"
                    + " if the revert takes more than 120 s, or if any result is wrong."
        })
public final class MeasureHistoryCommand implements Callable<Integer> {
    private static final Duration LOCK_TTL = Duration.ofHours(1);
    private static final String PREFIX = "data/";
    private static final int VALUE_BYTES = 100;
    /** With fewer keys, the revert would end before the leader can be killed. */
    private static final int KEYS_MIN = 20_000;

    /** The node that serves the measured reads of the past. */
    private static final int READER = 0;

    private static final int CHECK_CPU_SECONDS_PER_NODE = 1;
    private static final int CONFLICTS_EXIT_CODE = 6;

    @Mixin
    private ClusterOptions cluster;

    @Option(
            names = "--keys",
            paramLabel = "N",
            description = "keys, each written at least twice with 100 bytes (${DEFAULT-VALUE})")
    private int keys = 1_000_000;

    private ClusterPlan plan;
    private ProcessCluster processes;
    private TenureClient client;
    private boolean passed = true;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (keys < KEYS_MIN || cluster.nodes() < 3) {
            throw cluster.usageError("--keys must be at least " + KEYS_MIN + ", and --nodes at least 3");
        }
        List<String> jvmOptions = new ArrayList<>(JvmOptions.deployed(cluster.nodes()));
        jvmOptions.addAll(List.of("-Xms1g", "-Xmx1g"));
        plan = cluster.plan("history", List.of(), jvmOptions);
        ProcessOptions.warnIfInMemory(plan);
        AllPorts ports = new AllPorts(plan.nodes());
        try (ProcessCluster started = new ProcessCluster(plan, ports);
                TenureClient connected = TenureClient.connect(
                        ClientOptions.of(started.addresses()).withTimeout(Await.TIMEOUT))) {
            processes = started;
            client = connected;
            processes.startAll();
            processes.awaitLeader(Await.TIMEOUT);
            String before = Long.toString(writeKeys());
            kv(processes.addresses(), "before", "export", PREFIX);
            measure("a consistency check of all nodes", CHECK_CPU_SECONDS_PER_NODE * plan.nodes(), "check", "check");
            flush(ports);
            readThePast(before);
            revert(before);
        }
        cluster.deleteIfTemporary(plan.folder());
        return passed ? 0 : 1;
    }

    /**
     * Writes all keys and returns the last revision. With a million keys, that revision is the costliest to read:
     * almost 128 MiB of log follow the reader's snapshot.
     */
    private long writeKeys() throws IOException, InterruptedException {
        client.setExpiring("lock", "first holder", LOCK_TTL);
        Preload.each(keys, i -> client.setAsync(key(i), value(i, "a")), began -> {});
        Preload.each(keys, i -> client.setAsync(key(i), value(i, "b")), began -> {});
        long missing = snapshotIndex() + keys + keys / 10 - client.currentRevision(KeyRange.all());
        Preload.each(
                (int) Math.max(0, missing), i -> client.setAsync(key(i % keys), value(i % keys, "b")), began -> {});
        long revision = client.set("corrected", "old").index();
        long replayed = revision - snapshotIndex();
        report(replayed >= keys, "a past read replays %,d log entries", replayed);
        return revision;
    }

    /** Returns the last index of the reader's snapshot, or 0 if it has none. */
    private long snapshotIndex() throws IOException, InterruptedException {
        Path unfinished = processes.dataFolder(READER).resolve("snapshot.tmp");
        Await.await(
                Await.TIMEOUT, () -> Files.exists(unfinished) ? null : Boolean.TRUE, () -> "the end of " + unfinished);
        Path snapshot = unfinished.resolveSibling("snapshot.txt");
        if (!Files.exists(snapshot)) {
            return 0;
        }
        try (Stream<String> lines = Files.lines(snapshot)) {
            String last =
                    lines.filter(line -> line.startsWith("last ")).findFirst().orElseThrow();
            return Long.parseLong(last.split(" ", -1)[1]);
        }
    }

    /** Multiplying by an odd number keeps the keys distinct, and puts them into the log out of order. */
    private static String key(int number) {
        return PREFIX + HexFormat.of().toHexDigits(number * 0x9e3779b1);
    }

    private static String value(int number, String filler) {
        return (number + filler.repeat(VALUE_BYTES)).substring(0, VALUE_BYTES);
    }

    private void flush(AllPorts ports) throws IOException, InterruptedException {
        try (RespClient redis =
                new RespClient(ports.redis(processes.awaitLeader(Await.TIMEOUT).id()))) {
            String reply = redis.call("FLUSHDB").strip();
            report(client.count(KeyRange.all()) == 0, "FLUSHDB has deleted all keys (%s)", reply);
        }
    }

    private void readThePast(String revision) throws IOException, InterruptedException {
        // The greatest key is the slowest, because the whole snapshot precedes it.
        int last = IntStream.range(0, keys)
                .boxed()
                .max(Comparator.comparing(MeasureHistoryCommand::key))
                .orElseThrow();
        measure("one past key", 2, "key", "get", key(last), "--at", revision);
        report(Files.readString(file("key")).strip().equals(value(last, "b")), "it has its old value");
        measure("a past export", 20, "past", "export", PREFIX, "--at", revision);
        report(isAsBefore("past"), "it is identical to the export before FLUSHDB");
    }

    private void revert(String revision) throws IOException, InterruptedException {
        long until = client.setExpiring("lock", "second holder", LOCK_TTL).index();
        client.setAll(Map.of("corrected", "new", "added", "later"));
        int leader = processes.awaitLeader(Await.TIMEOUT).id();
        try (KvProcess revert = new KvProcess(
                processes.addresses(),
                file("revert"),
                "revert",
                "",
                "--to",
                revision,
                "--until",
                Long.toString(until),
                "--in-parts",
                "--yes")) {
            Await.await(
                    Await.TIMEOUT,
                    () -> restored() >= keys / 10 || !revert.isRunning() ? revert : null,
                    () -> "the revert writes nothing");
            long restored = restored();
            processes.kill(leader);
            report(restored < keys && revert.isRunning(), "the leader was killed after %,d keys", restored);
            double seconds = revert.await(CONFLICTS_EXIT_CODE);
            report(seconds <= 120, "the revert of %,d keys: %.1f s", keys, seconds);
        }
        kv(processes.addresses(), "after", "export", PREFIX);
        report(isAsBefore("after") && restored() == keys, "the export is identical again");
        report(has("corrected", "new") && has("added", "later"), "later writes were left alone");
        report(has("lock", "second holder") && client.timeToLive("lock").isPresent(), "the held lock was left alone");
    }

    private long restored() {
        return client.count(KeyRange.prefix(PREFIX));
    }

    private boolean has(String key, String value) {
        return client.get(key).equals(Optional.of(value));
    }

    private boolean isAsBefore(String export) throws IOException {
        return Files.mismatch(file("before"), file(export)) < 0;
    }

    /** Counts the CPU time of all node processes together, including their heartbeats, GC and JIT compilers. */
    private void measure(String what, int cpuSecondsMax, String output, String... arguments)
            throws IOException, InterruptedException {
        // Make the reader the leader. Otherwise kv would also learn the leader's address, and might read there.
        if (processes.awaitLeader(Await.TIMEOUT).id() != READER) {
            Transfers.retry(() -> client.transfer(READER));
        }
        awaitIdle();
        long term = processes.awaitLeader(Await.TIMEOUT).term();
        double cpuBefore = cpuSeconds();
        double seconds = kv(processes.address(READER), output, arguments);
        double cpu = cpuSeconds() - cpuBefore;
        long elections = processes.awaitLeader(Await.TIMEOUT).term() - term;
        report(
                cpu <= cpuSecondsMax && elections == 0,
                "%s: %.2f s of node CPU, %.1f s in all, %d elections",
                what,
                cpu,
                seconds,
                elections);
    }

    /** Gives the snapshots and the compaction after earlier writes up to half a minute to end. */
    private void awaitIdle() throws InterruptedException {
        double before = 0;
        for (int second = 0; second < 30 && cpuSeconds() - before > 0.2; second++) {
            before = cpuSeconds();
            Await.pause(Duration.ofSeconds(1));
        }
    }

    private double cpuSeconds() {
        return processes.ids().stream()
                        .mapToLong(id -> processes.cpuTime(id).toMillis())
                        .sum()
                / 1e3;
    }

    private double kv(String addresses, String output, String... arguments) throws IOException, InterruptedException {
        try (KvProcess kv = new KvProcess(addresses, file(output), arguments)) {
            return kv.await(0);
        }
    }

    private Path file(String name) {
        return plan.folder().resolve(name + ".txt");
    }

    @SuppressWarnings("AnnotateFormatMethod") // @FormatMethod is not on the class path.
    private void report(boolean isMet, String format, Object... values) {
        System.out.println(String.format(Locale.ROOT, format, values) + (isMet ? ": good" : ": FAILED"));
        passed &= isMet;
    }
}
