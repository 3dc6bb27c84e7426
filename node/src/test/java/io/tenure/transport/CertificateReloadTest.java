package io.tenure.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.netty.channel.Channel;
import io.tenure.protocol.tls.TestCertificates;
import io.tenure.protocol.tls.TlsFiles;
import io.tenure.server.SecuredCluster;
import io.tenure.testing.GrowingTime;
import io.tenure.transport.tls.NodeKeys;
import io.tenure.transport.tls.TlsProvider;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests a port whose certificate files change while it runs. */
@Timeout(60)
@Tag("full")
@ParameterizedClass
@EnumSource(TlsProvider.class)
final class CertificateReloadTest {
    @Parameter
    TlsProvider provider;

    @TempDir
    Path folder;

    private final LoggedLines log = new LoggedLines();
    private EchoPort port;

    @AfterEach
    void close() throws IOException {
        port.close();
        log.close();
    }

    @BeforeEach
    void start() throws Exception {
        port = EchoPort.start(folder.resolve("old"), provider);
        port.tls.reloadEvery(20);
    }

    @Test
    void brokenFilesKeepTheOldCertificateAndWarnOnce() throws Exception {
        TlsFiles root = port.certificates.root();
        String key = Files.readString(port.files.key());

        replace(port.files.key(), Files.readString(root.key()));

        log.await("keeps using those that it has: " + port.files.key() + " is not the key of "
                + port.files.certificate());
        assertThat(EchoPort.greet(port.connect(root))).isEqualTo("root");
        assertThat(port.tls.isReloadFailing()).isTrue();
        replace(port.files.key(), key);
        Await.until("the files work again", () -> !port.tls.isReloadFailing());
        assertThat(log.lines()).filteredOn(line -> line.startsWith("WARN")).hasSize(1);
    }

    @Test
    void aNewCertificateReconnectsPeersOneAtATimeAndKeepsClientConnections() throws Exception {
        SSLSocket client = port.connect(port.certificates.root());
        List<SSLSocket> nodes = List.of(port.connect(port.files), port.connect(port.files), port.connect(port.files));
        EchoPort.greet(client);
        for (SSLSocket node : nodes) {
            EchoPort.greet(node);
        }
        long beforeNanos = System.nanoTime();
        Instant expiry = Instant.parse("2099-01-01T00:00:00Z");

        use(port.certificates.issue(
                "next",
                "urn:tenure:test:node",
                next -> TestCertificates.forLoopback(next).notAfter(expiry)));

        for (SSLSocket node : nodes) {
            EchoPort.awaitClosed(node);
        }
        assertThat(Duration.ofNanos(System.nanoTime() - beforeNanos)).isGreaterThan(Duration.ofSeconds(1));
        assertThat(port.tls.keys().certificateExpiry()).isEqualTo(expiry);
        assertThat(EchoPort.echoes(client)).isTrue();
        assertThat(port.connect(port.certificates.anonymous())
                        .getSession()
                        .getPeerPrincipal()
                        .getName())
                .isEqualTo("CN=next");
    }

    @Test
    void rotatingTheCaThroughABundleEndsTheConnectionsAndSessionsOfTheOldCa() throws Exception {
        TestCertificates next = new TestCertificates(folder.resolve("next"), EchoPort.REALM);
        Path both = Files.writeString(
                folder.resolve("both.pem"), Files.readString(port.files.ca()) + Files.readString(next.ca()));
        SSLContext oldRoot = trusting(both, port.certificates.root());
        SSLContext nextRoot = trusting(both, next.root());
        assertThat(EchoPort.greet(port.connect(nextRoot)))
                .as("it does not offer a certificate of an unknown CA")
                .isEqualTo("nobody");

        reload(() -> replace(port.files.ca(), Files.readString(both)));
        reload(() -> use(next.node()));
        SSLSocket old = port.connect(oldRoot);
        SSLSocket kept = port.connect(nextRoot);
        assertThat(List.of(EchoPort.greet(old), EchoPort.greet(kept))).containsOnly("root");
        SSLSocket resumed = port.connect(oldRoot);
        EchoPort.greet(resumed);
        assertThat(resumed.getSession().getCreationTime())
                .isEqualTo(old.getSession().getCreationTime());

        reload(() -> replace(port.files.ca(), Files.readString(next.ca())));

        assertThat(identityOrRefusal(port.connect(oldRoot))).isIn("nobody", "refused");
        EchoPort.awaitClosed(old);
        EchoPort.awaitClosed(resumed);
        assertThat(EchoPort.echoes(kept)).isTrue();
        log.await("after the CA file changed: its certificate is not signed by a CA that this node trusts");
    }

