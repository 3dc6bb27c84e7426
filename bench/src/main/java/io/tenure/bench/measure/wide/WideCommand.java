package io.tenure.bench.measure.wide;

import com.google.protobuf.ByteString;
import io.netty.util.ResourceLeakDetector;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.CompactionRequest;
import io.tenure.api.etcd.proto.EmptyRequest;
import io.tenure.bench.harness.etcd.EtcdCluster;
import io.tenure.bench.harness.etcd.EtcdCluster.Security;
import io.tenure.bench.harness.etcd.Requests;
import io.tenure.bench.harness.etcd.Store;
import io.tenure.bench.harness.load.Median;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.Directories;
import io.tenure.bench.harness.process.Footprint;
import io.tenure.bench.harness.process.JvmOptions;
import io.tenure.bench.harness.process.Programs;
import io.tenure.bench.harness.process.Progress;
import io.tenure.bench.harness.process.RunDirectory;
import io.tenure.bench.harness.process.ThreadState;
import io.tenure.bench.measure.etcd.Callers;
import io.tenure.bench.measure.wide.Workload.Port;
import io.tenure.client.TenureClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bench.jar wide}; {@code bench/wide.sh} builds what it needs and starts it. */
@Command(
        name = "wide",
        mixinStandardHelpOptions = true,
        description = "Prints the CPU time of three servers for each workload beside etcd's, worst ratio first."
                + " Warm rows leave out the JIT compilers. It needs Linux.")
public final class WideCommand implements Callable<Integer> {
    private static final int WINDOWS = 3;
    private static final int WARM_UP_WINDOWS_MAX = 12;
    private static final Duration REST = Duration.ofSeconds(20);
    private static final String HANDSHAKE = "A new TLS connection with one request";

    @Option(names = "--only", paramLabel = "REGEX", description = "the rows to measure, such as 'Put.*redis' (all)")
    private Pattern only = Pattern.compile("");

    @Option(names = "--systems", paramLabel = "NAME", split = ",", description = "tenure, etcd or both (both)")
    private List<Store> stores = List.of(Store.ETCD, Store.TENURE);

    @Option(names = "--seconds", paramLabel = "S", description = "seconds for each of a row's three windows (0.4)")
    private double seconds = 0.4;

    @Option(names = "--jvm-options", paramLabel = "OPTIONS", description = "added to the JVM options of the nodes")
    private String jvmOptions = "";

    @Option(names = "--node-jar", paramLabel = "FILE", description = "the node.jar to run (this build's)")
    private Path nodeJar = ClusterPlan.nodeJarOfThisBuild();

    private final Map<String, Double> tenure = new HashMap<>();
    private final Map<String, Double> etcd = new HashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private EtcdCluster cluster;
    private List<Long> pids;
    private Path folder;
    private int rows;

    @Override
    public Integer call() throws Exception {
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
        Path directory = Files.createTempDirectory(Programs.ownJar().getParent(), "wide-");
        RunDirectory cleanup = new RunDirectory(directory);
        try (cleanup) {
            List<String> options = new ArrayList<>(JvmOptions.deployed(3));
            options.addAll(JvmOptions.split(jvmOptions));
            ClusterPlan plan = new ClusterPlan(3, nodeJar, directory, List.of(), options).withClassArchive();
            for (Store store : stores) {

                Map<String, Part> parts = new LinkedHashMap<>();
                parts.put("New nodes: the first 20000 Puts", this::firstPuts);
                parts.put("New nodes: 100000 Puts of 2 KiB with 10 compactions", this::overwrites);
                parts.put("With 100000 keys", this::smallCluster);
                parts.put(HANDSHAKE, this::handshakes);
                parts.keySet().removeIf(title -> !only.matcher(title).find());
                if (Workloads.all().stream()
                        .anyMatch(work -> !portsOf(store, work).isEmpty())) {
                    parts.put("", title -> measure(Workloads.all()));
                }
                for (String title : parts.keySet()) {
                    folder = directory.resolve("cluster");
                    Security security = title.equals(HANDSHAKE) ? Security.TLS : Security.NONE;
                    try (EtcdCluster started = EtcdCluster.start(store, plan.withFolder(folder), security)) {
                        cluster = started;
                        pids = cluster.pids();
                        parts.get(title).run(title);
                    }
                    Directories.remove(folder);
                }
            }
        }
        print();
        return 0;
    }

