package io.tenure.api.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.tenure.api.SecuredPorts;
import io.tenure.api.SecuredPorts.Need;
import io.tenure.api.SecuredPorts.Visitor;
import io.tenure.client.security.Rights;
import io.tenure.protocol.HostPort;
import io.tenure.security.TestUsers;
import io.tenure.server.SecuredCluster;
import io.tenure.transport.FreePorts;
import io.tenure.transport.tls.NodeKeys;
import io.tenure.transport.tls.NodeTls;
import io.tenure.transport.tls.TlsProvider;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Authentication and rights on the Redis ports of a secured cluster of three. Clients connect to a follower unless a
 * test says otherwise.
 */
@Tag("full")
final class RedisRightsTest {
    private static final String RELEASE =
            "if redis.call('get',KEYS[1])==ARGV[1] then return redis.call('del',KEYS[1]) else return 0 end";

    /**
     * At least one use of every command, grouped by the access right that it requires. A command with several keys has
     * a forbidden one last.
     */
    private static final Map<Need, String> USES = Map.of(
            Need.NOTHING,
            "auth alice wrong; hello 3 auth alice wrong; reset; quit",
            Need.IDENTITY,
            """
            ping; echo a; select 0; hello 3; client list; client info; client setname a; client kill id 1; info everything; config get *;
            time; role; wait 2 100; cluster nodes; readonly; readwrite; asking; command count; multi; exec; discard; unwatch; script flush;
            script exists 0; subscribe __keyevent@0__:del; psubscribe __key*; unsubscribe; pubsub numsub; punsubscribe; randomkey; monitor""",
            Need.READ,
            """
            get app/k; mget free/k app/k; strlen app/k; exists free/k app/k; type app/k; ttl app/k; pttl app/k; expiretime app/k;
            pexpiretime app/k; watch free/k app/k; keys app/*; scan 0 match app/*; scan 0 match free/* match app/*;
            scan 0 match app/* type hash; getrange app/k 0 1; touch free/k app/k; memory usage app/k;
            pubsub numsub app/k; pubsub channels app/*; copy app/k free/c replace;

            eval_ro "return 1" 2 free/k app/k; evalsha_ro %s 1 app/k""".formatted(sha1("return 1")),
            Need.WRITE,
            """
            set app/k 1; set app/k 1 nx get; set app/k 1 ifeq guess; setnx app/k 1; setex app/k 99 1; psetex app/k 99000 1;
            mset free/k 1 app/k 1; msetnx free/m 1 app/m 1; getset app/k 1; getex app/k persist; append app/k 1; incr app/k; decr app/k;
            incrby app/k 0; decrby app/k 1; incrbyfloat app/k 1; expire app/k 99; pexpire app/k 99000; expireat app/k 9999999999;
            pexpireat app/k 9999999999000; persist app/k; eval "%s" 1 app/k guess; evalsha %s 1 app/k guess; delifeq app/k guess;
            publish app/k 1; setrange app/k 0 1; copy free/k app/c; rename free/k app/c; renamenx app/c free/k; delex app/k ifeq guess; getdel app/k; del free/k app/k; unlink free/k app/k""".formatted(RELEASE, sha1(RELEASE)),
            Need.READ_ALL,
            "dbsize; keys *; keys app*; keys [a]pp/*; keys ?pp/*; scan 0; scan 0 match app/* match *",
            Need.WRITE_ALL,
            "flushdb; flushall async");

    @TempDir
    private static Path directory;

    private static SecuredPorts secured;
    private static int leader;

    @BeforeAll
    static void start() throws Exception {
        secured = new SecuredPorts(directory, 3, "");
        secured.addVisitors();
        leader = secured.cluster().leader();
    }

    @AfterAll
    static void stop() {
        secured.close();
    }

    @BeforeEach
    void storeSecrets() {
        secured.storeSecrets();
    }

    private static String sha1(String text) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-1").digest(text.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }

