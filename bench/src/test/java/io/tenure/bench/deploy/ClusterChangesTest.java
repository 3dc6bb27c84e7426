package io.tenure.bench.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.readme.Readme;
import io.tenure.bench.readme.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The order of the steps in deploy/local/changes.sh, which all deployment scripts use, on a simulated cluster. */
final class ClusterChangesTest {
    /** Each health check finds the next element of {@code leaders}; a dash stands for an unhealthy cluster. */
    private static final String CLUSTER = """
            set -euo pipefail
            me=test wait_seconds=0 checks=0
            . $repo/deploy/local/common.sh
            . $repo/deploy/local/changes.sh
            await_leader() { leader="${leaders[checks++]}"; [ "$leader" != - ] && echo healthy; }
            await_vote() { await_rejoined "logs_node_$1" 0; }
            restart_node() { echo "restart $1"; }
            """;

    @TempDir
    Path scratch;

    @ParameterizedTest
    @CsvSource({
        "'', 0 3 12, 0 0 0 3, healthy;restart 3;healthy;restart 12;healthy;restart 0;healthy",
        "'', 0 3 12, 0 12 12 0, healthy;restart 3;healthy;restart 0;healthy;restart 12;healthy",
        "12, 0 3, 0 0 3, restart 12;healthy;restart 3;healthy;restart 0;healthy",
    })
    void stoppedNodesComeFirstAndTheCurrentLeaderLast(String stopped, String running, String leaders, String steps)
            throws Exception {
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

    @Test
    void noNodeIsRestartedWhileAnotherCannotVote() throws Exception {
        Path directory = Files.createDirectory(scratch.resolve("logs_node_2"));
        Files.writeString(directory.resolve("metadata.txt"), "node 2\nrejoining true\n");
        Shell stopped = run("leaders=(0); rolling_restart '' '0 1 2'");
        assertThat(stopped.exitCode()).isEqualTo(1);
        assertThat(stopped.output()).startsWith("healthy\ntest: node 2 is still rejoining");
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

    private Shell run(String script) throws Exception {
        return Shell.run(
                scratch,
                scratch.resolve("out"),
                Map.of("repo", Readme.ROOT.toString()),
                List.of("bash", "-c", CLUSTER + script));
    }
}
