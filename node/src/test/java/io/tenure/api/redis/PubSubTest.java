package io.tenure.api.redis;

import static io.tenure.api.redis.Dialogue.play;
import static io.tenure.api.redis.Dialogue.playAtOnce;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.server.ClusterWithPorts;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Publications and keyspace notifications on real nodes. */
@Tag("full")
final class PubSubTest {
    private final List<RespClient> clients = new ArrayList<>();
    private ClusterWithPorts cluster;

    @TempDir
    private Path directory;

    @AfterEach
    void stop() throws IOException {
        for (RespClient client : clients) {
            client.close();
        }
        cluster.close();
    }

    private RespClient connect(int node) throws IOException {
        clients.add(new RespClient(cluster.redisPort(node)));
        return clients.get(clients.size() - 1);
    }

    private static String message(String channel, String text) {
        return "[\"message\", \"" + channel + "\", \"" + text + "\"]";
    }

    private RespClient subscribe(int node, String channel) throws IOException {
        RespClient subscriber = connect(node);
        play(subscriber, "SUBSCRIBE " + channel + " | [\"subscribe\", \"" + channel + "\", :1]");
        return subscriber;
    }

    /** Nodes that are still connecting to each other disconnect subscribers, so this waits until a message has come from each. */
    private RespClient subscribeOnceConnected(int node, int nodes, String channel) throws Exception {
        RespClient[] subscriber = {null};
        ClusterWithPorts.await("a message from each node", () -> {
            try {
                subscriber[0] = subscribe(node, channel);
                for (int from = 0; from < nodes; from++) {
                    connect(from).call("PUBLISH", channel, "hello");
                    assertThat(subscriber[0].read()).isEqualTo(message(channel, "hello"));
                }
                return true;
            } catch (EOFException e) {
                return false;
            }
        });
        return subscriber[0];
    }

    @Test
    void messagesReachEveryNodeAndOnlyNotificationsOutliveTheLeader() throws Exception {
        cluster = new ClusterWithPorts(directory, 3, "");
        int leader = cluster.leader();
        int follower = cluster.follower();
        RespClient subscriber = subscribeOnceConnected(follower, 3, "news");
        RespClient publisher = connect(leader);
        List<String> log = cluster.log(leader);
        String large = "0123456789".repeat(100_000);
        assertThat(publisher.call("PUBLISH", "news", large)).isEqualTo(":0");
        playAtOnce(
                publisher,
                IntStream.range(0, 5000)
                        .mapToObj(i -> "PUBLISH news " + i + " | :0\n")
                        .collect(Collectors.joining()));
        assertThat(subscriber.read()).isEqualTo(message("news", large));
        for (int i = 0; i < 5000; i++) {
            assertThat(subscriber.read()).isEqualTo(message("news", Integer.toString(i)));
        }
        assertThat(cluster.log(leader)).isEqualTo(log);

        play(publisher, "SET k older | +OK");
        RespClient ofKey = subscribe(follower, "__keyspace@0__:k");
        play(publisher, "DEL k | :1");
        cluster.stop(leader);
        assertThatThrownBy(subscriber::read).isInstanceOf(EOFException.class);
        cluster.client().set("k", "new");
        play(connect(follower), "PEXPIRE k 20 | :1");
        for (String event : List.of("del", "set", "expired")) {
            assertThat(ofKey.read()).isEqualTo(message("__keyspace@0__:k", event));
        }
    }

    @Test
    void aTransactionPublishesOnlyAfterItsCommit() throws Exception {
        cluster = new ClusterWithPorts(directory, 2, "");
        int leader = cluster.leader();
        RespClient subscriber = subscribeOnceConnected(leader, 2, "news");
        RespClient publisher = connect(leader);
        playAtOnce(publisher, """
                WATCH k | +OK
                SET k 1 | +OK
                MULTI | +OK
                PUBLISH news aborted | +QUEUED
                EXEC | nil
                PUBLISH news alone | :1
                MULTI | +OK
                PUBLISH news refused | +QUEUED
                SET %s v | +QUEUED
                EXEC | -ERR <text>
                MULTI | +OK
                PUBLISH news committed | +QUEUED
                SET k 2 | +QUEUED
                EXEC | [:1, +OK]
                PUBLISH __keyevent@0__:del k | -ERR channels that start with __key are reserved for keyspace notifications
                PUBSUB NUMSUB news other | ["news", :1, "other", :0]
                PUBSUB CHANNELS n?w* | ["news"]
                CONFIG SET notify-keyspace-events KEA | +OK
                CONFIG SET notify-keyspace-events Km | -ERR <text>
                """.formatted("k".repeat(4097)));
        assertThat(subscriber.read() + subscriber.read())
                .isEqualTo(message("news", "alone") + message("news", "committed"));

        RespClient ofDatabase = connect(leader);
        play(ofDatabase, "PSUBSCRIBE __keyevent@2__:* | [\"psubscribe\", \"__keyevent@2__:*\", :1]");
        play(publisher, "SET outside 1 | +OK\nSELECT 2 | +OK\nSET inside 1 | +OK");
        assertThat(ofDatabase.read())
                .isEqualTo("[\"pmessage\", \"__keyevent@2__:*\", \"__keyevent@2__:set\", \"inside\"]");

        // Within its lease the leader appends the transaction, and cannot commit it.
        cluster.stop(1 - leader);
        playAtOnce(publisher, "MULTI | +OK\nSET k 3 | +QUEUED\nPUBLISH news unknown | +QUEUED");
        publisher.send("EXEC\r\n");
        assertThatThrownBy(subscriber::read).isInstanceOf(EOFException.class);
        RespClient again = subscribeOnceConnected(leader, 0, "news");
        assertThat(publisher.read()).startsWith("-UNKNOWN ");
        assertThatThrownBy(again::read).isInstanceOf(EOFException.class);
    }

    @Test
    void aSubscriberThatDoesNotReadIsDisconnected() throws Exception {
        cluster = new ClusterWithPorts(directory, 1, "", "keyspaceNotifications: false");
        subscribe(0, "news");
        RespClient publisher = connect(0);
        play(publisher, "SUBSCRIBE __keyevent@0__:del | -ERR keyspace notifications are turned off <text>");
        String large = "v".repeat(1 << 20);
        int delivered = 0;
        while (delivered < 50 && publisher.call("PUBLISH", "news", large).equals(":1")) {
            delivered++;
        }
        assertThat(delivered).isBetween(10, 49);
    }
}
