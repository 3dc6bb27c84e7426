package io.tenure.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.client.TenureClient;
import io.tenure.config.Settings;
import io.tenure.config.SettingsException;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the start of a node whose Redis, HTTP or etcd port is already in use. */
@Tag("full")
final class OptionalPortsTest {
    @TempDir
    private Path folder;

    private Settings settings(String more) throws IOException {
        return Settings.parse(
                "node0.yaml", more + "\n" + ClusterWithPorts.yaml(0, "test", folder, FreePorts.find(2), ""));
    }

    @ParameterizedTest
    @CsvSource({"redis, port", "redis, clusterPort", "http, port", "etcd, port"})
    void aPortInUseFailsTheStartUnlessItIsOptional(String group, String key) throws Exception {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String named = group + ": {" + key + ": " + other.getLocalPort();
            assertThatThrownBy(() -> TenureNode.start(settings(named + "}")))
                    .isInstanceOf(SettingsException.class)
                    .hasMessageStartingWith(
                            "node0.yaml:1: " + group + "." + key + ": 127.0.0.1:" + other.getLocalPort())
                    .hasMessageContaining("already in use");
            try (TenureNode node = TenureNode.start(settings(named + ", optional: true}"));
                    TenureClient client = TenureClient.connect("127.0.0.1:" + node.clientPort())) {
                client.set("k", "v");
                assertThat(client.get("k")).contains("v");
            }
        }
    }

    @Test
    void redisAndHttpPortsAreOffByDefaultAndBindToLoopback() throws Exception {
        assertThat(settings("").listeners()).isOne();
        Settings named = settings("bindAddress: 0.0.0.0\nredis: {port: 1}\nhttp: {port: 2}");
        assertThat(named.summary()).contains("Redis on 127.0.0.1:1, HTTP on 127.0.0.1:2");
        assertThatThrownBy(() -> settings("redis: {port: 1}\nhttp: {port: 1}"))
                .hasMessageContaining("node0.yaml:2: http.port: 1 is not allowed: the same as redis.port");
    }
}
