package io.tenure.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.config.Settings;
import io.tenure.config.SettingsException;
import io.tenure.server.ClusterWithPorts;
import io.tenure.server.TenureNode;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a node without certificates refuses by default. */
@Timeout(120)
final class UnaskedAccessTest {
    @TempDir
    Path directory;

    private List<Integer> ports;

    @BeforeEach
    void findPorts() throws IOException {
        ports = FreePorts.find(3);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "bindAddress: 0.0.0.0",
                "redis: {port: PORT, bindAddress: 0.0.0.0}",
                "redis: {clusterPort: PORT, bindAddress: 0.0.0.0, optional: true}",
                "http: {port: PORT, bindAddress: 0.0.0.0}",
                "etcd: {port: PORT, bindAddress: 0.0.0.0}"
            })
    void aPortBeyondLoopbackNeedsADecisionAboutSecurity(String port) throws IOException {
        String file = settings(port);

        TenureRun check = TenureRun.of("--conf", file, "--check");

        assertThat(check.exitCode()).as(check.output()).isEqualTo(Main.REFUSED);
        assertThat(check.output())
                .contains(
                        "0.0.0.0:",
                        "tenure certs --out certs --realm open --nodes 127.0.0.1",
                        "security: {ca: certs/ca.pem, certificate: certs/127.0.0.1.pem, key: certs/127.0.0.1.key}",
                        "security: none");
        assertThatThrownBy(() -> TenureNode.start(Settings.load(file)).close())
                .isInstanceOf(SettingsException.class)
                .satisfies(refusal -> assertThat(check.output()).contains(refusal.getMessage()));
        assertThat(directory.resolve("data")).doesNotExist();
        TenureRun.succeed("--conf", settings(port + "\nsecurity: none"), "--check");
    }

    @Test
    void joinRefusesBeforeItAsksTheCluster() throws IOException {
        TenureRun join = TenureRun.of(
                "join", "--conf", settings("bindAddress: 0.0.0.0"), "--cluster", "127.0.0.1:" + ports.get(2));

        assertThat(join.exitCode()).as(join.output()).isEqualTo(Main.REFUSED);
        assertThat(join.output()).contains("security: none");
    }

    @Test
    void theDataDirectoryIsPrivateWithoutTlsAlsoAfterAnUpgrade() throws IOException {
        Settings settings = Settings.load(settings(""));
        Path data = Path.of(settings.nodeFolder());

        TenureNode.start(settings).close();
        assertThat(Files.getPosixFilePermissions(data)).isEqualTo(PosixFilePermissions.fromString("rwx------"));

        Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-xr-x"));
        TenureNode.start(settings).close();
        assertThat(Files.getPosixFilePermissions(data)).isEqualTo(PosixFilePermissions.fromString("rwx------"));
    }

    @Test
    void aPageOfAnotherSiteCannotReadThroughItsOwnHostName() throws IOException {
        String file = settings("security: none\nhttp: {port: PORT, bindAddress: 0.0.0.0}");
        TenureNode node = TenureNode.start(Settings.load(file));
        try (node) {
            for (String host : List.of("tenure", "127.0.0.1:7280", "db.apps.svc", "db.apps.svc.cluster.local")) {
                assertThat(status("/keys?prefix=", "Host: " + host)).as(host).isEqualTo("200");
            }
            for (String path : List.of("/keys?prefix=", "/keys/a", "/watch?prefix=", "/history?prefix=", "/cluster")) {
                assertThat(status(path, "Host: site.example")).as(path).isEqualTo("403");
            }
            assertThat(status("/keys?prefix=", "Host: kv.example\r\nSec-Fetch-Site: same-origin"))
                    .as("behind an HTTPS proxy")
                    .isEqualTo("200");
            assertThat(status("/metrics", "Host: db0.example")).isEqualTo("200");
        }
    }

    private String status(String path, String headers) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), ports.get(2))) {
            String request = "GET " + path + " HTTP/1.1\r\n" + headers + "\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            byte[] start = socket.getInputStream().readNBytes("HTTP/1.1 200".length());
            return new String(start, StandardCharsets.US_ASCII).substring("HTTP/1.1 ".length());
        }
    }

    private String settings(String more) throws IOException {
        String lines = more.replace("PORT", ports.get(2).toString());
        String text = ClusterWithPorts.yaml(0, "open", directory.resolve("data"), ports.subList(0, 2), lines);
        return Files.writeString(directory.resolve("node.yaml"), text).toString();
    }
}
