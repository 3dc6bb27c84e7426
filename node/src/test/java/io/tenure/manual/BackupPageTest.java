package io.tenure.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import io.tenure.client.security.Credentials;
import io.tenure.server.ClusterWithPorts;
import io.tenure.transport.Await;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of docs/backup.md unchanged in a shell. Only the ports in its settings are replaced. */
@Timeout(180)
@Tag("full")
final class BackupPageTest {
    private static final String START = "tenure --conf restored.yaml";

    @TempDir
    Path directory;

    private String oldAddresses;

    @Test
    void aBackupIsTakenAndRestored() throws Exception {
        try (ClusterWithPorts old = startOld(1)) {
            old.client().set("greeting", "hello");
            for (String command : blocks("Take a backup", "sh")) {
                shell().run(command);
            }
            assertThat(shell().runAll(
                                    blocks("Compress or encrypt a backup", "sh").get(0)))
                    .endsWith("good\n");
        }
        restoreAndCheck("tenure.backup");
    }

    @Test
    void aClusterIsRecoveredFromASurvivor() throws Exception {
        try (ClusterWithPorts old = startOld(3)) {
            old.client().set("greeting", "hello");
            Await.until("the write on node 0", () -> old.log(0).toString().contains("greeting"));
        }
        for (String command : blocks("Recover from a survivor", "sh")) {
            shell().run(command);
        }
        restoreAndCheck("recovered.backup");
    }

    private ClusterWithPorts startOld(int nodes) throws IOException {
        ClusterWithPorts old = new ClusterWithPorts(directory.resolve("data"), nodes, "");
        oldAddresses = String.join(",", old.client().options().addresses());
        return old;
    }

    private void restoreAndCheck(String file) throws Exception {
        List<Integer> ports = FreePorts.find(4);
        List<String> shownPorts = List.of("7200", "7100", "7260", "7280");
        String settings = Pattern.compile("\\b7\\d{3}\\b")
                .matcher(blocks("Restore a backup", "yaml").get(0))
                .replaceAll(
                        shown -> ports.get(shownPorts.indexOf(shown.group())).toString());
        Files.writeString(directory.resolve("restored.yaml"), settings);
        shell().run("tenure certs --out certs --realm production --nodes 127.0.0.1");
        Path certs = directory.resolve("certs");
        Credentials root = Credentials.trusting(certs.resolve("ca.pem"))
                .withCertificate(certs.resolve("root.pem"), certs.resolve("root.key"));
        List<String> commands = blocks("Restore a backup", "sh");
        assertThat(commands).endsWith(START);
        for (String command : commands.subList(0, commands.size() - 1)) {
            shell().run(command.replace("tenure.backup", file));
        }
        Process node = shell().start(START);
        try (TenureClient client = TenureClient.connect(
                ClientOptions.of("127.0.0.1:" + ports.get(0)).withTimeout(Await.TIMEOUT), root)) {
            assertThat(client.get("greeting")).contains("hello");
        } finally {
            node.destroyForcibly().waitFor();
        }
    }

    private static List<String> blocks(String section, String language) {
        return ManualShell.blocks("docs/backup.md", section, language);
    }

    private ManualShell shell() {
        return new ManualShell(directory, oldAddresses);
    }
}
