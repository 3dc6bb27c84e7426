package io.tenure.bench.fault.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.fault.members.Crashes.Case;
import io.tenure.bench.fault.members.Crashes.Replaced;
import io.tenure.bench.fault.members.Crashes.Step;
import io.tenure.bench.fault.members.Crashes.Victim;
import io.tenure.bench.harness.process.ClassArchive;
import io.tenure.bench.harness.process.ClusterPlan;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Short runs of {@code bench.jar members}. They compare no latencies, because the machine may be busy. */
final class MembersIT {
    @TempDir
    Path folder;

    @Test
    void noOperationFailsWhileTheClusterGrowsShrinksAndIsReplaced() throws Exception {
        Resizing.Result result = Resizing.run(plan(1, Resizing.SETTINGS), 300, 0.1, line -> {});

        assertThat(result.problems()).isEmpty();
    }

    @Test
    void aMembershipChangeIsCompletedAfterACrash() throws Exception {
        List<Case> cases = List.of(
                new Case(Step.LEARNER_LINE, Victim.LEADER, Replaced.FOLLOWER),
                new Case(Step.JOINT_LINE, Victim.ALL, Replaced.LEADER));

        assertThat(Crashes.run(plan(3, Crashes.SETTINGS), cases, line -> {})).isEmpty();
    }

    private ClusterPlan plan(int nodes, List<String> settings) throws Exception {
        return ClassArchive.plan(nodes, folder, settings);
    }
}
