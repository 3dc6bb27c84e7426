package io.tenure.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.api.redis.RespClient;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.Transfers;
import io.tenure.bench.harness.relay.Cut;
import io.tenure.bench.harness.relay.LinkConditions;
import io.tenure.bench.harness.relay.RelayNet;
import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import io.tenure.client.recipes.FencedLock;
import io.tenure.client.recipes.HeldKey;
import io.tenure.client.recipes.KeepAlive;
import io.tenure.config.Settings;
import io.tenure.server.ClusterWithPorts;
import io.tenure.server.TenureNode;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes on real sockets, with 20 Mbit/s between them. Node 0 leads. */
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.MethodName.class) // Node 2's connections become idle during the import.
final class NarrowLinkTest {
    private static final LinkConditions NARROW =
            new LinkConditions(Duration.ofMillis(20), Duration.ZERO, 2_500_000, Cut.NONE);
    private static final Duration TIME_TO_LIVE = Duration.ofSeconds(4);
    private static final String VALUE = "x".repeat(100 << 10);

    private final RelayNet net = new RelayNet(1);
    private final List<TenureNode> nodes = new ArrayList<>();
    private final List<RespClient> redisClients = new ArrayList<>();
    private List<Integer> ports;
    private TenureClient importer;
    private TenureClient other;
    private long node2IdleAtNanos;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException, InterruptedException {
        ports = FreePorts.find(9);
        for (int id = 0; id < 3; id++) {
            List<Integer> routes = new ArrayList<>();
            for (int i = 0; i < 6; i++) {
                net.set("node" + id, "node" + i / 2, NARROW);
                routes.add(i / 2 == id ? ports.get(i) : net.open("node" + id, "node" + i / 2, ports.get(i)));
            }
            String more = "profile: geo\nredis: {port: %d, timeoutMillis: 60000, scripts: false}"
                    .formatted(ports.get(6 + id));
            nodes.add(TenureNode.start(
                    Settings.parse("node.yaml", ClusterWithPorts.yaml(id, "narrow", directory, routes, more))));
        }
        String addresses = "127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d".formatted(ports.get(1), ports.get(3), ports.get(5));
        ClientOptions options = ClientOptions.of(addresses).withTimeout(Duration.ofMinutes(1));
        importer = TenureClient.connect(options);
        other = TenureClient.connect(options);
        other.add("format", 1);
        Transfers.retry(() -> other.transfer(0));
        assertThat(redisAt(2).call("SET", "token", "secret")).isEqualTo("+OK");
        node2IdleAtNanos = System.nanoTime() + Duration.ofSeconds(6).toNanos();
    }

    @AfterAll
    void stop() throws IOException {
        for (RespClient client : redisClients) {
            client.close();
        }
        Stream.of(importer, other).filter(Objects::nonNull).forEach(TenureClient::close);
        net.close();
        nodes.parallelStream().forEach(TenureNode::close);
    }

    /**
     * The SDK and a follower's Redis port together write 20 MB at once. Replicating that data takes twice the locks'
     * time to live.
     */
    @Test
    void aBulkImportCausesNoLockToExpire() throws IOException {
        String ttlMillis = Long.toString(TIME_TO_LIVE.toMillis());
        try (KeepAlive own = new KeepAlive(importer, TIME_TO_LIVE);
                KeepAlive foreign = new KeepAlive(other, TIME_TO_LIVE)) {
            HeldKey ownLock = new FencedLock(own, "own", "me").tryAcquire().orElseThrow();
            HeldKey foreignLock =
                    new FencedLock(foreign, "foreign", "me").tryAcquire().orElseThrow();
            RespClient holder = redisAt(1);
            assertThat(holder.call("SET", "lock", "me", "NX", "PX", ttlMillis)).isEqualTo("+OK");

            List<RespClient> writers = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                writers.add(redisAt(1));
                writers.get(i).send(RespClient.encode("SET", "bulk", VALUE));
            }
            CompletableFuture<Void> imported =
                    CompletableFuture.allOf(Stream.generate(() -> importer.setAsync("bulk", VALUE))
                            .limit(150)
                            .toArray(CompletableFuture<?>[]::new));
            while (!imported.isDone()) {
                assertThat(holder.call("PEXPIRE", "lock", ttlMillis)).isEqualTo(":1");
            }

            assertThat(imported).isCompleted();
            assertThat(holder.call("GET", "lock")).isEqualTo("\"me\"");
            for (RespClient writer : writers) {
                assertThat(writer.read()).isEqualTo("+OK");
            }
            assertThat(List.of(ownLock, foreignLock)).allMatch(HeldKey::isHeld);
        }
    }

    @Test
    void getdelStillReturnsTheValueIfTheReplyOnAnIdleConnectionIsLate() throws IOException, InterruptedException {
        Await.pause(Duration.ofNanos(node2IdleAtNanos - System.nanoTime()));
        RespClient redis = redisAt(2);
        net.set("node0", "node2", LinkConditions.delayed(Duration.ofMillis(1_200)));
        assertThat(redis.call("GETDEL", "token")).isEqualTo("\"secret\"");
    }

    private RespClient redisAt(int id) throws IOException {
        RespClient client = new RespClient(ports.get(6 + id));
        redisClients.add(client);
        return client;
    }
}
