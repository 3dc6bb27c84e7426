package io.tenure.processes.fuzz;

import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.client.TenureClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Fuzzes the ports of running nodes. One member is stopped, and the fuzzer uses its identity on the peer ports.
 * Afterwards, the leader, the term and the log files must be unchanged, the usage of memory, files and threads must not
 * have grown, and a valid request must succeed.
 */
public final class PortFuzzRun {
    /** How much a node's resource usage may grow. Memory that a JVM touches for the first time is not a leak. */
    private static final long HEAP_BYTES_MAX = 4 << 20;

    private static final long RESIDENT_BYTES_MAX = 48 << 20;
    private static final long FILES_MAX = 2;
    private static final long THREADS_MAX = 2;

    private static final int WRITES = 200;
    private static final String CLUSTER_ID = "processes";

    private final ProcessCluster cluster;
    private final List<Integer> nodes;
    private final PortPlan plan;
    private final Consumer<String> out;
    private final List<String> problems = new ArrayList<>();
    private long stoppedIncarnation;

    /**
     * {@code nodes} are all members but the last, whose identity the fuzzer uses. {@code out} receives progress lines.
     */
    public PortFuzzRun(ProcessCluster cluster, List<Integer> nodes, PortPlan plan, Consumer<String> out) {
        this.cluster = cluster;
        this.nodes = nodes;
        this.plan = plan;
        this.out = out;
    }

    /** Returns the violations. */
    public List<String> run() throws IOException, InterruptedException, ExecutionException {
        ProcessCluster.Leader leader = start();
        fuzz(plan.warmUpFrames(), plan.seed(), leader.term());
        Map<Integer, ResourceUsage> before = usage();
        Map<String, byte[]> files = files();
        long beginNanos = System.nanoTime();
        fuzz(plan.frames(), plan.seed() + 1_000, leader.term());
        double seconds = (System.nanoTime() - beginNanos) / 1e9;
        out.accept(String.format("%d frames at each port in %.0f s", plan.frames(), seconds));
        Map<Integer, ResourceUsage> after = usage();
        compare(before, after);
        if (!cluster.leader().equals(Optional.of(leader))) {
            problems.add("node " + leader.id() + " led term " + leader.term() + "; now: " + cluster.describe());
        }
        Map<String, byte[]> filesAfter = files();
        files.forEach((path, bytes) -> {
            if (!Arrays.equals(bytes, filesAfter.get(path))) {
                problems.add(path + " has changed");
            }
        });
        try (TenureClient client = TenureClient.connect(cluster.addresses())) {
            client.set("after", "all");
            if (!client.get("after").equals(Optional.of("all"))) {
                problems.add("a valid write could not be read back");
            }
        }
        checkOutputs();
        return problems;
    }

    /** Starts the cluster, forces an election so that the term is above 0, and writes some entries. */
    private ProcessCluster.Leader start() throws IOException, InterruptedException {
        // A new cluster elects its first leader only once every member has started.
        int stopped = nodes.size();
        cluster.startAll();
        cluster.awaitCaughtUp(stopped, Await.TIMEOUT);
        cluster.terminate(stopped);
        stoppedIncarnation = Files.readAllLines(cluster.dataFolder(stopped).resolve("metadata.txt")).stream()
                .filter(line -> line.startsWith("incarnation "))
                .map(line -> Long.parseLong(line.substring(line.indexOf(' ') + 1)))
                .findFirst()
                .orElseThrow();
        ProcessCluster.Leader first = cluster.awaitLeader(Await.TIMEOUT);
        cluster.kill(first.id());
        cluster.start(first.id());
        ProcessCluster.Leader leader = cluster.awaitLeader(Await.TIMEOUT, first.term());
        try (TenureClient client = TenureClient.connect(cluster.addresses())) {
            for (int i = 0; i < WRITES; i++) {
                client.set("k" + i % 8, "v" + i);
            }
        }
        cluster.awaitEqual(Await.TIMEOUT);
        return cluster.awaitLeader(Await.TIMEOUT, leader.term() - 1);
    }