    @Test
    void theCaCanBeChangedAfterItHasExpired() throws Exception {
        GrowingTime.fromMillis(3_000, life -> {
            Instant expiry = Instant.now().plus(life);
            TestCertificates brief =
                    new TestCertificates(folder.resolve("brief"), EchoPort.REALM, ca -> ca.notAfter(expiry));
            assertThatCode(() -> {
                        TlsFiles files = brief.node();
                        replace(port.files.ca(), Files.readString(files.ca()));
                        use(files);
                    })
                    .doesNotThrowAnyException();
            Await.until("the CA has expired", () -> Instant.now().isAfter(expiry));
            GrowingTime.needsTime(
                    () -> assertThat(port.tls.keys().whyOutOfDate()).isPresent());
        });
        TestCertificates next = new TestCertificates(folder.resolve("next"), EchoPort.REALM);
        reload(() -> replace(port.files.ca(), Files.readString(port.files.ca()) + Files.readString(next.ca())));
        reload(() -> use(next.node()));
        assertThat(EchoPort.greet(port.connect(next.root()))).isEqualTo("root");
    }

    @Test
    void anExpiredCaInTheFileIsNotTrusted() throws Exception {
        TestCertificates expired = new TestCertificates(
                folder.resolve("expired"),
                EchoPort.REALM,
                ca -> ca.notAfter(Instant.now().minusSeconds(60)));
        reload(() -> replace(port.files.ca(), Files.readString(port.files.ca()) + Files.readString(expired.ca())));

        assertThat(identityOrRefusal(port.connect(trusting(port.files.ca(), expired.root()))))
                .isEqualTo("refused");
        log.await("its certificate is from a CA that expired at");
        assertThat(EchoPort.greet(port.connect(port.certificates.root()))).isEqualTo("root");
    }

    @Test
    void aDialedConnectionIsClosedWhenItsCaIsRemoved() throws Exception {
        TestCertificates other = new TestCertificates(folder.resolve("other"), EchoPort.REALM);
        String ownCa = Files.readString(port.files.ca());
        reload(() -> replace(port.files.ca(), ownCa + Files.readString(other.ca())));
        try (ServerSocket server = SecuredCluster.sslContext(other.node())
                .getServerSocketFactory()
                .createServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Channel dialed = port.network
                    .channels()
                    .connect(server.getLocalSocketAddress(), 20_000, channel -> {})
                    .channel();
            try (SSLSocket accepted = (SSLSocket) server.accept()) {
                accepted.startHandshake();
                assertThat(dialed.isOpen()).isTrue();

                reload(() -> replace(port.files.ca(), ownCa));

                Await.until("the connection is closed", () -> !dialed.isOpen());
                log.await("after the CA file changed");
            }
        }
    }

    @Test
    void aResumedTlsSessionDoesNotOutliveItsCertificate() throws Exception {
        // On a busy machine, a certificate may expire before its first use.
        long seconds = 2;
        while (!isRefusedOnceExpired(Instant.now().plusSeconds(seconds))) {
            seconds *= 2;
        }
        log.await("its certificate has expired");
    }

    /** Returns false if even the first connection was refused. */
    private boolean isRefusedOnceExpired(Instant expiry) throws IOException {
        SSLContext brief = SecuredCluster.sslContext(
                port.certificates.issue("brief", "urn:tenure:test:root", builder -> builder.notAfter(expiry)));
        if (!identityOrRefusal(port.connect(brief)).equals("root")) {
            return false;
        }
        Await.until("the certificate has expired", () -> Instant.now().isAfter(expiry));
        assertThat(identityOrRefusal(port.connect(brief))).isEqualTo("refused");
        return true;
    }

    private static String identityOrRefusal(SSLSocket socket) {
        try {
            return EchoPort.greet(socket);
        } catch (IOException e) {
            return "refused";
        }
    }

    private static SSLContext trusting(Path ca, TlsFiles files) {
        return SecuredCluster.sslContext(new TlsFiles(ca, files.certificate(), files.key()));
    }

    private interface Change {
        void make() throws IOException;
    }

    private void reload(Change change) throws IOException {
        NodeKeys before = port.tls.keys();
        change.make();
        Await.until("the reload", () -> port.tls.keys() != before);
    }

    private void use(TlsFiles next) throws IOException {
        replace(port.files.certificate(), Files.readString(next.certificate()));
        replace(port.files.key(), Files.readString(next.key()));
    }

    /** Keeps the file's modification time, so that only its contents reveal the change. */
    private void replace(Path file, String contents) throws IOException {
        Path next = Files.setLastModifiedTime(
                Files.writeString(folder.resolve("next.tmp"), contents), Files.getLastModifiedTime(file));
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
