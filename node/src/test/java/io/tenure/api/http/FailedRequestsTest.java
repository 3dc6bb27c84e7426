package io.tenure.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import io.tenure.server.ClusterWithPorts;
import io.tenure.transport.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Tests which requests the time series {@code failed} of {@code /cluster/traffic} counts. */
@Tag("full")
final class FailedRequestsTest {
    private int httpPort;

    @Test
    void withoutAQuorumEachRequestCountsAsOneFailureHoweverOftenItWasRetried(@TempDir Path directory) throws Exception {
        try (ClusterWithPorts cluster = new ClusterWithPorts(directory, 2, "")) {
            int survivor = cluster.follower();
            httpPort = cluster.httpPort(survivor);
            cluster.stop(1 - survivor);
            Await.until(
                    "the loss of the leader",
                    () -> get("/cluster").get("leader").isNull());
            String address = get("/cluster")
                    .at("/members/" + survivor + "/clientAddress")
                    .asString();

            try (RawHttp read = new RawHttp(httpPort).send("GET /keys/a HTTP/1.0\r\n\r\n");
                    RawHttp write = new RawHttp(httpPort).send("DELETE /keys/a HTTP/1.0\r\n\r\n");
                    RawHttp redis = new RawHttp(cluster.redisPort(survivor)).send("SET a 1\r\nQUIT\r\n");
                    RawHttp script = new RawHttp(cluster.redisPort(survivor))
                            .send("EVAL \"return redis.call('INCR','a')\" 1 a\r\nQUIT\r\n");
                    TenureClient sdk =
                            TenureClient.connect(ClientOptions.of(address).withTimeout(Duration.ofSeconds(3)))) {
                assertThat(List.of(sdk.setAsync("a", "1"), sdk.getAsync("a")))
                        .allSatisfy(call -> assertThatThrownBy(call::join).hasMessageContaining("gave up"));
                assertThat(read.readToEnd()).startsWith("HTTP/1.1 503");
                assertThat(write.readToEnd()).startsWith("HTTP/1.1 503");
                assertThat(redis.readToEnd()).startsWith("-");
                assertThat(script.readToEnd()).startsWith("-");
            }
            // Health checks and invalid requests are not failures of the cluster.
            assertThat(RawHttp.exchange(httpPort, "GET /readyz HTTP/1.1\r\n\r\n"))
                    .startsWith("HTTP/1.1 503");
            assertThat(get("/keys?limit=x").has("error")).isTrue();

            long second = System.currentTimeMillis() / 1000;
            Await.until(
                    "the last sample",
                    () -> get("/cluster/traffic?seconds=1").at("/seconds/0").asLong() > second);
            Await.until("all failures", () -> failures() >= 6);
            assertThat(failures()).isEqualTo(6);
        }
    }

    private long failures() throws IOException {
        return get("/cluster/traffic?seconds=600")
                .get("failed")
                .valueStream()
                .mapToLong(JsonNode::asLong)
                .sum();
    }

    private JsonNode get(String target) throws IOException {
        String response = RawHttp.exchange(httpPort, "GET " + target + " HTTP/1.1\r\n\r\n");
        return new ObjectMapper().readTree(response.substring(response.indexOf("\r\n\r\n")));
    }
}
