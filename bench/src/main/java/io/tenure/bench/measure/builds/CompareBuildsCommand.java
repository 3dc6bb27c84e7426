package io.tenure.bench.measure.builds;

import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.JvmOptions;
import io.tenure.bench.harness.process.ProcessOptions;
import io.tenure.bench.measure.builds.FigureResult.Round;
import io.tenure.bench.measure.builds.FigureResult.Verdict;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code bench.jar compare-builds}, which {@code bench/compare-builds.sh} runs. */
@Command(
        name = "compare-builds",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Compares the speed of this build with another build.",
            "It starts three nodes of each with the same JVM options, warms them"
                    + " up, and measures them alternately with the same load generator. A difference of up to"
                    + " 5%% counts"
                    + " as equal.",
            "The exit code is 1 if this build is worse in any figure, and 2 if the comparison could not run."
        },
        exitCodeOnExecutionException = 2)
public final class CompareBuildsCommand implements Callable<Integer> {
    private static final int NODES = 3;

    /**
     * The warm-up switches between builds and between loads after this time, so that the JIT compilers see all of them.
     */
    static final double WARMUP_STEP_SECONDS = 2;

    /**
     * The delay before the leader is killed. It gives the node that the previous round restarted time to finish its
     * startup.
     */
    private static final double SECONDS_BEFORE_KILL = 4;

    /**
     * The minimum number of SETs in a cost measurement. The operating system reports CPU time in steps of 10 ms, so
     * fewer SETs could seem to cost nothing.
     */
    private static final int SETS_MIN = 100_000;

    @Parameters(paramLabel = "BASELINE_JAR", description = "node.jar of the baseline build")
    private Path baselineJar;

    @Option(
            names = "--figures",
            paramLabel = "NAME",
            split = ",",
            description = "what to measure: latency, reads, writes, cost, failover (all but cost)")
    private List<Figure> figures = List.of(Figure.LATENCY, Figure.READS, Figure.WRITES, Figure.FAILOVER);

    @Option(names = "--rounds", paramLabel = "N", description = "measurements of each build (${DEFAULT-VALUE})")
    private int rounds = 30;

    @Option(names = "--seconds", paramLabel = "S", description = "length of one measurement (${DEFAULT-VALUE})")
    private double seconds = 1;

    @Option(
            names = "--cost-rounds",
            paramLabel = "N",
            description = "measurements of the cost of each build (${DEFAULT-VALUE})")
    private int costRounds = 5;

    @Option(names = "--sets", paramLabel = "N", description = "SETs in one measurement of the cost (${DEFAULT-VALUE})")
    private int sets = 2_000_000;

    @Option(names = "--kills", paramLabel = "N", description = "failovers of each build (${DEFAULT-VALUE})")
    private int kills = 5;

    @Option(names = "--warmup", paramLabel = "S", description = "seconds of warm-up per build (${DEFAULT-VALUE})")
    private double warmupSeconds = 48;

    @Option(
            names = "--setting",
            paramLabel = "LINE",
            description = "a setting for the nodes of this build only, such as 'earlyCommit: true'; may be repeated")
    private List<String> currentSettings = new ArrayList<>();