    private static List<String> uses(Need need) {
        return Stream.of(USES.getOrDefault(need, "").split(";\\s*", -1))
                .filter(use -> !use.isEmpty())
                .toList();
    }

    private static int followerPort() {
        return secured.cluster().redisPort((leader + 1) % 3);
    }

    private static RespClient connect(Visitor visitor) throws IOException {
        return connect(visitor, followerPort());
    }

    private static RespClient connect(Visitor visitor, int port) throws IOException {
        RespClient client = new RespClient(secured.connect(visitor, port));
        logIn(client, visitor);
        return client;
    }

    private static void logIn(RespClient client, Visitor visitor) throws IOException {
        if (secured.token(visitor) != null) {
            assertThat(client.call("auth", visitor.user(), secured.token(visitor)))
                    .isEqualTo("+OK");
        }
    }

    private static String call(RespClient client, String line) throws IOException {
        client.send(line + "\r\n");
        return client.read();
    }

    private static void assertClosed(RespClient client) {
        assertThatThrownBy(client::read).isInstanceOf(IOException.class).isNotInstanceOf(SocketTimeoutException.class);
    }

    @Test
    void theRightsTestCoversEveryCommand() throws IOException {
        try (RespClient client = connect(Visitor.ADMIN)) {
            List<String> used = Stream.of(Need.values())
                    .flatMap(need -> uses(need).stream())
                    .map(use -> use.split(" ", -1)[0])
                    .toList();
            assertThat(used)
                    .contains(call(client, "command list")
                            .replaceAll("[\\[\\]\"]", "")
                            .split(", ", -1));
        }
    }

    @ParameterizedTest
    @EnumSource
    void everyCommandNeedsItsRights(Visitor visitor) throws IOException {
        for (int port : List.of(
                followerPort(), secured.cluster().clusterPort(secured.cluster().leader()))) {
            secured.storeSecrets();
            List<String> before = secured.contents();
            try (RespClient root = connect(Visitor.ROOT, port);
                    RespClient client = connect(visitor, port)) {
                assertThat(call(root, "client setname secret")).isEqualTo("+OK");
                for (Need need : Need.values()) {
                    for (String use : visitor.has(need) ? List.<String>of() : uses(need)) {
                        assertRefused(client, visitor, use);
                    }
                }
                assertThat(secured.contents()).isEqualTo(before);
                for (Need need : List.of(Need.IDENTITY, Need.READ, Need.READ_ALL, Need.WRITE, Need.WRITE_ALL)) {
                    for (String use : visitor.has(need) ? uses(need) : List.<String>of()) {
                        assertAllowed(client, visitor, need, use);
                    }
                }
            }
        }
    }

    private static void assertRefused(RespClient client, Visitor visitor, String use) throws IOException {
        String object = use.startsWith("pub") ? "channel" : "key";
        String prefix = visitor == Visitor.NOBODY ? "-NOAUTH " : "-NOPERM No permissions to access a " + object;
        assertThat(call(client, use)).as(use).startsWith(prefix).doesNotContain("secret");
        if (visitor != Visitor.NOBODY && !use.startsWith("watch") && !use.startsWith("pubsub")) {
            Dialogue.assertPipelinedReplies(client, """
                    multi | +OK
                    %s | %s<text>
                    exec | -EXECABORT <text>""".formatted(use, prefix));
        }
    }

    private static void assertAllowed(RespClient client, Visitor visitor, Need need, String use) throws IOException {
        String reply = call(client, use);
        assertThat(reply).as(use).doesNotStartWith(need == Need.IDENTITY ? "-NO" : "-");
        if (need == Need.IDENTITY) {
            assertThat(visitor.has(Need.READ_ALL) ? "" : reply).as(use).doesNotContain("secret", "db0:keys");
            assertThat(call(client, "reset")).isEqualTo("+RESET");
            logIn(client, visitor);
        }
    }

