package io.tenure.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.config.SettingsException;
import io.tenure.protocol.tls.TestCertificates;
import io.tenure.transport.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * No client can connect to a node whose certificate or CA expires while it runs, so load balancers must learn of it.
 */
@Tag("full")
@Timeout(120)
final class ExpiredCertificateTest {
    private final HttpClient http = HttpClient.newHttpClient();

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNodeWithAnExpiredCertificateIsNotReadyUntilTheCertificateIsReplaced(boolean isCa) throws IOException {
        try (SecuredCluster cluster = new SecuredCluster(directory, 1, "reloadMillis: 50", "profile: lan")) {
            cluster.stop(0);
            // On a busy machine, a certificate may expire before the node has loaded it.
            long seconds = 2;
            while (!starts(cluster, isCa, Instant.now().plusSeconds(seconds))) {
                seconds *= 2;
            }

            Await.until("the check fails", () -> get(cluster, "/readyz").contains("[-]certificate failed"));
            assertThat(get(cluster, "/readyz"))
                    .startsWith("503")
                    .contains(isCa ? "a CA that expired at" : "certificate expired at");
            Await.until("the node is alive", () -> get(cluster, "/livez").startsWith("200"));

            new TestCertificates(directory.resolve("certs"), SecuredCluster.REALM).node();
            // This is less than the default of reloadMillis, so the node must use the setting.
            Duration timeout = Duration.ofSeconds(20);
            Await.until("the node is ready", timeout, () -> get(cluster, "/readyz"), reply -> reply.startsWith("200"));
        }
    }

    private boolean starts(SecuredCluster cluster, boolean isCa, Instant expiry) {
        new TestCertificates(directory.resolve("certs"), SecuredCluster.REALM, ca -> isCa ? ca.notAfter(expiry) : ca)
                .issue(
                        "node",
                        "urn:tenure:" + SecuredCluster.REALM + ":node",
                        node -> TestCertificates.forLoopback(isCa ? node : node.notAfter(expiry)));
        try {
            cluster.start(0);
            return true;
        } catch (SettingsException e) {
            assertThat(Instant.now()).as(e.getMessage()).isAfter(expiry.minusSeconds(1));
            return false;
        }
    }

    private String get(SecuredCluster cluster, String path) {
        URI uri = URI.create("http://127.0.0.1:" + cluster.httpPort(0) + path);
        HttpResponse<String> response = http.sendAsync(
                        HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
                .join();
        return response.statusCode() + " " + response.body();
    }
}
