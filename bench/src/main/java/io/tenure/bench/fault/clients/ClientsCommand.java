package io.tenure.bench.fault.clients;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.sun.management.UnixOperatingSystemMXBean;
import io.tenure.bench.process.Await;
import io.tenure.bench.process.ClusterCertificates;
import io.tenure.bench.process.ClusterOptions;
import io.tenure.bench.process.ClusterPlan;
import io.tenure.bench.process.JvmOptions;
import io.tenure.bench.process.ProcessCluster;
import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code bench.jar clients}. */
@Command(
        name = "clients",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Takes many SDK clients with TLS and a token through failovers and restarts.",
            "Each client has a registration of 15 s, and reads a key at each fault. The events and their checks are:",
            "  pause, kill  The leader gets SIGSTOP or SIGKILL. No registration expires,",
            "               there is one election, and all are served within 10 s.",
            "  cold         A node that restarted a second ago becomes the leader.",
            "               No registration expires, and all are served within 15 s.",
            "  rolling      The nodes restart in turn. Nothing expires, and no call fails.",
            "  outage       All nodes are killed and started. All clients are registered",
            "               within 60 s, with at most twice the needed TLS handshakes.",
            "100 clients also hold a lock of 30 s, which only the outage may cost.",
            "The sessions start as large as after thousands of writes. A write from before each event is retried"
                    + " after it, and must get its first result.",
            "The clients share threads and skip their own public-key work.",
            "On Linux, it prints the TCP connections and segments of the whole machine for each phase.",
            "The exit code is 1 if a check fails, and the data is then kept. It is 2 if the command could not run."
        },
        exitCodeOnExecutionException = 2)
public final class ClientsCommand implements Callable<Integer> {
    private static final int SPARE_FILES = 300;

    @Option(names = "--clients", paramLabel = "N", description = "clients with a registration (${DEFAULT-VALUE})")
    private int clients = 2_000;

    @Option(names = "--watchers", paramLabel = "N", description = "clients that watch them (${DEFAULT-VALUE})")
    private int watchers = 200;

    @Option(names = "--at-once", paramLabel = "N", description = "clients that start at a time (${DEFAULT-VALUE})")
    private int atOnce = 32;

    @Option(
            names = "--settle",
            paramLabel = "S",
            description = "most seconds to wait until all are connected to all nodes (${DEFAULT-VALUE})")
    private int settleSeconds = 20;

    @Option(
            names = "--events",
            paramLabel = "EVENT",
            split = ",",
            defaultValue = "pause,kill,cold,rolling,outage",
            description = "the events, in order (${DEFAULT-VALUE})")
    private List<Event> events;

    @Option(names = "--setting", paramLabel = "YAML", description = "a line for the nodes' settings; may be repeated")
    private List<String> settings = new ArrayList<>();

    @Spec
    private CommandSpec spec;

    @Mixin
    private ClusterOptions options;

    @Override
    public Integer call() throws IOException, InterruptedException, GeneralSecurityException {
        checkOptions();
        if (!FleetJvm.isThisOne()) {
            return FleetJvm.run(spec.root().commandLine().getParseResult().originalArgs());
        }
        FleetJvm.growFutexTable();
        NoPublicKeyWork.install();
        // In an outage, thousands of warnings about renewals would bury the results.
        ((Logger) LoggerFactory.getLogger("io.tenure.client.recipes")).setLevel(Level.ERROR);
        ClusterPlan plan = options.plan("clients", settings, JvmOptions.deployed(options.nodes()))
                .withClassArchive();
        ClusterCertificates certificates = new ClusterCertificates(plan);
        List<String> problems;
        try (ProcessCluster cluster = new ProcessCluster(plan)) {
            certificates.secure(cluster);
            FleetRun.start(cluster, cluster.ids());
            cluster.awaitLeader(Await.TIMEOUT);
            ClientOptions patient = ClientOptions.of(cluster.addresses()).withTimeout(Await.TIMEOUT);
            try (TenureClient root = TenureClient.connect(patient, certificates.root());
                    Fleet fleet = new Fleet(
                            cluster.addresses(), certificates.addUser(root, Fleet.PREFIX, Fleet.DATA_PREFIX))) {
                problems = new FleetRun(cluster, root, fleet, Duration.ofSeconds(settleSeconds))
                        .run(clients, atOnce, watchers, events);
            }
        }
        return options.finish(
                plan.folder(),
                "FAILED",
                problems,
                "PASSED: " + clients + " clients and " + watchers + " watchers went through " + events + ".");
    }

    private void checkOptions() {
        if (clients < 1 || atOnce < 1 || settleSeconds < 1 || watchers < 0) {
            throw options.usageError(
                    "--clients, --at-once and --settle must be at least 1, and --watchers must not be negative");
        }
        if (options.nodes() < 3) {
            throw options.usageError("--nodes must be at least 3, so that a majority survives the leader");
        }
        // A KeepAlive has one more connection, to the leader.
        long files = ((long) clients + watchers) * options.nodes() + clients + SPARE_FILES;
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                && system.getMaxFileDescriptorCount() < files) {
            throw options.usageError("these clients need " + files + " file descriptors, but the limit is "
                    + system.getMaxFileDescriptorCount() + "; raise it with 'ulimit -n', or lower --clients");
        }
    }
}