    private interface Part {
        void run(String title) throws Exception;
    }

    private void record(String title, double figure) {
        (cluster.store() == Store.TENURE ? tenure : etcd).put(title, figure);
        Progress.print(String.format(Locale.ROOT, "%s, %s: %,.0f", cluster.store(), title, figure));
    }

    private void put(int count, int keys, Supplier<ByteString> values) throws InterruptedException {
        try (Callers callers = new Callers(cluster, 3)) {
            callers.forEach(count, i -> callers.put(Requests.put(Requests.key("new", i % keys), values.get())));
        }
    }

    private void firstPuts(String title) throws Exception {
        long startMicros = cpuMicros(true);
        long startNanos = System.nanoTime();
        put(20_000, 20_000, Requests::letters);
        record(title + ", wall time in ms", (System.nanoTime() - startNanos) / 1e6);
        record(title, (double) (cpuMicros(true) - startMicros));
    }

    private void overwrites(String title) throws Exception {
        long startMicros = cpuMicros(true);
        for (int round = 0; round < 10; round++) {
            put(10_000, 1_000, () -> Requests.binary(2 << 10));
            long revision = cluster.status(0).getHeader().getRevision();
            cluster.ask(
                    0,
                    Rpc.COMPACT,
                    CompactionRequest.newBuilder().setRevision(revision).build());
        }
        record(title, (double) (cpuMicros(true) - startMicros));
    }

    private void smallCluster(String title) throws Exception {
        put(100_000, 100_000, Requests::letters);
        String file = folder.resolve("backup").toString();
        timeCommand(title + ": a backup", List.of("backup", file), List.of("snapshot", "save", file));
        List<String> get = List.of("get", Requests.key("new", 0).toStringUtf8());
        timeCommand(title + ": one key from the command line", get, get);
        Await.pause(REST);
        long startMicros = cpuMicros(true);
        Await.pause(REST);
        record(title + ": an idle second", (cpuMicros(true) - startMicros) / (double) REST.toSeconds());
        long residentBytes = Footprint.residentBytes(pids.get(cluster.leader()));
        record(title + ": the leader's memory at rest, in MiB", residentBytes / (double) (1 << 20));
    }

    private void timeCommand(String title, List<String> ofKv, List<String> ofEtcdctl) throws Exception {
        boolean isTenure = cluster.store() == Store.TENURE;
        List<String> command = isTenure
                ? Programs.kvLauncher("--cluster", cluster.addresses())
                : new ArrayList<>(List.of("etcdctl", "--endpoints=127.0.0.1:" + cluster.etcdPort(0)));
        command.addAll(isTenure ? ofKv : ofEtcdctl);
        double[] millis = new double[5];
        for (int i = 0; i < millis.length; i++) {
            put(1, 1, Requests::letters); // Otherwise, a backup could reuse the last snapshot.
            long startNanos = System.nanoTime();
            Requests.check(ClusterPlan.CommandResult.of(command).exitCode() == 0, command + " has failed");
            millis[i] = (System.nanoTime() - startNanos) / 1e6;
        }
        record(title + ", wall time in ms", Median.of(millis).orElseThrow());
    }

    private void handshakes(String title) throws Exception {
        measure(List.of(new Workload(title, 4).on(Port.GRPC, c -> {
            try (GrpcClient connection = cluster.connect(c.number % 3)) {
                connection.await(Rpc.STATUS, EmptyRequest.getDefaultInstance(), cluster.options());
            }
        })));
    }

    /** Runs all rows twice, and counts the second time. By then, the JIT compilers have seen all the code. */
    private void measure(List<Workload> table) throws Exception {
        boolean isTenure = cluster.store() == Store.TENURE;
        try (TenureClient sdk = isTenure ? TenureClient.connect(cluster.addresses()) : null) {
            for (int windows : isTenure ? List.of(0, WINDOWS) : List.of(WINDOWS)) {
                for (Workload work : table) {
                    for (Port port : portsOf(cluster.store(), work)) {
                        measure(work, port, sdk, windows);
                    }
                }
            }
        }
    }

