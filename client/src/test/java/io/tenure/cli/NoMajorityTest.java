package io.tenure.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.FakeCluster;
import io.tenure.command.CommandOutput;
import io.tenure.protocol.proto.MemberRole;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Without a leader, each command names the members that are down, and the next step. */
@Tag("full")
@Timeout(60)
@Execution(ExecutionMode.CONCURRENT)
final class NoMajorityTest {
    private final FakeCluster cluster = new FakeCluster(3);

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"health", "status", "placement"})
    void adminCommandsReportHowManyVotersAreAvailableAndNeeded(String command) {
        assertThat(runWithOneNode(command))
                .contains(
                        "no majority: 1 of 3 voters is available, and 2 are needed",
                        "node 1 at " + cluster.address(1) + " is unreachable (connection refused)",
                        "node 2 at " + cluster.address(2),
                        "Start the nodes",
                        "tenure recover");
    }

    @Test
    void aLeaderThatOnlyThisClientCannotReachIsNoReasonForARecovery() {
        assertThat(runWithOneNode("health", 1))
                .contains("health is unknown: this client cannot reach the leader, but node 0 follows it: node 1 at")
                .doesNotContain("no majority", "tenure recover");
    }

    @Test
    void theErrorForAWriteListsTheAddressesThatAreDown() {
        assertThat(runWithOneNode("set k v"))
                .contains(
                        cluster.address(1) + ": connection refused",
                        cluster.address(2) + ": connection refused",
                        "kv health")
                .containsOnlyOnce("is not the leader");
    }

    @Test
    void learnersThatAreDownAreNotBlamedForAMissingMajority() {
        cluster.members = Map.of(0, MemberRole.VOTER, 1, MemberRole.LEARNER, 2, MemberRole.LEARNER);

        assertThat(runWithOneNode("status")).contains("no leader responds").doesNotContain("no majority");
    }

    private String runWithOneNode(String command) {
        return runWithOneNode(command, -1);
    }

    private String runWithOneNode(String command, int leader) {
        String addresses = cluster.addresses();
        assertThat(run("status --timeout 30s --cluster " + addresses)).contains("LEADER");
        cluster.leader = leader;
        cluster.script = (node, request) ->
                request.hasStatus() ? null : cluster.notLeader().setReason("node 0 is not the leader");
        cluster.kill(1);
        cluster.kill(2);
        return run(command + " --timeout 2s --cluster " + addresses);
    }

    private static String run(String line) {
        Printed out = new Printed();
        StringWriter err = new StringWriter();
        Kv.run(InputStream.nullInputStream(), new CommandOutput(out), new PrintWriter(err, true), line.split(" ", -1));
        return out.toString() + err;
    }
}
