package io.tenure.bench.measure.builds;

import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.HeapAllocation;
import io.tenure.bench.harness.process.ProcessCluster;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Measures what a SET costs a running cluster and its client. The client is a process with the SDK of the cluster's own
 * build. CPU time is that of whole processes, so it includes the kernel, the garbage collector and snapshots. One
 * thread controls it.
 */
final class CostMeter implements AutoCloseable {

    private final ProcessCluster cluster;
    private final Path sdkJar;
    private final Process client;
    private final Map<Integer, HeapAllocation> heaps = new HashMap<>();

    CostMeter(ProcessCluster cluster, Path nodeJar) throws IOException {
        this.cluster = cluster;
        sdkJar = sdkJarOf(nodeJar);
        client = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UseParallelGC",
                        "-Xms256m",
                        "-Xmx256m",
                        "--enable-native-access=ALL-UNNAMED",
                        "-Dslf4j.internal.verbosity=ERROR", // Hides the warning that both jars have a logging provider.
                        "-cp",
                        sdkJar + File.pathSeparator + System.getProperty("java.class.path"),
                        CountedWrites.class.getName(),
                        cluster.addresses())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    /** Returns the jar that has the SDK and its libraries, in the checkout of {@code nodeJar}. */
    static Path sdkJarOf(Path nodeJar) {
        return nodeJar.toAbsolutePath()
                .resolveSibling("../../client/target/kv.jar")
                .normalize();
    }

    /** Makes this many SETs, waits until every node has applied them, and returns the cost of one. */
    WriteCost measure(int sets) throws IOException, InterruptedException {
        ProcessCluster.Leader leader = cluster.awaitLeader(Await.TIMEOUT);
        WriteCost before = total(leader.id());
        client.outputWriter(StandardCharsets.UTF_8).append(sets + "\n").flush();
        if (client.inputReader(StandardCharsets.UTF_8).lines().noneMatch(CountedWrites.DONE::equals)) {
            throw new IllegalStateException("the client with " + sdkJar + " has failed; its error is printed above");
        }
        for (int id : cluster.ids()) {
            cluster.awaitCaughtUp(id, Await.TIMEOUT);
        }
        if (!cluster.awaitLeader(Await.TIMEOUT).equals(leader)) {
            throw new IllegalStateException("the leader changed during a measurement; use a quieter machine");
        }
        return total(leader.id()).perWriteSince(before, sets);
    }

    private WriteCost total(int leader) throws IOException {
        double followerBytes = 0;
        double followerNanos = 0;
        for (int id : cluster.ids()) {
            if (id != leader) {
                followerBytes += allocatedBytes(id);
                followerNanos += (double) cluster.cpuTime(id).toNanos();
            }
        }
        return new WriteCost(
                (double) cluster.cpuTime(leader).toNanos(),
                followerNanos / WriteCost.FOLLOWERS,
                (double) client.info().totalCpuDuration().orElse(Duration.ZERO).toNanos(),
                allocatedBytes(leader),
                followerBytes / WriteCost.FOLLOWERS);
    }

    private double allocatedBytes(int id) throws IOException {
        if (!heaps.containsKey(id)) {
            heaps.put(
                    id,
                    HeapAllocation.of(cluster.pid(id))
                            .orElseThrow(() -> new IOException("can't attach to the JVM of node " + id
                                    + "; remove -XX:-UsePerfData and -XX:+DisableAttachMechanism from its options")));
        }
        return (double) heaps.get(id).bytes();
    }

    @Override
    public void close() throws IOException {
        client.destroyForcibly();
        for (HeapAllocation heap : heaps.values()) {
            heap.close();
        }
    }
}