    @Test
    void anUnauthenticatedClientCanOnlyLogInOrQuit() throws IOException {
        try (RespClient client = connect(Visitor.NOBODY)) {
            Dialogue.assertReplies(client, """
                    get app/k | -NOAUTH Authentication required.
                    hello 3 | -NOAUTH HELLO must be called with the client already authenticated<text>
                    auth wrong | -WRONGPASS invalid username-password pair or user is disabled.
                    auth default wrong | -WRONGPASS <text>
                    hello 3 auth reader wrong | -WRONGPASS <text>
                    auth admin %s | -WRONGPASS <text>
                    auth a b c | -ERR syntax error
                    reset | +RESET
                    ping | -NOAUTH Authentication required.
                    quit | +OK""".formatted(secured.token(Visitor.READER)));
        }
    }

    @Test
    void eachCommandOfAPipelineRunsAsTheUserWhoSentIt() throws IOException {
        try (RespClient client = connect(Visitor.WRITER)) {
            Dialogue.assertPipelinedReplies(
                    client, """
                    set app/a 1 | +OK
                    set other/a 1 | -NOPERM <text>
                    incr app/a | :2
                    auth %s | +OK
                    set other/a 2 | +OK
                    get app/a | -NOPERM <text>
                    auth wrong | -WRONGPASS <text>
                    incr other/a | :3
                    hello 2 auth writer %s | [<text>
                    incr app/a | :3
                    reset | +RESET
                    incr app/a | -NOAUTH <text>""".formatted(secured.token(Visitor.OTHER_WRITER), secured.token(Visitor.WRITER)));
        }
    }

    @Test
    void aTokenMayEndWithTheLineBreakOfItsFile() throws IOException {
        try (RespClient client = connect(Visitor.NOBODY)) {
            assertThat(client.call("auth", secured.token(Visitor.READER) + "\n"))
                    .isEqualTo("+OK");
        }
    }

    @Test
    void aLargePipelineMayFollowAuthAtOnce() throws IOException {
        try (RespClient client = connect(Visitor.NOBODY)) {
            client.send(RespClient.encode("auth", secured.token(Visitor.WRITER))
                    + RespClient.encode("set", "app/large", "v".repeat(100_000)));
            assertThat(List.of(client.read(), client.read())).containsOnly("+OK");
        }
    }

    @Test
    void resetReturnsToTheIdentityOfTheCertificate() throws IOException {
        try (RespClient client = new RespClient(secured.connectWithCertificate("reader", followerPort()))) {
            Dialogue.assertPipelinedReplies(client, """
                    set app/a 1 | -NOPERM <text>
                    auth %s | +OK
                    set app/a 1 | +OK
                    reset | +RESET
                    set app/a 2 | -NOPERM <text>
                    get app/a | "1\"""".formatted(secured.token(Visitor.WRITER)));
        }
    }

    @Test
    void aTransactionCannotChangeItsUserOrKeepAnotherUsersWatch() throws IOException {
        try (RespClient client = connect(Visitor.WRITER)) {
            Dialogue.assertReplies(client, """
                    multi | +OK
                    set app/k 1 | +QUEUED
                    auth %1$s | +QUEUED
                    exec | -EXECABORT <text>
                    watch app/k | +OK
                    auth %1$s | +OK
                    multi | +OK
                    set other/w 1 | +QUEUED
                    exec | -NOPERM <text>
                    exists other/w | :0
                    watch app/k | -NOPERM <text>
                    multi | +OK
                    set other/w 1 | +QUEUED
                    exec | nil""".formatted(secured.token(Visitor.OTHER_WRITER)));
        }
    }

