package io.tenure.bench.fault.clients;

import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClusterCertificates;
import io.tenure.bench.harness.process.ClusterOptions;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.Footprint;
import io.tenure.bench.harness.process.JvmOptions;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.bench.harness.process.ProcessOptions;
import io.tenure.bench.harness.process.Programs;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code bench.jar idle}. */
@Command(
        name = "idle",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Measures the CPU and memory use of an idle cluster.",
            "With --clients, it measures the log entries, fsyncs, disk writes and CPU time that clients cause which"
                    + " only renew one key of 15 s each. They use TLS. This needs Linux and strace."
        })
public final class IdleCommand implements Callable<Integer> {
    /** Startup work has finished after this time, except for JIT compilation. */
    private static final int WARMING_SECONDS = 10;

    @Mixin
    private ClusterOptions cluster;

    @Option(names = "--settle", paramLabel = "S", description = "seconds of JIT warm-up (${DEFAULT-VALUE})")
    private int settleSeconds = 60;

    @Option(names = "--seconds", paramLabel = "S", description = "seconds of measuring (${DEFAULT-VALUE})")
    private int seconds = 30;

    @Option(names = "--clients", paramLabel = "N", description = "clients with a registration (${DEFAULT-VALUE})")
    private int clients;

    @Option(names = "--with-etcd", description = "with --clients: then measure the etcd on the PATH")
    private boolean hasEtcd;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (clients < 0 || settleSeconds < 0 || seconds < 1) {
            throw cluster.usageError("--clients and --settle must not be negative, and --seconds must be at least 1");
        }
        if (hasEtcd && (clients == 0 || Programs.etcdVersion().isEmpty())) {
            throw cluster.usageError("--with-etcd needs --clients, and etcd on the PATH");
        }
        return clients == 0 ? measureWithoutClients() : measureFleet();
    }

    private int measureFleet() throws IOException, InterruptedException {
        if (!FleetJvm.isThisOne()) {
            return FleetJvm.run(
                    FleetJvm.FOR_GRPC,
                    spec.root().commandLine().getParseResult().originalArgs());
        }
        FleetJvm.growFutexTable();
        ClusterPlan plan = cluster.plan("idle", List.of(), JvmOptions.deployed(cluster.nodes()));
        ProcessOptions.warnIfInMemory(plan);
        ClusterCertificates certificates = new ClusterCertificates(plan);
        IdleFleet fleet = new IdleFleet(plan, clients, Duration.ofSeconds(settleSeconds), Duration.ofSeconds(seconds));
        fleet.measureTenure(certificates);
        if (hasEtcd) {
            fleet.measureEtcd();
        }
        cluster.deleteIfTemporary(plan.folder());
        return 0;
    }

    private int measureWithoutClients() throws IOException, InterruptedException {
        ClusterPlan plan = cluster.plan("idle", List.of(), JvmOptions.SMALL);
        try (ProcessCluster processes = new ProcessCluster(plan)) {
            long start = System.nanoTime();
            processes.startAll();
            for (int id : processes.ids()) {
                Await.await(Await.TIMEOUT, () -> accepts(processes.clientPort(id)), processes::describe);
            }
            long bound = System.nanoTime();
            processes.awaitLeader(Await.TIMEOUT);
            System.out.printf(
                    Locale.ROOT,
                    "all ports bound after %d ms, first leader %d ms later%n",
                    (bound - start) / 1_000_000,
                    (System.nanoTime() - bound) / 1_000_000);
            Await.pause(Duration.ofSeconds(WARMING_SECONDS));
            if (settleSeconds > WARMING_SECONDS) {
                measure("while the JVMs warm up", processes, settleSeconds - WARMING_SECONDS);
            }
            measure("idle", processes, seconds);
        }
        cluster.deleteIfTemporary(plan.folder());
        return 0;
    }

    private static void measure(String what, ProcessCluster processes, int seconds)
            throws IOException, InterruptedException {
        long[] before = processes.ids().stream()
                .mapToLong(id -> processes.cpuTime(id).toMillis())
                .toArray();
        long start = System.nanoTime();
        Await.pause(Duration.ofSeconds(seconds));
        double millis = (System.nanoTime() - start) / 1e6;
        double total = 0;
        for (int id : processes.ids()) {
            double percent = 100 * (processes.cpuTime(id).toMillis() - before[id]) / millis;
            total += percent;
            System.out.printf(
                    Locale.ROOT,
                    "node %d: %.2f%% of a core, %d MiB resident%n",
                    id,
                    percent,
                    Footprint.residentBytes(processes.pid(id)) >> 20);
        }
        System.out.printf(Locale.ROOT, "%s: together %.2f%% of a core, measured over %d s%n", what, total, seconds);
    }

    private static Boolean accepts(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected() ? Boolean.TRUE : null;
        } catch (IOException e) {
            return null; // The node is not listening yet.
        }
    }
}
