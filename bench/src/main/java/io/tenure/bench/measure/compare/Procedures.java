package io.tenure.bench.measure.compare;

import static io.tenure.bench.harness.etcd.Requests.check;
import static io.tenure.bench.measure.compare.Quantity.OTHER_COST;
import static io.tenure.bench.measure.compare.Quantity.OTHER_RATE;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.CompactionRequest;
import io.tenure.bench.harness.etcd.EtcdCluster;
import io.tenure.bench.harness.etcd.Requests;
import io.tenure.bench.harness.etcd.Store;
import io.tenure.bench.harness.load.ClosedLoop;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClusterPlan.CommandResult;
import io.tenure.bench.harness.process.Footprint;
import io.tenure.bench.harness.process.Programs;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** The steps of the rows that are not loads. */
final class Procedures {
    private static final int PERIOD_SECONDS = 10;
    private static final int PERIODS = 6;
    private static final Duration REST = Duration.ofSeconds(20);
    private static final double MIB = 1 << 20;

    private Procedures() {}

    /** Writes the keys in their order, again and again, until the nodes are a minute old. */
    static void firstMinute(Servers servers, Row.Figures figures) throws Exception {
        EtcdCluster cluster = servers.etcd();
        long[] writes = new long[PERIODS + 1];
        AtomicInteger next = new AtomicInteger();
        try (Clients clients = Clients.forSetUp(servers)) {
            Traffic puts = _ -> KeyTraffic.put(clients, next.getAndIncrement() % KeyTraffic.KEYS)
                    .thenRun(() -> writes[Math.min(PERIODS, (int) ageSeconds(cluster) / PERIOD_SECONDS)]++);
            ClosedLoop.await(clients.start(puts, () -> ageSeconds(cluster) < PERIODS * PERIOD_SECONDS), Await.TIMEOUT);
        }
        for (int period = 0; period < PERIODS; period++) {
            String age = period * PERIOD_SECONDS + " to " + (period + 1) * PERIOD_SECONDS + " s after their start";
            figures.add(
                    "Put of 100 B in new nodes, " + age + ", a second",
                    OTHER_RATE,
                    writes[period] / (double) PERIOD_SECONDS);
        }
    }

    static void memory(Servers servers, Row.Figures figures) throws Exception {
        figures.add("From the start of the processes until all nodes serve, s", OTHER_COST, ageSeconds(servers.etcd()));
        try (Clients clients = Clients.forSetUp(servers)) {
            clients.forEach(KeyTraffic.KEYS, number -> KeyTraffic.put(clients, number));
        }
        long largest = 0;
        for (long pid : servers.etcd().pids()) {
            largest = Math.max(largest, Footprint.residentBytes(pid));
        }
        figures.add("Resident memory of the largest node with 100,000 keys, MiB", OTHER_COST, largest / MIB);
    }

    private static double ageSeconds(EtcdCluster cluster) {
        return (System.nanoTime() - cluster.startNanos()) / 1e9;
    }

    /** Makes single Puts to the first {@code keys} keys in their order. */
    static void put(Servers servers, int count, int keys, Supplier<ByteString> values)
            throws IOException, InterruptedException {
        try (Clients clients = Clients.forSetUp(servers)) {
            clients.forEach(count, number -> clients.put(Requests.key("new", number % keys), values.get()));
        }
    }

    static void firstPuts(String title, Servers servers, Row.Figures figures) throws Exception {
        double startMicros = servers.cpuMicros();
        long startNanos = System.nanoTime();
        put(servers, 20_000, 20_000, Requests::letters);
        figures.add(title + ", wall time in ms", OTHER_COST, (System.nanoTime() - startNanos) / 1e6);
        figures.add(title, OTHER_COST, servers.cpuMicros() - startMicros);
    }

    static void overwrites(String title, Servers servers, Row.Figures figures) throws Exception {
        double startMicros = servers.cpuMicros();
        for (int round = 0; round < 10; round++) {
            put(servers, 10_000, 1_000, () -> Requests.binary(2 << 10));
            long revision = servers.etcd().status(0).getHeader().getRevision();
            servers.etcd()
                    .ask(
                            0,
                            Rpc.COMPACT,
                            CompactionRequest.newBuilder().setRevision(revision).build());
        }
        figures.add(title, OTHER_COST, servers.cpuMicros() - startMicros);
    }

    static void backup(String title, Servers servers, Row.Figures figures) throws Exception {
        String file = servers.etcd().directory().resolve("backup").toString();
        timeCommand(title, servers, figures, List.of("backup", file), List.of("snapshot", "save", file));
    }

    static void commandLineGet(String title, Servers servers, Row.Figures figures) throws Exception {
        List<String> get = List.of("get", Requests.key("new", 0).toStringUtf8());
        timeCommand(title, servers, figures, get, get);
    }

    private static void timeCommand(
            String title, Servers servers, Row.Figures figures, List<String> ofKv, List<String> ofEtcdctl)
            throws Exception {
        EtcdCluster cluster = servers.etcd();
        boolean isTenure = cluster.store() == Store.TENURE;
        List<String> command = isTenure
                ? Programs.kvLauncher("--cluster", cluster.addresses())
                : new ArrayList<>(List.of("etcdctl", "--endpoints=127.0.0.1:" + cluster.etcdPort(0)));
        command.addAll(isTenure ? ofKv : ofEtcdctl);
        put(servers, 1, 1, Requests::letters); // Otherwise, a backup could reuse the last snapshot.
        long startNanos = System.nanoTime();
        CommandResult result = CommandResult.of(command);
        check(result.exitCode() == 0, command + " has failed: " + result.output());
        figures.add(title + ", wall time in ms", OTHER_COST, (System.nanoTime() - startNanos) / 1e6);
    }

    static void rest(Servers servers, Row.Figures figures) throws Exception {
        Await.pause(REST);
        double startMicros = servers.cpuMicros();
        Await.pause(REST);
        figures.add(
                "With 100000 keys: an idle second", OTHER_COST, (servers.cpuMicros() - startMicros) / REST.toSeconds());
        long residentBytes = Footprint.residentBytes(
                servers.nodes().get(servers.etcd().leader()).pid());
        figures.add("With 100000 keys: the leader's memory at rest, in MiB", OTHER_COST, residentBytes / MIB);
    }
}
