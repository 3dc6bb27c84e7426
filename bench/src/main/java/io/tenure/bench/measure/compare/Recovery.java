package io.tenure.bench.measure.compare;

import static io.tenure.bench.harness.etcd.Requests.check;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.bench.harness.etcd.EtcdCluster;
import io.tenure.bench.harness.etcd.Requests;
import io.tenure.bench.harness.etcd.Store;
import io.tenure.bench.harness.load.ClosedLoop;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClusterPlan.CommandResult;
import io.tenure.bench.harness.process.NodeProcess;
import io.tenure.bench.harness.process.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The rows of {@code --recovery}. Each fills one new node, and times its backups, a restart, a join and a restore. */
final class Recovery {
    private static final int PUTS_PER_TXN = 20;
    private static final int TXNS_IN_FLIGHT = 4;
    private static final int WRITER_PERIOD_MILLIS = 100;
    private static final Duration CATCH_UP_TIME_MAX = Duration.ofHours(1);
    private static final CallOptions BRIEF = CallOptions.NONE.withTimeout(Duration.ofSeconds(2));
    private static final ByteString SMALL_KEY = Requests.key("small", 0);

    /** Multiplying by this prime scatters the keys, because real keys do not arrive in their order. */
    private static final long SCATTER = 1_000_003;

    private final String size;
    private final int keys;
    private final EtcdCluster cluster;
    private final NodeProcess node;
    private final Row.Figures figures;
    private final Path backup;

    private Recovery(String size, int keys, EtcdCluster cluster, Row.Figures figures) {
        this.size = size;
        this.keys = keys;
        this.cluster = cluster;
        this.figures = figures;
        node = cluster.node(0);
        backup = cluster.directory().resolve("backup");
    }

    static List<Row> rows() {
        Supplier<ByteString> binary = () -> Requests.binary((2 << 10) + Requests.random(6 << 10));
        return List.of(
                row("60MB", 12_000, binary),
                row("600MB", 120_000, binary),
                row("2GB", 400_000, binary),
                row("5M-keys", 5_000_000, Requests::letters));
    }

    private static Row row(String size, int keys, Supplier<ByteString> values) {
        return new Row.Procedure(
                size,
                Setup.NEW_NODES,
                Integer.MAX_VALUE,
                (servers, figures) -> new Recovery(size, keys, servers.etcd(), figures).run(values));
    }

    private void run(Supplier<ByteString> values) throws Exception {
        try (GrpcClient client = cluster.connect(0)) {
            Future<?> writer = cluster.loop()
                    .scheduleAtFixedRate(() -> writeSmall(client), 0, WRITER_PERIOD_MILLIS, TimeUnit.MILLISECONDS);
            try {
                time("loading in Txns of 20", () -> load(client, values));
                backUp();
                node.kill();
                timeStart("a restart after `kill -9`");
                time("a new member's catch-up, at the leader", this::join);
                restore();
            } finally {
                writer.cancel(false);
            }
        }
    }

    /** These writes only keep the node from being idle. They fail while it is down. */
    private static void writeSmall(GrpcClient client) {
        var _ = client.call(Rpc.PUT, Requests.put(SMALL_KEY, Requests.letters()), BRIEF);
    }

