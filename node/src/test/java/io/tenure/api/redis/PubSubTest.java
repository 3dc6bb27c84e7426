package io.tenure.api.redis;

import static io.tenure.api.redis.Dialogue.assertPipelinedReplies;
import static io.tenure.api.redis.Dialogue.assertReplies;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.client.members.MemberChange;
import io.tenure.server.ClusterWithPorts;
import io.tenure.transport.Await;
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
    private static final int ROUNDS = Integer.getInteger("pubsub.rounds", 100);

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
        assertReplies(subscriber, "SUBSCRIBE " + channel + " | [\"subscribe\", \"" + channel + "\", :1]");
        return subscriber;
    }

    /**
     * A node may disconnect subscribers when it first hears from the leader, so this waits until a message has come
     * from each node.
     */
    private RespClient subscribeOnceConnected(int node, int nodes, String channel) throws Exception {
        RespClient[] subscriber = {null};
        Await.until("a message from each node", () -> {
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
    void messagesReachEveryNodeAndSubscribersOutliveOrderlyRestarts() throws Exception {
        cluster = new ClusterWithPorts(directory, 3, "");
        int leader = cluster.leader();
        int follower = cluster.follower();
        RespClient subscriber = subscribeOnceConnected(follower, 3, "news");
        RespClient publisher = connect(leader);
        List<String> log = cluster.log(leader);
        String large = "0123456789".repeat(100_000);
        assertThat(publisher.call("PUBLISH", "news", large)).isEqualTo(":1");
        assertPipelinedReplies(
                publisher,
                IntStream.range(0, 5000)
                        .mapToObj(i -> "PUBLISH news " + i + " | :1\n")
                        .collect(Collectors.joining()));
        assertThat(subscriber.read()).isEqualTo(message("news", large));
        for (int i = 0; i < 5000; i++) {
            assertThat(subscriber.read()).isEqualTo(message("news", Integer.toString(i)));
        }
        assertThat(cluster.log(leader)).isEqualTo(log);

        assertReplies(publisher, "SET k older | +OK");
        RespClient ofKey = subscribe(follower, "__keyspace@0__:k");
        assertReplies(publisher, "DEL k | :1");
        int other = 3 - leader - follower;
        cluster.stop(other);
        cluster.start(other);
        subscribeOnceConnected(other, 3, "other");
        cluster.stop(leader);
        assertReplies(connect(follower), "PUBLISH news after | :1");
        assertThat(subscriber.read()).isEqualTo(message("news", "after"));
        cluster.client().set("k", "new");
        assertReplies(connect(follower), "PEXPIRE k 20 | :1");
        for (String event : List.of("del", "set", "expired")) {
            assertThat(ofKey.read()).isEqualTo(message("__keyspace@0__:k", event));
        }
    }

    @Test
    void concurrentWritersPublishInCommitOrder() throws Exception {
        cluster = new ClusterWithPorts(directory, 3, "", "scripts: true");
        RespClient subscriber = subscribeOnceConnected(cluster.follower(), 3, "c");
        List<RespClient> writers = List.of(connect(0), connect(1), connect(2));
        String script = "redis.call('set', KEYS[1], ARGV[1]) redis.call('publish', 'c', ARGV[1])";
        for (int round = 0; round < 2 * ROUNDS; round++) {
            boolean isLua = round >= ROUNDS;
            for (int node = 0; node < 3; node++) {
                String value = round + "/" + node;
                writers.get(node)
                        .send(
                                isLua
                                        ? RespClient.encode("EVAL", script, "1", "v", value)
                                        : "MULTI\r\nSET v %s\r\nPUBLISH c %s\r\nEXEC\r\n".formatted(value, value));
            }
            String last = null;
            for (RespClient writer : writers) {
                for (int replies = isLua ? 1 : 4; replies > 0; replies--) {
                    assertThat(writer.read()).doesNotStartWith("-");
                }
                last = subscriber.read();
            }
            assertThat(last).as("round %d", round).endsWith(writers.get(0).call("GET", "v") + "]");
        }
    }

    @Test
    void subscriptionCountsCoverAllMembersAndARemovedNodeRefusesPubSub() throws Exception {
        cluster = new ClusterWithPorts(directory, 4, "");
        int follower = cluster.follower();
        RespClient client = connect(follower);
        for (int node = 0; node < 4; node++) {
            RespClient subscriber = subscribeOnceConnected(node, 4, "own" + node);
            // These channels overlap with those of the next node, and are too many for one page of a listing.
            subscriber.send(IntStream.range(500 * node, 500 * node + 1000)
                    .mapToObj(i -> " c" + i)
                    .collect(Collectors.joining("", "SUBSCRIBE all", "\r\nPSUBSCRIBE a* p" + node + "\r\n")));
            for (int i = 0; i < 1003; i++) {
                assertThat(subscriber.read()).contains("subscribe");
            }
        }
        Await.until(
                "connections to all peers",
                () -> client.call("PUBSUB", "NUMPAT").equals(":5"));
        assertReplies(
                client, "PUBSUB NUMSUB all c500 none | [\"all\", :4, \"c500\", :2, \"none\", :0]\nPUBLISH all x | :8");
        assertThat(client.call("PUBSUB", "CHANNELS", "c*0").split(", "))
                .hasSize(250)
                .doesNotHaveDuplicates();
        try (RespClient ofCluster = new RespClient(cluster.clusterPort(follower))) {
            assertReplies(ofCluster, "PUBSUB NUMSUB all | [\"all\", :1]\nPUBLISH all x | :2");
        }

        RespClient subscriber = subscribe(follower, "large");
        String large = "v".repeat(1 << 20);
        client.call("MULTI");
        client.call("SET", "k", large);
        for (int i = 0; i < 6; i++) {
            client.call("PUBLISH", "large", large);
        }
        assertThat(client.call("EXEC")).startsWith("[+OK, :");
        for (int i = 0; i < 6; i++) {
            assertThat(subscriber.read()).isEqualTo(message("large", large));
        }

        cluster.client().changeMembers(MemberChange.remove(follower));
        assertThatThrownBy(subscriber::read).isInstanceOf(EOFException.class);
        Await.until("the refusal", () -> client.call("PUBLISH", "all", "x").contains("has been removed"));
        assertThat(client.call("SUBSCRIBE", "all")).startsWith("-CLUSTERDOWN node " + follower + " has been removed");
    }

    @Test
    void aTransactionPublishesOnlyAfterItsCommit() throws Exception {
        cluster = new ClusterWithPorts(directory, 2, "");
        int leader = cluster.leader();
        RespClient subscriber = subscribeOnceConnected(leader, 2, "news");
        RespClient publisher = connect(leader);
        assertPipelinedReplies(publisher, """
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
        assertReplies(ofDatabase, "PSUBSCRIBE __keyevent@2__:* | [\"psubscribe\", \"__keyevent@2__:*\", :1]");
        assertReplies(publisher, "SET outside 1 | +OK\nSELECT 2 | +OK\nSET inside 1 | +OK");
        assertThat(ofDatabase.read())
                .isEqualTo("[\"pmessage\", \"__keyevent@2__:*\", \"__keyevent@2__:set\", \"inside\"]");

        // Within its lease the leader appends the transaction, and cannot commit it.
        cluster.stop(1 - leader);
        assertPipelinedReplies(publisher, "MULTI | +OK\nSET k 3 | +QUEUED\nPUBLISH news unknown | +QUEUED");
        publisher.send("EXEC\r\n");
        assertThatThrownBy(subscriber::read).isInstanceOf(EOFException.class);
        RespClient again = subscribeOnceConnected(leader, 0, "news");
        assertThat(publisher.read()).startsWith("-UNKNOWN ");
        assertReplies(publisher, "PUBLISH news leaderless | -CLUSTERDOWN <text>");
        assertThatThrownBy(again::read).isInstanceOf(EOFException.class);
    }

    @Test
    void aSubscriberThatDoesNotReadIsDisconnected() throws Exception {
        cluster = new ClusterWithPorts(directory, 1, "", "keyspaceNotifications: false");
        subscribe(0, "news");
        RespClient publisher = connect(0);
        assertReplies(publisher, "SUBSCRIBE __keyevent@0__:del | -ERR keyspace notifications are turned off <text>");
        String large = "v".repeat(1 << 20);
        int delivered = 0;
        while (delivered < 50 && publisher.call("PUBLISH", "news", large).equals(":1")) {
            delivered++;
        }
        assertThat(delivered).isBetween(10, 49);
    }
}
