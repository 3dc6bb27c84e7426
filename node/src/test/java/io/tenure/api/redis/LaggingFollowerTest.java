package io.tenure.api.redis;

import static io.tenure.api.redis.Dialogue.play;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.api.forward.Forwarder;
import io.tenure.api.redis.command.PortState;
import io.tenure.api.redis.command.RedisLimits;
import io.tenure.api.redis.command.RedisNode;
import io.tenure.api.redis.keys.Databases;
import io.tenure.api.redis.script.LoadedScripts;
import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import io.tenure.cluster.ClusterView;
import io.tenure.cluster.RedisAddresses;
import io.tenure.config.Settings;
import io.tenure.gateway.GatewayFixture;
import io.tenure.gateway.GatewayLimits;
import io.tenure.kv.store.StateMachine;
import io.tenure.protocol.HostPort;
import io.tenure.server.TenureNode;
import io.tenure.transport.ClientMemory;
import io.tenure.transport.FreePorts;
import io.tenure.transport.NettyStageRunner;
import io.tenure.transport.Network;
import io.tenure.transport.client.ClientServerLimits;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A READONLY connection to a follower that never applies another entry, and whose data stay within the staleness bound. */
final class LaggingFollowerTest {
    private static final int PATIENCE_MILLIS = 60_000;
    private static final int VALUE_BYTES_MAX = 1 << 20;

    private final GatewayFixture follower = new GatewayFixture(new GatewayLimits(4096, VALUE_BYTES_MAX, 64, 64, 1000));
    private final Network network =
            Network.open(Thread::new, System::nanoTime, Runnable::run, new ClientMemory(16 << 20, System::nanoTime));
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final NettyStageRunner runner = network.newRunner(failures::add);
    private TenureNode leader;
    private RedisPort port;
    private RespClient client;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        List<HostPort> addresses = FreePorts.find(3).stream()
                .map(number -> new HostPort("127.0.0.1", number))
                .toList();
        startLeader(directory, addresses.get(0), addresses.get(1));
        follower.follow(0, 0);
        follower.map.put("k", "old");
        follower.confirmFreshness();
        openPort(addresses.get(1), addresses.get(2));
        client = new RespClient(addresses.get(2).port());
        play(client, "READONLY | +OK\nGET k | \"old\"");
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        port.close();
        runner.stop().join();
        network.close();
        leader.close();
        assertThat(failures).isEmpty();
    }

    @Test
    void aConnectionReadsItsOwnWrite() throws IOException {
        play(client, "SET k mine | +OK\nGET k | \"mine\"");
    }

    @Test
    void aReadAfterWatchIsNotOlderThanTheWatchedRevision() throws IOException {
        play(client, "WATCH k | +OK\nGET k | \"new\"");
    }

    private void startLeader(Path directory, HostPort peer, HostPort clients) throws IOException {
        leader = TenureNode.start(Settings.parse("node0.yaml", """
                nodeId: 0
                clusterId: test
                dataDir: '%s'
                members: [{id: 0, peer: '%s', client: '%s'}]
                """.formatted(directory, peer, clients)));
        ClientOptions options = ClientOptions.of(clients.toString()).withTimeout(Duration.ofMillis(PATIENCE_MILLIS));
        try (TenureClient writer = TenureClient.connect(options)) {
            // The follower has applied ten entries.
            for (int i = 0; i < 11; i++) {
                writer.set("k", "new");
            }
        }
    }

    private void openPort(HostPort leaderAddress, HostPort bind) throws IOException {
        ClusterView cluster = new ClusterView("test", 1, new TreeMap<>(Map.of(0, leaderAddress)));
        Forwarder forwarder = new Forwarder(network, cluster, follower.gateway, VALUE_BYTES_MAX, runner);
        runner.start(forwarder);
        RedisNode node = new RedisNode(
                network,
                cluster,
                follower.gateway,
                follower.gateway.access(),
                forwarder,
                follower.status::get,
                member -> RedisAddresses.NONE,
                Databases.ONLY_ZERO,
                new StateMachine(),
                Planning.broker(network),
                () -> 1,
                () -> 0,
                new LoadedScripts(),
                null);
        RedisLimits limits = new RedisLimits(ClientServerLimits.of(10_000, VALUE_BYTES_MAX), PATIENCE_MILLIS, 1000);
        port = new RedisPort(new PortState(node, limits, false, bind));
        port.open(bind);
    }
}
