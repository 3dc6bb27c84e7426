package io.tenure.bench.fault.members;

import io.tenure.bench.load.OldSdk;
import io.tenure.bench.process.ClusterPlan;
import io.tenure.bench.process.ClusterPlan.CommandResult;
import io.tenure.bench.process.NodeProcess;
import io.tenure.bench.process.ProcessCluster;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Checks a cluster that this build has founded against the previous version. That version's clients must work with it.
 * Its node must refuse the data directory and leave it as it is, and must restore the backup.
 */
final class ReturnByBackup {
    private static final String REFUSAL = "needs a release that reads format 6 from entry 1";

    private ReturnByBackup() {}

    /** Returns the violations. */
    static List<String> run(ClusterPlan newer, Path oldNodeJar, Path oldKvJar, Consumer<String> progress)
            throws IOException, InterruptedException {
        try (ProcessCluster cluster = new ProcessCluster(newer);
                OldSdk sdk = new OldSdk(oldKvJar, cluster.addresses());
                LoadedCluster loaded = new LoadedCluster(cluster, Upgrades.WRITES_PER_SECOND);
                OldClient client = new OldClient(
                        oldKvJar, cluster.addresses(), newer.folder().resolve("kv.out"))) {
            loaded.addLoad(sdk);
            loaded.awaitWrites(1);
            client.use(loaded);
            List<String> problems = new ArrayList<>(loaded.finish(false, progress));
            if (!client.finish()) {
                problems.add("a command of the old client has failed; see kv.out");
            }
            List<String> keys = outputOf(client.run("export"));
            Path backup = newer.folder().resolve("new.backup");
            outputOf(client.run("backup", backup.toString()));
            for (int id : cluster.ids()) {
                cluster.stop(id);
            }
            problems.addAll(startOldVersion(cluster, oldNodeJar, progress));
            List<String> restored = restoreAndExport(backup, oldNodeJar, client);
            if (!keysIn(restored).equals(keysIn(keys))) {
                problems.add("the old version has restored other keys or values than the cluster had");
            }
            progress.accept("the old version has restored " + keysIn(restored).size() + " of "
                    + keysIn(keys).size() + " keys");
            return problems;
        }
    }

    private static List<String> startOldVersion(ProcessCluster cluster, Path oldNodeJar, Consumer<String> progress)
            throws IOException, InterruptedException {
        List<String> problems = new ArrayList<>();
        Map<Path, String> before = files(cluster.dataFolder(0));
        cluster.changeNodeJar(oldNodeJar);
        cluster.start(0);
        cluster.await("the old version to refuse the data directory", () -> !cluster.isRunning(0));
        List<String> output = cluster.process(0).lastWords().lines().toList();
        String refusal = output.get(output.size() - 1);
        if (cluster.terminate(0) == 0 || !refusal.contains(REFUSAL)) {
            problems.add("the old version has not refused the data directory for its format: " + refusal);
        }
        if (!files(cluster.dataFolder(0)).equals(before)) {
            problems.add("the old version has changed the data directory of a new cluster");
        }
        progress.accept("the old version refuses the data directory: " + refusal);
        return problems;
    }

    /** A fingerprint of each file of a node, except the lock file, into which each start writes its process ID. */
    private static Map<Path, String> files(Path directory) throws IOException {
        Map<Path, String> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                files.put(file, Files.size(file) + " " + Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        files.remove(directory.resolve("lock"));
        return files;
    }

    private static List<String> restoreAndExport(Path backup, Path oldNodeJar, OldClient client)
            throws IOException, InterruptedException {
        List<Integer> ports = FreePorts.find(2);
        String address = "127.0.0.1:" + ports.get(0);
        String settings = Files.write(
                        backup.resolveSibling("restored.yaml"),
                        List.of(
                                "nodeId: 0",
                                "clusterId: restored",
                                "members: [{id: 0, peer: '127.0.0.1:" + ports.get(1) + "', client: '" + address + "'}]",
                                "dataDir: '"
                                        + backup.resolveSibling("restored")
                                                .toString()
                                                .replace("'", "''") + "'"))
                .toString();
        outputOf(CommandResult.of(OldClient.java(oldNodeJar, "restore", "--conf", settings, backup.toString())
                .command()));
        NodeProcess node = new NodeProcess(
                OldClient.java(oldNodeJar, "--conf", settings).command(), backup.resolveSibling("restored.out"));
        node.start();
        try {
            return outputOf(client.runAt(address, "export"));
        } finally {
            node.kill();
        }
    }

    private static List<String> keysIn(List<String> export) {
        return export.stream().filter(line -> line.startsWith("{")).toList();
    }

    private static List<String> outputOf(CommandResult result) {
        if (result.exitCode() != 0) {
            throw new IllegalStateException("a command of the old version has failed: " + result);
        }
        return result.output();
    }
}
