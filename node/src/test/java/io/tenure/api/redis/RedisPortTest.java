package io.tenure.api.redis;

import static io.tenure.api.redis.Dialogue.assertPipelinedReplies;
import static io.tenure.api.redis.Dialogue.assertReplies;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.api.redis.script.Sha1;
import io.tenure.server.ClusterWithPorts;
import io.tenure.transport.Await;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests Redis commands over sockets against a three-node cluster. */
final class RedisPortTest {

    @TempDir
    private static Path folder;

    private static ClusterWithPorts cluster;

    private final List<RespClient> clients = new ArrayList<>();

    @BeforeAll
    static void start() throws IOException {
        cluster = ClusterWithPorts.steady(folder, 3, RedisRule.SETTINGS);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void empty() throws IOException {
        assertThat(connect(cluster.redisPort(cluster.follower())).call("FLUSHALL"))
                .isEqualTo("+OK");
    }

    @AfterEach
    void disconnect() throws IOException {
        for (RespClient client : clients) {
            client.close();
        }
    }

    private RespClient connect(int port) throws IOException {
        clients.add(new RespClient(port));
        return clients.get(clients.size() - 1);
    }

    private RespClient atFollower() throws IOException {
        return connect(cluster.redisPort(cluster.follower()));
    }

    @Test
    void aDatabaseIsAKeyPrefix() throws IOException {
        String script = """
                SET k zero | +OK
                SELECT 2 | +OK
                GET k | nil
                MSET k two l k | +OK
                GET k | "two"
                RENAME l m | +OK
                COPY k k DB 3 | :1
                COPY k k DB 1 | -ERR DB index is out of range
                KEYS * | ["k", "m"]
                SCAN 0 MATCH m* | ["0", ["m"]]
                DBSIZE | :2
                EVAL "if redis.call('get',KEYS[1])==ARGV[1] then return redis.call('del',KEYS[1]) else return 0 end" 1 m k | :1
                WATCH k | +OK
                SET k 2 | +OK
                MULTI | +OK
                EXEC | nil
                MULTI | +OK
                GET k | +QUEUED
                SELECT 3 | +QUEUED
                GET k | +QUEUED
                EXEC | ["2", +OK, "two"]
                FLUSHDB | +OK
                RESET | +RESET
                KEYS * | ["app/db2/k", "k"]
                SELECT 3 | +OK
                FLUSHALL | +OK
                SELECT 0 | +OK
                DBSIZE | :0
                """;
        assertReplies(connect(cluster.redisPort(cluster.leader())), script);
        assertPipelinedReplies(atFollower(), script);
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"UNKNOWN_OUTCOME_IS_REPORTED", "SHUTDOWN_LOSES_NO_REPLY"})
    void eachDataSafetyGuaranteeHolds(RedisRule rule, @TempDir Path other) throws Exception {
        rule.check(cluster, other);
    }

    @ParameterizedTest
    @EnumSource(names = {"UNKNOWN_OUTCOME_IS_REPORTED", "SHUTDOWN_LOSES_NO_REPLY"})
    @Tag("full")
    void dataSafetyGuaranteesHoldWhenNodesStop(RedisRule rule, @TempDir Path other) throws Exception {
        rule.check(cluster, other);
    }

    @Test
    void aValueThatIsTooLargeIsRefused() throws IOException {
        RespClient client = atFollower();
        assertThat(client.call("SET", "large", "v".repeat(64 << 10))).isEqualTo("+OK");
        assertThat(client.call("SET", "large", "v".repeat(1 << 20))).startsWith("-ERR a value of 1048576 bytes");
        assertThat(client.call("STRLEN", "large")).isEqualTo(":65536");
    }

    @Test
    void aLongPipelineIsAnsweredInOrderThoughItIsReadOnlyAtItsEnd() throws IOException {
        RespClient client = atFollower();
        String value = "v".repeat(1000);
        int pairs = 10_000;
        client.call("SET", "large", value);
        client.send((RespClient.encode("INCR", "n") + RespClient.encode("GET", "large")).repeat(pairs));
        client.endOutput();
        for (int i = 1; i <= pairs; i++) {
            assertThat(client.read() + client.read()).isEqualTo(":" + i + '"' + value + '"');
        }
        assertThatThrownBy(client::read).isInstanceOf(EOFException.class);
    }

