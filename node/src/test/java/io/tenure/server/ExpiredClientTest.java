package io.tenure.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tenure.client.ClientInternals;
import io.tenure.client.ClientOptions;
import io.tenure.client.DeniedException;
import io.tenure.client.TenureClient;
import io.tenure.client.security.Credentials;
import io.tenure.protocol.tls.Dialer;
import io.tenure.protocol.tls.TlsFiles;
import io.tenure.testing.GrowingTime;
import io.tenure.transport.Await;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A client's certificate expires while the client has a TLS session that it can resume. */
@Tag("full")
@Timeout(300)
final class ExpiredClientTest {
    @Test
    void aNewConnectionIsDenied(@TempDir Path directory) throws Exception {
        try (SecuredCluster cluster = new SecuredCluster(directory, 1)) {
            // On a busy machine, a certificate may expire before its first use.
            GrowingTime.fromMillis(
                    3_000, time -> checkAfterExpiry(cluster, Instant.now().plus(time)));
        }
    }

    private static void checkAfterExpiry(SecuredCluster cluster, Instant expiry) throws Exception {
        TlsFiles files = cluster.certificates()
                .issue("brief", "urn:tenure:" + SecuredCluster.REALM + ":root", each -> each.notAfter(expiry));
        Dialer other = SecuredCluster.dialer(files, "");
        AtomicReference<TenureClient> connected = new AtomicReference<>();
        GrowingTime.needsTime(() -> connected.set(TenureClient.connect(
                ClientOptions.of(cluster.addresses()).withTimeout(Await.TIMEOUT),
                Credentials.trusting(files.ca()).withCertificate(files.certificate(), files.key()))));
        try (TenureClient client = connected.get()) {
            GrowingTime.needsTime(() -> {
                client.set("a", "1");
                cluster.link(0, other).close();
            });
            Await.until("the expiry", () -> Instant.now().isAfter(expiry.plusSeconds(1)));

            assertThatThrownBy(() -> ClientInternals.backgroundClient(client).get("a"))
                    .isInstanceOfSatisfying(
                            DeniedException.class,
                            denial -> assertThat(denial.isCertificateFailure()).isTrue());
            // Unlike the SDK, this dialer keeps its sessions, so the node must stop renewing them.
            Await.until(
                    "a denial",
                    () -> catchThrowable(() -> cluster.link(0, other).close()),
                    failure -> failure.getMessage().contains("it rejected the client's certificate"));
        }
    }
}
