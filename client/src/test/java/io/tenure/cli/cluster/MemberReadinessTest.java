package io.tenure.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.ClusterStatus;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class MemberReadinessTest {
    private final MemberReadiness readiness = new MemberReadiness(Set.of());

    @Test
    void membersAreReadyAtTheCommitIndexFromWhenAllFirstFollowedTheLeader() {
        assertThat(readiness.problemsIn(status(5, null))).containsExactly("node 1 at b is unreachable (down)");
        assertThat(readiness.problemsIn(status(7, report(-1, 7, ""))))
                .containsExactly("node 1 at b does not follow the leader, node 0");
        assertThat(readiness.problemsIn(status(10, report(0, 9, ""))))
                .containsExactly("node 1 at b has committed only 9 of 10 entries");
        assertThat(readiness.problemsIn(status(20, report(0, 10, "")))).isEmpty();
    }

    @Test
    void aNodeWithoutMetricsIsNotReadyIfItReportsAnyProblem() {
        assertThat(readiness.problemsIn(status(5, report(0, 5, "rejoining"))))
                .containsExactly("node 1 at b reports a problem (rejoining)");
    }

    private static ClusterStatus.Report report(int leader, long commit, String trouble) {
        return new ClusterStatus.Report("", 1, leader, -1, commit, commit, commit, Optional.empty(), trouble);
    }

    private static ClusterStatus status(long leaderCommit, ClusterStatus.Report follower) {
        List<ClusterStatus.Node> nodes = List.of(
                new ClusterStatus.Node(OptionalInt.of(0), "a", Optional.of(report(0, leaderCommit, "")), ""),
                new ClusterStatus.Node(OptionalInt.of(1), "b", Optional.ofNullable(follower), "down"));
        return new ClusterStatus("test", OptionalInt.of(0), nodes, Optional.empty());
    }
}
