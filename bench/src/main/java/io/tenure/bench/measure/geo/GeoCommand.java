package io.tenure.bench.measure.geo;

import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.Directories;
import io.tenure.bench.harness.process.JvmOptions;
import io.tenure.bench.harness.process.Machine;
import io.tenure.bench.harness.process.Programs;
import io.tenure.bench.harness.process.Progress;
import io.tenure.bench.measure.geo.network.EchoTrips;
import io.tenure.bench.measure.geo.network.Matrix;
import io.tenure.bench.measure.geo.network.RttTable;
import io.tenure.bench.measure.geo.network.Wan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code bench.jar geo}; {@code bench/run-geo.sh --local} builds what it needs and starts it. */
@Command(
        name = "geo",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Measures a multi-region cluster on an emulated network.",
            "Runs a node and clients for each region on this machine, measures latency, and injects faults."
                    + " Writes geo.md, geo.json, geo.png, faults.png and geo.hlog (histograms)."
        })
public final class GeoCommand implements Callable<Integer> {

    private static final DateTimeFormatter STAMP = DateTimeFormatter.ofPattern("yyyyMMdd-HHmm", Locale.ROOT);
    private static final int ECHO_SAMPLES = 21;

    @Option(
            names = "--local",
            paramLabel = "MATRIX",
            required = true,
            description = "round-trip times between regions: gcp3, gcp3us, gcp5, or a matrix file")
    private String matrixName;

    @Option(names = "--seconds", paramLabel = "S", description = "seconds to measure each load (${DEFAULT-VALUE})")
    private double seconds = 10;

    @Option(
            names = "--warmup",
            paramLabel = "S",
            description = "seconds of warm-up before each measurement (${DEFAULT-VALUE})")
    private double warmupSeconds = 2;

    @Option(
            names = "--leader",
            paramLabel = "REGION",
            description = "the leader's region (the one that the cluster chooses, or with read leases its center)")
    private String leader;

    @Option(
            names = "--faults",
            paramLabel = "A,B,...",
            split = ",",
            description = "any of crash, silence, stop, transfer, partition, cuts; or none (all that the matrix"
                    + " supports). With --read-leases also holder (holder, crash)."
                    + " Only if named: link (one link is cut) and bulk (a bulk writer on narrow links)")
    private List<String> faultNames;

    @Option(
            names = "--bulk-mbits",
            paramLabel = "N",
            description = "Mbit/s of each link during the fault bulk (${DEFAULT-VALUE})")
    private int bulkMegabits = 20;

    @Option(names = "--tls", description = "Tenure's nodes and clients use TLS")
    private boolean usesTls;

    @Option(
            names = "--fault-seconds",
            paramLabel = "S",
            description = "seconds that each fault lasts, and that the load continues afterwards (${DEFAULT-VALUE})")
    private double faultSeconds = 6;

    @Option(
            names = "--rate",
            paramLabel = "R",
            description = "operations per second in each region during faults, half of them reads (${DEFAULT-VALUE})")
    private double opsPerSecond = 200;

    @Option(names = "--times", paramLabel = "N", description = "how often each fault is run (${DEFAULT-VALUE})")
    private int times = 1;

