package io.tenure.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import io.tenure.config.Settings;
import io.tenure.server.TenureNode;
import io.tenure.transport.Await;
import io.tenure.transport.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of docs/members.md in a shell, in their order. Only the addresses are replaced, by free ports of
 * this machine.
 */
@Timeout(300)
@Tag("full")
final class MembersPageTest {
    private static final Pattern ADDRESS = Pattern.compile("db(\\d):7([12])00");

    @TempDir
    Path directory;

    private final List<Process> nodes = new ArrayList<>();
    private List<Integer> ports;

    @AfterEach
    void stopNodes() throws InterruptedException {
        for (Process node : nodes) {
            node.destroyForcibly().waitFor();
        }
    }

    @Test
    void aClusterGrowsReplacesItsFounderAndShrinks() throws Exception {
        ports = FreePorts.find(8);
        String founder =
                "nodeId: 0\nclusterId: production\nmembers: [{id: 0, peer: 'db0:7100', client: 'db0:7200'}]\ndataDir: '"
                        + directory + "'";
        TenureNode first = TenureNode.start(Settings.parse("node0.yaml", local(founder)));
        try (first;
                TenureClient client =
                        TenureClient.connect(ClientOptions.of(local("db0:7200")).withTimeout(Await.TIMEOUT))) {
            client.set("greeting", "hello");
            follow("Grow a cluster", client);
            assertThat(client.members())
                    .map(member -> member.id() + " " + member.role())
                    .containsExactly("0 VOTER", "1 VOTER", "2 VOTER");
            follow("Replace a machine", client);
            assertThat(client.members())
                    .map(member -> member.id() + " " + member.role())
                    .containsExactly("1 VOTER", "2 VOTER", "3 VOTER");
            follow("Shrink a cluster", client);
            follow("Change an address, region or priority", client);
            assertThat(client.members())
                    .map(member -> member.id() + " " + member.region() + " " + member.priority())
                    .containsExactly("3 eu-west 10");
            assertThat(client.get("greeting")).contains("hello");
        }
    }

    /**
     * The first node's address stays in TENURE_CLUSTER, so the last commands also show that a removed node redirects
     * clients.
     */
    private void follow(String section, TenureClient client) throws Exception {
        for (String command : ManualShell.blocks("docs/members.md", section, "sh")) {
            Path machine = Files.createTempDirectory(directory, "machine");
            ManualShell shell = new ManualShell(machine, local("db0:7200"));
            if (command.startsWith("tenure join")) {
                Files.writeString(
                        machine.resolve("node.yaml"),
                        ManualShell.blocks("docs/members.md", "Grow a cluster", "yaml")
                                .get(0));
                nodes.add(shell.start(local(command)));
                Await.until(
                        "node " + nodes.size(),
                        () -> client.members().stream().anyMatch(member -> member.id() == nodes.size()));
            } else {
                shell.run(command);
            }
        }
    }

    private String local(String text) {
        return ADDRESS.matcher(text)
                .replaceAll(shown -> "127.0.0.1:"
                        + ports.get(2 * Integer.parseInt(shown.group(1)) + Integer.parseInt(shown.group(2)) - 1));
    }
}
