package io.tenure.bench.measure.compare;

import io.netty.util.ResourceLeakDetector;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.Directories;
import io.tenure.bench.harness.process.JvmOptions;
import io.tenure.bench.harness.process.Machine;
import io.tenure.bench.harness.process.Programs;
import io.tenure.bench.harness.process.Progress;
import io.tenure.bench.harness.process.RunDirectory;
import io.tenure.protocol.TenureVersion;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code bench.jar compare}; {@code bench/compare.sh} builds what it needs and starts it. */
@Command(
        name = "compare",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        sortSynopsis = false,
        description =
                "Compares Tenure with another build, etcd or Aeron Cluster. Start it with bench/compare.sh, which builds or fetches the systems.",
        footer = CompareCommand.MANUAL,
        exitCodeOnExecutionException = 2)
public final class CompareCommand implements Callable<Integer> {
    static final String MANUAL = """

            Examples:
              bench/compare.sh                      the SDK beside Aeron Cluster
              bench/compare.sh --etcd-api --rows put,range
              bench/wide.sh --only 'Lua|lock'       the same as bench/compare.sh --wide
              bench/compare.sh --recovery --rows 60MB,5M-keys
              bench/compare.sh --systems tenure,HEAD~1 --slower-max 5
              bench/compare.sh --systems tenure,. --setting 'quorumReads: true'

            Rows:
              By default, each system gets its own client, and value lengths vary from 50
              to 150 %% of their size. With --etcd-api, one gRPC client drives all systems.
              With --wide, each feature runs through each of Tenure's interfaces, beside
              the nearest work through etcd's gRPC. With --recovery, each row is a size of
              data on one node, and 2GB needs 20 GB of memory and of disk. Aeron Cluster has
              only the default rows. --list prints the rows. A table takes 5 to 30 minutes.

            Method:
              Each system has three nodes on this machine, syncs every write, and otherwise
              has default settings. Tenure's nodes get the JVM options of bin/tenure. All
              clients are those of this checkout.
              A JVM's cluster first runs all loads until its JIT compilers use under a
              tenth of its CPU time. Each load is warmed up again before it is measured.
              All systems then keep running, and take turns in alternating order. Every
              turn counts. The report has the median and range of the turns, and of the
              ratios within each turn. Rows of new nodes start a cluster for each turn.
              A turn's CPU time lasts until the followers have caught up.
              After an error or a wrong response, the system has no figure in that row.

            Limits:
              Use an idle machine. The report names the rows in which other processes used
              over 5 %% of a core, but it cannot see disks, other containers or the host.
              The client and the waiting systems share the cores with the measured one.
              Aeron polls while it waits, so it is suspended in others' turns of up to 3 s.
              The median of short turns seldom includes a snapshot, so raise --seconds to
              see those. The loads of --wide leave out the time of the JIT compilers.
              Only Linux shows JIT compilers and other processes, so --wide needs it.
              Aeron Cluster deletes no files here, so set-json can need 30 GB of disk. It
              also needs net.core.rmem_max and net.core.wmem_max of at least 2 MiB.

            Exit codes:
              0  All rows were measured.
              1  A request has failed, or a response was wrong.
              2  The comparison could not run.
              3  The first system is slower than --slower-max allows. Repeat the row with
                 more turns if its range of ratios lies on both sides of 1.""";

    private static final int NODES = 3;
    private static final String TENURE = "tenure";
    private static final String ETCD = "etcd";
    private static final String AERON = "aeron";
    private static final Path TARGET = Programs.ownJar().getParent();

    @Option(
            names = "--systems",
            paramLabel = "NAME",
            split = ",",
            description =
                    "tenure (this checkout), etcd, aeron, the directory of a built checkout, or a commit; the first is compared with the others (tenure,aeron; with --etcd-api, --wide or --recovery: tenure,etcd)")
    private List<String> names;

    @Option(names = "--etcd-api", description = "measure the rows of etcd's API")
    private boolean isEtcdApi;

    @Option(names = "--wide", description = "measure every feature, and rank the CPU times")
    private boolean isWide;

    @Option(names = "--recovery", description = "time loading, backups, a restart, a new member and a restore")
    private boolean isRecovery;

    @Option(names = "--rows", paramLabel = "ROW", split = ",", description = "the rows with these names (all)")
    private List<String> rowNames;

    @Option(names = "--only", paramLabel = "REGEX", description = "the rows whose names match, such as 'Put.*redis'")
    private Pattern only = Pattern.compile("");

    @Option(names = "--list", description = "print the rows, and measure nothing")
    private boolean lists;

    @Option(
            names = "--turns",
            paramLabel = "N",
            description =
                    "turns of each system in each row; slow rows have fewer (15; --etcd-api: 7; --wide: 3; --recovery: 1)")
    private Integer turns;

