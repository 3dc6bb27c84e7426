package io.tenure.api.redis;

import static io.tenure.api.redis.Dialogue.play;

import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import io.tenure.config.Settings;
import io.tenure.protocol.HostPort;
import io.tenure.server.TenureNode;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A READONLY connection to a follower that never applies another entry, and whose data stay within the staleness bound. */
final class LaggingFollowerTest {
    private TenureNode leader;
    private LaggingNode node;
    private RespClient client;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        List<HostPort> addresses = FreePorts.find(3).stream()
                .map(number -> new HostPort("127.0.0.1", number))
                .toList();
        startLeader(directory, addresses.get(0), addresses.get(1));
        node = new LaggingNode("test", 0, addresses.get(1), addresses.get(2), Optional.empty());
        node.follower.map.put("k", "old");
        node.follower.confirmFreshness();
        client = new RespClient(addresses.get(2).port());
        play(client, "READONLY | +OK\nGET k | \"old\"");
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        node.close();
        leader.close();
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
        ClientOptions options =
                ClientOptions.of(clients.toString()).withTimeout(Duration.ofMillis(LaggingNode.PATIENCE_MILLIS));
        try (TenureClient writer = TenureClient.connect(options)) {
            // The follower has applied ten entries.
            for (int i = 0; i < 11; i++) {
                writer.set("k", "new");
            }
        }
    }
}