    @Option(
            names = "--with",
            paramLabel = "A,B",
            split = ",",
            description = "also measure etcd, with the timing that it recommends for the network, or etcd-default")
    private Set<String> others = Set.of();

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "where the results go (bench/target/geo-MATRIX-DATE, which git ignores)")
    private Path out;

    @Option(names = "--data", paramLabel = "DIR", description = "disk for the nodes' files (bench/target)")
    private Path data;

    @Option(
            names = "--quorum-reads",
            description = "switch quorumReads on, and measure reads through the Redis ports; injects no faults")
    private boolean quorumReads;

    @Option(names = "--etcd-api", description = "Tenure gets the same gRPC clients as etcd, in place of its SDK")
    private boolean usesEtcdApi;

    @Mixin
    private LayoutOptions layout;

    @Option(names = "--jvm-options", paramLabel = "OPTIONS", description = "added to the JVM options of the nodes")
    private String jvmOptions = "";

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Matrix matrix = matrix();
        layout.checkPrefixes(seconds);
        if (leader != null && !matrix.regions().contains(leader)) {
            throw usage("--leader must be one of " + String.join(", ", matrix.regions()) + ", not " + leader);
        }
        GeoPlan plan = plan(matrix);
        checkLinkOptions(plan);
        Path target = Programs.ownJar().getParent();
        Path disk = data != null ? data : target;
        String wrong = Directories.diskProblem(disk, "--data");
        if (!wrong.isEmpty()) {
            throw usage(wrong);
        }
        if (!Files.isRegularFile(ClusterPlan.nodeJarOfThisBuild())) {
            throw new IOException("node.jar is missing; build it with: mvn package -DskipTests");
        }
        Path directory = Files.createTempDirectory(disk.toAbsolutePath(), "geo-");
        try {
            ClusterPlan nodes = nodes(matrix.regions().size(), directory.resolve("tenure"));
            Map<String, String> machine =
                    Machine.describe(directory, target.resolve("../..").normalize());
            machine.put("JVM options of the nodes", String.join(" ", nodes.allJvmOptions()));
            GeoResults results = run(matrix, plan, nodes, machine, directory);
            Path outDirectory = out != null ? out : target.resolve("geo-" + matrix.name() + "-" + now());
            System.out.println(ResultFiles.write(outDirectory, results));
            results.printGoals();
            Progress.print("results are in " + outDirectory);
        } finally {
            Directories.remove(directory);
        }
        return 0;
    }

    private GeoResults run(Matrix matrix, GeoPlan plan, ClusterPlan nodes, Map<String, String> machine, Path directory)
            throws IOException, InterruptedException {
        List<SystemResults> systems = new ArrayList<>();
        List<String> leftOut = new ArrayList<>();
        try (Hiccups hiccups = new Hiccups()) {
            Progress.print("measuring the network");
            RttTable measured;
            try (Wan wan = networkOf(matrix)) {
                measured = EchoTrips.measure(wan, ECHO_SAMPLES, 0.5);
            }
            String home;
            Progress.print("starting " + nodes.nodes() + " nodes");
            try (Wan wan = networkOf(matrix);
                    TenureSystem system =
                            new TenureSystem(wan, nodes, plan.holders(), plan.fastWrites(), usesTls, usesEtcdApi)) {
                system.configure();
                home = leader == null && plan.holders().isEmpty() ? system.awaitPlacement() : home(matrix);
                systems.add(new SystemRun(system, wan, plan, home, Progress::print).run());
            }
            for (String other : others) {
                try (Wan wan = networkOf(matrix);
                        GeoSystem system = EtcdSystem.start(
                                wan, measured, other.equals("etcd-default"), directory.resolve(other))) {
                    systems.add(new SystemRun(system, wan, plan, home, Progress::print).run());
                } catch (IllegalStateException | CompletionException e) {
                    Progress.print(e.getMessage());
                    leftOut.add(e.getMessage());
                }
            }
            machine.put("waking up", hiccups.describe());
            return new GeoResults(
                    "Across regions: " + matrix.name(),
                    "All run on one machine, where relays emulate the round-trip times of the " + matrix.name()
                            + " matrix",
                    matrix.roundTrips(),
                    measured,
                    machine,
                    facts(),
                    systems,
                    leftOut,
                    goals(systems.get(0), matrix, measured));
        }
    }

    /** The goals are those of the SDK and the Redis port. */
    private List<Goal> goals(SystemResults tenure, Matrix matrix, RttTable measured) {
        if (usesEtcdApi) {
            return List.of();
        }
        return tenure.fastWrites().inUse()
                ? Goals.ofFastWrites(tenure, matrix.roundTrips())
                : Goals.of(tenure, measured);
    }

    private void checkLinkOptions(GeoPlan plan) {
        if (bulkMegabits < 1) {
            throw usage("--bulk-mbits must be at least 1");
        }
        if (spec.commandLine().getParseResult().hasMatchedOption("--bulk-mbits")
                && plan.faults().stream().noneMatch(BulkWriter.class::isInstance)) {
            throw usage("--bulk-mbits needs --faults bulk");
        }
        if (quorumReads
                && (usesTls
                        || !plan.holders().isEmpty()
                        || plan.fastWrites().inUse()
                        || !plan.faults().isEmpty())) {
            throw usage("--quorum-reads cannot be combined with --tls, --faults, read leases or --early-commit");
        }
        if (usesTls && usesEtcdApi) {
            throw usage("--tls cannot be combined with --etcd-api");
        }
        if (usesTls && (!plan.holders().isEmpty() || plan.fastWrites().inUse())) {
            // With these features, the relays must read each handshake to learn which node is calling, which TLS would
            // prevent.
            throw usage("--tls cannot be combined with --read-leases, --read-lease-prefix or --early-commit");
        }
    }

    /** The plan for read leases needs the region of the leader before the cluster starts. */
    private String home(Matrix matrix) {
        return leader != null ? leader : matrix.roundTrips().bestLeader();
    }

    private List<String> holders(Matrix matrix) {
        return layout.holders(matrix.regions(), home(matrix));
    }

    /**
     * Each system gets a new network, because relays keep reconnecting to stopped nodes, which would slow the next
     * system.
     */
    private static Wan networkOf(Matrix matrix) {
        return new Wan(matrix, ThreadLocalRandom.current().nextLong());
    }

    private Map<String, String> facts() {
        Map<String, String> facts = new LinkedHashMap<>();
        facts.put("date", LocalDateTime.now(ZoneOffset.UTC).toLocalDate().toString());
        facts.put(
                "load",
                String.format(
                        Locale.ROOT,
                        "windows of %s s after %s s of warm-up; %,d keys of %d bytes, values of %d bytes",
                        seconds,
                        warmupSeconds,
                        GeoPlan.KEYS,
                        GeoPlan.KEY_BYTES,
                        GeoPlan.VALUE_BYTES));
        facts.put(
                "faults",
                String.format(
                        Locale.ROOT,
                        "each lasts %s s, and is watched for %s s more; %s operations per second in each region",
                        faultSeconds,
                        faultSeconds,
                        opsPerSecond));
        return facts;
    }

    private Matrix matrix() throws IOException {
        try {
            return Matrix.of(matrixName);
        } catch (IllegalArgumentException e) {
            throw usage(e.getMessage());
        }
    }

    private GeoPlan plan(Matrix matrix) {
        if (times < 1) {
            throw usage("--times must be at least 1");
        }
        if (!(seconds > 0) || !(warmupSeconds >= 0) || !(faultSeconds > 0) || !(opsPerSecond > 0)) {
            throw usage("--seconds, --fault-seconds and --rate must be greater than 0, and --warmup not negative");
        }
        if (!List.of("etcd", "etcd-default").containsAll(others)) {
            throw usage("--with knows etcd and etcd-default, not " + String.join(",", others));
        }
        try {
            List<Fault> faults = faults(matrix).stream()
                    .flatMap(fault -> Collections.nCopies(times, fault).stream())
                    .toList();
            return new GeoPlan(
                    warmupSeconds, seconds, faults, faultSeconds, opsPerSecond, holders(matrix), layout.fastWrites());
        } catch (IllegalArgumentException e) {
            throw usage(e.getMessage());
        }
    }

    private List<Fault> faults(Matrix matrix) {
        if (faultNames == null && quorumReads) {
            return List.of();
        }
        if (faultNames == null && layout.fastWrites().inUse()) {
            return List.of(LeaderFault.CRASH);
        }
        if (faultNames == null) {
            return holders(matrix).isEmpty() ? LeaderFault.of(matrix) : List.of(holderCrash(matrix), LeaderFault.CRASH);
        }
        return faultNames.equals(List.of("none"))
                ? List.of()
                : faultNames.stream().map(name -> fault(name, matrix)).toList();
    }

    private Fault fault(String name, Matrix matrix) {
        if (name.equalsIgnoreCase(HolderCrash.NAME)) {
            return holderCrash(matrix);
        }
        if (name.equalsIgnoreCase(BulkWriter.NAME)) {
            return new BulkWriter(bulkMegabits);
        }
        boolean isLink = name.equalsIgnoreCase(CutLink.NAME);
        Fault fault = isLink ? new CutLink() : LeaderFault.named(List.of(name)).get(0);
        if (!usesEtcdApi
                && (!holders(matrix).isEmpty() || layout.fastWrites().inUse())
                && (isLink || fault == LeaderFault.PARTITION || fault == LeaderFault.CUTS)) {
            // The SDK could bypass the cut through the addresses in the member list; see TenureSystem.advertiseRelays.
            throw usage("the fault " + name
                    + " cannot be combined with --read-leases, --read-lease-prefix or --early-commit");
        }
        if (!isLink && !LeaderFault.of(matrix).contains(fault)) {
            throw new IllegalArgumentException(
                    "matrix " + matrix.name() + " cuts nothing; say what, with lines like: FROM > TO cut");
        }
        return fault;
    }

    /** Returns a crash of the read lease holder that is farthest from the leader. */
    private Fault holderCrash(Matrix matrix) {
        String home = home(matrix);
        return holders(matrix).stream()
                .filter(region -> !region.equals(home))
                .max(Comparator.comparingDouble(region -> matrix.roundTripMillis(home, region)))
                .map(HolderCrash::new)
                .orElseThrow(() -> usage("the fault holder needs --read-leases"));
    }

    private ClusterPlan nodes(int number, Path directory) {
        List<String> options = new ArrayList<>(JvmOptions.deployed(number));
        options.addAll(JvmOptions.split(jvmOptions));
        List<String> settings = new ArrayList<>();
        if (layout.fastWrites().earlyCommit()) {
            settings.add("earlyCommit: true");
        }
        if (quorumReads) {
            settings.add(ClusterPlan.QUORUM_READS);
        }
        return new ClusterPlan(number, ClusterPlan.nodeJarOfThisBuild(), directory, settings, options);
    }

    private static String now() {
        return LocalDateTime.now(ZoneOffset.UTC).format(STAMP);
    }

    private ParameterException usage(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