    @Mixin
    private ProcessOptions processes;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (rounds < 1 || kills < 1 || !(seconds > 0) || !(warmupSeconds >= 0)) {
            throw processes.usageError(
                    "--rounds, --kills and --seconds must be greater than 0, and --warmup not negative");
        }
        if (costRounds < 1 || sets < SETS_MIN) {
            throw processes.usageError("--cost-rounds must be at least 1, and --sets at least " + SETS_MIN);
        }
        if (figures.isEmpty()) {
            throw processes.usageError("--figures must name at least one of latency, reads, writes, cost and failover");
        }
        if (!Files.isRegularFile(baselineJar)) {
            throw processes.usageError("there is no file " + baselineJar + "; name the node.jar of the baseline build");
        }
        ClusterPlan plan = processes.plan("compare-builds", NODES, List.of(), JvmOptions.deployed(2 * NODES));
        ProcessOptions.warnIfInMemory(plan);
        List<FigureResult> results;
        try (MeasuredCluster baseline = cluster(plan, "baseline", baselineJar, List.of());
                MeasuredCluster current = cluster(plan, "current", plan.nodeJar(), currentSettings)) {
            results = compare(baseline, current);
        } finally {
            processes.deleteIfTemporary(plan.folder());
        }
        PrintWriter out = spec.commandLine().getOut();
        out.println(FigureResult.HEADING);
        results.forEach(result -> out.println(result.toLine()));
        out.flush();
        return results.stream().anyMatch(result -> result.verdict() == Verdict.WORSE) ? 1 : 0;
    }

    private MeasuredCluster cluster(ClusterPlan plan, String name, Path nodeJar, List<String> ownSettings)
            throws IOException {
        if (figures.contains(Figure.COST) && !Files.isRegularFile(CostMeter.sdkJarOf(nodeJar))) {
            throw processes.usageError("the cost is measured with each build's own SDK, but "
                    + CostMeter.sdkJarOf(nodeJar) + " is missing; build it with: mvn package -DskipTests");
        }
        Path directory = plan.folder().resolve(name);
        if (Files.exists(directory)) {
            throw processes.usageError(directory + " exists already; name another directory with --data");
        }
        List<String> settings = new ArrayList<>(plan.settings());
        settings.addAll(ownSettings);
        return new MeasuredCluster(new ClusterPlan(NODES, nodeJar, directory, settings, plan.jvmOptions()));
    }

    private List<FigureResult> compare(MeasuredCluster baseline, MeasuredCluster current)
            throws IOException, InterruptedException {
        progress("Starting both clusters and warming them up.");
        baseline.start();
        current.start();
        warmUp(baseline, current);
        List<FigureResult> results = new ArrayList<>();
        for (Figure figure : EnumSet.copyOf(figures)) {
            progress("Measuring: " + figure.label());
            if (figure == Figure.COST) {
                results.addAll(compareCost(baseline, current));
                continue;
            }
            boolean isFailover = figure == Figure.FAILOVER;
            List<Round> measured = new ArrayList<>();
            for (int number = 0; number < (isFailover ? kills : rounds); number++) {
                measured.add(round(number, figure, isFailover ? SECONDS_BEFORE_KILL : seconds, baseline, current));
            }
            results.add(new FigureResult(figure, measured));
        }
        return results;
    }

    private List<FigureResult> compareCost(MeasuredCluster baseline, MeasuredCluster current)
            throws IOException, InterruptedException {
        try (CostMeter baselineMeter = baseline.startCostMeter();
                CostMeter currentMeter = current.startCostMeter()) {
            // The client processes are new, so a first round warms them up.
            baselineMeter.measure(sets);
            currentMeter.measure(sets);
            List<WriteCost> baselineCosts = new ArrayList<>();
            List<WriteCost> currentCosts = new ArrayList<>();
            for (int number = 0; number < costRounds; number++) {
                baselineCosts.add(baselineMeter.measure(sets));
                currentCosts.add(currentMeter.measure(sets));
            }
            return WriteCost.compare(baselineCosts, currentCosts);
        }
    }

    /** The warm-up always includes bulk writes, because they get the write path compiled soonest. */
    private void warmUp(MeasuredCluster baseline, MeasuredCluster current) throws IOException, InterruptedException {
        Set<Figure> wanted = EnumSet.copyOf(figures);
        wanted.add(Figure.WRITES);
        wanted.remove(Figure.COST);
        wanted.remove(Figure.FAILOVER);
        List<Figure> loads = List.copyOf(wanted);
        for (int step = 0; step * WARMUP_STEP_SECONDS < warmupSeconds; step++) {
            round(step, loads.get(step % loads.size()), WARMUP_STEP_SECONDS, baseline, current);
        }
    }

    /**
     * Measures both builds once. The builds take turns at going first, so that neither always inherits the other's
     * background work.
     */
    static Round round(int number, Figure figure, double seconds, MeasuredCluster baseline, MeasuredCluster current)
            throws IOException, InterruptedException {
        if (number % 2 == 0) {
            double first = baseline.measure(figure, seconds);
            return new Round(first, current.measure(figure, seconds));
        }
        double first = current.measure(figure, seconds);
        return new Round(baseline.measure(figure, seconds), first);
    }

    private void progress(String line) {
        spec.commandLine().getErr().println(line);
    }
}
