package io.tenure.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.tenure.config.Settings;
import io.tenure.protocol.tls.RevocationFile;
import io.tenure.protocol.tls.Revocations;
import io.tenure.protocol.tls.TestCertificates;
import io.tenure.protocol.tls.TlsKeys;
import io.tenure.server.TenureNode;
import io.tenure.transport.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of docs/security.md in a shell, in their order. The cluster has one node, which is localhost. */
@Timeout(300)
@Tag("full")
final class SecurityPageTest {
    private static final String PAGE = "docs/security.md";

    @TempDir
    Path directory;

    @Test
    void aClusterIsSecuredAndItsTokenAndCertificatesAreReplaced() throws Exception {
        List<Integer> ports = FreePorts.find(2);
        ManualShell shell = new ManualShell(directory, "localhost:" + ports.get(1));
        List<String> steps = ManualShell.blocks(PAGE, "Secure a new cluster", "sh");
        String asRoot = steps.get(1).lines().findFirst().orElseThrow() + "\n";
        shell.runAll(local(steps.get(0)));
        Path settings = Files.writeString(directory.resolve("node.yaml"), """
                nodeId: 0
                clusterId: production
                dataDir: '%s'
                members: [{id: 0, peer: 'localhost:%d', client: 'localhost:%d'}]
                %s""".formatted(
                directory,
                ports.get(0),
                ports.get(1),
                local(ManualShell.blocks(PAGE, "Secure a new cluster", "yaml").get(0))));
        TenureNode node = TenureNode.start(Settings.load(settings));
        try (node) {
            shell.runAll(steps.get(1));
            shell.runAll(steps.get(2));
            shell.runAll(asRoot
                    + ManualShell.blocks(PAGE, "Rotate and revoke tokens", "sh").get(0));
            shell.runAll(ManualShell.blocks(PAGE, "Renew certificates", "sh").get(0));
            shell.runAll(local(ManualShell.blocks(PAGE, "Change the CA", "sh").get(0)));

            assertThat(shell.runAll(
                            "export TENURE_CA=both.pem TENURE_TOKEN_FILE=alice-new.token; kv get app/sessions/1"))
                    .contains("active");
            assertThat(
                            shell.runAll(
                                    "export TENURE_CA=both.pem TENURE_TOKEN_FILE=alice.token; kv get app/sessions/1 2>&1 || true"))
                    .contains("has been removed");
        }
    }

    @Test
    void aCertificateIsRevoked() throws Exception {
        ManualShell shell = new ManualShell(directory, "");
        assumeFalse(shell.runAll("command -v openssl || true").isBlank(), "no openssl on this machine");
        TestCertificates certificates = new TestCertificates(directory.resolve("certs"), "production");
        Files.writeString(directory.resolve("certs/ca.key"), certificates.caKey());
        TlsKeys alice = certificates.user("alice").load();

        shell.runAll(ManualShell.blocks(PAGE, "Revoke a certificate", "sh").get(0));

        Revocations lists = new RevocationFile(directory.resolve("certs/revoked.crl")).read(alice.authorities());
        assertThat(lists.wrongWith(alice.chain(), alice.authorities())).isPresent();
    }

    private static String local(String text) {
        return text.replace("db0,db1,db2", "localhost").replace("db0", "localhost");
    }
}
