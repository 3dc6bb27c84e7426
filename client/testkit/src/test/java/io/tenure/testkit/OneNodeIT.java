package io.tenure.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.client.TenureClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

final class OneNodeIT {
    @RegisterExtension
    static final TenureExtension TENURE = new TenureExtension(
            1,
            Map.of(
                    "clusterId",
                    "shop",
                    "redis.databases",
                    "{0: 'cache:'}",
                    "redis.timeoutMillis",
                    "30000",
                    "etcd.port",
                    "none"));

    @Test
    void allPortsServeTheSameKeysWithTheGivenSettings(TenureClient client, TenureCluster cluster) throws IOException {
        ClusterNode node = cluster.leader();
        assertThat(RedisLine.send(node.redisUri(), "SET name Sam")).isEqualTo("+OK");
        assertThat(RedisLine.send(node.redisClusterUri(), "CLUSTER SLOTS")).isEqualTo("*1");
        assertThat(client.get("cache:name")).hasValue("Sam");
        URI key = node.httpUri().resolve("/keys/cache:name");
        try (InputStream value = key.toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
            assertThat(value).asString(UTF_8).contains("\"value\":\"Sam\"");
        }
        assertThat(node.logFile()).content().contains("cluster shop").doesNotContain("etcd.port");
    }

    @Test
    void aClosedClientIsReplaced() {
        TENURE.client().close();
        assertThat(TENURE.client().get("absent")).isEmpty();
    }

    @Test
    void nettyAndProtobufAreNotOnTheClassPath() {
        for (String name : List.of("io.netty.buffer.ByteBuf", "com.google.protobuf.Message")) {
            assertThatThrownBy(() -> Class.forName(name)).isInstanceOf(ClassNotFoundException.class);
        }
    }

    @Test
    void misuseOfTheTestClusterGetsAClearError() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TenureCluster.start(2))
                .withMessageContaining("1 or 3 nodes, not 2");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TENURE.cluster().node(1))
                .withMessage("there is no node 1; the IDs are [0]");
        assertThatIllegalStateException()
                .isThrownBy(new TenureExtension()::client)
                .withMessageContaining("@RegisterExtension");
        assertThatIllegalStateException().isThrownBy(TENURE.cluster()::etcdUris).withMessageContaining("etcd.port");
        for (String name : List.of(
                "dataDir", "redis.port", "http.bindAddress", "security.ca", "etcd.port", "etcd", "redis", "a: b")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> new TenureExtension(1, Map.of(name, "1")))
                    .withMessageContaining(name);
        }
    }
}
