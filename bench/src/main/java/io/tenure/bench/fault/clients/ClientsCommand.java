package io.tenure.bench.fault.clients;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.sun.management.UnixOperatingSystemMXBean;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClusterCertificates;
import io.tenure.bench.harness.process.ClusterOptions;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.JvmOptions;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.client.TenureClient;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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
            "  start        All clients start at the same instant, with new sessions.",
            "               All are registered within 60 s. It must be the first event.",
            "  pause, kill  The leader gets SIGSTOP or SIGKILL. No registration expires,",
            "               there is one election, and all are served within 10 s.",
            "  cold         A node that restarted a second ago becomes the leader.",
            "               No registration expires, and all are served within 15 s.",
            "  rolling      The nodes restart in turn. Nothing expires, and no call fails.",
            "  outage       All nodes are killed and started. All clients are registered",
            "               within 60 s, with at most twice the needed TLS handshakes.",
            "Some clients also hold a lock each, which only the outage may cost.",
            "With --balancer, the clients get only the address of an HAProxy in TCP mode, and the nodes' advertised"
                    + " addresses do not answer them. In the 15 s after pause or kill, HAProxy may accept at most 0.3"
                    + " connections for each client. This needs Linux and haproxy. Its health checks only connect, so they"
                    + " do not notice a paused node. Behind it, a client can lose its lock in the event start.",
            "The sessions start as large as after thousands of writes. A write from before each event is retried"
                    + " after it, and must get its first result.",
            "The clients share threads and skip their own public-key work. On Linux, the applications' threads and the"
                    + " nodes' optimizing JIT compilers get a low priority. The run needs an idle machine, and four file"
                    + " descriptors for each client, or eight with --balancer.",
            "To measure an AOT cache, create it in node/target with 'sh deploy/lib/create-class-archive.sh --aot', and"
                    + " pass its full path as --jvm-options=-XX:AOTCache=FILE.",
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

    @Option(names = "--locks", paramLabel = "N", description = "most clients that hold a lock (${DEFAULT-VALUE})")
    private int locks = 100;

    @Option(names = "--lock-ttl", paramLabel = "S", description = "TTL of the locks in seconds (${DEFAULT-VALUE})")
    private int lockTtlSeconds = 30;

    @Option(names = "--balancer", description = "let the clients reach the nodes only through HAProxy")
    private boolean hasBalancer;

    @Option(
            names = "--at-once",
            paramLabel = "N",
            description = "clients that start at a time, without the event start (${DEFAULT-VALUE})")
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
            return FleetJvm.run(
                    hasBalancer ? List.of(Firewall.outside()) : List.of(),
                    spec.root().commandLine().getParseResult().originalArgs());
        }
        FleetJvm.growFutexTable();
        NoPublicKeyWork.install();
        // In an outage, thousands of warnings about renewals would bury the results.
        ((Logger) LoggerFactory.getLogger("io.tenure.client.recipes")).setLevel(Level.ERROR);
        ClusterPlan plan = options.plan("clients", settings, JvmOptions.deployed(options.nodes()))
                .withClassArchive();
        List<String> problems = hasBalancer ? runBehindBalancer(Firewall.inside(plan)) : runDirectly(plan);
        return options.finish(
                plan.folder(),
                "FAILED",
                problems,
                "PASSED: " + clients + " clients and " + watchers + " watchers went through " + events + ".");
    }

    private List<String> runDirectly(ClusterPlan plan) throws IOException, InterruptedException {
        ClusterCertificates certificates = new ClusterCertificates(plan);
        try (ProcessCluster cluster = new ProcessCluster(plan)) {
            start(cluster, certificates);
            return runFleet(cluster, certificates, Optional.empty());
        }
    }

    private List<String> runBehindBalancer(ClusterPlan plan) throws IOException, InterruptedException {
        ClusterCertificates certificates = new ClusterCertificates(plan, Firewall.HOST);
        // Clients that search for the leader have more connections than they need. Each takes two files in HAProxy.
        long connectionsMax = Math.min(4 * neededConnections() + SPARE_FILES, (filesMax() - SPARE_FILES) / 2);
        try (ProcessCluster cluster = new ProcessCluster(plan, Firewall.ENVIRONMENT);
                Firewall firewall = new Firewall();
                Balancer balancer = new Balancer(cluster, plan.folder(), connectionsMax)) {
            firewall.block(cluster);
            start(cluster, certificates);
            balancer.start();
            return runFleet(cluster, certificates, Optional.of(balancer));
        }
    }

    private void start(ProcessCluster cluster, ClusterCertificates certificates)
            throws IOException, InterruptedException {
        certificates.secure(cluster);
        FleetRun.start(cluster, cluster.ids());
        if (hasBalancer) {
            cluster.init();
        }
        cluster.awaitLeader(Await.TIMEOUT);
    }

    private List<String> runFleet(ProcessCluster cluster, ClusterCertificates certificates, Optional<Balancer> balancer)
            throws IOException, InterruptedException {
        // The operator always gets the addresses at which the nodes listen.
        try (TenureClient root = cluster.connect();
                Fleet fleet = new Fleet(
                        balancer.map(Balancer::address).orElseGet(cluster::addresses),
                        certificates.addUser(root, Fleet.PREFIX, Fleet.DATA_PREFIX),
                        locks,
                        Duration.ofSeconds(lockTtlSeconds))) {
            return new FleetRun(cluster, root, fleet, balancer, Duration.ofSeconds(settleSeconds))
                    .run(clients, atOnce, watchers, events);
        }
    }

    private void checkOptions() throws IOException {
        if (clients < 1 || atOnce < 1 || settleSeconds < 1 || watchers < 0) {
            throw options.usageError(
                    "--clients, --at-once and --settle must be at least 1, and --watchers must not be negative");
        }
        options.checkThatOneNodeCanFail();
        if (locks < 0
                || lockTtlSeconds < 1
                || lockTtlSeconds > Duration.ofDays(1).toSeconds()) {
            throw options.usageError("--locks must not be negative, and --lock-ttl must be 1 to 86400");
        }
        if (events.lastIndexOf(Event.START) > 0) {
            throw options.usageError("start can only be the first of --events");
        }
        long files = neededConnections() * (hasBalancer ? 2 : 1) + SPARE_FILES;
        if (filesMax() < files) {
            throw options.usageError("these clients need " + files + " file descriptors, but the limit is " + filesMax()
                    + "; raise it with 'ulimit -n', or lower --clients");
        }
        if (hasBalancer) {
            Balancer.program();
        }
    }

    /** A KeepAlive has one more connection, to the leader. */
    private long neededConnections() {
        return ((long) clients + watchers) * options.nodes() + clients;
    }

    private static long filesMax() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                ? system.getMaxFileDescriptorCount()
                : Long.MAX_VALUE;
    }
}
