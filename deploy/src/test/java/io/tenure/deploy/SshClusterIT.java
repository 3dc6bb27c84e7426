package io.tenure.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tenure.bench.harness.process.ClassArchive;
import io.tenure.bench.harness.process.Shell;
import io.tenure.client.TenureClient;
import io.tenure.manual.Repository;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs deploy/ssh/cluster.sh against three real sshd servers on loopback ports, with the jars of this build. */
final class SshClusterIT {
    private static final String NODE = " --runner nohup --jvm '-Xmx128m -XX:TieredStopAtLevel=1'";
    private static final String OPTIONS = " --profile lan --redis --http --etcd" + NODE;

    @TempDir
    Path scratch;

    private LoopbackHosts hosts;

    @BeforeEach
    void start() throws Exception {
        assumeTrue(LoopbackHost.isPossible(), "no sshd on this machine; install openssh-server");
        hosts = new LoopbackHosts(scratch);
        hosts.writeInventory();
    }

    @AfterEach
    void stop() throws Exception {
        if (hosts != null) {
            hosts.close();
        }
    }

    @Test
    void aClusterCanBeRedeployedResizedRestartedAndRemoved() throws Exception {
        String table = hosts.good(command("deploy --insecure" + OPTIONS), Map.of());
        assertThat(table)
                .contains("have no passwords", "node 2 started (nohup)", "LEADER")
                .doesNotContain("UNREACHABLE");
        assertServesEtcdClients(0, 1, 2);
        assertThat(firstLineOfReply(260 + 1, "PING\r\n")).isEqualTo("+PONG");
        assertThat(firstLineOfReply(270 + 2, "PING\r\n")).isEqualTo("+PONG");
        assertThat(firstLineOfReply(280, "GET /livez HTTP/1.0\r\n\r\n")).endsWith(" 200 OK");
        try (TenureClient client = TenureClient.connect(hosts.addresses())) {
            client.set("name1", "Sam");
            refuseToRecover();
            hosts.good("kill -KILL $(cat tenure/node_2.pid)", Map.of());
            String again = hosts.good(command("deploy" + OPTIONS), Map.of());
            assertThat(again)
                    .as("a stopped node comes first")
                    .containsSubsequence("node 2 started", "node 0 stopped", "node 0 started")
                    .containsSubsequence("node 2 started", "node 1 stopped", "node 1 started")
                    .contains("LEADER")
                    .doesNotContain("node 2 stopped");
            assertThat(client.get("name1")).contains("Sam");
            growAndShrink();
            assertThat(hosts.good(command("stop"), Map.of())).contains("node 0 stopped", "node 2 stopped");
            assertThat(hosts.clientPorts()).noneMatch(LoopbackHost::isTaken);
            Shell down = hosts.run(command("check"), Map.of());
            assertThat(down.exitCode()).isEqualTo(1);
            assertThat(down.output())
                    .contains("UNREACHABLE", "node.sh: not every node responds, or there is no leader");

            assertThat(hosts.good(command("start"), Map.of()))
                    .contains("LEADER")
                    .doesNotContain("UNREACHABLE");
            assertThat(client.get("name1")).contains("Sam");
        }
        Shell asked = hosts.run(command("remove"), Map.of());
        assertThat(asked.exitCode()).isEqualTo(1);
        assertThat(asked.output()).endsWith("deploy/ssh/cluster.sh: nothing was removed\n");
        assertThat(hosts.good(command("remove --yes"), Map.of())).contains("node 0 stopped", "node 2 stopped");
        assertThat(scratch.resolve("tenure")).doesNotExist();
        assertThat(hosts.clientPorts()).noneMatch(LoopbackHost::isTaken);
        assertThat(hosts.good(command("remove --yes"), Map.of())).isEmpty();
    }

    /** On the only surviving host, {@code kv health} fails as if it could not reach the leader. */
    private void refuseToRecover() throws Exception {
        LoopbackHost survivor = hosts.all().get(0);
        String java = ClassArchive.javaScript(ClassArchive.values());
        Path marker = scratch.resolve("health-failed");
        survivor.provide("java", """
                if [ "${*: -1}" = health ]; then touch %s; exit 2; fi
                %s
                """.formatted(Shell.quoted(marker), java));
        Shell refused = hosts.run(command("recover --cluster-id new --without 1 --without 2" + OPTIONS), Map.of());
        survivor.provide("java", java);

        assertThat(marker).as(refused.output()).exists();
        assertThat(refused.exitCode()).isOne();
        assertThat(refused.output()).contains("has a leader, so it needs no recovery");
    }

