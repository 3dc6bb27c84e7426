package io.tenure.client.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.security.Credentials;
import io.tenure.protocol.tls.TestCertificates;
import io.tenure.protocol.tls.TlsFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CertificateRetryTest {
    @Test
    void filesThatAWrongClockHasRefusedAreUsedOnceItIsRight(@TempDir Path directory) throws Exception {
        TlsFiles tls = new TestCertificates(directory, "test").root();
        Path token = Files.writeString(directory.resolve("token"), "old");
        AtomicReference<Instant> now = new AtomicReference<>(Instant.now());
        CredentialFiles files = new CredentialFiles(
                Credentials.trusting(tls.ca())
                        .withCertificate(tls.certificate(), tls.key())
                        .withTokenFile(token),
                now::get);

        Instant right = now.getAndSet(Instant.MAX);
        Files.writeString(token, "new");
        files.refresh();
        assertThat(files.token()).isEqualTo("old");

        now.set(right);
        files.refresh();
        assertThat(files.token()).isEqualTo("new");
    }

    @Test
    void pausesGrowToTenSecondsAndStartAgainAfterASuccess() {
        CertificateBackoff backoff = new CertificateBackoff();
        assertThat(LongStream.generate(backoff::nextPauseNanos).skip(5).limit(100))
                .allSatisfy(nanos -> assertThat(nanos).isBetween(5_000_000_000L, 10_000_000_000L));
        assertThat(backoff.reset()).isTrue();
        assertThat(backoff.nextPauseNanos()).isLessThan(500_000_000L);
    }
}
