package io.tenure.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.api.redis.RespClient;
import io.tenure.config.Settings;
import io.tenure.transport.Await;
import io.tenure.transport.FreePorts;
import io.tenure.transport.RawConnection;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each test fails if a node accepts a setting of its ports but ignores it. */
@Tag("full")
final class PortSettingsTest {
    @TempDir
    private Path directory;

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "other systems have only one loopback address")
    void eachPortListensOnlyAtItsBindAddress() throws IOException {
        List<Integer> ports = FreePorts.find(5);
        String more = """
                bindAddress: 127.0.0.2
                redis: {port: %d, clusterPort: %d, bindAddress: 127.0.0.3}
                http: {port: %d, bindAddress: 127.0.0.4}""".formatted(ports.get(2), ports.get(3), ports.get(4));
        List<String> hosts = List.of("127.0.0.2", "127.0.0.2", "127.0.0.3", "127.0.0.3", "127.0.0.4");
        String yaml = ClusterWithPorts.yaml(0, "test", directory, ports.subList(0, 2), more);
        try (TenureNode node = TenureNode.start(Settings.parse("node.yaml", yaml))) {
            assertThat(node.clientPort()).isEqualTo(ports.get(1));
            for (int i = 0; i < ports.size(); i++) {
                int port = ports.get(i);
                new Socket(hosts.get(i), port).close();
                assertThatThrownBy(() -> new Socket(InetAddress.getLoopbackAddress(), port).close())
                        .isInstanceOf(ConnectException.class);
            }
        }
    }

    @Test
    void aLimitOfZeroTurnsTunnelsOff() throws IOException {
        try (ClusterWithPorts cluster = new ClusterWithPorts(directory, 1, "limits: {tunnelsMax: 0}");
                RawConnection client = new RawConnection(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), cluster.clientPort(0)))) {
            var hello = RawConnection.clientHello().setTunnelTo(cluster.addresses());
            assertThat(client.hello(hello.build()).getReason()).contains("carries no tunnels (limits.tunnelsMax)");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            scriptMillisMax: 20                                 | while true do end                            | more than 20 ms
            scriptMillisMax: 60000, scriptMemoryBytesMax: 8 MiB | local t = {} for i = 1, 1e8 do t[i] = {} end | more than 8388608 bytes
            """)
    void aScriptIsStoppedAtItsLimit(String limit, String script, String error) throws IOException {
        try (ClusterWithPorts cluster = new ClusterWithPorts(directory, 1, "", "timeoutMillis: 60000, " + limit);
                RespClient client = new RespClient(cluster.redisPort(0))) {
            assertThat(client.call("EVAL", script, "0")).contains(error);
        }
    }

    /** The fixture sets {@code redis.readOnlyStalenessMillis} to a minute. */
    @Test
    void aReadOnlyConnectionReadsWithoutAMajority() throws IOException {
        try (ClusterWithPorts cluster = new ClusterWithPorts(directory, 2, "profile: lan", "timeoutMillis: 500")) {
            cluster.client().set("k", "v");
            int leader = cluster.leader();
            cluster.stop(1 - leader);
            try (RespClient client = new RespClient(cluster.redisPort(leader))) {
                Await.until("the lease has ended", () -> client.call("GET", "k").startsWith("-"));
                client.call("READONLY");
                Await.until("a stale read", Duration.ofSeconds(20), () -> client.call("GET", "k"), "\"v\""::equals);
            }
        }
    }
}
