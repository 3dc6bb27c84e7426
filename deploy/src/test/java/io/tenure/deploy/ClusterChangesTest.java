package io.tenure.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.process.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the order of the steps in deploy/local/changes.sh, which all deployment scripts use, on a simulated cluster.
 */
final class ClusterChangesTest {
    /**
     * A shell script that simulates a cluster. Each health check reports the next element of {@code leaders} as the
     * leader; a dash stands for an unhealthy cluster.
     */
    private static final String CLUSTER = """
            set -euo pipefail
            me=test wait_seconds=0 checks=0 records=
            . "$repo"/deploy/lib/common.sh
            . "$repo"/deploy/local/changes.sh
            await_leader() { leader="${leaders[checks++]}"; [ "$leader" != - ] && echo healthy; }
            restart_node() { echo "restart $1"; }
            yes=yes kv_exit_code=0
            run_kv() { if [ $# -eq 1 ]; then cat listing; else echo "kv $*"; return $kv_exit_code; fi; }
            recorded_members() { cat records; }
            join_node() { echo "join $1$2"; }
            resume_node() { echo "resume $1"; }
            delete_node() { echo "delete $1"; }
            """;

    @TempDir
    Path scratch;

    @ParameterizedTest
    @CsvSource({
        "'', 0 3 12, 0 0 0 3, healthy;restart 3;healthy;restart 12;healthy;restart 0;healthy",
        "'', 0 3 12, 0 12 12 0, healthy;restart 3;healthy;restart 0;healthy;restart 12;healthy",
        "12, 0 3, 0 0 3, restart 12;healthy;restart 3;healthy;restart 0;healthy",
    })
    void stoppedNodesAreRestartedFirstAndTheCurrentLeaderLast(
            String stopped, String running, String leaders, String steps) throws Exception {
        Shell restarted = run("leaders=(%s); rolling_restart '%s' '%s'".formatted(leaders, stopped, running));
        assertThat(restarted).isEqualTo(new Shell(0, steps.replace(';', '\n') + "\n"));
    }

    @ParameterizedTest
    @CsvSource({
        "-, 0, the cluster is not healthy after 0 s. These nodes were not restarted: 0 1 2.",
        "0 -, 1, the cluster is not healthy 0 s after the restart of node 1. These nodes were not restarted: 0 2.",
        "0 0 0 -, 3, the cluster is not healthy 0 s after the restart of node 0.",
    })
    void noNodeIsRestartedInAnUnhealthyCluster(String leaders, int restarts, String message) throws Exception {
        Shell stopped = run("leaders=(%s); rolling_restart '' '0 1 2'".formatted(leaders));
        assertThat(stopped.exitCode()).isEqualTo(1);
        assertThat(stopped.output().lines())
                .contains("test: " + message)
                .filteredOn(line -> line.startsWith("restart "))
                .hasSize(restarts);
    }

    /** Each pause takes 20 s, in which node 1 gains {@code gain} connections. Node 2 has them all. */
    @ParameterizedTest
    @CsvSource({
        "clientConnections, 200, 0, 90, 0",
        "clientConnections, 2002, 1000, 90, 1",
        "clientConnections, 2000, 800, 90, 1",
        "clientConnections, 2000, 799, 90, 2",
        "clientConnections, 201, 0, 900, 3",
        "clientConnections, 2000, 0, 20, 1",
        "keys, 2000, 0, 90, 0",
    })
    void theLeaderOfManyClientsStopsOnceMostHaveReconnected(
            String field, int atLeader, int gain, int waitSeconds, int pauses) throws Exception {
        Shell restarted = restartWithClients("field=%s all=%d gain=%d wait_seconds=%d leaders=(0 0 0 0 1)"
                .formatted(field, atLeader, gain, waitSeconds));

        assertThat(restarted.exitCode()).as(restarted.output()).isZero();
        assertThat(restarted
                        .output()
                        .lines()
                        .filter(line -> line.matches("pause|restart ."))
                        .collect(Collectors.joining(";")))
                .isEqualTo("restart 1;restart 2;" + "pause;".repeat(pauses) + "restart 0");
    }

