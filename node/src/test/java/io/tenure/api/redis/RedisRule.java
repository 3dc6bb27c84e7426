package io.tenure.api.redis;

import static io.tenure.api.redis.Dialogue.assertPipelinedReplies;
import static io.tenure.api.redis.Dialogue.assertReplies;
import static io.tenure.api.redis.Dialogue.expect;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.server.ClusterWithPorts;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The data safety guarantees of the Redis port. {@link RedisPortTest} checks each one. */
enum RedisRule {
    /** EXEC does nothing if a watched key has changed or was given a TTL, or if the WATCH has failed. */
    WATCH_GUARDS {
        @Override
        void check(ClusterWithPorts cluster, Path scratch) throws IOException {
            try (RespClient client = atFollower(cluster);
                    RespClient other = atFollower(cluster)) {
                for (String change : List.of("SET w 1 | +OK", "SET w 1 | +OK", "EXPIRE w 100 | :1", "DEL w | :1")) {
                    assertReplies(client, "WATCH w | +OK");
                    assertReplies(other, change);
                    assertPipelinedReplies(
                            client, "INCR before | :<1..4>\nMULTI | +OK\nINCR n | +QUEUED\nEXEC | nil\nGET n | nil");
                }
                String tooMany = IntStream.range(0, 501).mapToObj(i -> "k" + i).collect(Collectors.joining(" "));
                assertPipelinedReplies(client, """
                        SET w 1 | +OK
                        WATCH w | +OK
                        MULTI | +OK
                        INCR n | +QUEUED
                        EXEC | [:1]
                        WATCH w | +OK
                        SET w 2 | +OK
                        MULTI | +OK
                        EXEC | nil
                        WATCH %s | -ERR at most 500 keys can be watched
                        MULTI | +OK
                        INCR n | +QUEUED
                        EXEC | nil
                        MULTI | +OK
                        INCR n | +QUEUED
                        LPUSH list 1 | -ERR unknown command 'LPUSH'; <text>
                        EXEC | -EXECABORT Transaction discarded because of previous errors.
                        MGET n before | ["1", "4"]
                        """.formatted(tooMany));
            }
        }
    },

    /** EXEC does nothing if a command has found a watched key that was absent before and is absent again. */
    WATCH_GUARDS_ABSENT_KEYS {
        @Override
        void check(ClusterWithPorts cluster, Path scratch) throws IOException {
            String many = IntStream.range(0, 1001).mapToObj(i -> " k" + i).collect(Collectors.joining());
            String commands = "GET job,MGET x job,EXISTS job,STRLEN job,TYPE job,TTL job,GETDEL job,DEL job,"
                    + "SET job 2 XX,EXPIRE job 100,COPY job copy REPLACE,RENAME job copy,KEYS j*,SCAN 0 MATCH j*,DEL job"
                    + many;
            for (int node : List.of(cluster.leader(), cluster.follower())) {
                try (RespClient client = new RespClient(cluster.redisPort(node));
                        RespClient other = atFollower(cluster)) {
                    for (String command : commands.split(",", -1)) {
                        assertThat(execAfter(client, other, "job", command.split(" ", -1)))
                                .as("%.30s", command)
                                .isEqualTo("nil");
                        assertThat(execAfter(client, other, "job2", command.split(" ", -1)))
                                .as("%.30s, while the key stays absent", command)
                                .isEqualTo("[]");
                    }
                    for (String write : List.of("SET job 2", "SETNX job 2", "MSETNX x 1 job 2", "INCR job")) {
                        assertThat(execAfter(client, other, "job", write.split(" ", -1)))
                                .as(write)
                                .isEqualTo("nil");
                    }
                    assertPipelinedReplies(client, """
                            WATCH job | +OK
                            SET job 1 | +OK
                            DEL job | :1
                            MULTI | +OK
                            EXEC | nil
                            WATCH job | +OK
                            SET job 1 | +OK
                            DEL job | :1
                            UNWATCH | +OK
                            WATCH job | +OK
                            MULTI | +OK
                            EXEC | []
                            """);
                }
            }
        }
    },

    /**
     * A READONLY read is never older than the connection's own writes or WATCH, although followers learn of commits
     * late.
     */
    READS_SEE_OWN_WRITES {
        @Override
        void check(ClusterWithPorts cluster, Path scratch) throws IOException {
            try (RespClient client = atFollower(cluster)) {
                assertReplies(client, "READONLY | +OK");
                for (int i = 0; i < 100; i++) {
                    assertReplies(client, "SET own " + i + " | +OK\nGET own | \"" + i + '"');
                    cluster.client().set("other", "v" + i);
                    assertReplies(client, "WATCH other | +OK\nGET other | \"v" + i + "\"\nUNWATCH | +OK");
                }
            }
        }
    },