    private void fuzz(long frames, long seed, long term) throws InterruptedException, ExecutionException {
        AtomicLong clientFrames = new AtomicLong(frames);
        AtomicLong peerFrames = new AtomicLong(frames);
        ExecutorService threads = Executors.newCachedThreadPool();
        List<Future<List<String>>> fuzzers = new ArrayList<>();
        for (int id : nodes) {
            fuzzers.add(threads.submit(new ClientPortFuzzer(cluster.clientPort(id), clientFrames, seed + id)));
            fuzzers.add(threads.submit(new PeerPortFuzzer(
                    cluster.peerPort(id),
                    peerFrames,
                    seed + 100 + id,
                    CLUSTER_ID,
                    nodes.size(),
                    stoppedIncarnation,
                    id,
                    term)));
        }
        for (Future<List<String>> each : fuzzers) {
            problems.addAll(each.get());
        }
        threads.shutdown();
    }

    private Map<Integer, ResourceUsage> usage() throws IOException, InterruptedException {
        Map<Integer, ResourceUsage> usage = new TreeMap<>();
        for (int id : nodes) {
            if (!cluster.isRunning(id)) {
                problems.add("node " + id + " is gone");
                continue;
            }
            usage.put(id, ResourceUsage.of(cluster.pid(id)));
        }
        return usage;
    }

    private void compare(Map<Integer, ResourceUsage> before, Map<Integer, ResourceUsage> after)
            throws IOException, InterruptedException {
        out.accept("node           heap KiB       resident KiB       threads         files");
        for (int id : after.keySet()) {
            ResourceUsage was = before.get(id);
            // The node may need a moment to close the last sockets.
            ResourceUsage is = Await.await(
                    Await.TIMEOUT,
                    () -> {
                        ResourceUsage now = now(id);
                        return now.files() <= was.files() + FILES_MAX ? now : null;
                    },
                    () -> "node " + id + " to close its files: " + now(id));
            out.accept(String.format(
                    "%4d  %7d -> %7d  %7d -> %7d  %4d -> %4d  %4d -> %4d",
                    id,
                    was.heapBytes() >> 10,
                    is.heapBytes() >> 10,
                    was.residentBytes() >> 10,
                    is.residentBytes() >> 10,
                    was.threads(),
                    is.threads(),
                    was.files(),
                    is.files()));
            if (is.heapBytes() > was.heapBytes() + HEAP_BYTES_MAX
                    || is.residentBytes() > was.residentBytes() + RESIDENT_BYTES_MAX
                    || is.threads() > was.threads() + THREADS_MAX) {
                problems.add("node " + id + " has grown from " + was + " to " + is);
            }
        }
    }

    private ResourceUsage now(int id) {
        try {
            return ResourceUsage.of(cluster.pid(id));
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private Map<String, byte[]> files() throws IOException {
        Map<String, byte[]> files = new TreeMap<>();
        for (int id : nodes) {
            for (String name : List.of("logs.txt", "logs.idx")) {
                Path file = cluster.dataFolder(id).resolve(name);
                files.put(file.toString(), Files.readAllBytes(file));
            }
        }
        return files;
    }

    /** Checks that each node's output and dump.txt contain no control characters, exceptions or leak reports. */
    private void checkOutputs() throws IOException {
        for (int id : nodes) {
            for (Path file : List.of(cluster.output(id), cluster.dataFolder(id).resolve("dump.txt"))) {
                String text = Files.readString(file);
                out.accept(file.getFileName() + " of node " + id + ": "
                        + text.lines().count() + " lines");
                if (!text.codePoints().allMatch(c -> c == '\n' || !Character.isISOControl(c))) {
                    problems.add(file + " holds control characters");
                }
                if (text.contains("Exception") || text.contains("\tat ")) {
                    problems.add(file + " reports an exception");
                }
                if (text.contains("LEAK")) {
                    problems.add(file + " reports a leaked buffer");
                }
            }
        }
    }
}
