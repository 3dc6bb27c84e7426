package io.tenure.bench.measure.compare;

import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.Directories;
import io.tenure.bench.harness.process.JvmOptions;
import io.tenure.bench.measure.Programs;
import io.tenure.bench.measure.Progress;
import io.tenure.bench.measure.RunDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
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
        description = {
            "Compares Tenure with etcd and other replicated stores.",
            "Each system runs three nodes with the same loads and durability, in interleaved rounds. Writes"
                    + " compare.md, compare.json and compare.png after each round.",
            "A system that cannot run is skipped, and the report says why.",
            "bench/wide.sh compares every feature with etcd."
        })
public final class CompareCommand implements Callable<Integer> {
    /** The default options of the compared JVMs, except Tenure's nodes. Only Linux knows the option for huge pages. */
    private static final String JVM_OPTIONS = "-Xms256m -Xmx512m -Xmn128m -XX:+UseParallelGC"
            + " -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages " + JvmOptions.metaspace();

    private static final int STEADY_WINDOW_FACTOR = 3;

    @Option(names = "--rounds", paramLabel = "N", description = "how often everything is measured (${DEFAULT-VALUE})")
    private int rounds = 3;

    @Option(names = "--seconds", paramLabel = "S", description = "seconds to measure each load (${DEFAULT-VALUE})")
    private double seconds = 10;

    @Option(
            names = "--steady-seconds",
            paramLabel = "S",
            description = "window of O2000, O12000 and O50000 (three times --seconds). In a short window, one"
                    + " snapshot or full collection more or less decides p99")
    private Double steadySeconds;

    @Option(
            names = "--settle",
            paramLabel = "S",
            description =
                    "seconds of JIT warm-up for each new cluster, and for each load of large writes (${DEFAULT-VALUE})")
    private double settleSeconds = 90;

    @Option(
            names = "--warmup",
            paramLabel = "S",
            description = "seconds of warm-up before each measurement (${DEFAULT-VALUE})")
    private double warmupSeconds = 5;

    @Option(
            names = "--systems",
            paramLabel = "A,B,...",
            split = ",",
            description = "tenure, tenure-plain, tenure-tls, aeron, jraft, etcd, ratis, ratis-eager, zookeeper"
                    + " (the default); also aeron-shared, jraft-quorum, and " + TenureVariant.SYNTAX
                    + ", where N is the"
                    + " number of I/O threads. A system that is listed twice runs twice per round")
    private List<String> systems = Systems.ALL;

    @Option(
            names = "--before",
            paramLabel = "FILE",
            description = "node.jar of an earlier build, measured as tenure-before")
    private Path before;

    @Option(
            names = "--workloads",
            paramLabel = "A,B,...",
            split = ",",
            description = "any of ${COMPLETION-CANDIDATES} (all). W: SET, R: GET, Q: GET with quorumReads,"
                    + " C: compare-and-set,"
                    + " M and MR: SET and GET from many clients, O: a fixed rate, W_ and R_: large values")
    private List<LoadSpec> workloads = List.of(LoadSpec.values());

    @Option(
            names = "--curve",
            paramLabel = "NAME",
            description = "plot a curve instead of running the workloads. load: latency against the offered load;"
                    + " warmup: large writes in the first two minutes")
    private String curve;

    @Option(names = "--no-floors", description = "leave out the echo servers, which show what the machine allows")
    private boolean skipsBaselines;

    @Option(names = "--kills", paramLabel = "N", description = "leaders to kill per round (${DEFAULT-VALUE})")
    private int kills = 2;

