package io.tenure.bench.measure.etcd;

import io.netty.util.ResourceLeakDetector;
import io.tenure.bench.harness.etcd.EtcdCluster;
import io.tenure.bench.harness.etcd.EtcdCluster.Security;
import io.tenure.bench.harness.etcd.Store;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.Directories;
import io.tenure.bench.harness.process.JvmOptions;
import io.tenure.bench.harness.process.Machine;
import io.tenure.bench.harness.process.Programs;
import io.tenure.bench.harness.process.Progress;
import io.tenure.bench.harness.process.RunDirectory;
import io.tenure.protocol.TenureVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code bench.jar compare-etcd}; {@code bench/compare.sh --etcd-api} builds what it needs and starts it. */
@Command(
        name = "compare-etcd",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Compares Tenure's etcd port with etcd, through one gRPC client.",
            "Writes etcd-api.md after each round. The rows first-minute, check-perf and tenfold-* run only in the"
                    + " first round. The exit code is 1 if a request has failed or a response was wrong."
        })
public final class CompareEtcdCommand implements Callable<Integer> {
    private static final int NODES = 3;
    private static final List<String> RECORDING =
            List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:+DebugNonSafepoints", "-XX:StartFlightRecording");

    @Option(names = "--rows", paramLabel = "ROW", split = ",", description = "any of ${COMPLETION-CANDIDATES} (all)")
    private List<Row> chosenRows = List.of(Row.values());

    @Option(names = "--no-slow-rows", description = "leave out the rows that run only in the first round")
    private boolean skipsSlowRows;

    /** With etcd first, the client's own JIT compilation does not compete with that of Tenure's new nodes. */
    @Option(names = "--systems", paramLabel = "NAME", split = ",", description = "tenure, etcd or both (both)")
    private List<Store> stores = List.of(Store.ETCD, Store.TENURE);

    @Option(names = "--rounds", paramLabel = "N", description = "rounds, each with new clusters (${DEFAULT-VALUE})")
    private int rounds = 3;

    @Option(names = "--seconds", paramLabel = "S", description = "seconds per measurement (${DEFAULT-VALUE})")
    private double seconds = 5;

    @Option(
            names = "--settle",
            paramLabel = "S",
            description = "most seconds of JIT warm-up per cluster (${DEFAULT-VALUE})")
    private double settleSeconds = 90;

    @Option(names = "--warmup", paramLabel = "S", description = "seconds before each measurement (${DEFAULT-VALUE})")
    private double warmupSeconds = 1.5;

    @Option(names = "--kills", paramLabel = "N", description = "leaders killed in each round (${DEFAULT-VALUE})")
    private int kills = 3;

    /** With the usual limit, the last request of {@code etcdctl check perf} would delete too many long keys. */
    @Option(
            names = "--setting",
            paramLabel = "YAML",
            description = "a further line of Tenure's settings; repeatable (${DEFAULT-VALUE})")
    private List<String> settings = List.of("limits: {valueBytesMax: 3 MiB}");

    @Option(names = "--jvm-options", paramLabel = "OPTIONS", description = "added to the JVM options of the nodes")
    private String jvmOptions = "";

    @Option(names = "--jfr", description = "write a flight recording of each measurement and node beside the report")
    private boolean recordsProfiles;

    @Option(names = "--node-jar", paramLabel = "FILE", description = "the node.jar to run (this build's)")
    private Path nodeJar = ClusterPlan.nodeJarOfThisBuild();

    @Option(names = "--out", paramLabel = "DIR", description = "where the results go (bench/target/results)")
    private Path out = Programs.ownJar().resolveSibling("results");

    @Option(names = "--data", paramLabel = "DIR", description = "disk for the nodes' files (bench/target)")
    private Path data = Programs.ownJar().getParent();

    @Spec
    private CommandSpec spec;

    private final EtcdReport report = new EtcdReport();

    @Override
    public Integer call() throws IOException, InterruptedException {
        check();
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
        Path file = Files.createDirectories(out).resolve("etcd-api.md");
        Path directory = Files.createTempDirectory(data.toAbsolutePath(), "compare-");
        RunDirectory cleanup = new RunDirectory(directory);
        try (cleanup) {
            Map<String, String> machine =
                    Machine.describe(directory, Programs.ownJar().getParent());
            for (int round = 1; round <= rounds; round++) {
                Progress.print("round " + round + " of " + rounds);
                for (Store store : stores) {
                    measure(store, round, Security.NONE, directory.resolve("cluster"));
                    measure(store, round, Security.TLS_AND_USER, directory.resolve("cluster"));
                }
                Files.writeString(file, report.markdown(method(round, machine)));
            }
        }
        System.out.println(Files.readString(file));
        Progress.print("the report is " + file);
        return report.hasFailures() ? 1 : 0;
    }

