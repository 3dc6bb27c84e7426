package io.tenure.bench.measure.backup;

import static io.tenure.bench.measure.Programs.java;
import static io.tenure.bench.measure.Programs.kv;

import io.tenure.bench.load.Median;
import io.tenure.bench.process.Await;
import io.tenure.bench.process.ClusterOptions;
import io.tenure.bench.process.ClusterPlan;
import io.tenure.bench.process.JvmOptions;
import io.tenure.bench.process.NodeProcess;
import io.tenure.bench.process.ProcessCluster;
import io.tenure.bench.process.ProcessOptions;
import io.tenure.client.ClientOptions;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.Page;
import io.tenure.client.Scan;
import io.tenure.client.TenureClient;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code bench.jar backup}. */
@Command(
        name = "backup",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Measures import, backup under load, and restore.",
            "Starts a cluster, imports keys, takes backups under write load, and restores the last one twice.",
            "Exit code 1 if the import takes 60 s, a backup raises the p99 of writes by 20 %%, a restore"
                    + " takes 30 s, a restored"
                    + " key differs from the state at the backup's index, or a fencing token repeats."
        })
public final class MeasureBackupCommand implements Callable<Integer> {

    @Mixin
    private ClusterOptions cluster;

    @Option(names = "--keys", paramLabel = "N", description = "keys, with values of 100 bytes (${DEFAULT-VALUE})")
    private int keys = 1_000_000;

    @Option(names = "--rate", paramLabel = "N", description = "writes per second (${DEFAULT-VALUE})")
    private int rate = 5_000;

    @Option(names = "--rounds", paramLabel = "N", description = "rounds with and without a backup (${DEFAULT-VALUE})")
    private int rounds = 5;

    @Option(names = "--seconds", paramLabel = "S", description = "seconds without a backup (${DEFAULT-VALUE})")
    private int seconds = 5;

    private ClusterPlan plan;
    private long backupIndex;
    private long lastToken;
    private boolean passed = true;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (keys < 1 || rate < 1 || rounds < 1 || seconds < 1) {
            throw cluster.usageError("--keys, --rate, --rounds and --seconds must be at least 1");
        }
        plan = cluster.plan("backup", List.of(), JvmOptions.deployed(cluster.nodes()));
        ProcessOptions.warnIfInMemory(plan);
        int[] versions;
        try (ProcessCluster processes = new ProcessCluster(plan);
                TenureClient client = connect(processes.addresses())) {
            processes.startAll();
            processes.awaitLeader(Await.TIMEOUT);
            importKeys(processes.addresses());
            RecordedWrites writes = new RecordedWrites(client, keys, rate);
            takeBackups(processes.addresses(), writes);
            versions = writes.versionsAt(backupIndex);
            lastToken = client.add("lock", 1).revision();
        }
        restore("first", versions);
        restore("second", versions);
        cluster.deleteIfTemporary(plan.folder());
        return passed ? 0 : 1;
    }

    private void importKeys(String addresses) throws IOException, InterruptedException {
        try (Writer file = Files.newBufferedWriter(Path.of(path("keys.jsonl")))) {
            for (int i = 0; i < keys; i++) {
                file.write("{\"key\":\"" + RecordedWrites.key(i) + "\",\"value\":\"" + RecordedWrites.value(i, 0)
                        + "\"}\n");
            }
        }
        double took = secondsOf(kv("import", path("keys.jsonl"), "--cluster", addresses));
        report(took < 60, String.format(Locale.ROOT, "import of %,d keys: %.1f s", keys, took));
    }

    private void takeBackups(String addresses, RecordedWrites writes) throws IOException, InterruptedException {
        double[] without = new double[rounds];
        double[] with = new double[rounds];
        writes.runUntil(after(3 * seconds)); // Warms up, and lets the import's snapshots finish.
        for (int round = 0; round < rounds; round++) {
            without[round] = writes.runUntil(after(seconds));
            Process backup = start(kv("backup", path("tenure.backup"), "--cluster", addresses));
            with[round] = writes.runUntil(backup.onExit());
            String saved = outputOf(backup);
            backupIndex = Long.parseLong(saved.replaceAll("(?s).* at index (\\d+) .*", "$1"));
            System.out.printf(
                    Locale.ROOT,
                    "round %d: p99 %.2f ms without a backup, %.2f ms with one%n",
                    round + 1,
                    without[round],
                    with[round]);
        }
        double usual = Median.of(without).orElseThrow();
        double during = Median.of(with).orElseThrow();
        report(
                during < 1.2 * usual,
                String.format(
                        Locale.ROOT,
                        "median p99: %.2f ms without a backup, %.2f ms with one, %+.0f %%",
                        usual,
                        during,
                        100 * (during / usual - 1)));
    }

    private void restore(String name, int[] versions) throws IOException, InterruptedException {
        List<Integer> ports = FreePorts.find(2);
        String address = "127.0.0.1:" + ports.get(0);
        String conf = path(name + ".yaml");
        Files.write(
                Path.of(conf),
                List.of(
                        "nodeId: 0",
                        "clusterId: " + name,
                        "dataDir: '" + path(name).replace("'", "''") + "'",
                        "members: [{id: 0, peer: '127.0.0.1:" + ports.get(1) + "', client: '" + address + "'}]"));
        double took =
                secondsOf(java(plan.allJvmOptions(), plan.nodeJar(), "restore", "--conf", conf, path("tenure.backup")));
        report(took < 30, String.format(Locale.ROOT, "%s restore: %.1f s", name, took));
        NodeProcess node = new NodeProcess(
                java(plan.allJvmOptions(), plan.nodeJar(), "--conf", conf), Path.of(path(name + ".out")));
        node.start();
        try (TenureClient client = connect(address)) {
            report(hasExactly(client, versions), "its keys compared with the state at index " + backupIndex);
            long token = client.add("lock", 1).revision();
            report(token > lastToken, "its first fencing token is " + token + ", after " + lastToken);
            lastToken = token;
        } finally {
            node.kill();
        }
    }

    private boolean hasExactly(TenureClient client, int[] versions) {
        long found = 0;
        for (Optional<Scan> next = Optional.of(Scan.of(KeyRange.all()).withLimit(1000)); next.isPresent(); ) {
            Page page = client.scan(next.get());
            for (KeyEntry entry : page.entries()) {
                int key = Integer.parseInt(entry.key().substring(1));
                if (!entry.value().equals(RecordedWrites.value(key, versions[key]))) {
                    return false;
                }
                found++;
            }
            next = page.next();
        }
        return found == keys;
    }

    private void report(boolean isMet, String result) {
        System.out.println(result + (isMet ? ": good" : ": FAILED"));
        passed &= isMet;
    }

    private static TenureClient connect(String addresses) {
        return TenureClient.connect(ClientOptions.of(addresses).withTimeout(Await.TIMEOUT));
    }

    private static Future<?> after(int seconds) {
        return new CompletableFuture<>().completeOnTimeout("over", seconds, TimeUnit.SECONDS);
    }

    private String path(String name) {
        return plan.folder().resolve(name).toString();
    }

    private static Process start(List<String> command) throws IOException {
        return new ProcessBuilder(command).redirectErrorStream(true).start();
    }

    private static double secondsOf(List<String> command) throws IOException, InterruptedException {
        long beginNanos = System.nanoTime();
        outputOf(start(command));
        return (System.nanoTime() - beginNanos) / 1e9;
    }

    private static String outputOf(Process process) throws IOException, InterruptedException {
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException("a command failed: " + output);
        }
        return output;
    }
}
