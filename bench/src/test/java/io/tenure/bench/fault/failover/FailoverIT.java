package io.tenure.bench.fault.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.process.ClassArchive;
import io.tenure.bench.process.ClusterPlan;
import io.tenure.history.History;
import io.tenure.history.Operation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Node processes whose leader goes away under load: clients are told nothing but the truth, and see no error. */
final class FailoverIT {
    private static final Duration THREE_LEASES = Duration.ofMillis(3 * 350);
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    Path folder;

    @Test
    void leadersThatGoAwayAreReplaced() throws Exception {
        Map<Scenario, Failover.Result> results = play(false, Map.of(Scenario.CRASH, 1, Scenario.SILENT, 1));
        assertThat(results.get(Scenario.SILENT).stubbornReads())
                .as("of the leader that was suspended")
                .isPositive();
    }

    /** {@code MigrationIT} has a shorter run of restarts and transfers under load. */
    @Test
    void leadersThatStopOrTransferLeadershipCauseNoError() throws Exception {
        play(false, Map.of(Scenario.STOP, 1, Scenario.TRANSFER, 2, Scenario.ROLLING, 1));
    }

    @Test
    void leadersThatAreCutOffAreReplacedAndComeBack() throws Exception {
        Map<Scenario, Failover.Result> results = play(true, Map.of(Scenario.PARTITION, 1, Scenario.HEAL, 1));
        assertThat(results.get(Scenario.PARTITION).stubbornReads())
                .as("of the leader that was cut off")
                .isPositive();
    }

    /** Plays each as often as it says, one after the other on one cluster, and judges in the end what clients were told in all. */
    private Map<Scenario, Failover.Result> play(boolean withCuts, Map<Scenario, Integer> times) throws Exception {
        ClusterPlan cluster = ClassArchive.plan(3, folder, "lan");
        Map<Scenario, Failover.Result> results = new EnumMap<>(Scenario.class);
        History told = new History();
        try (ProcessTestbed testbed = ProcessTestbed.start(cluster, withCuts)) {
            for (Scenario scenario : new TreeSet<>(times.keySet())) {
                assertThat(scenario.needsCuts()).as("%s", scenario).isEqualTo(withCuts);
                FailoverPlan plan =
                        new FailoverPlan(scenario, times.get(scenario), 8, 8, 1000, 4, THREE_LEASES, Duration.ZERO);
                Failover.Result result = new Failover(testbed, plan).run(round -> {});
                check(scenario, times.get(scenario), result);
                result.history().operations().forEach(told::add);
                results.put(scenario, result);
            }
            assertThat(testbed.problems(told, PATIENCE)).isEmpty();
        }
        return results;
    }

    private static void check(Scenario scenario, int times, Failover.Result result) {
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
