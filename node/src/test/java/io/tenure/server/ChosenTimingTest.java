package io.tenure.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.api.redis.RespClient;
import io.tenure.cli.KvRun;
import io.tenure.cli.RunningKv;
import io.tenure.transport.Await;
import io.tenure.transport.LoggedLines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What users see of two real nodes that are 12 ms apart, and choose their timing. */
@Tag("full")
@EnabledOnOs(value = OS.LINUX, disabledReason = "other systems have only one loopback address")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ChosenTimingTest {
    private static LoopbackProxy peers;
    private static LoopbackProxy clients;
    private static ClusterWithPorts cluster;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        peers = new LoopbackProxy(6);
        clients = new LoopbackProxy(0);
        cluster = new ClusterWithPorts("distant", directory, 2);
        for (int id = 0; id < 2; id++) {
            peers.forward(cluster.peerPort(id));
            clients.forward(cluster.clientPort(id));
        }
        cluster.setSettings("profile: auto\nbindAddress: " + LoopbackProxy.BIND_ADDRESS);
        try (LoggedLines log = new LoggedLines()) {
            cluster.startAndAwaitLeader();
            log.await("this node now uses the timing of geo, because voter ");
        }
        Await.until("both nodes have geo", () -> !kv("status").contains("/ 350 /"));
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
        clients.close();
        peers.close();
    }

    /** It runs before any node restarts, because only the node that has chosen remembers it. */
    @Test
    @Order(1)
    void theStatusAndTheOverviewShowTheChoice() {
        Await.until("the text", () -> kv("status"), text -> text.contains("\ntiming: geo, chosen by the distances"));
        Await.until(
                "the JSON",
                () -> kv("status", "-o", "json"),
                json -> json.contains("\"timing\":\"geo\"") && json.contains("\"profile\":\"auto\""));
        Await.until(
                "the overview",
                () -> cluster.httpGet(0, "/cluster"),
                json -> json.contains("\"timing\":\"geo\"") && json.contains("\"profile\":\"auto\""));
        Await.until(
                "the timeline",
                () -> cluster.httpGet(0, "/cluster/timeline"),
                json -> json.contains("chose the timing of geo, because voter "));
    }

    @Test
    void redisHasTheTimeoutOfGeo() throws IOException {
        cluster.stop(1);
        try (RespClient redis = new RespClient(cluster.redisPort(0))) {
            long startNanos = System.nanoTime();

            assertThat(redis.call("SET", "key", "value")).startsWith("-");
            assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThan(Duration.ofSeconds(4));
        } finally {
            cluster.start(1);
            cluster.leader();
        }
    }

    @Test
    void aLockOutlastsTheLongerFailover(@TempDir Path directory) throws Exception {
        Path done = directory.resolve("done");
        String script = "until [ -e \"$0\" ]; do sleep 0.1; done";
        try (var _ = run("lock", "held", "--", "sh", "-c", script, done.toString())) {
            try {
                awaitTtlOfGeo("held");
            } finally {
                Files.createFile(done);
                Await.until("the release", () -> cluster.client().get("held").isEmpty());
            }
        }
    }

    @Test
    void aRegistrationOutlastsTheLongerFailover() {
        try (var _ = run("register", "listed", "value")) {
            awaitTtlOfGeo("listed");
        }
    }

    private static RunningKv run(String... words) {
        return new RunningKv(cluster.addresses(), _ -> {}, List.of(words));
    }

    private static void awaitTtlOfGeo(String key) {
        Await.until("the key " + key, () -> cluster.client().get(key).isPresent());
        Await.until(
                "the TTL of " + key,
                Duration.ofSeconds(15),
                () -> cluster.client().timeToLive(key).orElse(Duration.ZERO).toSeconds(),
                seconds -> seconds > 17 && seconds <= 22);
    }

    private static String kv(String... words) {
        return KvRun.of(cluster.client(), words).out();
    }
}
