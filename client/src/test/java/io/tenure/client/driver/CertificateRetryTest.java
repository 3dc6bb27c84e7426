package io.tenure.client.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.logic.ScriptedNetwork;
import io.tenure.client.security.Credentials;
import io.tenure.protocol.Denial;
import io.tenure.protocol.tls.TestCertificates;
import io.tenure.protocol.tls.TlsFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CertificateRetryTest {
    private static final CertificateBackoff.Failure EXPIRED =
            new CertificateBackoff.Failure(new Denial("expired", true), true);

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
    void aCertificateThatExpiresStartsNewSessionsOnce(@TempDir Path directory) throws Exception {
        TlsFiles tls = new TestCertificates(directory, "test").root();
        AtomicReference<Instant> now = new AtomicReference<>(Instant.now());
        CredentialFiles files = new CredentialFiles(
                Credentials.trusting(tls.ca()).withCertificate(tls.certificate(), tls.key()), now::get);
        files.refresh();
        assertThat(files.version()).isZero();

        now.set(Instant.MAX);
        files.refresh();
        files.refresh();
        assertThat(files.version()).isOne();
    }

    @Test
    void pausesGrowToTenSecondsAndEndWithASuccessOrNewCredentials() {
        CertificateBackoff backoff = new CertificateBackoff();
        for (int failures = 0; failures < 100; failures++) {
            assertThat(backoff.during(0, "a", 0) == null).isEqualTo(failures <= 3);
            backoff.onFailure(0, "a", EXPIRED, Long.MAX_VALUE);
        }
        assertThat(backoff.during(4_999_999_999L, "a", 0)).isEqualTo(EXPIRED);
        assertThat(backoff.during(10_000_000_000L, "a", 0)).isNull();
        assertThat(backoff.during(0, "b", 0)).isNull();

        backoff.onSuccess("a");
        backoff.onFailure(0, "a", EXPIRED, Long.MAX_VALUE);
        assertThat(backoff.during(0, "a", 0)).isNull();

        IntStream.range(0, 10).forEach(failure -> backoff.onFailure(0, "a", EXPIRED, Long.MAX_VALUE));
        assertThat(backoff.during(0, "a", 1)).isNull();
    }

    @Test
    void noPauseOutlastsThePeriodOfARenewal() {
        ScriptedNetwork network = new ScriptedNetwork();
        network.connectToAll();
        network.await(network.renew(3_000));
        CertificateBackoff backoff = new CertificateBackoff();
        for (int failures = 0; failures < 100; failures++) {
            backoff.onFailure(0, "a", EXPIRED, network.logic.certificatePauseNanosMax());
        }
        assertThat(backoff.during(499_999_999, "a", 0)).isEqualTo(EXPIRED);
        assertThat(backoff.during(1_000_000_000, "a", 0)).isNull();
    }
}
