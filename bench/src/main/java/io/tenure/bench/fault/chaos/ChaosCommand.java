package io.tenure.bench.fault.chaos;

import io.tenure.bench.process.ClusterOptions;
import io.tenure.bench.process.ClusterPlan;
import io.tenure.history.HistoryFile;
import io.tenure.history.Operation;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code bench.jar chaos}. */
@Command(
        name = "chaos",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Starts a cluster of processes of its own and injects one fault after the other while clients write and read:"
                    + " kills, stops, restarts, cut and slow links, damaged files, full disks, and replacements of members"
                    + " during which other nodes fail. Then checks that clients"
                    + " were told nothing but the truth: the history is linearizable, each acknowledged write is in the"
                    + " log, none twice, all logs are equal.",
            "The loads of the command transactions run beside SET and GET, and are judged, too.",
            "Full disks are small file systems, one for each node, where root may mount them (Linux); else quotas.",
            "Exit code 1 if anything is not as it should be, and the data then stays; 2 if it could not run."
        },
        exitCodeOnExecutionException = 2)
public final class ChaosCommand implements Callable<Integer> {
    private static final int SECONDS_PER_MINUTE = 60;
    private static final int SEEDS = 1_000_000;
    private static final List<String> JVM_OPTIONS = List.of("-XX:+UseSerialGC", "-Xmx256m");
    private static final List<String> SETTINGS = List.of(
            "limits: {segmentBytes: 64 KiB, " + ChaosCluster.QUOTA + "}",
            "snapshots: {everyLogBytes: 256 KiB, keepLogBytes: 64 KiB}",
            "dump: {fileBytesMax: 8 MiB, filesKept: 1}");

    @Option(names = "--minutes", paramLabel = "M", description = "no fault begins after these (${DEFAULT-VALUE})")
    private double minutes = 10;

    @Mixin
    private ClusterOptions cluster;

    @Option(names = "--seed", paramLabel = "S", description = "decides which faults come, and when (a random one)")
    private Long seed;

    @Option(
            names = "--faults",
            paramLabel = "A,B,...",
            description = "which; each comes once before one comes again (all)")
    private String faults;

    @Option(names = "--clients", paramLabel = "N", description = "SDK clients (${DEFAULT-VALUE})")
    private int clients = 24;

    @Option(names = "--rate", paramLabel = "R", description = "operations per second (1000, or 200 with --regions)")
    private Double rate;

    @Option(names = "--hot-keys", paramLabel = "N", description = "keys of one half of the clients (${DEFAULT-VALUE})")
    private int hotKeys = 4;

    @Option(names = "--cold-keys", paramLabel = "N", description = "keys of the other half (${DEFAULT-VALUE})")
    private int coldKeys = 5000;

    @Option(names = "--plain", description = "SET and GET alone, so that the cluster never switches formats")
    private boolean plain;

    @Option(
            names = "--read-leases",
            description =
                    "give all members read leases, read at each of them, and add the fault switch-read-lease; fails if no read was served under a read lease")
    private boolean readLeases;

    @Mixin
    private SetupOptions setupOptions;

    private ChaosSetup setup;

    @Option(names = "--history", paramLabel = "FILE", description = "keep the history")
    private Path historyFile;

    @Override
    public Integer call() throws IOException, InterruptedException {
        setup = setupOptions.setup(cluster);
        readLeases |= setup.prefixLeases();
        checkNumbers();
        List<String> settings = new ArrayList<>(SETTINGS);
        if (setupOptions.needsFormat4()) {
            settings.add(ClusterPlan.FORMAT_4);
        }
        ClusterPlan clusterPlan = cluster.plan("chaos", settings, JVM_OPTIONS);
        ChaosPlan plan = plan(faults == null ? allFaults() : parsedFaults());
        boolean smallDisks = plan.faults().stream().anyMatch(FaultKind::fillsDisk)
                && ChaosCluster.canMountDisks(clusterPlan.folder());
        System.out.println(
                "seed " + plan.seed() + ", " + clusterPlan.nodes() + " nodes, data in " + clusterPlan.folder());
        Chaos.Result result;
        try (ChaosCluster chaos = new ChaosCluster(clusterPlan, plan.seed(), smallDisks, readLeases, setup)) {
            chaos.processes().startAll();
            result = Chaos.run(plan, chaos, System.out::println);
            if (!result.violations().isEmpty()) {
                chaos.keep();
            }
        }
        if (historyFile != null) {
            try (BufferedWriter out = Files.newBufferedWriter(historyFile)) {
                HistoryFile.write(result.history(), out);
            }
        }
        return report(result, clusterPlan.folder());
    }

