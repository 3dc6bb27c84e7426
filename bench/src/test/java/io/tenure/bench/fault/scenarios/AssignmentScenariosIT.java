package io.tenure.bench.fault.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.process.ClassArchive;
import io.tenure.bench.harness.process.ProcessCluster;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** The six scenarios of the assignment with five node processes and short timings. */
final class AssignmentScenariosIT {
    @TempDir
    Path folder;

    private ProcessCluster cluster;
    private AssignmentScenarios scenarios;

    @BeforeEach
    void prepare() throws Exception {
        cluster = new ProcessCluster(
                ClassArchive.plan(AssignmentScenarios.NODES, folder, ScenarioTiming.SHORT.settings()));
        scenarios = new AssignmentScenarios(cluster, ScenarioTiming.SHORT);
    }

    /** Runs once, after the last dynamic test. */
    @AfterEach
    void close() {
        scenarios.close();
        cluster.close();
    }

    @TestFactory
    Stream<DynamicTest> scenarios() {
        return scenarios.all().stream().map(scenario -> DynamicTest.dynamicTest(scenario.title(), () -> run(scenario)));
    }

    private static void run(AssignmentScenario scenario) throws Exception {
        assertThat(scenario.steps().run()).as("evidence from the nodes' files").isNotEmpty();
    }
}
