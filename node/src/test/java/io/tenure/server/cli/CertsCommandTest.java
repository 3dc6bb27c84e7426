package io.tenure.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.protocol.tls.TestCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CertsCommandTest {
    @Test
    void aMissingPrivateKeyFileIsNotReportedAsKept(@TempDir Path directory) throws IOException {
        TestCertificates certificates = new TestCertificates(directory, "test");
        Files.writeString(directory.resolve("ca.key"), certificates.caKey());
        certificates.monitor();
        Files.delete(certificates.root().key());
        assertThat(TenureRun.succeed("certs", "--out", directory.toString()))
                .contains(
                        "kept root.pem: ",
                        "root.key is missing. If it is lost, add --renew",
                        "kept monitor.pem and monitor.key: ");
    }
}