    private double rate() {
        return rate != null ? rate : setup.regions().isPresent() ? 200 : 1000;
    }

    private void checkNumbers() {
        if (!(minutes > 0)) {
            throw cluster.usageError("--minutes must be greater than 0");
        }
        if (clients < 2 || hotKeys < 1 || coldKeys < 1 || !(rate() > 0)) {
            throw cluster.usageError(
                    "--clients must be at least 2, --hot-keys and --cold-keys 1, --rate greater than 0");
        }
        if (cluster.nodes() < 3) {
            throw cluster.usageError("--nodes must be at least 3: fewer can't do without one");
        }
        if (parsedFaults().stream().anyMatch(FaultKind::changesMembers) && plain) {
            throw cluster.usageError(
                    "--plain cannot be combined with the replace faults, because they upgrade the storage format");
        }
        if (plain && (setup.regions().isPresent() || setupOptions.needsFormat4())) {
            throw cluster.usageError(
                    "--plain cannot be combined with --regions, --prefix-leases or --binary-values, because they upgrade the storage format");
        }
        if (parsedFaults().contains(FaultKind.CHANGE_PREFIXES) && !setup.prefixLeases()) {
            throw cluster.usageError("the fault change-prefixes needs --prefix-leases");
        }
        if (readLeases && plain) {
            throw cluster.usageError(
                    "--plain cannot be combined with --read-leases, because they upgrade the storage format");
        }
        if (parsedFaults().contains(FaultKind.SWITCH_READ_LEASE) && !readLeases) {
            throw cluster.usageError("the fault switch-read-lease needs --read-leases");
        }
    }

    private List<FaultKind> allFaults() {
        return Stream.of(FaultKind.values())
                .filter(kind -> !(plain && kind.changesMembers()))
                .filter(kind -> readLeases || kind != FaultKind.SWITCH_READ_LEASE)
                .filter(kind -> setup.prefixLeases() || kind != FaultKind.CHANGE_PREFIXES)
                .toList();
    }

    private List<FaultKind> parsedFaults() {
        try {
            return faults == null ? List.of() : FaultKind.parse(faults);
        } catch (IllegalArgumentException e) {
            throw cluster.usageError("--faults: " + e.getMessage());
        }
    }

    private ChaosPlan plan(List<FaultKind> kinds) {
        return new ChaosPlan(
                Duration.ofMillis((long) (minutes * SECONDS_PER_MINUTE * 1000)),
                0,
                seed != null ? seed : ThreadLocalRandom.current().nextInt(SEEDS),
                kinds,
                Duration.ofMillis(cluster.leaseMillis()),
                clients,
                rate(),
                hotKeys,
                coldKeys,
                !plain,
                readLeases);
    }

    private int report(Chaos.Result result, Path folder) throws IOException {
        ChaosLoads.Counts counts = result.counts();
        System.out.println();
        result.table().lines().forEach(System.out::println);
        System.out.printf(
                Locale.ROOT,
                "%d faults; %d writes and %d reads acknowledged, %d operations refused, %d of unknown outcome%n",
                result.table().times(),
                result.history().count(Operation.Kind.WRITE, Operation.Outcome.OK),
                result.history().count(Operation.Kind.READ, Operation.Outcome.OK),
                counts.errors(),
                counts.unknown());
        if (setup.earlyCommit()) {
            System.out.printf(
                    Locale.ROOT,
                    "%d of %d SETs of this version's clients were confirmed early (%.0f%%).%n",
                    counts.earlyWrites(),
                    counts.writes(),
                    100.0 * counts.earlyWrites() / counts.writes());
        }
        if (setup.oldBuild().isPresent()) {
            System.out.println(
                    "The history has " + counts.oldClientOperations() + " acknowledged operations of the old client.");
        }
        if (readLeases) {
            System.out.println("Holders served at least " + result.holderReads()
                    + " reads under their read leases (tenure_read_lease_reads_total).");
        }
        if (result.violations().isEmpty()) {
            System.out.println("0 violations: linearizable; every acknowledged write is there, none twice; all logs are"
                    + " equal.");
            cluster.deleteIfTemporary(folder);
            return 0;
        }
        result.violations().forEach(violation -> System.out.println("VIOLATION: " + violation));
        System.out.println("The data stays in " + folder);
        return 1;
    }
}