    @Test
    void theLeaderKeepsRunningIfANodeFailsDuringTheWaitForClients() throws Exception {
        Shell stopped =
                restartWithClients("field=clientConnections all=500 gain=500 wait_seconds=90 leaders=(0 0 0 -)");

        assertThat(stopped.exitCode()).isOne();
        assertThat(stopped.output())
                .contains("connect to these nodes: 1\n", "were not restarted: 0.")
                .doesNotContain("restart 0");
    }

    private Shell restartWithClients(String variables) throws Exception {
        return run(variables + "\n" + """
                unset SECONDS # It is now an ordinary variable.
                SECONDS=0 back=0
                sleep() { echo pause; SECONDS=$((SECONDS + 20)) back=$((back + gain)); }
                run_kv() {
                  printf '{"leader":0,"nodes":['
                  printf '{"id":%s,"role":"%s","numbers":{"%s":%s}},' 0 LEADER $field $all \\
                    1 FOLLOWER clientConnections $back 2 FOLLOWER clientConnections $all 3 LEARNER clientConnections 0
                  echo '{"id":4,"role":"UNREACHABLE"}]}'
                  return 1
                }
                rolling_restart '' '0 1 2'
                """);
    }

    @Test
    void anAddedNodeGetsTheReadLeasePrefixesFromTheCommandLine() throws Exception {
        Shell added = change(
                "read_arguments --read-lease-prefix '' --read-lease-prefix config/ --read-lease-prefix 'a *';",
                "add-node 5",
                "0 2 3");

        assertThat(added.output())
                .endsWith("kv members update 5 --read-lease-prefix=config/ --read-lease-prefix=a *\n");
    }

    @ParameterizedTest
    @CsvSource({
        "--quorum-reads --read-lease-prefix a, cannot be combined with --quorum-reads",
        "--read-lease-prefix \"\", 1 to 64 bytes"
    })
    void invalidReadLeaseOptionsAreRefusedBeforeDeploying(String options, String message) throws Exception {
        Shell checked = run("command=deploy; read_arguments --read-lease-prefix --quorum-reads " + options
                + "; check_layout_options");

        assertThat(checked.exitCode()).isEqualTo(1);
        assertThat(checked.output()).contains(message);
    }

    @ParameterizedTest
    @CsvSource({
        "0 a;10 a, no no, ''",
        "0 a;10 b, yes yes, ''",
        "0 a;10 a, yes no, nodes 0 and 10 would both use port 55270 on a; choose another ID for the new node",
        "10300 a, no yes, 'node 10300 would use port 65580, but the highest port is 65535'",
    })
    void portsThatCannotBeUsedAreRefused(String nodes, String listeners, String message) throws Exception {
        Shell checked = run("echo '%s' | check_ports 55000 %s".formatted(nodes.replace(';', '\n'), listeners));
        assertThat(checked).isEqualTo(message.isEmpty() ? new Shell(0, "") : new Shell(1, "test: " + message + "\n"));
    }

    /** Each case starts from a member list that an earlier, interrupted run of the command may have left. */
    @ParameterizedTest
    @CsvSource({
        "add-node 7 5, 0 2 3, join 5;join 7;kv members add 5 7",
        "add-node 7 5, 0 2 3 5:LEARNER, resume 5;join 7;kv members add 5 7",
        "add-node 5, 0 2 3 5, resume 5;kv members add 5",
        "replace-node 2 5, 0 2 3, join 5 --replaces 2;kv members replace 2 5 --yes;delete 2",
        "replace-node 2 5, 0 2:OUTGOING 3 5:INCOMING, resume 5;kv members replace 2 5 --yes;delete 2",
        "replace-node 2 5, 0 3 5, resume 5;kv members replace 2 5 --yes;delete 2",
        "remove-node 2 3, 0 2 3, kv members remove 2 3 --yes;delete 2;delete 3",
        "remove-node 2, 0 3, kv members remove 2 --yes;delete 2",
        "remove-node 5, 0 2 3, node 5 has never been a member;delete 5",
    })
    void aMembershipChangeContinuesWhereItWasInterrupted(String command, String members, String steps)
            throws Exception {
        assertThat(change("", command, members)).isEqualTo(new Shell(0, steps.replace(';', '\n') + "\n"));
    }

