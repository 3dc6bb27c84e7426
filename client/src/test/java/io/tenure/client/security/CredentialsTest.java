package io.tenure.client.security;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContextBuilder;
import io.tenure.client.ClientInternals;
import io.tenure.client.ClientOptions;
import io.tenure.client.DeniedException;
import io.tenure.client.FakeCluster;
import io.tenure.client.NotDoneException;
import io.tenure.client.TenureClient;
import io.tenure.client.driver.CredentialFiles;
import io.tenure.protocol.tls.TestCertificates;
import io.tenure.protocol.tls.TlsFiles;
import io.tenure.protocol.tls.TlsKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** How the SDK reads its credentials, and what it reports when they do not fit the cluster. */
@Timeout(120)
class CredentialsTest {
    private static final String NODE = "urn:tenure:test:node";

    private final FakeCluster cluster = new FakeCluster(2);
    private final String secret = Token.generate().secret();

    @TempDir
    Path directory;

    private TestCertificates certificates;
    private Path tokenFile;
    private Credentials withToken;

    @BeforeEach
    void secure() throws Exception {
        certificates = new TestCertificates(directory, "test");
        tokenFile = Files.writeString(directory.resolve("token"), secret + "\n");
        withToken = Credentials.trusting(certificates.ca()).withTokenFile(tokenFile);
        serve(certificates.node());
        cluster.token = secret;
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void derivedAndBackgroundClientsInheritTheCredentials() {
        try (TenureClient client = connect(withToken);
                TenureClient another = client.connectAnother(client.options());
                TenureClient anonymous =
                        client.connectAnother(client.options(), Credentials.trusting(certificates.ca()))) {
            client.set("a", "1");
            assertThat(another.get("a")).contains("1");
            assertThat(ClientInternals.backgroundClient(client).get("a")).contains("1");
            assertThatThrownBy(() -> anonymous.get("a"))
                    .isInstanceOf(DeniedException.class)
                    .hasMessageContainingAll("neither a token", "TENURE_TOKEN_FILE");
            assertThatThrownBy(anonymous::status).isInstanceOf(DeniedException.class);
        }
    }

    @Test
    void aNewTokenAndANewCaNeedNoRestart() throws Exception {
        try (TenureClient client = connect(withToken)) {
            client.set("a", "1");
            Files.writeString(tokenFile, ""); // The file is briefly empty while a shell redirects a new token into it.
            reconnect();
            assertThat(client.get("a")).contains("1");

            cluster.token = Token.generate().secret();
            reconnect();
            assertThatThrownBy(() -> client.get("a"))
                    .isInstanceOfSatisfying(
                            DeniedException.class,
                            denial -> assertThat(denial.isCertificateFailure()).isFalse())
                    .hasMessageNotContaining(secret);

            Files.writeString(tokenFile, cluster.token);
            serve(new TestCertificates(directory, "test").node());
            assertThat(client.get("a")).contains("1");
        }
    }

    @Test
    void aTokenFileIsAcceptedHoweverItWasSaved() throws IOException {
        for (byte[] saved : List.of(
                secret.getBytes(UTF_8),
                ("\uFEFF" + secret + "\r\n").getBytes(UTF_8),
                ("\n  " + secret + " \t\n\n").getBytes(UTF_8),
                ("\uFEFF" + secret + "\r\n").getBytes(UTF_16LE),
                (secret + "\n").getBytes(UTF_16))) {
            Files.write(tokenFile, saved);
            assertThat(CredentialFiles.dialerOf(withToken).token()).isEqualTo(secret);
        }
    }

    @Test
    void unusableFilesAreReportedAtOnceWithoutTheirContents() throws IOException {
        Files.writeString(tokenFile, "token: " + secret);
        assertUnusable(withToken, tokenFile + " has other text than a token");
        Files.writeString(tokenFile, "\n");
        assertUnusable(withToken, tokenFile + " is empty");
        assertUnusable(withToken.withTokenFile(directory.resolve("absent")), "absent does not exist");
        assertUnusable(withToken.withTokenFile(directory), "cannot be read");
        TlsFiles expired = certificates.issue(
                "old",
                "urn:tenure:test:root",
                builder -> builder.notAfter(Instant.now().minusSeconds(60)));
        assertUnusable(with(expired), "old.pem expired at");
    }

    @Test
    void credentialFilesCanBeSetByEnvironmentVariables() {
        assertThat(Credentials.fromEnvironment(Map.of("TENURE_CA", ""))).isEqualTo(Credentials.NONE);
        assertThat(Credentials.fromEnvironment(
                        Map.of("TENURE_CA", "a", "TENURE_CERT", "b", "TENURE_KEY", "c", "TENURE_TOKEN_FILE", "d")))
                .hasToString("Credentials[ca=a, certificate=b, key=c, tokenFile=d]");
        assertThatThrownBy(() -> Credentials.fromEnvironment(Map.of("TENURE_TOKEN_FILE", "d")))
                .hasMessageContaining("set TENURE_CA");
        assertThatThrownBy(() -> Credentials.fromEnvironment(Map.of("TENURE_CA", "a", "TENURE_CERT", "b")))
                .hasMessageContaining("TENURE_KEY is not set");
        assertThatThrownBy(() -> Credentials.NONE.withTokenFile(tokenFile)).hasMessageContaining("need TLS");
    }

    @Test
    void aSecretIsNeverShown() {
        assertThatThrownBy(() -> Credentials.fromEnvironment(Map.of("TENURE_CA", "a", "TENURE_TOKEN_FILE", secret)))
                .hasMessage("TENURE_TOKEN_FILE must be given as the name of a file, not as its contents");
        assertThatThrownBy(() -> withToken.withTokenFile(Path.of(secret))).hasMessageNotContaining(secret);
        assertThatThrownBy(() -> Token.of(secret + "0")).hasMessageNotContaining(secret);
        assertThat(Token.of(secret).toString()).matches("Token\\[[0-9a-f]{8}]");
    }

    @Test
    void eachFailedCertificateVerificationSaysWhatToDo() throws Exception {
        Path otherCa = new TestCertificates(directory.resolve("other"), "test").ca();
        assertDenied(Credentials.trusting(otherCa), "not from a CA that this client trusts", "TENURE_CA");

        serve(certificates.issue(
                "far", NODE, builder -> builder.addExtendedKeyUsageServerAuth().addSanDnsName("db1")));
        assertDenied(withToken, "not valid for this host name", "--extra-names");

        serve(certificates.issue(
                "old",
                NODE,
                builder -> TestCertificates.forLoopback(builder)
                        .notAfter(Instant.now().minusSeconds(60))));
        assertDenied(withToken, "its certificate has expired", "--renew");

        serve(certificates.issue("user", "urn:tenure:test:user:bob", TestCertificates::forLoopback));
        assertDenied(withToken, "not that of a node");

        serve(certificates.node());
        TlsFiles early = certificates.issue(
                "early",
                "urn:tenure:test:root",
                builder -> builder.notBefore(Instant.now().plusSeconds(3_600)));
        assertDenied(with(early), "it rejected the client's certificate");
    }

    @Test
    void anExpiredCaIsNotTrusted() throws Exception {
        serve(new TestCertificates(
                        directory, "test", ca -> ca.notAfter(Instant.now().minusSeconds(60)))
                .node());
        assertDenied(withToken, "its certificate is from a CA that expired at");
    }

    @Test
    void theErrorForUsingTlsWithAPlaintextNodeSaysWhatToDo() {
        cluster.tls = null;
        try (TenureClient client = connect(withToken)) {
            assertThat(client.status().nodes())
                    .hasSize(2)
                    .allSatisfy(node -> assertThat(node.error())
                            .contains("during the TLS handshake", "try again", "connect without a CA"));
        }
        try (TenureClient client = TenureClient.connect(
                ClientOptions.of(cluster.addresses()).withTimeout(Duration.ofMillis(200)), withToken)) {
            assertThatThrownBy(() -> client.get("a")).isInstanceOf(NotDoneException.class);
        }
    }

    @Test
    void theErrorForAClientWithoutTlsNamesTheVariableToSet() {
        cluster.tls = null;
        assertDenied(Credentials.NONE, "set TENURE_CA");
    }

    private void serve(TlsFiles node) throws Exception {
        TlsKeys keys = node.load();
        cluster.tls = SslContextBuilder.forServer(keys.key(), keys.chain())
                .trustManager(keys.authorities())
                .clientAuth(ClientAuth.OPTIONAL)
                .build();
    }

    private void reconnect() {
        cluster.disconnect(0);
        cluster.disconnect(1);
    }

    /** Each call ends only after a dial of its own has failed at both nodes. */
    @Test
    @Tag("full")
    void callsShareOneBackoffThatNewFilesEnd() throws Exception {
        Path ca =
                Files.copy(new TestCertificates(directory.resolve("other"), "test").ca(), directory.resolve("own.pem"));
        try (TenureClient client = connect(Credentials.trusting(ca).withTokenFile(tokenFile))) {
            long startNanos = System.nanoTime();
            for (int call = 0; call < 16; call++) {
                assertThatThrownBy(() -> client.get("a")).isInstanceOf(DeniedException.class);
            }
            long longPauses = Duration.ofNanos(System.nanoTime() - startNanos).toSeconds() / 5;
            assertThat(cluster.accepted).hasValueLessThanOrEqualTo(2 * (9 + (int) longPauses));

            Files.writeString(ca, Files.readString(certificates.ca()));
            assertThat(client.get("a")).isEmpty();
        }
    }

    private static Credentials with(TlsFiles files) {
        return Credentials.trusting(files.ca()).withCertificate(files.certificate(), files.key());
    }

    /** The timeout is so long that the test finishes in time only if a denied call fails at once. */
    private TenureClient connect(Credentials credentials) {
        return TenureClient.connect(
                ClientOptions.of(cluster.addresses()).withTimeout(Duration.ofMinutes(10)), credentials);
    }

    private void assertDenied(Credentials credentials, String... message) {
        try (TenureClient client = connect(credentials)) {
            assertThatThrownBy(() -> client.set("a", "1"))
                    .isInstanceOfSatisfying(
                            DeniedException.class,
                            denial -> assertThat(denial.isCertificateFailure())
                                    .isEqualTo(credentials.ca().isPresent()))
                    .hasMessageContainingAll(message);
        }
    }

    private void assertUnusable(Credentials credentials, String message) {
        assertThatThrownBy(() -> connect(credentials))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining(secret);
    }
}