    /** Adds and removes nodes, so that the cluster ends with the members 0, 2 and 3. */
    private void growAndShrink() throws Exception {
        hosts.good("echo '3 region-2 127.0.0.1 third' >> inventory", Map.of());
        Shell forgetful = hosts.run(command("add-node 3 --redis --http" + NODE), Map.of());
        assertThat(forgetful.exitCode()).isEqualTo(1);
        assertThat(forgetful.output()).contains("node 0 has: profile: lan", "node 0 has: etcd: {port: ");
        assertThat(hosts.good(command("add-node 3" + OPTIONS), Map.of())).containsPattern("\n3 +VOTER ");
        assertThat(firstLineOfReply(260 + 3, "EXISTS name1\r\n")).isEqualTo(":1");
        assertServesEtcdClients(0, 1, 2, 3);

        assertThat(hosts.good(command("remove-node 1 --yes"), Map.of()))
                .contains("node 1 stopped", "Now delete the line of node 1 from inventory.")
                .doesNotContainPattern("\n1 +VOTER ");
        assertThat(scratch.resolve("tenure/data/logs_node_1")).doesNotExist();
        Shell outdated = hosts.run(command("deploy" + OPTIONS), Map.of());
        assertThat(outdated.exitCode()).isEqualTo(1);
        assertThat(outdated.output())
                .contains("use an inventory with the members 0 2 3")
                .doesNotContain("copying");
        hosts.good("grep -v '^1 ' inventory > rest && mv rest inventory", Map.of());
    }

    @Test
    void failuresExitWithAnExplanation() throws Exception {
        Path bad = Files.writeString(scratch.resolve("bad.yaml"), "heartbeatMillis: 5000\nleaseMillis: 300\n");
        Shell refused = hosts.run(command("deploy --settings " + bad + NODE), Map.of());
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.output()).contains("node0.yaml.new:", "Millis: ").doesNotContain("started");

        Shell neither = hosts.run(command("deploy --runner systemd"), Map.of());
        assertThat(neither.exitCode()).isEqualTo(1);
        assertThat(neither.output()).contains(" does not run systemd");

        Shell early = hosts.run(command("upgrade"), Map.of());
        assertThat(early.exitCode()).isEqualTo(1);
        assertThat(early.output()).contains("node 0 (region-0, ", " is not installed in ");

        hosts.all().get(1).close();
        Shell gone = hosts.run(command("start"), Map.of());
        assertThat(gone.exitCode()).isEqualTo(1);
        assertThat(gone.output())
                .contains(
                        "node 0 is not installed",
                        "Connection refused",
                        "start failed on: node 0 (region-0, ",
                        "node 1 (region-1, ");

        Shell incomplete = hosts.run(command("deploy" + NODE), Map.of());
        assertThat(incomplete.exitCode()).isEqualTo(1);
        assertThat(incomplete.output())
                .contains("node 1 (region-1, ", " is unreachable; no node was changed")
                .doesNotContain("started");
    }

    /**
     * The nodes with data and the empty nodes could each elect a leader, so the script must refuse before it changes a
     * host.
     */
    @ParameterizedTest
    @CsvSource({"096541bd, members.txt", "3c7dadc, metadata.txt"})
    void aDifferentMemberListIsRefusedBeforeAnythingIsInstalled(String release, String file) throws Exception {
        Path noted = Files.createDirectories(scratch.resolve("tenure/data/logs_node_0"))
                .resolve(file);
        Files.copy(Repository.ROOT.resolve("node/src/test/resources/folders/" + release + "/" + file), noted);
        for (String command : List.of("deploy" + NODE, "start")) {
            Shell refused = hosts.run(command(command), Map.of());
            assertThat(refused.exitCode()).isEqualTo(1);
            assertThat(refused.output())
                    .contains(
                            "\n  inventory: 0 1 2\n",
                            ":" + noted + ": 0\n",
                            "To recover, use an inventory with the members 0,")
                    .doesNotContain("copying", "node 0");
        }
        assertThat(scratch.resolve("tenure")).isDirectoryNotContaining("glob:**.{sh,jar}");
    }

    /**
     * All clusters use the same paths under systemd, so a deployment would overwrite the other cluster's settings and
     * data.
     */
    @Test
    void aNodeOfAnotherClusterIsNotReplaced() throws Exception {
        for (LoopbackHost host : hosts.all()) {
            host.provideSystemd();
            Path etc = Files.createDirectories(host.root().resolve("etc/tenure"));
            for (int id = 0; id < LoopbackHosts.COUNT; id++) {
                Files.writeString(etc.resolve("node" + id + ".yaml"), "clusterId: production\n");
            }
        }
        Shell refused = hosts.run(command("deploy --runner systemd"), Map.of());
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.output())
                .contains(" already runs node 0 of cluster production with systemd")
                .doesNotContain("started");
        assertThat(hosts.all().get(0).root().resolve("etc/tenure/node0.yaml")).hasContent("clusterId: production");
    }

    private void assertServesEtcdClients(int... ids) {
        EtcdEndpoints.assertServed(IntStream.of(ids)
                .mapToObj(id -> "127.0.0.1:" + (hosts.basePort() + 290 + id))
                .toList());
    }

    private String firstLineOfReply(int portOffset, String request) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), hosts.basePort() + portOffset)) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
                    .readLine();
        }
    }

    private String command(String rest) {
        return "\"$repo\"/deploy/ssh/cluster.sh " + rest + " --inventory inventory --dir " + scratch.resolve("tenure")
                + " --base-port " + hosts.basePort();
    }
}
