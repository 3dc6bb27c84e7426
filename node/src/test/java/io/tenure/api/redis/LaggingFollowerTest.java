package io.tenure.api.redis;

import static io.tenure.api.redis.Dialogue.assertReplies;

import io.tenure.protocol.HostPort;
import io.tenure.server.ClusterWithPorts;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A READONLY connection to a follower that never applies another entry, and whose data stay within the staleness bound.
 */
final class LaggingFollowerTest {
    private ClusterWithPorts leader;
    private LaggingNode node;
    private RespClient client;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        leader = new ClusterWithPorts("test", directory, 1);
        leader.startAll();
        // The follower has applied ten entries.
        for (int i = 0; i < 11; i++) {
            leader.client().set("k", "new");
        }
        HostPort redis = new HostPort("127.0.0.1", FreePorts.find(1).get(0));
        node = new LaggingNode("test", 0, HostPort.parse(leader.addresses()), redis, Optional.empty());
        node.follower.map.put("k", "old");
        node.follower.confirmFreshness();
        client = new RespClient(redis.port());
        assertReplies(client, "READONLY | +OK\nGET k | \"old\"");
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        node.close();
        leader.close();
    }

    @Test
    void aConnectionReadsItsOwnWrite() throws IOException {
        assertReplies(client, "SET k mine | +OK\nGET k | \"mine\"");
    }

    @Test
    void aReadAfterWatchIsNotOlderThanTheWatchedRevision() throws IOException {
        assertReplies(client, "WATCH k | +OK\nGET k | \"new\"");
    }
}