    /** A command that is refused neither fails its neighbours in a pipeline nor changes their order. */
    ORDER_IS_KEPT {
        @Override
        void check(ClusterWithPorts cluster, Path scratch) throws IOException {
            try (RespClient client = atFollower(cluster)) {
                client.call("SET", "large", "v".repeat(64 << 10));
                assertPipelinedReplies(client, """
                        INCR n | :1
                        APPEND large v | -ERR the value would have 65537 bytes; at most 65536 are allowed
                        INCR n | :2
                        SET %s v | -ERR key of 4097 bytes: the limit is 4096
                        INCR n | :3
                        """.formatted("k".repeat(4097)));
            }
        }
    },

    /** The body of a browser's request is not taken for commands. */
    NO_COMMAND_BY_HTTP {
        @Override
        void check(ClusterWithPorts cluster, Path scratch) throws IOException {
            try (RespClient client = atFollower(cluster)) {
                client.send("POST / HTTP/1.1\r\nHost: localhost\r\n\r\nSET a 1\r\n");
                expect(client.read(), "-ERR this is the Redis port, not the HTTP port", "POST");
                expect(answerOrClosed(client), CLOSED, "what follows POST");
                expect(cluster.client().get("a").orElse("absent"), "absent", "its key");
            }
        }
    },

    /**
     * A write that may still commit gets UNKNOWN. Its connection stays open, because clients resend after a disconnect.
     */
    UNKNOWN_OUTCOME_IS_REPORTED {
        @Override
        void check(ClusterWithPorts shared, Path scratch) throws IOException {
            try (ClusterWithPorts cluster = new ClusterWithPorts(scratch, 2, "");
                    RespClient client = new RespClient(cluster.redisPort(cluster.leader()))) {
                assertReplies(client, "SET a 1 | +OK");
                // The leader still has its lease, so it appends the write, but it cannot commit it.
                cluster.stop(cluster.follower());
                assertReplies(client, "SET a 2 | -UNKNOWN may or may not have taken effect; <text>\nPING | +PONG");
            }
        }
    },

    /** During a graceful shutdown, a node replies to every command that it executes. */
    SHUTDOWN_LOSES_NO_REPLY {
        private static final int CLIENTS = 8;
        private static final int BEFORE_STOP = 20;

        @Override
        void check(ClusterWithPorts shared, Path scratch) throws IOException {
            try (ClusterWithPorts cluster = new ClusterWithPorts(scratch, 3, "")) {
                int follower = cluster.follower();
                List<CompletableFuture<Integer>> counts = new ArrayList<>();
                for (int i = 0; i < CLIENTS; i++) {
                    RespClient client = new RespClient(cluster.redisPort(follower));
                    assertReplies(client, ("INCR n | :<1.." + Integer.MAX_VALUE + ">\n").repeat(BEFORE_STOP));
                    counts.add(CompletableFuture.supplyAsync(() -> count(client), task -> new Thread(task).start()));
                }
                cluster.stop(follower);
                int acknowledged = CLIENTS * BEFORE_STOP
                        + counts.stream().mapToInt(CompletableFuture::join).sum();
                expect(cluster.client().get("n").orElseThrow(), Integer.toString(acknowledged), "INCR");
            }
        }

        // Increments until the connection closes, and returns the number of acknowledged increments.
        private int count(RespClient client) {
            int count = 0;
            try (client) {
                while (true) {
                    client.send("INCR n\r\n");
                    count += client.read().startsWith(":") ? 1 : 0;
                }
            } catch (IOException e) {
                return count; // The stopping node has closed the connection, as expected.
            }
        }
    };

    /** The settings of the cluster that is passed to {@link #check}. */
    static final String SETTINGS = "limits: {valueBytesMax: 64 KiB}";

    private static final String CLOSED = "closed";

    /**
     * Throws an {@link AssertionError} if the rule is broken.
     *
     * @param cluster an empty three-node cluster, of which the rule changes only the keys
     * @param scratch a directory for a rule that starts its own cluster
     */
    abstract void check(ClusterWithPorts cluster, Path scratch) throws IOException;

    private static RespClient atFollower(ClusterWithPorts cluster) throws IOException {
        return new RespClient(cluster.redisPort(cluster.follower()));
    }

    private static String answerOrClosed(RespClient client) {
        try {
            return client.read();
        } catch (IOException e) {
            return e instanceof SocketTimeoutException ? "nothing" : CLOSED;
        }
    }

    /** Watches the absent key "job", runs a command while another client's key exists, and returns EXEC's reply. */
    private static String execAfter(RespClient client, RespClient other, String key, String... command)
            throws IOException {
        assertReplies(client, "WATCH job | +OK");
        assertReplies(other, "SET " + key + " text | +OK");
        client.call(command);
        assertReplies(other, "DEL " + key + " | :<0..1>");
        assertReplies(client, "MULTI | +OK");
        return client.call("EXEC");
    }
}