    @Test
    void aClientThatHasClosedItsOutputGetsRepliesThatOverflowTheSocket() throws Exception {
        RespClient client = atFollower();
        RespClient other = atFollower();
        String value = "v".repeat(64 << 10);
        client.call("SET", "large", value);
        // The first write delays the replies until the node has seen the end of the input.
        client.send("DEL absent\nDBSIZE\n" + "GET large\n".repeat(150) + "DBSIZE\nSET done 1\n");
        client.endOutput();
        Await.until("the last command", () -> other.call("EXISTS", "done").equals(":1"));

        assertThat(client.read() + client.read()).isEqualTo(":0:1");
        for (int i = 0; i < 150; i++) {
            assertThat(client.read()).isEqualTo('"' + value + '"');
        }
    }

    @Test
    void aScanHas250KeysByDefaultAndNeedsAKnownCursor() throws IOException {
        RespClient client = atFollower();
        assertPipelinedReplies(
                client,
                IntStream.range(0, 300)
                        .mapToObj(i -> "SET user:" + i + " v | +OK\n")
                        .collect(Collectors.joining()));

        assertThat(client.call("SCAN", "0", "MATCH", "user:*").split(",", -1)).hasSize(1 + 250);
        assertReplies(client, "SCAN 17 | -ERR invalid cursor: <text>");
    }