    private List<Port> portsOf(Store store, Workload work) {
        return work.steps.keySet().stream()
                .filter(port -> only.matcher(title(work, port)).find())
                .map(port -> store == Store.TENURE || port == Port.JSON ? port : Port.GRPC)
                .distinct()
                .toList();
    }

    private static String title(Workload work, Port port) {
        return work.title + " (" + port.name().toLowerCase(Locale.ROOT) + ")";
    }

    /** Warms up until the JIT compilers use under a fifth of the CPU time, and records the median of the windows. */
    private void measure(Workload work, Port port, TenureClient sdk, int windowCount) throws Exception {
        Workload.Step step = work.steps.get(port);
        Caller.Row row = new Caller.Row(cluster, "row" + rows++);
        List<Caller> callers = IntStream.range(0, work.callers)
                .mapToObj(i -> new Caller(row, i, sdk))
                .toList();
        work.setUp.run(callers.get(0));
        for (int turn = 0; turn < WARM_UP_WINDOWS_MAX; turn++) {
            // Lua scripts run in child processes.
            pids = cluster.pids().stream()
                    .flatMap(pid -> ProcessHandle.of(pid).stream())
                    .flatMap(node -> Stream.concat(Stream.of(node), node.children()))
                    .map(ProcessHandle::pid)
                    .toList();
            long all = cpuMicros(true);
            long own = cpuMicros(false);
            window(work, step, callers);
            if (5 * (cpuMicros(false) - own) >= 4 * (cpuMicros(true) - all)) {
                break;
            }
        }
        double[] windows = new double[windowCount];
        for (int i = 0; i < windowCount; i++) {
            windows[i] = window(work, step, callers);
        }
        callers.get(0).delete(row.prefix, row.prefix + "~");
        for (Caller caller : callers) {
            caller.close();
        }
        row.connections.forEach(GrpcClient::close);
        Median.of(windows).ifPresent(micros -> record(title(work, port), micros));
    }

    /** Returns the servers' CPU time for one step, in microseconds. */
    private double window(Workload work, Workload.Step step, List<Caller> callers) throws Exception {
        long endNanos = System.nanoTime() + (long) (seconds * 1e9);
        long micros = 0;
        long steps = 0;
        do {
            if (work.refill != null) {
                work.refill.run(callers.get(0));
                cluster.awaitCaughtUp();
            }
            micros -= cpuMicros(false);
            for (Future<Integer> count : threads.invokeAll(callers.stream()
                    .map(caller -> (Callable<Integer>) () -> repeat(step, caller, work.refill == null ? endNanos : 0))
                    .toList())) {
                steps += count.get();
            }
            cluster.awaitCaughtUp();
            micros += cpuMicros(false);
        } while (System.nanoTime() < endNanos);
        return micros / (double) steps;
    }

    private static int repeat(Workload.Step step, Caller caller, long endNanos) throws Exception {
        int count = 0;
        do {
            step.run(caller);
            count++;
        } while (System.nanoTime() < endNanos);
        return count;
    }

    private long cpuMicros(boolean withCompilers) throws IOException {
        return ThreadState.cpuNanos(pids, withCompilers) / 1_000;
    }

    private void print() {
        // The other interfaces are compared with etcd's gRPC.
        tenure.keySet()
                .forEach(title -> etcd.putIfAbsent(
                        title, etcd.getOrDefault(title.replaceFirst("\\w+\\)$", "grpc)"), Double.NaN)));
        ToDoubleFunction<String> ratio = title -> tenure.get(title) / etcd.get(title);
        System.out.println("| Workload; CPU time in µs unless stated | Tenure | etcd | Ratio |\n|---|---:|---:|---:|");
        List<String> titles = new ArrayList<>(tenure.keySet());
        titles.sort(Comparator.comparingDouble(ratio).reversed());
        for (String title : titles) {
            String line = "| " + title + " | %,.0f | %,.0f | %.2f |%n";
            System.out.printf(Locale.ROOT, line, tenure.get(title), etcd.get(title), ratio.applyAsDouble(title));
        }
        double median = Median.of(titles.stream().mapToDouble(ratio).toArray()).orElse(Double.NaN);
        System.out.printf(Locale.ROOT, "%nThe median of %d ratios is %.2f.%n", titles.size(), median);
    }
}