    @Test
    void aTransactionFailsWholeIfARightIsRevokedAfterItWasQueued() throws Exception {
        String token = secured.addUser("queuer", "app/", "other/");
        try (RespClient client = connect(Visitor.NOBODY)) {
            Dialogue.assertReplies(client, """
                    auth %s | +OK
                    multi | +OK
                    set other/q 1 | +QUEUED
                    set app/k 1 | +QUEUED""".formatted(token));
            secured.setWritePrefixes("queuer", "other/");
            Dialogue.assertReplies(client, """
                    exec | -NOPERM <text>
                    exists other/q | :0
                    get app/k | -NOPERM <text>""");
        }
    }

    @Test
    void readonlyReadsAreAuthorizedAndWaitWorksForAnOrdinaryUser() throws IOException {
        try (RespClient client = connect(Visitor.OTHER_WRITER)) {
            Dialogue.assertReplies(client, """
                    set other/s 1 | +OK
                    wait 2 20000 | :2
                    readonly | +OK
                    get other/s | "1"
                    get app/k | -NOPERM <text>""");
        }
    }

    @Test
    void aCopyOrRenameInATransactionNeedsRightsToItsSourceKey() throws IOException {
        try (RespClient client = connect(Visitor.OTHER_WRITER)) {
            // After a queued SELECT, only the transaction as a whole is checked.
            for (String command : List.of("copy", "rename")) {
                Dialogue.assertReplies(client, """
                        multi | +OK
                        select 0 | +QUEUED
                        %s app/k other/stolen | +QUEUED
                        exec | -NOPERM <text>""".formatted(command));
            }
        }
        try (RespClient client = connect(Visitor.READER)) {
            Dialogue.assertReplies(
                    client,
                    "multi | +OK\nselect 0 | +QUEUED\nrename app/k free/stolen | +QUEUED\nexec | -NOPERM <text>");
        }
    }

    @Test
    void subscribersReceiveOnlyWhatTheyMayRead() throws Exception {
        String token = secured.addUser("listener", "other/", "news/");
        try (RespClient client = connect(Visitor.OTHER_WRITER)) {
            assertThat(client.call("publish", "app/k", "1")).contains("\"app/k\"", "add --write");
            assertThat(client.call("subscribe", "app/k")).contains("\"app/k\"", "add --read");
        }
        try (RespClient client = connect(Visitor.NOBODY);
                RespClient root = connect(Visitor.ROOT)) {
            Dialogue.assertReplies(client, """
                    auth %s | +OK
                    subscribe news/a app/k | -NOPERM <text>
                    subscribe __keyspace@0__:app/k | -NOPERM <text>
                    subscribe __keyspace@2__:other/k | -NOPERM <text>
                    psubscribe * | -NOPERM <text>
                    subscribe news/a | ["subscribe", "news/a", :1]
                    subscribe __keyevent@0__:set | ["subscribe", "__keyevent@0__:set", :2]""".formatted(token));
            Dialogue.assertReplies(root, "set app/hidden 1 | +OK\nset other/shown 1 | +OK");
            assertThat(client.read()).isEqualTo("[\"message\", \"__keyevent@0__:set\", \"other/shown\"]");

            secured.setWritePrefixes("listener", "other/");
            Dialogue.assertReplies(root, "exists news/a | :0\npublish news/a secret | :0");
            assertClosed(client);
        }
    }

