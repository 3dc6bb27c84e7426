package io.tenure.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.cli.cluster.Diagnosis;
import io.tenure.client.ClusterStatus;
import io.tenure.protocol.FixedReasons;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** Tests the advice that kv prints for a cluster in which nodes 0 and 1 respond, and node 2 does not. */
final class DiagnosisTest {
    @Test
    void theDiagnosisSaysThatANewClusterWaitsForAMissingInitialMember() {
        assertThat(Diagnosis.ofMissingLeader(status(-1, 0, 0)).orElseThrow()).contains("node 2", "tenure begin");
    }

    @Test
    void theDiagnosisSuggestsAChangedAddressIfOnlyFollowersCanReachTheLeader() {
        assertThat(Diagnosis.ofMissingLeader(status(2, 9, 0)).orElseThrow()).contains("kv members update", "--cluster");
        assertThat(Diagnosis.ofMissingLeader(status(-1, 9, 0)).orElseThrow()).doesNotContain("moved", "tenure begin");
    }

    @Test
    void aWarningListsVotersThatCannotVoteBecauseTheyAreRefused() {
        assertThat(Diagnosis.ofVotersWithoutVote(status(2, 9, 0))).isEmpty();
        assertThat(Diagnosis.ofVotersWithoutVote(status(2, 9, 1)))
                .hasSize(2)
                .contains("warning: node 0 at a:1 cannot vote (trouble)");
    }

    @Test
    void recoveryIsNotSuggestedWhileAMajorityIsRunning() {
        assertThat(Diagnosis.ofMissingLeader(status(-1, 9, 1)).orElseThrow())
                .contains("no majority")
                .doesNotContain("tenure recover");
        assertThat(Diagnosis.ofMissingLeader(withNode1(FixedReasons.neverJoined("test")))
                        .orElseThrow())
                .contains("node 1 at b:1 runs without data")
                .doesNotContain("tenure recover");
        assertThat(Diagnosis.ofMissingLeader(withNode1("connection refused")).orElseThrow())
                .contains("tenure recover");
    }

    private static ClusterStatus withNode1(String error) {
        List<ClusterStatus.Node> nodes = new ArrayList<>(status(-1, 9, 0).nodes());
        nodes.set(1, new ClusterStatus.Node(OptionalInt.of(1), "b:1", Optional.empty(), error));
        return new ClusterStatus("test", OptionalInt.empty(), nodes, Optional.empty(), List.of(0, 1, 2), Map.of());
    }

    private static ClusterStatus status(int leader, long lastIndex, long refused) {
        long term = lastIndex == 0 ? -1 : 1;
        Optional<ClusterStatus.Report> report = Optional.of(new ClusterStatus.Report(
                "FOLLOWER",
                term,
                leader,
                -1,
                lastIndex,
                0,
                0,
                Optional.empty(),
                "trouble",
                Map.of("refused", refused)));
        List<ClusterStatus.Node> nodes = List.of(
                new ClusterStatus.Node(OptionalInt.of(0), "a:1", report, ""),
                new ClusterStatus.Node(OptionalInt.of(1), "b:1", report, ""),
                new ClusterStatus.Node(OptionalInt.of(2), "c:1", Optional.empty(), "connection refused"));
        return new ClusterStatus("test", OptionalInt.empty(), nodes, Optional.empty(), List.of(0, 1, 2), Map.of());
    }
}