    @Option(names = "--seconds", paramLabel = "S", description = "the length of a turn (1; --etcd-api: 2; --wide: 0.4)")
    private Double seconds;

    @Option(
            names = "--settle",
            paramLabel = "S",
            description = "seconds after which a cluster's warm-up begins no further pass through the loads (90)")
    private double settleSeconds = 90;

    @Option(names = "--warmup", paramLabel = "S", description = "seconds after which the warm-up of a load ends (5)")
    private double warmupSeconds = 5;

    @Option(
            names = "--slower-max",
            paramLabel = "PERCENT",
            description =
                    "exit with 3 if a median ratio is worse by more than this; latencies and the client's cost do not count")
    private Double slowerPercentMax;

    @Option(
            names = "--setting",
            paramLabel = "YAML",
            description = "a line of settings for the system tenure, and not for other builds; repeatable")
    private List<String> settings = new ArrayList<>();

    @Option(names = "--jvm-options", paramLabel = "OPTIONS", description = "added to the JVM options of all builds")
    private String jvmOptions = "";

    @Option(names = "--jfr", description = "write a flight recording of each load and node beside the report")
    private boolean recordsProfiles;

    @Option(names = "--out", paramLabel = "DIR", description = "where the report goes (bench/target/results)")
    private Path out = TARGET.resolve("results");

