package io.tenure.bench.fault.clients;

import com.sun.management.UnixOperatingSystemMXBean;
import io.tenure.bench.process.Await;
import io.tenure.bench.process.ClusterCertificates;
import io.tenure.bench.process.ClusterOptions;
import io.tenure.bench.process.ClusterPlan;
import io.tenure.bench.process.JvmOptions;
import io.tenure.bench.process.ProcessCluster;
import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import io.tenure.client.TenureException;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code bench.jar clients}. */
@Command(
        name = "clients",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Takes many SDK clients with TLS and a token through a killed and a paused leader.",
            "Each client has a registration of 15 s, and reads a key at the moment of each fault. No registration may expire, each fault may cause only one election, and all clients and watchers must be served again within "
                    + FleetRun.SERVED_SECONDS_MAX + " s.",
            "On Linux, it prints the TCP connections and segments of the whole machine for each phase.",
            "The exit code is 1 if a check fails, and the data is then kept. It is 2 if the command could not run."
        },
        exitCodeOnExecutionException = 2)
public final class ClientsCommand implements Callable<Integer> {
    private static final int FILES_PER_EVENT_LOOP = 3;
    private static final int SPARE_FILES = 300;

    @Option(names = "--clients", paramLabel = "N", description = "clients with a registration (${DEFAULT-VALUE})")
    private int clients = 2_000;

    @Option(names = "--watchers", paramLabel = "N", description = "clients that watch them (${DEFAULT-VALUE})")
    private int watchers = 200;

    @Option(names = "--at-once", paramLabel = "N", description = "clients that start at a time (${DEFAULT-VALUE})")
    private int atOnce = 4;

    @Option(
            names = "--settle",
            paramLabel = "S",
            description = "seconds to wait after the registrations and after the restart (${DEFAULT-VALUE})")
    private int settleSeconds = 40;

    @Mixin
    private ClusterOptions options;

    @Override
    public Integer call() throws IOException, InterruptedException {
        checkOptions();
        ClusterPlan plan = options.plan("clients", List.of(), JvmOptions.deployed(options.nodes()));
        ClusterCertificates certificates = new ClusterCertificates(plan);
        List<String> problems;
        try (ProcessCluster cluster = new ProcessCluster(plan, new OwnCpuShare())) {
            certificates.secure(cluster);
            cluster.startAll();
            cluster.awaitLeader(Await.TIMEOUT);
            ClientOptions patient = ClientOptions.of(cluster.addresses()).withTimeout(Await.TIMEOUT);
            try (TenureClient root = TenureClient.connect(patient, certificates.root());
                    Fleet fleet = new Fleet(cluster.addresses(), certificates.addUser(root, Fleet.PREFIX))) {
                problems =
                        new FleetRun(cluster, fleet).run(clients, atOnce, watchers, Duration.ofSeconds(settleSeconds));
            } catch (IllegalStateException | TenureException | CompletionException e) {
                problems = List.of(e.getMessage());
            }
        }
        return options.finish(
                plan.folder(),
                "FAILED",
                problems,
                "PASSED: no registration expired, there was no further election, and all were served in time.");
    }

    private void checkOptions() {
        if (clients < 1 || atOnce < 1 || settleSeconds < 1 || watchers < 0) {
            throw options.usageError(
                    "--clients, --at-once and --settle must be at least 1, and --watchers must not be negative");
        }
        if (options.nodes() < 3) {
            throw options.usageError("--nodes must be at least 3, so that a majority survives the leader");
        }
        // A KeepAlive has a second client, with its own event loop and connections.
        long files = (2L * clients + watchers) * options.nodes() + (long) clients * FILES_PER_EVENT_LOOP + SPARE_FILES;
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                && system.getMaxFileDescriptorCount() < files) {
            throw options.usageError("these clients need " + files + " file descriptors, but the limit is "
                    + system.getMaxFileDescriptorCount() + "; raise it with 'ulimit -n', or lower --clients");
        }
    }
}
