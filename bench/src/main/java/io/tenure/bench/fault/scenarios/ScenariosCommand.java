package io.tenure.bench.fault.scenarios;

import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.bench.harness.process.ProcessOptions;
import io.tenure.client.TenureException;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code bench.jar scenarios}. */
@Command(
        name = "scenarios",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Starts five nodes and runs the six scenarios of the course assignment, which kill and"
                    + " restart nodes. Prints PASS or FAIL for each, with evidence from logs.txt and dump.txt.",
            "The exit code is 1 if a check fails, and the data is then kept."
        })
public final class ScenariosCommand implements Callable<Integer> {
    /** Selects one of the constants of {@link ScenarioTiming}. */
    enum Profile {
        ASSIGNMENT,
        SHORT
    }

    @Mixin
    private ProcessOptions options;

    @Option(
            names = "--profile",
            description = "assignment: leases of 8 s, elections after 5 to 10 s; short: 4 s, 0.8 to 1.6 s (assignment)")
    private Profile profile = Profile.ASSIGNMENT;

    @Override
    public Integer call() throws IOException, InterruptedException {
        ScenarioTiming timing = profile == Profile.ASSIGNMENT ? ScenarioTiming.ASSIGNMENT : ScenarioTiming.SHORT;
        ClusterPlan plan = options.plan("scenarios", AssignmentScenarios.NODES, timing.settings());
        int failed = 0;
        try (ProcessCluster cluster = new ProcessCluster(plan);
                AssignmentScenarios scenarios = new AssignmentScenarios(cluster, timing)) {
            for (AssignmentScenario scenario : scenarios.all()) {
                failed += passes(scenario) ? 0 : 1;
            }
        }
        if (failed > 0) {
            System.out.println(failed + " failed. The data stays in " + plan.folder());
            return 1;
        }
        System.out.println("All passed.");
        options.deleteIfTemporary(plan.folder());
        return 0;
    }

    private static boolean passes(AssignmentScenario scenario) throws IOException, InterruptedException {
        long start = System.nanoTime();
        List<String> lines;
        boolean passed;
        try {
            lines = scenario.steps().run();
            passed = true;
        } catch (IllegalStateException | TenureException e) {
            lines = e.getMessage().lines().toList();
            passed = false;
        }
        double seconds = (System.nanoTime() - start) / 1e9;
        System.out.printf(Locale.ROOT, "%s  %s (%.1f s)%n", passed ? "PASS" : "FAIL", scenario.title(), seconds);
        lines.forEach(line -> System.out.println("      " + line));
        return passed;
    }
}