    private void measure(Store store, int round, Security security, Path directory)
            throws IOException, InterruptedException {
        List<Row> rows = Stream.of(Row.values())
                .filter(row -> chosenRows.contains(row) && row.runsIn(skipsSlowRows ? round + 1 : round))
                .filter(row -> (row.kind == Row.Kind.SECURED_LOAD) == (security != Security.NONE))
                .toList();
        if (rows.isEmpty()) {
            return;
        }
        ClusterRun.Plan plan = new ClusterRun.Plan(
                settleSeconds, warmupSeconds, seconds, kills, recordsProfiles ? out.toAbsolutePath() : null);
        ClusterPlan nodes = new ClusterPlan(NODES, nodeJar, directory, settings, nodeOptions());
        try (EtcdCluster cluster = EtcdCluster.start(store, nodes, security)) {
            new ClusterRun(cluster, plan, report).run(rows);
        } catch (IllegalStateException e) {
            report.addFailure(store + ", " + rows + ": " + e.getMessage());
        } finally {
            Directories.remove(directory);
        }
    }

    private List<String> nodeOptions() {
        List<String> options = new ArrayList<>(JvmOptions.deployed(NODES));
        options.addAll(recordsProfiles ? RECORDING : List.of());
        options.addAll(JvmOptions.split(jvmOptions));
        return options;
    }

    private List<String> method(int finishedRounds, Map<String, String> machine) {
        List<String> lines = new ArrayList<>(List.of(
                "`bench/compare.sh --etcd-api` ran on " + LocalDate.now(ZoneOffset.UTC) + ". Rounds: " + finishedRounds
                        + ". The systems take turns, each with new clusters. A figure without a range was measured once.",
                "Each load is measured for " + seconds + " s, after " + warmupSeconds + " s of warm-up. Before the"
                        + " first, all loads run in turns until the JIT compilers are almost idle, or for "
                        + settleSeconds + " s.",
                "A cluster has 100,000 keys with values of 100 letters. Nothing is compacted.",
                "The client has one connection to each node and uses them in turn, as Go's client does. Watches are"
                        + " spread over 100 connections. Their writes are in flight until all events have arrived.",
                "The client checks each response. After an error or a wrong response, the load has no figure.",
                "The lock is that of the Lock service. The lists read the revision from before their warm-up.",
                "With TLS, the connections between the nodes are encrypted too. The user has rights to one prefix.",
                "During a failover, " + Row.FAILOVER.inFlight + " writers give up on a Put after "
                        + FailoverGap.TIMEOUT.toMillis() + " ms and try the next node. Each kill is one sample.",
                "Tenure " + TenureVersion.current() + " has default settings"
                        + (settings.isEmpty() ? "" : " except for " + String.join(", ", settings))
                        + ", so a majority confirms its reads. It starts without a class data archive, with "
                        + JvmOptions.describe(nodeOptions(), NODES) + "."));
        if (stores.contains(Store.ETCD)) {
            lines.add("etcd " + Programs.etcdVersion().orElseThrow()
                    + " has default settings, except that it logs only errors and has a quota of 8 GiB.");
        }
        machine.forEach((fact, value) -> lines.add(fact + ": " + value));
        return lines;
    }

    private void check() throws IOException {
        if (rounds < 1 || kills < 1) {
            throw usage("--rounds and --kills must be at least 1");
        }
        if (!(seconds > 0) || !(warmupSeconds >= 0) || !(settleSeconds >= 0)) {
            throw usage("--seconds must be greater than 0, --warmup and --settle not negative");
        }
        if (stores.contains(Store.ETCD) && Programs.etcdVersion().isEmpty()) {
            throw usage("there is no etcd on the PATH; install it, or pass --systems tenure");
        }
        String wrong = Directories.diskProblem(data, "--data");
        if (!wrong.isEmpty()) {
            throw usage(wrong);
        }
        if (!Files.isRegularFile(nodeJar)) {
            throw new IOException(nodeJar + " is missing; build it with: mvn package -DskipTests");
        }
    }

    private ParameterException usage(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
