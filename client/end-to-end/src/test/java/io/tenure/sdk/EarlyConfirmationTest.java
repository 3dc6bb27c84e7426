package io.tenure.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.api.redis.RespClient;
import io.tenure.bench.harness.process.Transfers;
import io.tenure.bench.harness.relay.LinkConditions;
import io.tenure.bench.harness.relay.RelayNet;
import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import io.tenure.client.WriteResult;
import io.tenure.config.Settings;
import io.tenure.server.ClusterWithPorts;
import io.tenure.server.TenureNode;
import io.tenure.transport.Await;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three nodes on real sockets. Node 0 leads and is far away, and the clients are next to node 1. The tests count early
 * confirmations instead of timing them, and try again if a busy machine lets the leader's response win.
 */
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class EarlyConfirmationTest {
    private static final LinkConditions FAR = LinkConditions.delayed(Duration.ofMillis(40));

    private final RelayNet net = new RelayNet(1);
    private final List<TenureNode> nodes = new ArrayList<>();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private int redisPort;
    private int httpPort;
    private TenureClient near;
    private TenureClient atLeader;
    private int round;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException, InterruptedException {
        List<Integer> ports = FreePorts.find(8);
        redisPort = ports.get(6);
        httpPort = ports.get(7);
        net.set("us", "europe", FAR);
        net.set("europe", "us", FAR);
        List<Integer> fromUs = new ArrayList<>();
        List<Integer> fromEurope = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            fromUs.add(i < 2 ? ports.get(i) : net.open("us", "europe", ports.get(i)));
            fromEurope.add(i < 2 ? net.open("europe", "us", ports.get(i)) : ports.get(i));
        }
        for (int id = 0; id < 3; id++) {
            String more = "earlyCommit: true\n"
                    + (id == 1
                            ? "redis: {port: %d, timeoutMillis: 30000}\nhttp: {port: %d}".formatted(redisPort, httpPort)
                            : "");
            nodes.add(TenureNode.start(Settings.parse(
                    "node.yaml", ClusterWithPorts.yaml(id, "geo", directory, id == 0 ? fromUs : fromEurope, more))));
        }
        near = connect(fromEurope);
        atLeader = connect(fromUs);
        atLeader.add("format", 1);
        Transfers.retry(() -> atLeader.transfer(0));
    }

    private static TenureClient connect(List<Integer> ports) {
        String addresses = "127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d".formatted(ports.get(1), ports.get(3), ports.get(5));
        return TenureClient.connect(ClientOptions.of(addresses).withTimeout(Duration.ofMinutes(1)));
    }

    @AfterAll
    void stop() {
        Stream.of(near, atLeader).filter(Objects::nonNull).forEach(TenureClient::close);
        net.close();
        nodes.parallelStream().forEach(TenureNode::close);
    }

    @Test
    void theSdkCompletesSetsAndTransactionsOnANearbyFollowersConfirmation() {
        round = 0;
        Await.until("a SET and an addition are confirmed early", () -> {
            long before = near.earlyConfirmations();
            String value = "v" + ++round;
            WriteResult written = near.set("sdk", value);
            assertThat(atLeader.get("sdk")).contains(value);
            assertThat(near.sessionIndex()).isEqualTo(written.index());
            assertThat(near.add("sum", 1).sum()).isEqualTo(round);
            return near.earlyConfirmations() == before + 2;
        });
        assertThat(atLeader.earlyConfirmations()).isZero();
    }

    @Test
    void redisCommandsAreConfirmedByANearbyFollowerAndKeepTheirOrder() throws IOException {
        try (RespClient redis = new RespClient(redisPort)) {
            Await.until("a SET and a pipeline are confirmed early", () -> {
                long before = earlyConfirmationsOfNode1();
                assertThat(redis.call("SET", "n", "10")).isEqualTo("+OK");
                assertThat(atLeader.get("n")).contains("10");
                redis.send(RespClient.encode("INCR", "n")
                        + RespClient.encode("GET", "n")
                        + RespClient.encode("INCR", "n"));
                assertThat(List.of(redis.read(), redis.read(), redis.read())).containsExactly(":11", "\"11\"", ":12");
                assertThat(redis.call("GET", "n")).isEqualTo("\"12\"");
                assertThat(redis.call("INCR", "n")).isEqualTo(":13");
                assertThat(redis.call("WAIT", "2", "0")).isEqualTo(":2");
                return earlyConfirmationsOfNode1() >= before + 3;
            });
        }
    }

    @Test
    void anHttpPutIsConfirmedByANearbyFollower() {
        Await.until("a PUT is confirmed early", () -> {
            long before = earlyConfirmationsOfNode1();
            String value = "v" + ++round;
            call("PUT", "/keys/web", value);
            assertThat(atLeader.get("web")).contains(value);
            return earlyConfirmationsOfNode1() > before;
        });
    }

    private long earlyConfirmationsOfNode1() throws IOException, InterruptedException {
        String name = "tenure_early_confirmations_total ";
        return call("GET", "/metrics", "")
                .lines()
                .filter(line -> line.startsWith(name))
                .mapToLong(line -> Long.parseLong(line.substring(name.length())))
                .findFirst()
                .orElseThrow();
    }

    private String call(String method, String path, String body) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + httpPort + path))
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }
}