    @Test
    void theConnectionSetupCommandsOfClientLibrariesWork() throws IOException {
        RespClient client = atFollower();
        assertPipelinedReplies(client, """
                HELLO 4 | -NOPROTO unsupported protocol version
                CONFIG GET appendonly | ["appendonly", "yes"]
                SUBSCRIBE news | ["subscribe", "news", :1]
                GET a | -ERR Can't execute 'get': <text>
                UNSUBSCRIBE | ["unsubscribe", "news", :0]
                HELLO 3 AUTH default any SETNAME app | {"server", "redis", "version", "7.2.0", "proto", :3, "id", :<1..999999>, "mode", "standalone", "role", "master", "modules", []}
                CONFIG GET appendonly | {"appendonly", "yes"}
                CLIENT GETNAME | "app"
                CLIENT SETNAME "a b" | -ERR Client names cannot contain spaces, newlines or special characters.
                CLIENT MAINT_NOTIFICATIONS ON | -ERR unknown subcommand 'MAINT_NOTIFICATIONS'
                "x\\r\\n+OK" | -ERR unknown command 'x??+OK'; <text>
                MEMORY USAGE a SAMPLES 0 x | -ERR syntax error
                SELECT 1 | -ERR DB index is out of range
                SELECT 0 | +OK
                INFO replication | "txt:# Replication<text>"
                COMMAND INFO mset | [["mset", :-3, [+write], :1, :-1, :2, [], [], [], []]]
                CLUSTER SLOTS | -ERR This instance has cluster support disabled
                SET a 1 | +OK
                WAIT 1 0 | :1
                WAIT 5 20000 | :2
                RESET | +RESET
                CLIENT GETNAME | nil
                QUIT | +OK
                """);
        assertThatThrownBy(client::read).isInstanceOf(EOFException.class);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            SELECT 1   | DB index is out of range
            SELECT -1  | DB index is out of range
            SELECT one | value is not an integer or out of range
            SELECT     | wrong number of arguments for 'select' command
            SELECT 1 2 | wrong number of arguments for 'select' command
            """)
    void afterAFailedSelectNoCommandTouchesKeys(String select, String error) throws IOException {
        String script = """
                SET a 1 | +OK
                %s | -ERR %s
                GET a | -NOPERM SELECT failed <text>
                SET a 2 | -NOPERM SELECT failed <text>
                DEL a | -NOPERM SELECT failed <text>
                FLUSHDB | -NOPERM SELECT failed <text>
                FLUSHALL | -NOPERM SELECT failed <text>
                KEYS * | -NOPERM SELECT failed <text>
                SCAN 0 | -NOPERM SELECT failed <text>
                DBSIZE | -NOPERM SELECT failed <text>
                EVALSHA 0000 1 a me | -NOPERM SELECT failed <text>
                WATCH a | -NOPERM SELECT failed <text>
                UNWATCH | +OK
                PING | +PONG
                HELLO 2 | ["server", "redis", "version", "7.2.0", "proto", :2, "id", :<1..999999>, "mode", "<text>", "role", "master", "modules", []]
                MULTI | +OK
                SET a 2 | -NOPERM SELECT failed <text>
                SELECT 0 | +QUEUED
                EXEC | -EXECABORT Transaction discarded because of previous errors.
                GET a | -NOPERM SELECT failed <text>
                SELECT 0 | +OK
                GET a | "1"
                SELECT 1 | -ERR DB index is out of range
                RESET | +RESET
                GET a | "1"
                """.formatted(select, error);
        assertReplies(connect(cluster.clusterPort(cluster.leader())), script);
        assertPipelinedReplies(atFollower(), script);
    }

    @Test
    void anAbortedExecChangesNothing() throws IOException {
        String script = "if redis.call('get',KEYS[1])==ARGV[1] then return redis.call('del',KEYS[1]) else return 0 end";
        String other = script + ";";
        String queue = """
                MULTI | +OK
                CLIENT SETNAME changed | +QUEUED
                CLIENT CAPA redirect | +QUEUED
                SCRIPT FLUSH | +QUEUED
                EVAL "%s" 1 a me | +QUEUED
                SELECT 1 | +QUEUED
                """.formatted(other);
        String hash = Sha1.of(script.getBytes(StandardCharsets.UTF_8));
        String exists = "SCRIPT EXISTS %s %s | ".formatted(hash, Sha1.of(other.getBytes(StandardCharsets.UTF_8)));
        String unchanged = "CLIENT GETNAME | nil\nSET w 1 | +OK\n" + exists + "[:1, :0]";
        RespClient client = atFollower();
        assertReplies(client, "SCRIPT FLUSH | +OK\nSCRIPT LOAD \"" + script + "\" | \"" + hash + '"');

        assertPipelinedReplies(client, "WATCH w | +OK\nSET w 1 | +OK\n" + queue + "EXEC | nil\n" + unchanged);
        assertPipelinedReplies(
                client,
                queue + "CLIENT LIST | +QUEUED\nEXEC | -EXECABORT Transaction discarded because of: <text>\n"
                        + unchanged);
        assertPipelinedReplies(
                client,
                queue + "SELECT 0 | +QUEUED\nGET " + "k".repeat(4097)
                        + " | +QUEUED\nEXEC | -ERR step 2: a key of 4097 bytes; at most 4096 are allowed\n"
                        + unchanged);
        assertPipelinedReplies(
                client,
                queue + "EXEC | [+OK, +OK, +OK, :0, -ERR DB index is out of range]\nCLIENT GETNAME | \"changed\"\n"
                        + exists + "[:0, :1]");
    }

    @Test
    void commandOptionsTakeEffectOrAreRefused() throws IOException {
        RespClient subscriber = connect(cluster.clusterPort(cluster.leader()));
        String id = subscriber.call("CLIENT", "ID").substring(1);
        subscriber.call("SUBSCRIBE", "news");
        RespClient client = connect(cluster.clusterPort(cluster.leader()));
        assertThat(client.call("CLIENT", "LIST", "ID", id, "0"))
                .startsWith("\"id=" + id + " ")
                .containsOnlyOnce("addr=127.0.0.1:" + cluster.clusterPort(cluster.leader()) + " ");
        assertThat(client.call("CLIENT", "LIST", "TYPE", "pubsub"))
                .contains("flags=P")
                .doesNotContain("flags=N");
        assertThat(client.call("CLIENT", "LIST", "TYPE", "normal"))
                .contains("flags=N")
                .doesNotContain("flags=P");
        assertPipelinedReplies(client, """
                CLIENT LIST TYPE replica | ""
                CLIENT LIST TYPE other | -ERR Unknown client type 'other'
                CLIENT LIST ID x | -ERR Invalid client ID
                CLIENT LIST other | -ERR syntax error
                CLIENT ID x | -ERR wrong number of arguments for 'client|id' command
                CLIENT GETNAME x | -ERR wrong number of arguments for 'client|getname' command
                CLIENT INFO x | -ERR wrong number of arguments for 'client|info' command
                CLIENT CAPA | -ERR wrong number of arguments for 'client|capa' command
                CLUSTER SLOTS x | -ERR wrong number of arguments for 'cluster|slots' command
                COMMAND COUNT x | -ERR wrong number of arguments for 'command|count' command
                COMMAND LIST x | -ERR syntax error
                COMMAND LIST FILTERBY PATTERN CL* | ["client", "cluster"]
                COMMAND LIST FILTERBY MODULE json | []
                COMMAND LIST FILTERBY ACLCAT read | -ERR Tenure has no ACL categories; filter by PATTERN
                CONFIG GET %s? | []
                SCRIPT FLUSH x | -ERR SCRIPT FLUSH takes only the option SYNC or ASYNC
                SCRIPT FLUSH ASYNC | +OK
                SCRIPT EXISTS | -ERR wrong number of arguments for 'script|exists' command
                SCRIPT DEBUG YES | -ERR unknown subcommand 'DEBUG'
                SET a 1 IFEQ 2 IFEQ 3 | -ERR syntax error
                SET a "\\xac\\xed\\r\\n" | +OK
                STRLEN a | :4
                MEMORY USAGE a | :<40..200>
                MEMORY DOCTOR | -ERR unknown subcommand 'DOCTOR'
                EVALSHA 0000 1 a me | -NOSCRIPT No matching script. Please use EVAL.
                """.formatted("*".repeat(128) + "x"));
    }

    @Test
    void clientReplySuppressesReplies() throws IOException {
        RespClient client = connect(cluster.redisPort(cluster.leader()));
        client.send("""
                CLIENT REPLY SKIP
                SET a 1
                INCR a
                CLIENT REPLY OFF
                GET a
                INCR a
                CLIENT REPLY SKIP
                PING
                PING
                CLIENT REPLY ON
                GET a
                """);
        assertThat(List.of(client.read(), client.read(), client.read())).containsExactly(":2", "+OK", "\"3\"");
    }

    @Test
    void clientInfoHasTheNumericFieldsOfRedis() throws IOException {
        RespClient client = atFollower();
        client.call("WATCH", "a".repeat(4000), "b".repeat(4000));
        String info = client.call("CLIENT", "INFO");
        for (String field : List.of(
                "id",
                "fd",
                "age",
                "idle",
                "db",
                "sub",
                "psub",
                "ssub",
                "multi",
                "qbuf",
                "qbuf-free",
                "argv-mem",
                "multi-mem",
                "rbs",
                "rbp",
                "obl",
                "oll",
                "omem",
                "redir",
                "resp")) {
            assertThat(info).containsPattern("[\" ]" + field + "=-?\\d+ ");
        }
        assertThat(Long.parseLong(info.replaceAll("(?s).* tot-mem=(\\d+) .*", "$1")))
                .isGreaterThan(8000);
    }

    @Test
    void theResultOfTheKeysCommandCountsTowardClientMemory() throws Exception {
        RespClient client = connect(cluster.redisPort(cluster.leader()));
        assertPipelinedReplies(
                client,
                IntStream.range(0, 1000)
                        .mapToObj(i -> "SET " + "a".repeat(4000) + i + " v | +OK\n")
                        .collect(Collectors.joining()));
        String id = client.call("CLIENT", "ID").substring(1);
        RespClient other = connect(cluster.redisPort(cluster.leader()));

        // One page of a scan has 1 MiB, so a total above 2 MB proves that the keys gathered from earlier pages are
        // counted.
        Await.until("the keys are counted", () -> {
            client.send("KEYS *aaaaa[0-9]*\n");
            boolean isCounted = false;
            for (int i = 0; i < 200 && !isCounted; i++) {
                isCounted = other.call("CLIENT", "LIST", "ID", id).matches("(?s).* omem=0 tot-mem=[2-9]\\d{6} .*");
            }
            assertThat(client.read()).hasSizeGreaterThan(4_000_000);
            return isCounted;
        });
    }

    @Test
    void clusterClientsAreSentToTheLeaderWhereverItMoves() throws Exception {
        int follower = cluster.follower();
        int leader = cluster.leader();
        RespClient client = connect(cluster.clusterPort(follower));
        cluster.client().set("a", "1");
        RespClient reader = connect(cluster.clusterPort(follower));
        assertReplies(reader, "READONLY | +OK");
        Await.until("the follower has the write", () -> reader.call("GET", "a").equals("\"1\""));
        Await.until(
                "the follower knows all nodes",
                () -> client.call("CLUSTER", "SLOTS").split("\"127\\.", -1).length >= 4);
        assertReplies(
                client, """
                SET a 2 | -MOVED 15495 127.0.0.1:%1$d
                GET a | -MOVED 15495 127.0.0.1:%1$d
                CLUSTER SLOTS | [[:0, :16383, ["127.0.0.1", :%1$d, "<text>", []], %2$s, %2$s]]
                ROLE | ["slave", "127.0.0.1", :%1$d, "connected", :<1..999999>]
                READONLY | +OK
                MGET a | ["1"]
                DEL a | -MOVED 15495 127.0.0.1:%1$d
                """.formatted(cluster.clusterPort(leader), "[\"127.0.0.1\", :<1024..65535>, \"<text>\", []]"));
        assertReplies(
                atFollower(), "CLIENT CAPA redirect | +OK\nDEL a | -REDIRECT 127.0.0.1:" + cluster.redisPort(leader));

        cluster.client().transfer(follower);

        assertReplies(client, "SET a 2 | +OK\nROLE | [\"master\", :<1..999999>, []]");
        RespClient atOld = connect(cluster.clusterPort(leader));
        Await.until("MOVED", () -> atOld.call("GET", "a").endsWith(":" + cluster.clusterPort(follower)));
    }
}
