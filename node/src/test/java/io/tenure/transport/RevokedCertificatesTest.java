package io.tenure.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.protocol.tls.TestCertificates;
import io.tenure.protocol.tls.TlsFileException;
import io.tenure.protocol.tls.TlsFiles;
import io.tenure.server.SecuredCluster;
import io.tenure.transport.tls.NodeKeys;
import io.tenure.transport.tls.TlsProvider;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests a port that has revocation lists. */
@Timeout(60)
@Tag("full")
final class RevokedCertificatesTest {
    @TempDir
    Path folder;

    private final LoggedLines log = new LoggedLines();
    private TestCertificates certificates;
    private TlsFiles node;
    private TlsFiles root;
    private Path crl;
    private EchoPort port;

    @BeforeEach
    void issue() throws Exception {
        certificates = new TestCertificates(folder, EchoPort.REALM);
        node = certificates.node();
        root = certificates.root();
        crl = Files.writeString(folder.resolve(EchoPort.CRL), certificates.revoke());
    }

    @AfterEach
    void close() throws IOException {
        if (port != null) {
            port.close();
        }
        log.close();
    }

    private void start(TlsProvider provider, PortRules.Kind kind) throws Exception {
        port = new EchoPort(certificates, _ -> node, provider, false, kind, 100, Long.MAX_VALUE).runHandshakes();
        port.tls.reloadEvery(20);
    }

    private void start() throws Exception {
        start(TlsProvider.JDK, PortRules.Kind.CLIENTS);
    }

    @ParameterizedTest
    @EnumSource(TlsProvider.class)
    void aNewListEndsTheConnectionsAndSessionsOfItsCertificates(TlsProvider provider) throws Exception {
        start(provider, PortRules.Kind.CLIENTS);
        SSLContext stolen = SecuredCluster.sslContext(root);
        SSLSocket open = greeted(port.connect(stolen));
        SSLSocket resumed = greeted(port.connect(stolen));
        SSLSocket other = greeted(port.connect(certificates.monitor()));
        assertThat(resumed.getSession().getCreationTime())
                .isEqualTo(open.getSession().getCreationTime());

        replace(crl, certificates.revoke(root));

        log.await("after the revocation lists changed: its certificate is revoked");
        assertRefused(port.connect(stolen));
        assertRefused(port.connect(root));
        EchoPort.awaitClosed(open);
        EchoPort.awaitClosed(resumed);
        assertThat(EchoPort.echoes(other)).isTrue();
        assertThat(port.tls.isReloadFailing()).isFalse();
    }

    @Test
    void aRevokedNodeIsNeitherAcceptedNorDialed() throws Exception {
        TlsFiles stolen = anotherNode();
        replace(crl, certificates.revoke(stolen));
        start(TlsProvider.JDK, PortRules.Kind.PEERS);
        assertRefused(port.connect(stolen));
        assertThat(EchoPort.greet(port.connect(node))).isEqualTo("node");

        Path elsewhere = Files.copy(
                stolen.ca(), Files.createDirectory(folder.resolve("elsewhere")).resolve("ca.pem"));
        TlsFiles withoutList = new TlsFiles(elsewhere, stolen.certificate(), stolen.key());
        try (EchoPort other = new EchoPort(
                certificates, _ -> withoutList, TlsProvider.JDK, false, PortRules.Kind.PEERS, 100, Long.MAX_VALUE)) {
            assertThat(port.dial(port.tls.dialer(), other.runHandshakes().address())
                            .get())
                    .startsWith("its certificate is revoked");
        }
    }

    @Test
    void aBrokenListKeepsTheLastOneAndDelaysNoRenewal() throws Exception {
        replace(crl, certificates.revoke(root));
        start();

        Files.delete(crl);

        log.await("cannot reload the revocation lists, so this node keeps using those that it has: " + crl);
        NodeKeys before = port.tls.keys();
        use(anotherNode());
        Await.until("the renewal", () -> port.tls.keys() != before);
        assertRefused(port.connect(root));
        assertThat(port.tls.isReloadFailing()).isTrue();
    }

    @Test
    void aBrokenKeyDelaysNoRevocation() throws Exception {
        start();
        SSLSocket open = greeted(port.connect(root));
        replace(node.key(), "broken");
        log.await("cannot reload the certificates");

        replace(crl, certificates.revoke(root));

        log.await("reloaded the revocation lists");
        // The next warning shows that this reload is complete.
        Files.delete(crl);
        log.await("cannot reload the revocation lists");
        assertThat(log.lines()).anyMatch(line -> line.contains("closed the connection"));
        EchoPort.awaitClosed(open);
    }

    @Test
    void aNodeDoesNotStartWithABrokenListOrARevokedCertificate() throws Exception {
        replace(crl, "broken");
        assertThatThrownBy(this::start)
                .isInstanceOf(TlsFileException.class)
                .hasMessageContaining(crl + " has no revocation list");

        replace(crl, certificates.revoke(node));
        assertThatThrownBy(this::start)
                .isInstanceOf(TlsFileException.class)
                .hasMessageContainingAll("the node's certificate is revoked", "replace " + node.certificate());
    }

    @Test
    void aNodeObeysTheListThatRevokesItAndIsUnreadyUntilItHasANewCertificate() throws Exception {
        start();
        SSLSocket open = greeted(port.connect(root));

        replace(crl, certificates.revoke(node, root));

        EchoPort.awaitClosed(open);
        assertThat(port.network.whyCertificateIsInvalid()).get().asString().contains("is revoked");
        assertThat(port.tls.isReloadFailing()).isTrue();
        use(anotherNode());
        Await.until("the new certificate", () -> !port.tls.isReloadFailing());
        assertThat(port.network.whyCertificateIsInvalid()).isEmpty();
    }

    @Test
    void aNodeKeepsItsCertificateIfTheNextOneIsRevoked() throws Exception {
        TlsFiles revoked = anotherNode();
        replace(crl, certificates.revoke(revoked));
        start();
        NodeKeys before = port.tls.keys();

        use(revoked);

        log.await("the node's certificate is revoked");
        assertThat(port.tls.keys()).isSameAs(before);
        assertThat(port.network.whyCertificateIsInvalid()).isEmpty();
    }

    private TlsFiles anotherNode() {
        return certificates.issue("other", "urn:tenure:test:node", TestCertificates::forLoopback);
    }

    private static SSLSocket greeted(SSLSocket socket) throws IOException {
        assertThat(EchoPort.greet(socket)).isIn("root", "monitor");
        return socket;
    }

    private static void assertRefused(SSLSocket socket) {
        assertThatThrownBy(() -> EchoPort.greet(socket))
                .isInstanceOfAny(EOFException.class, SocketException.class, SSLException.class);
    }

    private void use(TlsFiles next) throws IOException {
        replace(node.certificate(), Files.readString(next.certificate()));
        replace(node.key(), Files.readString(next.key()));
    }

    private void replace(Path file, String contents) throws IOException {
        Files.move(Files.writeString(folder.resolve("next.tmp"), contents), file, StandardCopyOption.ATOMIC_MOVE);
    }
}
