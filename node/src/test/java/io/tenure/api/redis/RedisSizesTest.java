package io.tenure.api.redis;

import static io.tenure.api.redis.Dialogue.assertPipelinedReplies;
import static io.tenure.api.redis.Dialogue.assertReplies;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.Scan;
import io.tenure.server.ClusterWithPorts;
import io.tenure.transport.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands with many keys, and the format upgrade that large atomic writes need. */
@Tag("full")
final class RedisSizesTest {
    private static final int KEYS = 10_000;

    /** Joins the text for each number below {@code count}; {@code #} stands for the number. */
    private static String each(int count, String text) {
        return IntStream.range(0, count)
                .mapToObj(i -> text.replace("#", Integer.toString(i)))
                .collect(Collectors.joining());
    }

    private static String call(RespClient client, String command) throws IOException {
        return client.call(command.split(" ", -1));
    }

    /** Returns the reply to EXEC. */
    private static String execute(RespClient client, String commands) throws IOException {
        List<String> lines = ("MULTI\n" + commands).lines().toList();
        client.send(lines.stream()
                .map(line -> RespClient.encode(line.split(" ", -1)))
                .collect(Collectors.joining()));
        for (int i = 0; i < lines.size(); i++) {
            assertThat(client.read()).isEqualTo(i == 0 ? "+OK" : "+QUEUED");
        }
        return client.call("EXEC");
    }

    @Test
    void tenThousandKeysAreReadAndWrittenAtomicallyThroughAFollower(@TempDir Path directory) throws Exception {
        try (ClusterWithPorts cluster = new ClusterWithPorts(directory, 3, "");
                RespClient client = new RespClient(cluster.redisPort(cluster.follower()))) {
            assertPipelinedReplies(client, each(1500, "SET k# # | +OK\n") + each(1500, "RENAME k# m# | +OK\n"));
            assertThat(call(client, "MSET" + each(1000, " k# #"))).isEqualTo("+OK");
            assertThat(call(client, "EXISTS" + each(KEYS, " m#"))).isEqualTo(":1500");
            assertThat(call(client, "DEL" + each(KEYS, " m#"))).isEqualTo(":1500");
            assertThat(execute(client, "INCR n\n".repeat(1500))).endsWith(":1500]");

            assertThat(execute(client, each(KEYS, "SETEX k# 1000 v#\n")))
                    .isEqualTo("[" + "+OK, ".repeat(KEYS - 1) + "+OK]");
            List<String> log = cluster.log(cluster.leader());
            assertThat(log.get(log.size() - 1))
                    .startsWith("TXN SET k0 v0 UNTIL ")
                    .contains(" SET k9999 v9999 UNTIL ");
            assertThat(call(client, "MGET" + each(KEYS, " k#")))
                    .isEqualTo("[" + each(KEYS - 1, "\"v#\", ") + "\"v9999\"]");

            assertThat(execute(client, "MSET" + each(KEYS, " d# #") + "\n" + each(KEYS, "EXPIRE d# 1000\n")))
                    .isEqualTo("[+OK" + ", :1".repeat(KEYS) + "]");
            assertThat(execute(client, "DEL" + each(KEYS, " d#"))).isEqualTo("[:10000]");
            assertThat(call(client, "MGET" + each(KEYS + 1, " k#")))
                    .isEqualTo("-ERR a read of 10001 keys; at most 10000 are allowed");
            assertThat(execute(client, each(KEYS + 1, "SET x# v\n")))
                    .isEqualTo("-ERR the transaction changes 10001 keys; at most 10000 are allowed");

            int restarted = (cluster.leader() + 2) % 3;
            cluster.stop(restarted);
            cluster.start(restarted);
            try (RespClient other = new RespClient(cluster.redisPort(restarted))) {
                Await.until(
                        "the restarted node has the keys",
                        () -> call(other, "EXISTS" + each(KEYS, " k#")).equals(":10000"));
            }
        }
    }

    @Test
    void aDeletionOrAnMsetIsOneEntryOrIsRefusedWithItsLimit(@TempDir Path directory) throws IOException {
        try (ClusterWithPorts cluster = new ClusterWithPorts(directory, 1, "", "databases: {0: zero/, 1: one/}");
                RespClient client = new RespClient(cluster.redisPort(0))) {
            String longName = " " + "x".repeat(196) + "#";
            assertThat(call(client, "MSET" + each(KEYS, " k# v"))).isEqualTo("+OK");
            assertThat(call(client, "MSET" + each(7_000, longName + " v"))).isEqualTo("+OK");
            long revision = cluster.client().currentRevision(KeyRange.all());

            for (String command : List.of("DEL", "UNLINK")) {
                assertThat(call(client, command + each(12_000, " k#")))
                        .startsWith("-ERR nothing was deleted")
                        .contains("at most 10000 keys", "FLUSHDB");
                assertThat(call(client, command + each(9_000, longName)))
                        .startsWith("-ERR nothing was deleted")
                        .contains("1576960 bytes", "FLUSHDB");
            }
            for (String command : List.of("MSET", "MSETNX")) {
                assertThat(call(client, command + each(12_000, " n# v"))).contains("-ERR", "at most 20000", "split it");
                assertThat(call(client, command + each(9_000, longName + "n v")))
                        .containsPattern("-ERR.* \\d{7}.*split it");
            }
            assertThat(call(client, "FLUSHALL"))
                    .startsWith("-ERR nothing was deleted")
                    .contains("at most 10000 keys", "FLUSHDB");
            assertThat(cluster.client().currentRevision(KeyRange.all())).isEqualTo(revision);

            assertThat(call(client, "DEL" + each(7_000, longName))).isEqualTo(":7000");
            assertThat(call(client, "UNLINK" + each(KEYS, " k#"))).isEqualTo(":10000");
            assertThat(cluster.client().currentRevision(KeyRange.all())).isEqualTo(revision + 2);
        }
    }

    @Test
    void aCommandThatExceedsALimitHasNoEffect(@TempDir Path directory) throws IOException {
        try (ClusterWithPorts cluster = new ClusterWithPorts(directory, 1, "", "databases: {0: zero/, 1: one/}");
                RespClient client = new RespClient(cluster.redisPort(0))) {

            assertReplies(client, "SETRANGE large 1048575 x | :1048576");
            assertThat(execute(client, "COPY large c\nDEL c\n".repeat(9)))
                    .startsWith("-ERR the transaction copies more than");
            assertThat(execute(client, "SETRANGE c 1048575 x\nDEL c\n".repeat(9)))
                    .startsWith("-ERR the transaction copies more than");
            // The large values and the results for 5,000 more keys together exceed the size limit of a response.
            assertThat(call(client, "MGET" + " large".repeat(8) + each(5000, " k#")))
                    .startsWith("-ERR the response would exceed");

            cluster.client().set("outside", "v");
            assertReplies(client, "SELECT 1 | +OK\nSET a 1 | +OK\nFLUSHALL | +OK");
            assertThat(cluster.client().scan(Scan.of(KeyRange.all())).entries())
                    .map(KeyEntry::key)
                    .as("FLUSHALL leaves the keys of no database")
                    .containsExactly("outside");
        }
    }
}
