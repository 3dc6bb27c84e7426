package io.tenure.api.overview;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.protocol.proto.NamedNumber;
import io.tenure.protocol.proto.NodeStatus;
import io.tenure.raft.Configuration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class ProblemsTest {
    @Test
    void recoveryIsSuggestedOnlyIfNoMajorityIsRunning() {
        Map<Integer, NodeStatus> statuses = Map.of(
                0, NodeStatus.newBuilder().setRole("FOLLOWER").setLeaderId(-1).build());
        Configuration members = Configuration.ofVoters(List.of(0, 1, 2));
        assertThat(new Problems(new Overview("shop", 0, 0, members, statuses, Set.of(), Map.of(), List.of())).all())
                .anySatisfy(problem -> assertThat(problem.advice())
                        .containsSubsequence("tenure verify", "highest term", "tenure recover", "tenure restore")
                        .doesNotContain(".md"));
        assertThat(new Problems(new Overview("shop", 0, 0, members, statuses, Set.of(1), Map.of(), List.of())).all())
                .noneMatch(problem -> problem.advice().contains("tenure recover"))
                .anyMatch(problem -> problem.brief().equals("node 1 runs without data"));
    }

    @Test
    void theSummaryNamesTheNodeThatIsDownAndNotThoseThatCannotReachIt() {
        NodeStatus follower = NodeStatus.newBuilder()
                .setRole("FOLLOWER")
                .setLeaderId(0)
                .setTrouble("can't connect to node 1")
                .build();
        Map<Integer, NodeStatus> statuses =
                Map.of(0, follower.toBuilder().setRole("LEADER").build(), 2, follower);
        Overview cluster = new Overview(
                "shop", 0, 0, Configuration.ofVoters(List.of(0, 1, 2)), statuses, Set.of(), Map.of(), List.of());

        assertThat(new Problems(cluster).summary())
                .startsWith("The cluster serves reads and writes, but node 1 is unreachable");
    }

    @Test
    void aFailedConsistencyCheckIsStillReportedAfterALaterCheckPasses() {
        assertThat(problemsWith("checkDifferedAtIndex").summary())
                .endsWith("but node 0 has failed a consistency check.");
    }

    @Test
    void aDataMismatchWithoutAMajorityIsReportedForTheWholeCluster() {
        assertThat(problemsWith("checkDifferent").summary()).endsWith("but its members have different data.");
    }

    @Test
    void theSummaryNamesACutLinkAndNotTheNodeBehindIt() {
        NamedNumber.Builder link = NamedNumber.newBuilder().setName("linkTo2");
        NodeStatus.Builder status =
                NodeStatus.newBuilder().addNumbers(NamedNumber.newBuilder().setName("diskSlow"));
        Map<Integer, NodeStatus> statuses = Map.of(
                0, status.clone().setRole("LEADER").addNumbers(link.setValue(4)).build(),
                1, status.addNumbers(link.setValue(0)).build());
        Overview cluster = new Overview(
                "shop", 0, 0, Configuration.ofVoters(List.of(0, 1, 2)), statuses, Set.of(), Map.of(), List.of());

        assertThat(new Problems(cluster).summary()).contains("but the link between nodes 0 and 2 is cut");
    }

    @Test
    void aRejoiningVoterDoesNotCountTowardAMajority() {
        NodeStatus.Builder status = NodeStatus.newBuilder().setLeaderId(-1);
        NamedNumber.Builder rejoining =
                NamedNumber.newBuilder().setName("rejoining").setValue(1);
        Map<Integer, NodeStatus> statuses =
                Map.of(0, status.build(), 1, status.addNumbers(rejoining).build());
        Overview cluster = new Overview(
                "shop", 0, 0, Configuration.ofVoters(List.of(0, 1, 2)), statuses, Set.of(), Map.of(), List.of());
        assertThat(new Problems(cluster).summary()).endsWith("only 1 of 3 voters is reachable and able to vote.");
        assertThat(new Problems(cluster).all().get(0).advice())
                .contains("A majority of the voters is running")
                .doesNotContain(".md", "tenure recover");
    }

    private static Problems problemsWith(String number) {
        NodeStatus status = NodeStatus.newBuilder()
                .setRole("LEADER")
                .addNumbers(NamedNumber.newBuilder().setName("checkAgeMillis"))
                .addNumbers(NamedNumber.newBuilder().setName(number).setValue(2))
                .build();
        return new Problems(new Overview(
                "shop", 0, 0, Configuration.ofVoters(List.of(0)), Map.of(0, status), Set.of(), Map.of(), List.of()));
    }
}