    @Option(names = "--preload", paramLabel = "N", description = "keys written before measuring (${DEFAULT-VALUE})")
    private int preload = Driver.KEYS;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "where the results go (bench/target/results; a curve has a subdirectory)")
    private Path out;

    @Option(names = "--data", paramLabel = "DIR", description = "disk for the nodes' files (bench/target)")
    private Path data;

    @Option(
            names = "--node-disks",
            paramLabel = "A,B,C",
            split = ",",
            description = "a directory for each node's files, instead of one disk for all; needs --no-floors")
    private List<Path> nodeDisks = List.of();

    @Option(
            names = "--jvm-options",
            paramLabel = "OPTIONS",
            description = "options for all JVMs, except the nodes of tenure-plain. Without it, Tenure's nodes"
                    + " have the options of bin/tenure, and all others have ${DEFAULT-VALUE}")
    private String jvmOptions = JVM_OPTIONS;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        check();
        Path node = ClusterPlan.nodeJarOfThisBuild();
        Path root = node.resolve("../../..").normalize();
        Path bench = Programs.ownJar();
        if (!Files.isRegularFile(node) || !Files.isRegularFile(bench)) {
            throw new IOException("node.jar or bench.jar is missing; build them with: mvn package -DskipTests");
        }
        Path disk = data != null ? data : bench.getParent();
        requireDisk(disk, "--data");
        for (Path own : nodeDisks) {
            requireDisk(own, "--node-disks");
        }
        Path directory = Files.createTempDirectory(disk.toAbsolutePath(), "compare-");
        RunDirectory cleanup = new RunDirectory(directory);
        try (cleanup;
                NodeDisks disks = new NodeDisks(nodeDisks)) {
            List<String> options = List.of(jvmOptions.strip().split("\\s+"));
            Map<String, String> machine = Machine.describe(nodeDisks.isEmpty() ? directory : nodeDisks.get(0), root);
            if (!nodeDisks.isEmpty()) {
                machine.put("disks", "one for each node, and the same three for every system");
            }
            machine.put(
                    "JVM options of the clients, and of the nodes of other systems",
                    String.join(" ", options) + "; further options are listed with each system's settings");
            ComparisonPlan plan = new ComparisonPlan(
                    rounds,
                    settleSeconds,
                    warmupSeconds,
                    seconds,
                    steadySeconds != null ? steadySeconds : STEADY_WINDOW_FACTOR * seconds,
                    preload,
                    kills,
                    allSystems(),
                    workloads,
                    !skipsBaselines && curve == null,
                    directory);
            Systems programs = new Systems(
                    node,
                    before == null ? null : before.toAbsolutePath(),
                    bench,
                    root.resolve("bench/peers/target/peers.jar"),
                    options,
                    tenureOptions(),
                    disks);
            Path to = out != null ? out : root.resolve("bench/target/results").resolve(curve == null ? "" : curve);
            boolean hasResults = measure(plan, programs, machine, to);
            System.out.println(Files.readString(to.resolve("compare.md")));
            return hasResults ? 0 : 1;
        }
    }

    private boolean measure(ComparisonPlan plan, Systems programs, Map<String, String> machine, Path to)
            throws IOException, InterruptedException {
        if (curve != null) {
            Curve<?> chosen = curve.equals("load") ? new LoadCurve(plan) : new WarmupCurve();
            return new CurveRun<>(chosen, plan, programs, machine).run(to);
        }
        ComparisonResults results = new Comparison(plan, programs, Progress::print)
                .run((done, soFar) -> write(to, soFar, plan.withRounds(done), machine));
        return !results.samples().isEmpty();
    }

    private void checkCurve() {
        List<String> unused = new ArrayList<>(List.of("--workloads", "--kills", "--steady-seconds"));
        if (curve.equals("warmup")) {
            unused.addAll(List.of("--seconds", "--settle", "--warmup", "--preload"));
        } else if (!curve.equals("load")) {
            throw usage("--curve must be load or warmup, not " + curve);
        }
        for (String option : unused) {
            if (spec.commandLine().getParseResult().hasMatchedOption(option)) {
                throw usage(option + " has no effect with --curve " + curve + "; leave it out");
            }
        }
    }

    private List<String> tenureOptions() {
        return spec.commandLine().getParseResult().hasMatchedOption("--jvm-options")
                ? JvmOptions.split(JvmOptions.shortCompiles() + " " + jvmOptions)
                : JvmOptions.deployed(Systems.NODES);
    }

    private List<String> allSystems() {
        List<String> names = new ArrayList<>(systems);
        if (before != null && !listsEarlierBuild()) {
            names.add(names.indexOf(Systems.TENURE) + 1, Systems.BEFORE);
        }
        return names;
    }

    private boolean listsEarlierBuild() {
        return systems.stream().anyMatch(name -> name.startsWith(Systems.BEFORE));
    }

    private void check() {
        if (curve != null) {
            checkCurve();
        }
        for (String name : systems) {
            if (name.startsWith(Systems.TENURE) && TenureVariant.parse(name).isEmpty()) {
                throw usage("there is no system " + name + "; write " + TenureVariant.SYNTAX);
            }
        }
        if (before == null && listsEarlierBuild()) {
            throw usage(Systems.BEFORE + " needs --before FILE, the node.jar of an earlier build");
        }
        if (before != null && !Files.isRegularFile(before)) {
            throw usage("--before " + before + " is not a file; name the node.jar of an earlier build");
        }
        if (!nodeDisks.isEmpty() && (nodeDisks.size() != Systems.NODES || !skipsBaselines)) {
            throw usage("--node-disks needs three directories, and --no-floors");
        }
        if (rounds < 1 || kills < 1 || preload < 1) {
            throw usage("--rounds, --kills and --preload must be at least 1");
        }
        if (!(seconds > 0) || !(warmupSeconds >= 0) || !(settleSeconds >= 0)) {
            throw usage("--seconds must be greater than 0, --warmup and --settle not negative");
        }
        if (steadySeconds != null && !(steadySeconds > 0)) {
            throw usage("--steady-seconds must be greater than 0");
        }
    }

    private void requireDisk(Path disk, String option) throws IOException {
        String wrong = Directories.diskProblem(disk, option);
        if (!wrong.isEmpty()) {
            throw usage(wrong);
        }
    }

    private static void write(
            Path directory, ComparisonResults results, ComparisonPlan plan, Map<String, String> machine)
            throws IOException {
        Files.createDirectories(directory);
        String page = MarkdownReport.of(results, plan, machine, "compare.png");
        Files.writeString(directory.resolve("compare.md"), page);
        Files.writeString(directory.resolve("compare.json"), JsonReport.of(results, plan, machine));
        ComparisonChart.write(directory.resolve("compare.png"), results);
    }

    private ParameterException usage(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
