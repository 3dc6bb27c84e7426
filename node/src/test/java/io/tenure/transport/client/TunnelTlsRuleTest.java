package io.tenure.transport.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.protocol.tls.TestCertificates;
import io.tenure.server.SecuredCluster;
import io.tenure.transport.TlsDetector;
import io.tenure.transport.client.SteppedEntrance.Ends;
import io.tenure.transport.tls.NodeKeys;
import io.tenure.transport.tls.NodeTls;
import io.tenure.transport.tls.TlsProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a tunnel may begin with, at an entrance that accepts both TLS and plaintext. */
@Timeout(120)
final class TunnelTlsRuleTest {
    private final ExecutorService handshakes = Executors.newSingleThreadExecutor();
    private SteppedEntrance entrance;
    private TestCertificates certificates;

    @BeforeEach
    void open(@TempDir Path folder) throws Exception {
        certificates = new TestCertificates(folder, "test");
        NodeKeys.Source keys = new NodeKeys.Source(certificates.node(), "test", List.of("127.0.0.1"));
        NodeTls tls = new NodeTls(keys, new NodeTls.Rules(true, true), TlsProvider.JDK, null);
        handshakes.execute(tls::serveClientHandshakes);
        entrance = new SteppedEntrance(Optional.of(tls));
    }

    @AfterEach
    void close() throws IOException {
        entrance.close();
        handshakes.shutdownNow();
    }

    @Test
    void afterATlsLoginNoPlaintextReachesTheMember() throws IOException {
        Ends tunnel = openWithTls();
        tunnel.near().frames().bytes(new byte[] {0, TlsDetector.TLS_FIRST_BYTE});
        assertThat(tunnel.far().socket().getInputStream().read()).isEqualTo(-1);
        assertThat(tunnel.near().frames().isClosedByOtherSide()).isTrue();
    }

    @Test
    void onlyTheClientsFirstByteMustBeginAHandshake() throws IOException {
        Ends tunnel = openWithTls();
        tunnel.near().pass(TlsDetector.TLS_FIRST_BYTE, tunnel.far());
        tunnel.far().pass(0, tunnel.near());
        tunnel.near().pass(0, tunnel.far());
    }

    @Test
    void afterAPlaintextLoginTheTunnelMayCarryEither() throws IOException {
        for (int first : new int[] {0, TlsDetector.TLS_FIRST_BYTE}) {
            Ends tunnel = entrance.open(entrance.member);
            tunnel.near().pass(first, tunnel.far());
        }
    }

    private Ends openWithTls() throws IOException {
        return entrance.open(
                SecuredCluster.socket(SecuredCluster.sslContext(certificates.root()), entrance.port()),
                entrance.member);
    }
}