    @Test
    void aNodeThatHasMissedARevocationDoesNotPublishForThatUser() throws Exception {
        secured.addUser("publisher", "news/");
        NodeTls tls = new NodeTls(
                new NodeKeys.Source(secured.cluster().nodeFiles(), SecuredCluster.REALM, List.of("127.0.0.1")),
                new NodeTls.Rules(false, true),
                TlsProvider.JDK,
                null);
        ExecutorService handshakes = Executors.newCachedThreadPool();
        handshakes.execute(tls::servePeerHandshakes);
        handshakes.execute(tls::serveClientHandshakes);
        HostPort leaderAddress = new HostPort("127.0.0.1", secured.cluster().clientPort(leader));
        HostPort bind = new HostPort("127.0.0.1", FreePorts.find(1).get(0));
        try (LaggingNode node = new LaggingNode(SecuredCluster.REALM, leader, leaderAddress, bind, Optional.of(tls));
                RespClient subscriber = connect(Visitor.ROOT)) {
            node.follower.users = TestUsers.table(
                    0,
                    TestUsers.named("publisher")
                            .addWritePrefixes(ByteString.copyFromUtf8("news/"))
                            .build());
            Dialogue.assertReplies(subscriber, "subscribe news/a | [\"subscribe\", \"news/a\", :1]");
            try (RespClient publisher = new RespClient(secured.connectWithCertificate("publisher", bind.port()))) {
                Dialogue.assertReplies(publisher, "publish news/a before | :1");
                secured.setWritePrefixes("publisher", "other/");
                Dialogue.assertReplies(publisher, """
                        publish news/a after | -NOPERM <text>
                        multi | +OK
                        publish news/a after | +QUEUED
                        exec | -NOPERM <text>""");
            }
            assertThat(subscriber.read()).isEqualTo("[\"message\", \"news/a\", \"before\"]");
            Dialogue.assertReplies(subscriber, "unsubscribe | [\"unsubscribe\", \"news/a\", :0]");
        } finally {
            handshakes.shutdownNow();
        }
    }

    @Test
    void aCopyToAnUnknownDatabaseDiscardsTheTransactionOfAUser() throws IOException {
        try (RespClient client = connect(Visitor.WRITER)) {
            Dialogue.assertReplies(client, """
                    multi | +OK
                    copy app/k app/c db 9 | -ERR <text>
                    del app/k | +QUEUED
                    exec | -EXECABORT <text>""");
        }
    }

    @Test
    void luaNeedsItsOwnRightAndEachCallIsAuthorized() throws IOException {
        try (RespClient reader = connect(Visitor.READER);
                RespClient writer = connect(Visitor.WRITER);
                RespClient withoutRight = connect(Visitor.OTHER_WRITER)) {
            Dialogue.assertReplies(withoutRight, """
                    eval "return 1" 0 | -NOPERM user other_writer may not run Lua scripts<text>
                    eval "%s" 1 other/lock me | :0""".formatted(RELEASE));
            Dialogue.assertReplies(reader, """
                    eval "redis.call('set', 'free/k', 'kept') return redis.pcall('set', 'app/k', 1)" 0 | -NOPERM <text>
                    mget free/k app/k | ["kept", "secret"]
                    eval "return redis.call('get', 'other/k')" 0 | -NOPERM <text>
                    eval "math.randomseed(7)" 0 | nil""");
            String first = call(writer, "eval \"math.randomseed(7) return math.random(1000000)\" 0");
            assertThat(call(reader, "eval \"return math.random(1000000)\" 0"))
                    .as("users share no Lua state")
                    .isEqualTo(first);
        }
    }

    @Test
    void anEndlessScriptOfAReadOnlyUserDoesNotBlockTheLuaWorkerForWriters() throws IOException {
        String token = secured.addUser("analyst");
        secured.root().users().setRights("analyst", Rights.NONE.withRead("app/").withScripts());
        int port = secured.cluster().redisPort(leader);
        try (RespClient reader = connect(Visitor.NOBODY, port);
                RespClient writer = connect(Visitor.WRITER, port)) {
            assertThat(reader.call("auth", token)).isEqualTo("+OK");
            String seeded = writer.call("eval", "math.randomseed(7) return math.random(1000000)", "0");
            writer.call("eval", "math.randomseed(7)", "0");
            assertThat(reader.call("eval_ro", "while true do end", "1", "app/k"))
                    .contains("ran for more than");
            assertThat(writer.call("eval", "return math.random(1000000)", "0"))
                    .as("a worker that was killed would have lost the seed")
                    .startsWith(":")
                    .isEqualTo(seeded);
        }
    }