    @ParameterizedTest
    @CsvSource({
        "'', add-node 4, because IDs only rise and are never reused; choose 5 or higher",
        "'', add-node, add-node needs the ID of at least one node",
        "'', add-node host3, 'a node ID must be a number from 0 to 9999, not'",
        "'', replace-node 2, needs the ID of the old node and that of the new one",
        "'', replace-node 2 2, the new node needs a new ID",
        "'', replace-node 2 3, node 3 is already a voter",
        "'', replace-node 7 8, node 7 is not a member",
        "'', remove-node 0 2 3, must keep at least one voter",
        "yes=no, remove-node 3, With fewer than three members left",
        "kv_exit_code=3, replace-node 2 5, 'run this command again. To give it up, run remove-node 5.'",
    })
    void noDataIsDeletedIfAMembershipChangeIsRefusedOrIncomplete(String variables, String command, String message)
            throws Exception {
        Shell refused = change(variables, command, "0 2 3");
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.output()).contains(message).doesNotContain("delete ");
    }

    @ParameterizedTest
    @CsvSource({"0 2 3, 0", "0 2 3 4, 0", "0 1 2, 1", "0 2, 1", "0 2 3 5, 1"})
    void theMemberListIsCheckedAgainstTheNewestMembershipThatAnyNodeHasStored(String listed, int exitCode)
            throws Exception {
        Files.writeString(scratch.resolve("records"), """
                changed 2 12 5 3\t0 1 2 3\tfile0
                founding\t0 1 2\tfile1
                changed 10 11 5 4\t0 2 3 4\tfile2
                changed 10 9 5\t0 1 2 3\tfile3
                """);
        Shell checked = run("recorded_members | check_members '%s' list LIST".formatted(listed));
        assertThat(checked.exitCode()).as(checked.output()).isEqualTo(exitCode);
        assertThat(checked.output().contains("use the commands add-node, remove-node"))
                .isEqualTo(exitCode == 1);
    }

    @Test
    void onlyMembersWhoseSettingsDifferAreUpdated() throws Exception {
        Files.writeString(scratch.resolve("listing"), """
                NODE  ROLE   PEER  CLIENT  REGION  PRIORITY  LAG
                0     VOTER  a:1   a:2     eu      0         0
                2     VOTER  b:1   b:2     eu      10        0
                3     VOTER  c:1   c:22    -       0         0
                4     VOTER  d:1   d:2     us      7         0
                """);
        Shell updated = run("""
                run_kv() { if [ $# -eq 1 ]; then cat listing; else echo "$*" >> changes; fi; }
                update_members '0 a:1 a:2 eu 0
                2 b:1 b:2 eu 1
                3 c:1 c:2
                4 d:1 d:2 us'
                """);
        assertThat(updated.exitCode()).as(updated.output()).isZero();
        assertThat(Files.readAllLines(scratch.resolve("changes")))
                .containsExactly(
                        "members update 2 --peer b:1 --client b:2 --region eu --priority 1",
                        "members update 3 --peer c:1 --client c:2");
    }

    private Shell change(String variables, String command, String members) throws Exception {
        Files.writeString(scratch.resolve("records"), "changed 1 9 5\t0 2 3\tfile\n");
        Files.writeString(scratch.resolve("listing"), "NODE ROLE\n" + rows(members));
        return run("%s\nread_change %s; ask_for_members; change_members".formatted(variables, command));
    }

    /** Formats members that are written as {@code id} or {@code id:role}. */
    private static String rows(String members) {
        return Stream.of(members.split(" "))
                .map(member -> (member + ":VOTER").split(":", -1))
                .map(parts -> parts[0] + " " + parts[1] + " h:1 h:2\n")
                .collect(Collectors.joining());
    }

    private Shell run(String script) throws Exception {
        return Shell.bash(scratch, Map.of(), CLUSTER + script);
    }
}
