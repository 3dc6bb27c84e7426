package io.tenure.bench.fault.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClassArchive;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.history.History;
import io.tenure.history.Operation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Node processes lose their leader under load. The clients must see a linearizable history and no errors. */
final class FailoverIT {
    private static final Duration THREE_LEASES = Duration.ofMillis(3 * 350);

    @TempDir
    Path folder;

    @Test
    void crashedAndPausedLeadersAreReplaced() throws Exception {
        Map<FailoverScenario, Failover.Result> results =
                run(false, Map.of(FailoverScenario.CRASH, 1, FailoverScenario.SILENT, 1));
        assertThat(results.get(FailoverScenario.SILENT).pinnedReads())
                .as("reads served by the leader that was suspended")
                .isPositive();
    }

    /** {@code MigrationIT} has a shorter run of restarts and transfers under load. */
    @Test
    @Tag("long")
    void leadersThatStopOrTransferLeadershipCauseNoError() throws Exception {
        run(false, Map.of(FailoverScenario.STOP, 1, FailoverScenario.TRANSFER, 2, FailoverScenario.ROLLING, 1));
    }

    @Test
    void leadersThatAreCutOffAreReplacedAndComeBack() throws Exception {
        Map<FailoverScenario, Failover.Result> results =
                run(true, Map.of(FailoverScenario.PARTITION, 1, FailoverScenario.HEAL, 1));
        assertThat(results.get(FailoverScenario.PARTITION).pinnedReads())
                .as("reads served by the leader that was cut off")
                .isPositive();
    }

    /** Runs each scenario the given number of times on one cluster, and then checks the combined history. */
    private Map<FailoverScenario, Failover.Result> run(boolean withCuts, Map<FailoverScenario, Integer> times)
            throws Exception {
        ClusterPlan cluster = ClassArchive.plan(3, folder, "lan");
        Map<FailoverScenario, Failover.Result> results = new EnumMap<>(FailoverScenario.class);
        History history = new History();
        try (FailoverCluster testbed = new FailoverCluster(cluster, withCuts)) {
            testbed.processes().startAll();
            for (FailoverScenario scenario : new TreeSet<>(times.keySet())) {
                assertThat(scenario.needsCuts()).as("%s", scenario).isEqualTo(withCuts);
                FailoverPlan plan =
                        new FailoverPlan(scenario, times.get(scenario), 8, 8, 1000, 4, THREE_LEASES, Duration.ZERO);
                Failover.Result result = new Failover(testbed, plan).run(round -> {});
                check(scenario, times.get(scenario), result);
                result.history().operations().forEach(history::add);
                results.put(scenario, result);
            }
            assertThat(testbed.problems(history, Await.TIMEOUT)).isEmpty();
        }
        return results;
    }

    private static void check(FailoverScenario scenario, int times, Failover.Result result) {
        assertThat(result.problems()).as("%s", scenario).isEmpty();
        assertThat(result.rounds()).as("%s", scenario).hasSize(times).allSatisfy(round -> {
            assertThat(round.failures()).isZero();
            assertThat(round.next().term()).isGreaterThan(round.old().term());
        });
        assertThat(result.history().count(Operation.Kind.WRITE, Operation.Outcome.OK))
                .as("%s", scenario)
                .isGreaterThan(300);
        assertThat(result.history().count(Operation.Kind.READ, Operation.Outcome.OK))
                .as("%s", scenario)
                .isGreaterThan(300);
    }
}