    @Test
    void cursorsAndScriptsBelongToTheirUser() throws IOException {
        try (RespClient writer = connect(Visitor.WRITER);
                RespClient sameUser = connect(Visitor.WRITER);
                RespClient reader = connect(Visitor.READER)) {
            String next = "scan " + call(writer, "scan 0 match app/* count 1").split("\"", -1)[1] + " match app/*";
            assertThat(writer.call("script", "load", RELEASE)).contains(sha1(RELEASE));
            Dialogue.assertReplies(reader, """
                    %s | -ERR invalid cursor<text>
                    script exists %s | [:0]
                    script flush | +OK
                    multi | +OK
                    script flush | +QUEUED
                    exec | [+OK]""".formatted(next, sha1(RELEASE)));
            assertThat(call(sameUser, next)).startsWith("[\"0\", [\"app/");
            assertThat(sameUser.call("script", "exists", sha1(RELEASE))).isEqualTo("[:1]");
        }
    }

    @Test
    void infoAndClientListShowWhatTheUserMaySee() throws IOException {
        try (RespClient reader = connect(Visitor.READER);
                RespClient monitor = connect(Visitor.MONITOR);
                RespClient admin = connect(Visitor.ADMIN)) {
            assertThat(call(reader, "info"))
                    .contains("loading:0", "role:master")
                    .doesNotContain("used_memory", "connected_clients", "total_");
            assertThat(call(monitor, "info")).contains("used_memory", "connected_clients", "total_");
            assertThat(call(admin, "info")).contains("db0:keys=");
            assertThat(call(reader, "client list"))
                    .contains("user=reader")
                    .doesNotContain("user=admin", "user=monitor");
            assertThat(call(admin, "client list")).contains("user=reader", "user=admin", "user=monitor");
        }
    }

    @Test
    void theConnectionsOfARemovedTokenOrUserAreClosed() throws Exception {
        String token = secured.addUser("leaver", "app/");
        try (RespClient byToken = connect(Visitor.NOBODY);
                RespClient afterReset = connect(Visitor.NOBODY);
                RespClient switched = connect(Visitor.NOBODY);
                RespClient byCertificate = new RespClient(secured.connectWithCertificate("leaver", followerPort()))) {
            for (RespClient client : List.of(byToken, afterReset, switched)) {
                assertThat(client.call("auth", token)).isEqualTo("+OK");
            }
            assertThat(afterReset.call("reset")).isEqualTo("+RESET");
            logIn(switched, Visitor.READER);
            secured.removeToken("leaver");
            assertClosed(byToken);
            assertClosed(afterReset);
            assertThat(byCertificate.call("ping")).isEqualTo("+PONG");
            secured.root().users().remove("leaver");
            assertClosed(byCertificate);
            assertThat(switched.call("auth", token)).startsWith("-WRONGPASS ");
        }
        try (RespClient again = new RespClient(secured.connectWithCertificate("leaver", followerPort()))) {
            assertThat(again.call("ping")).startsWith("-NOAUTH user leaver does not exist");
            assertClosed(again);
        }
    }

    @Test
    void aPlaintextClientIsToldThatItNeedsTls() throws IOException {
        try (RespClient client = new RespClient(followerPort())) {
            assertThat(client.call("auth", secured.token(Visitor.ADMIN))).startsWith("-NOAUTH this node requires TLS");
            assertClosed(client);
        }
    }

    @Test
    void eachSingleSetRunsAsTheUserWhoLoggedInLast() throws IOException {
        try (RespClient client = connect(Visitor.WRITER)) {
            assertThat(call(client, "set app/a 1")).isEqualTo("+OK");
            logIn(client, Visitor.OTHER_WRITER);
            assertThat(call(client, "set app/a 2")).startsWith("-NOPERM ");
            assertThat(call(client, "set other/a 2")).isEqualTo("+OK");
            assertThat(call(client, "reset")).isEqualTo("+RESET");
            assertThat(call(client, "set other/a 3")).startsWith("-NOAUTH ");
        }
    }
}
