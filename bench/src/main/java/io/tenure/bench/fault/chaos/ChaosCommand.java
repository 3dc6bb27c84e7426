package io.tenure.bench.fault.chaos;

import io.tenure.bench.fault.check.ClusterCheck;
import io.tenure.bench.harness.process.ClusterOptions;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.history.HistoryFile;
import io.tenure.history.Operation;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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
            "Starts a local cluster and injects one fault after another under load: crashes, pauses,"
                    + " restarts, partitions, slow links, corrupt files, full disks, and member replacements. Then"
                    + " it checks that the history is linearizable, that each acknowledged write is in the log once,"
                    + " and that all logs are equal.",
            "The loads of the command 'transactions' run in addition to SET and GET, and are also checked.",
            "Full disks are emulated with small file systems for root on Linux, and otherwise with quotas.",
            "The exit code is 1 if a check fails, and the data is then kept. It is 2 if the command could not run."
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

    @Option(names = "--minutes", paramLabel = "M", description = "how long to inject faults (${DEFAULT-VALUE})")
    private double minutes = 10;

    @Mixin
    private ClusterOptions cluster;

    @Option(names = "--seed", paramLabel = "S", description = "seed for the choice of faults (random)")
    private Long seed;

    @Option(
            names = "--faults",
            paramLabel = "A,B,...",
            description = "the faults to inject; all run before any is repeated (all)")
    private String faults;

    @Option(names = "--clients", paramLabel = "N", description = "SDK clients (${DEFAULT-VALUE})")
    private int clients = 24;

    @Option(names = "--rate", paramLabel = "R", description = "operations per second (1000, or 200 with --regions)")
    private Double rate;

    @Option(names = "--hot-keys", paramLabel = "N", description = "keys that half the clients share (${DEFAULT-VALUE})")
    private int hotKeys = 4;

    @Option(names = "--cold-keys", paramLabel = "N", description = "keys of the other half (${DEFAULT-VALUE})")
    private int coldKeys = 5000;

    @Option(names = "--plain", description = "use only SET and GET")
    private boolean plain;

    @Option(
            names = "--read-leases",
            description =
                    "give all members read leases, read at each of them, and add the fault switch-read-lease; fails if no read was served under a read lease")
    private boolean readLeases;

    @Mixin
    private SetupOptions setupOptions;

    private ChaosSetup setup;

    @Option(names = "--history", paramLabel = "FILE", description = "write the history to this file")
    private Path historyFile;

    @Override
    public Integer call() throws IOException, InterruptedException {
        setup = setupOptions.setup(cluster);
        readLeases |= setup.prefixLeases();
        checkNumbers();
        ClusterPlan clusterPlan = cluster.plan("chaos", SETTINGS, JVM_OPTIONS);
        ChaosPlan plan = plan(faults == null ? allFaults() : parsedFaults());
        boolean smallDisks = plan.faults().stream().anyMatch(FaultKind::fillsDisk)
                && ChaosCluster.canMountDisks(clusterPlan.folder());
        System.out.println(
                "seed " + plan.seed() + ", " + clusterPlan.nodes() + " nodes, data in " + clusterPlan.folder());
        Chaos.Result result;
        try (ChaosCluster chaos = new ChaosCluster(clusterPlan, plan.seed(), smallDisks, readLeases, setup)) {
            chaos.start();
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
            throw cluster.usageError("--nodes must be at least 3, so that one node can fail");
        }
        if (parsedFaults().contains(FaultKind.CHANGE_PREFIXES) && !setup.prefixLeases()) {
            throw cluster.usageError("the fault change-prefixes needs --prefix-leases");
        }
        if (readLeases && setup.quorumReads()) {
            throw cluster.usageError("--quorum-reads cannot be combined with --read-leases or --prefix-leases");
        }
        if (parsedFaults().contains(FaultKind.SWITCH_READ_LEASE) && !readLeases) {
            throw cluster.usageError("the fault switch-read-lease needs --read-leases");
        }
    }

    private List<FaultKind> allFaults() {
        return Stream.of(FaultKind.values())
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
        return cluster.finish(folder, "VIOLATION", result.violations(), "0 violations: " + ClusterCheck.PASSED);
    }
}
