package io.tenure.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.config.Settings;
import io.tenure.server.TenureNode;
import io.tenure.transport.FreePorts;
import io.tenure.transport.LoggedLines;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows the procedures of docs/security.md for a lost root or CA key, on one node that is never restarted. */
@Tag("full")
@Timeout(300)
final class LostKeysPageTest {
    @TempDir
    Path directory;

    @Test
    void theAdministratorGetsBackInAndTokensKeepWorking() throws Exception {
        List<Integer> ports = FreePorts.find(2);
        ManualShell shell = new ManualShell(directory, "localhost:" + ports.get(1));
        List<String> setup = steps("Secure a new cluster");
        List<String> recovery = steps("Replace a lost root or CA key");
        shell.runAll(setup.get(0));
        Path settings =
                Files.writeString(directory.resolve("node.yaml"), """
                nodeId: 0
                clusterId: production
                dataDir: '%s'
                members: [{id: 0, peer: 'localhost:%d', client: 'localhost:%d'}]
                security: {ca: certs/ca.pem, certificate: certs/localhost.pem, key: certs/localhost.key, reloadMillis: 50}
                """.formatted(directory, ports.get(0), ports.get(1)));
        TenureNode node = TenureNode.start(Settings.load(settings));
        try (node) {
            shell.runAll("rm certs/root.key\n" + recovery.get(0) + "\n" + setup.get(1));

            shell.runAll(
                    "rm certs/root.key certs/ca.key\n" + steps("Change the CA").get(0));
            runAndAwaitReload(shell, "cp both.pem certs/ca.pem");
            assertThat(shell.runAll(recovery.get(1))).contains("alice");
            runAndAwaitReload(shell, "cp new-certs/localhost.* certs");
            runAndAwaitReload(shell, "cp new-certs/ca.pem certs");
            shell.runAll(setup.get(2));
        }
    }

    private static void runAndAwaitReload(ManualShell shell, String command) throws Exception {
        try (LoggedLines log = new LoggedLines()) {
            shell.runAll(command);
            log.await("reloaded the certificates");
        }
    }

    private static List<String> steps(String section) {
        return ManualShell.blocks("docs/security.md", section, "sh").stream()
                .map(step -> step.replace("db0,db1,db2", "localhost"))
                .toList();
    }
}