    @Option(names = "--data", paramLabel = "DIR", description = "disk for the nodes' files (bench/target)")
    private Path data = TARGET;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Suite suite = isWide ? Suite.WIDE : isEtcdApi ? Suite.ETCD_API : isRecovery ? Suite.RECOVERY : Suite.SDK;
        List<Row> rows = rows(suite);
        PrintWriter printer = spec.commandLine().getOut();
        if (lists) {
            rows.forEach(row -> printer.println(
                    row instanceof Row.Load load && suite != Suite.WIDE
                            ? row.name() + ": " + load.title()
                            : row.name()));
            return 0;
        }
        Comparison.Plan plan = plan(suite);
        List<String> chosen = names != null ? names : List.of(TENURE, suite == Suite.SDK ? AERON : ETCD);
        checkSystems(chosen, suite);
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
        Path file = Files.createDirectories(out).resolve(suite.fileName());
        Path directory = Files.createTempDirectory(data.toAbsolutePath(), "compare-");
        try (var _ = new RunDirectory(directory)) {
            List<String> method = method(chosen, suite, plan, directory);
            List<Contender> systems = new ArrayList<>();
            for (String name : chosen) {
                systems.add(contender(name, suite, nodeOptions(chosen), directory.resolve("system" + systems.size())));
            }
            Report report = new Report(systems.stream().map(Contender::name).toList());
            new Comparison(systems, plan, report).run(rows);
            Files.writeString(file, report.markdown(suite.title, suite == Suite.WIDE, method));
            printer.println(Files.readString(file));
            Progress.print("the report is " + file);
            return exitCode(report, printer);
        }
    }

    private int exitCode(Report report, PrintWriter printer) {
        List<String> worse = slowerPercentMax == null
                ? List.of()
                : Quantity.MAIN.stream()
                        .flatMap(quantity -> report.worse(_ -> true, quantity, slowerPercentMax).stream())
                        .toList();
        worse.forEach(line -> printer.println("SLOWER: " + line));
        return !report.failures().isEmpty() ? 1 : worse.isEmpty() ? 0 : 3;
    }

    private List<Row> rows(Suite suite) {
        require(!(isWide && isEtcdApi), "--wide cannot be combined with --etcd-api");
        require(!isRecovery || suite == Suite.RECOVERY, "--recovery cannot be combined with --etcd-api or --wide");
        List<Row> all = suite.rows();
        for (String name : Objects.requireNonNullElse(rowNames, List.<String>of())) {
            require(
                    all.stream().anyMatch(row -> row.name().equals(name)),
                    "there is no row " + name
                            + "; --list prints them, and --etcd-api, --wide and --recovery have other rows");
        }
        List<Row> rows = all.stream()
                .filter(row -> (rowNames == null || rowNames.contains(row.name()))
                        && only.matcher(row.name()).find())
                .toList();
        require(!rows.isEmpty(), "no row matches; --list prints them");
        return rows;
    }

    private Comparison.Plan plan(Suite suite) {
        Comparison.Plan plan = new Comparison.Plan(
                Objects.requireNonNullElse(turns, suite.turnsDefault),
                Objects.requireNonNullElse(seconds, suite.secondsDefault),
                settleSeconds,
                warmupSeconds,
                suite != Suite.WIDE,
                recordsProfiles ? out : null);
        require(plan.turns() > 0 && plan.seconds() > 0, "--turns and --seconds must be greater than 0");
        require(settleSeconds >= 0 && warmupSeconds >= 0, "--settle and --warmup must not be negative");
        return plan;
    }

    private void checkSystems(List<String> chosen, Suite suite) throws IOException {
        require(
                !chosen.isEmpty() && Set.copyOf(chosen).size() == chosen.size(),
                "--systems must name each system once");
        require(
                slowerPercentMax == null || (slowerPercentMax >= 0 && chosen.size() > 1),
                "--slower-max needs two systems, and must not be negative");
        require(settings.isEmpty() || chosen.contains(TENURE), "--setting needs the system tenure");
        for (String name : chosen) {
            switch (name) {
                case ETCD ->
                    require(
                            Programs.etcdVersion().isPresent(),
                            "there is no etcd on the PATH; bench/compare.sh fetches it");
                case AERON -> {
                    require(suite == Suite.SDK, "aeron cannot be combined with --etcd-api, --wide or --recovery");
                    require(
                            Files.isRegularFile(AeronServers.JAR),
                            AeronServers.JAR + " is missing; bench/compare.sh builds it");
                }
                default ->
                    require(
                            Files.isRegularFile(nodeJar(name)),
                            "there is no build " + name
                                    + "; run 'mvn package -DskipTests' in that checkout, or pass a commit to bench/compare.sh");
            }
        }
        String wrong = Directories.diskProblem(data, "--data");
        require(wrong.isEmpty(), wrong);
    }

    /** {@code bench/compare.sh} keeps the jar of a commit in {@code bench/target/builds}. */
    private static Path nodeJar(String build) {
        if (build.equals(TENURE)) {
            return ClusterPlan.nodeJarOfThisBuild();
        }
        Path checkout = Path.of(build).toAbsolutePath();
        return Files.isDirectory(checkout)
                ? checkout.resolve("node/target/node.jar")
                : TARGET.resolve("builds/" + build + ".jar");
    }

    private Contender contender(String name, Suite suite, List<String> options, Path directory)
            throws IOException, InterruptedException {
        ClusterPlan plan = new ClusterPlan(
                isRecovery ? 1 : NODES, nodeJar(name), directory, name.equals(TENURE) ? settings : List.of(), options);
        return switch (name) {
            case ETCD -> Contender.etcd(plan.withNodeJar(nodeJar(TENURE)));
            case AERON -> Contender.aeron(directory);
            default ->
                Contender.tenure(
                        name.equals(TENURE) ? "Tenure" : name,
                        (suite.hasClassArchive() ? plan.withClassArchive() : plan).below("cluster"));
        };
    }

    /** Returns how many nodes divide the memory. Those of {@code --recovery} keep the launcher's default heap. */
    private int tenureNodes(List<String> chosen) {
        return (isRecovery ? 0 : NODES)
                * (int) Math.max(
                        1,
                        chosen.stream()
                                .filter(name -> !name.equals(ETCD) && !name.equals(AERON))
                                .count());
    }

    private List<String> nodeOptions(List<String> chosen) {
        List<String> options = new ArrayList<>(JvmOptions.deployed(tenureNodes(chosen)));
        options.addAll(recordsProfiles ? FlightRecordings.JVM_OPTIONS : List.of());
        options.addAll(JvmOptions.split(jvmOptions));
        return options;
    }

    private List<String> method(List<String> chosen, Suite suite, Comparison.Plan plan, Path directory)
            throws IOException, InterruptedException {
        List<String> lines = new ArrayList<>();
        lines.add("`bench.jar "
                + String.join(" ", spec.commandLine().getParseResult().originalArgs()) + "` ran on "
                + LocalDate.now(ZoneOffset.UTC) + ". Its `--help` explains the method.");
        lines.add("Turns of each load: " + plan.turns() + (isRecovery ? "" : ", of " + plan.seconds() + " s")
                + " on each system. A figure without a range was measured once.");
        lines.add(suite.method);
        lines.add("Tenure " + TenureVersion.current() + " has default settings"
                + (settings.isEmpty() ? "" : " except for " + String.join(", ", settings)) + ". It starts "
                + (suite.hasClassArchive() ? "with" : "without") + " a class data archive, and with "
                + JvmOptions.describe(nodeOptions(chosen), tenureNodes(chosen)) + ".");
        if (chosen.contains(ETCD)) {
            lines.add("etcd " + Programs.etcdVersion().orElseThrow()
                    + " has default settings, except that it logs only errors and has a quota of 8 GiB.");
        }
        if (chosen.contains(AERON)) {
            lines.add(AeronServers.describe());
        }
        Machine.describe(directory, TARGET).forEach((fact, value) -> lines.add(fact + ": " + value));
        return lines;
    }

    private void require(boolean isRight, String otherwise) {
        if (!isRight) {
            throw new ParameterException(spec.commandLine(), otherwise);
        }
    }
}