    private void load(GrpcClient client, Supplier<ByteString> values) throws InterruptedException {
        ClosedLoop.forEach(keys / PUTS_PER_TXN, TXNS_IN_FLIGHT, cluster.loop(), batch -> {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int i = 0; i < PUTS_PER_TXN; i++) {
                int number = (int) ((batch * PUTS_PER_TXN + i) * SCATTER % keys);
                txn.addSuccessBuilder().setRequestPut(Requests.put(Requests.key("data", number), values.get()));
            }
            return client.call(Rpc.TXN, txn.build(), cluster.options());
        });
    }

    /** etcd has only etcdctl, which it therefore runs twice. */
    private void backUp() throws Exception {
        String file = backup.toString();
        List<String> etcdctl =
                List.of("etcdctl", "--endpoints=127.0.0.1:" + cluster.etcdPort(0), "snapshot", "save", file);
        time("`etcdctl snapshot save`", () -> cpuSecondsOf(etcdctl));
        Files.delete(backup);
        List<String> kv = cluster.store() == Store.TENURE
                ? Programs.kvLauncher("--cluster", cluster.addresses(), "backup", file)
                : etcdctl;
        if (cluster.store() == Store.TENURE) {
            // The first kv command of a user also creates its class data archive.
            cpuSecondsOf(Programs.kvLauncher("--cluster", cluster.addresses(), "status"));
        }
        time("`kv backup`, beside etcdctl", () -> cpuSecondsOf(kv));
    }

    private void join() throws Exception {
        RangeRequest local =
                Requests.get(SMALL_KEY).toBuilder().setSerializable(true).build();
        long revision = cluster.ask(0, Rpc.RANGE, local).getHeader().getRevision();
        NodeProcess member = cluster.addMember();
        try (GrpcClient client = cluster.connect(cluster.ids().size())) {
            Await.until(
                    CATCH_UP_TIME_MAX,
                    () -> {
                        if (!member.isRunning()) {
                            throw new IllegalStateException("the new member has ended: " + member.lastWords());
                        }
                        return client.call(Rpc.RANGE, local, BRIEF)
                                .handle((found, failure) ->
                                        failure == null && found.getHeader().getRevision() >= revision)
                                .join();
                    },
                    () -> "the new member at revision " + revision + ": " + member.lastWords());
            add("that catch-up, at the new member, CPU", seconds(member.cpuTime()));
        } finally {
            member.kill();
        }
    }

    private void restore() throws Exception {
        List<String> command = cluster.wipeForRestore(backup);
        long startNanos = System.nanoTime();
        double cpuSeconds = cpuSecondsOf(command);
        add("a restore", startNanos, cpuSeconds);
        timeStart("the first start after it");
    }

    /** Starts the node, times it until it serves a linearizable read, and checks that it has all keys. */
    private void timeStart(String work) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        node.start();
        cluster.awaitCaughtUp();
        add(work, startNanos, seconds(node.cpuTime()));
        RangeRequest count = Requests.get(Requests.key("data", 0)).toBuilder()
                .setRangeEnd(Requests.key("data", keys))
                .setCountOnly(true)
                .build();
        try (GrpcClient client = cluster.connect(0)) {
            long found = client.await(Rpc.RANGE, count, cluster.options().withTimeout(Await.TIMEOUT))
                    .getCount();
            check(found == keys, work + " has " + found + " of " + keys + " keys");
        }
    }

    private interface Work {
        void run() throws Exception;
    }

    /** Adds the wall time of some work, and the CPU time that the running node uses meanwhile. */
    private void time(String title, Work work) throws Exception {
        Duration cpuBefore = node.cpuTime();
        long startNanos = System.nanoTime();
        work.run();
        add(title, startNanos, seconds(node.cpuTime().minus(cpuBefore)));
    }

    private void add(String work, long startNanos, double cpuSeconds) {
        add(work + ", wall", (System.nanoTime() - startNanos) / 1e9);
        add(work + ", CPU", cpuSeconds);
    }

    private void add(String kindOfTime, double seconds) {
        figures.add(size + ": " + kindOfTime + " time in s", Quantity.OTHER_COST, seconds);
    }

    private static double seconds(Duration time) {
        return time.toNanos() / 1e9;
    }

    /** Runs a command, which must succeed. A shell times it, because Java cannot ask a process that has ended. */
    private static double cpuSecondsOf(List<String> command) throws IOException, InterruptedException {
        List<String> timed = new ArrayList<>(List.of("bash", "-c", "TIMEFORMAT='%U %S'; time \"$@\"", "bash"));
        timed.addAll(command);
        CommandResult result = CommandResult.of(timed);
        check(result.exitCode() == 0, command + " has failed: " + result.output());
        return Stream.of(result.output().getLast().replace(',', '.').split(" "))
                .mapToDouble(Double::parseDouble)
                .sum();
    }
}
