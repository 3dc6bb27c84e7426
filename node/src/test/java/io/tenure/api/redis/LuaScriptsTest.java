package io.tenure.api.redis;

import static io.tenure.api.redis.Dialogue.assertPipelinedReplies;
import static io.tenure.api.redis.Dialogue.assertReplies;
import static io.tenure.api.redis.Dialogue.expect;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.ReadMode;
import io.tenure.client.ReadOptions;
import io.tenure.server.ClusterWithPorts;
import io.tenure.transport.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests Lua scripts over sockets against a three-node cluster with real worker processes. */
@Tag("full")
final class LuaScriptsTest {
    private static final String LIMITER =
            "redis.call('set', KEYS[1], 0, 'EX', 1000, 'NX') local n = redis.call('incrby', KEYS[1], 1) redis.call('pttl', KEYS[1]) return n";

    private static final ReadOptions QUORUM = ReadOptions.of(ReadMode.QUORUM);

    @TempDir
    private static Path folder;

    private static ClusterWithPorts cluster;

    private RespClient client;

    @BeforeAll
    static void start() throws IOException {
        cluster = new ClusterWithPorts(
                folder, 3, RedisRule.SETTINGS, ClusterWithPorts.DATABASES + ", timeoutMillis: 60000");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void connect() throws IOException {
        client = new RespClient(cluster.redisPort(cluster.follower()));
        assertReplies(client, "FLUSHALL | +OK");
    }

    @AfterEach
    void disconnect() throws IOException {
        client.close();
    }

    @Test
    void expressionsGiveTheResultsOfRedis() throws IOException {
        List<String> expected = Files.readAllLines(Path.of("src/test/resources/redis/lua-results.txt")).stream()
                .filter(line -> !line.startsWith("#"))
                .toList();
        List<String> actual = new ArrayList<>();
        for (String line : expected) {
            String script = line.substring(0, line.indexOf(" | "));
            actual.add(script + " | " + client.call("EVAL", script, "0"));
        }
        assertThat(actual).isNotEmpty().containsExactlyElementsOf(expected);
    }

    @Test
    void theErrorOfARefusedScriptSaysWhy() throws IOException {
        assertPipelinedReplies(client, """
                SET c 1 | +OK
                EVAL "redis.call('set', 'c', 2) for i = 1, 2 do redis.pcall('set', i, string.rep('x', 60000)) end" 0 | -ERR the script needs a transaction of more than <text>
                EVAL_RO "return redis.call('get', 'c')" 0 | "1"
                EVAL_RO "return redis.call('del', 'c')" 0 | -ERR Write commands are not allowed from read-only scripts<text>
                EVAL "#!lua flags=no-writes\\nreturn redis.call('del', 'c')" 0 | -ERR Write commands are not allowed<text>
                EVAL "return 1" 2 a | -ERR Number of keys can't be greater than number of args
                SCRIPT LOAD "return 'loaded'" | "b534286061d4b9e4026607613b95c06c06015ae8"
                EVALSHA_RO B534286061D4B9E4026607613B95C06C06015AE8 0 | "loaded"
                SCRIPT LOAD "return (" | -ERR Error compiling script<text>
                SCRIPT KILL | -NOTBUSY <text>
                """);
        for (String command : List.of(
                "'scan', 0",
                "'keys', '*'",
                "'dbsize'",
                "'flushdb'",
                "'flushall'",
                "'multi'",
                "'eval', 'return 1', 0")) {
            expect(
                    client.call("EVAL", "return redis.call(" + command + ")", "0"),
                    "-ERR This Redis command is not allowed from script<text>",
                    command);
        }
    }

    @Test
    void aMultiBlockWithScriptsIsOneTransactionThatOnlyWatchAborts() throws IOException {
        String multi = """
                MULTI | +OK
                INCR n | +QUEUED
                EVAL "return redis.call('incr', 'n')" 0 | +QUEUED
                EVAL "error('alone')" 0 | +QUEUED
                SET other 1 | +QUEUED
                """;
        assertReplies(client, "WATCH n | +OK\n" + multi + "EXEC | [:1, :2, -ERR user_script:1: alone <text>, +OK]");
        assertThat(cluster.client().read("n", QUORUM).revision())
                .isEqualTo(cluster.client().read("other", QUORUM).revision());
        assertReplies(client, "WATCH n | +OK\nEXPIRE n 1000 | :1\n" + multi + "EXEC | nil\nGET n | \"2\"");
    }

    @Test
    void aMultiThatReadsTooManyKeysIsRefusedWholeEvenIfTheyAreAbsent() throws IOException {
        String keys = IntStream.range(0, 500).mapToObj(number -> "k" + number).collect(Collectors.joining(" "));
        assertReplies(client, """
                MULTI | +OK
                EVAL "return redis.call('exists', unpack(KEYS))" 500 %s | +QUEUED
                SET written 1 | +QUEUED
                EVAL "return redis.call('incr', KEYS[1])" 1 another | +QUEUED
                EXEC | -ERR the transaction reads more than 500 keys; split it
                EXISTS written another | :0
                """.formatted(keys));
    }

    @Test
    void aScriptWithMsetnxMayReadAsManyKeysAsAnyOther() throws IOException {
        String keys = IntStream.range(0, 500).mapToObj(number -> "k" + number).collect(Collectors.joining(" "));
        assertReplies(client, """
                EVAL "redis.call('msetnx', KEYS[1], 'v') return redis.call('exists', unpack(KEYS))" 500 %s | :1
                GET k0 | "v"
                """.formatted(keys));
    }

    @Test
    void onlyAScriptThatCommitsPublishes() throws IOException {
        try (RespClient subscriber = new RespClient(cluster.redisPort(cluster.follower()))) {
            subscriber.call("SUBSCRIBE", "news");
            assertReplies(client, """
                    EVAL "redis.call('publish', 'news', 'aborted') for i = 1, 2 do redis.call('set', i, string.rep('x', 60000)) end" 0 | -ERR the script needs<text>
                    MULTI | +OK
                    PUBLISH news first | +QUEUED
                    EVAL "redis.call('publish', 'news', 'second') return redis.call('incr', 'n')" 0 | +QUEUED
                    EXEC | [:1, :1]
                    """);
            assertThat(List.of(subscriber.read(), subscriber.read()))
                    .containsExactly("[\"message\", \"news\", \"first\"]", "[\"message\", \"news\", \"second\"]");
        }
    }

    @Test
    void withScriptsTurnedOffOnlyLockScriptsWork(@TempDir Path own) throws IOException {
        String release =
                "if redis.call('get',KEYS[1])==ARGV[1] then return redis.call('del',KEYS[1]) else return 0 end";
        try (ClusterWithPorts single = new ClusterWithPorts(own, 1, "", "scripts: false");
                RespClient locker = new RespClient(single.redisPort(0))) {
            String digest = locker.call("SCRIPT", "LOAD", release);
            assertReplies(locker, """
                    SET lock me | +OK
                    EVAL "return redis.call('del', 'lock')" 0 | -NOPERM Lua scripts are turned off<text>
                    SCRIPT LOAD "return 1" | -NOPERM Lua scripts are turned off<text>
                    SCRIPT KILL | -NOTBUSY <text>
                    MULTI | +OK
                    DEL lock | +QUEUED
                    EVAL "return 1" 0 | +QUEUED
                    EXEC | -NOPERM Lua scripts are turned off<text>
                    EVAL "%s" 1 lock you | :0
                    EVALSHA %s 1 lock me | :1
                    """.formatted(release, digest));
        }
    }

    @Test
    void scriptsCannotLeaveTheSandbox() throws IOException {
        for (String name : List.of(
                "os",
                "io",
                "debug",
                "package",
                "java",
                "require",
                "dofile",
                "loadfile",
                "load",
                "getfenv",
                "newproxy",
                "print")) {
            assertThat(client.call("EVAL", "return loadstring('return " + name + "')()", "0"))
                    .contains("nonexistent global variable '" + name + "'");
        }
        assertReplies(client, """
                EVAL "\\x1bLuaQ" 0 | -ERR Error compiling script (new function): only Lua source text can be loaded
                EVAL "return {type(string.dump), (select(2, loadstring('\\\\27LuaQ')))}" 0 | ["nil", "only Lua source text can be loaded"]
                EVAL "rawset(_G, 'kept', 1)" 0 | -ERR user_script:1: Attempt to modify a readonly table<text>
                EVAL "getmetatable('').__index = {}" 0 | -ERR user_script:1: Attempt to modify a readonly table<text>
                EVAL "redis.call = 1" 0 | -ERR user_script:1: Attempt to modify a readonly table<text>
                """);
    }

    @Test
    void aScriptThatExceedsTheTimeLimitHasNoEffectAndCausesNoElection() throws IOException {
        assertHarmless(cluster, """
                EVAL "redis.call('set', 'a', 1) while true do pcall(redis.call, 'ping') end" 0 | -ERR the script ran for more than 1000 ms<text>
                EVAL "redis.call('set', 'a', 1) string.find(string.rep('a', 9999), string.rep('.*', 9) .. 'b')" 0 | -ERR the script ran for more than 1000 ms<text>
                """);
    }

    /** These scripts get a minute, because on a busy machine the default time limit would end them first. */
    @Test
    void aScriptThatExceedsASizeLimitHasNoEffectAndCausesNoElection(@TempDir Path own) throws IOException {
        try (ClusterWithPorts patient = new ClusterWithPorts(
                own,
                3,
                RedisRule.SETTINGS,
                ClusterWithPorts.DATABASES + ", timeoutMillis: 60000, scriptMillisMax: 60000")) {
            assertHarmless(patient, """
                    EVAL "redis.call('set', 'a', 1) local s = 'x' while true do s = s .. s end" 0 | -ERR the script used more than 67108864 bytes of memory<text>
                    EVAL "redis.call('set', 'a', 1) local t = {} t[1] = t t[2] = t return t" 0 | -ERR the script returned more than <text>
                    """);
        }
    }

    private static void assertHarmless(ClusterWithPorts nodes, String scripts) throws IOException {
        long term = nodes.client().read("", QUORUM).term();
        try (RespClient atLeader = new RespClient(nodes.redisPort(nodes.leader()))) {
            assertReplies(atLeader, scripts + "EVAL \"return redis.call('exists', 'a')\" 0 | :0");
        }
        assertThat(nodes.client().read("", QUORUM).term()).isEqualTo(term);
    }

    @Test
    void aLeaderThatShutsDownFinishesTheScriptsThatFollowersForwarded() throws Exception {
        int leader = cluster.leader();
        AtomicBoolean hasStopped = new AtomicBoolean();
        ExecutorService threads = Executors.newCachedThreadPool();
        List<String> replies = new ArrayList<>();
        long sentBefore = scriptsSentToLeader();
        try {
            List<Future<List<String>>> jobs = IntStream.range(0, 16)
                    .mapToObj(number ->
                            threads.submit(() -> countAt((leader + 1 + number % 2) % 3, any -> hasStopped.get())))
                    .toList();
            Await.until("a hot key", () -> scriptsSentToLeader() > sentBefore + 50);
            cluster.stop(leader);
            hasStopped.set(true);
            for (Future<List<String>> job : jobs) {
                replies.addAll(job.get());
            }
            cluster.start(leader);
        } finally {
            hasStopped.set(true);
            threads.shutdownNow();
        }
        assertThat(replies).filteredOn(reply -> !reply.startsWith(":")).isEmpty();
        assertReplies(client, "GET hot | \"" + replies.size() + '"');
    }

    @Test
    void scriptsAreNotStarvedByWritersOnAllNodesAndPorts() throws Exception {
        // The loop makes the script so slow that a write always arrives between its read and its commit.
        String script = "redis.call('get', 'sdk') redis.call('get', 'http') local n = redis.call('get', KEYS[1]) or 0 "
                + "for i = 1, 3e6 do end return redis.call('set', KEYS[1], n + 1)";
        String eval = "EVAL \"" + script + "\" 1 n | ";
        List<RespClient> connections = new ArrayList<>();
        AtomicBoolean isDone = new AtomicBoolean();
        AtomicLong increments = new AtomicLong();
        ExecutorService threads = Executors.newCachedThreadPool();
        try (RespClient atLeader = new RespClient(cluster.redisPort(cluster.leader()))) {
            assertReplies(atLeader, eval + "+OK");
            assertReplies(client, eval + "+OK");
            HttpClient http = HttpClient.newHttpClient();
            HttpRequest put = HttpRequest.newBuilder(
                            URI.create("http://127.0.0.1:" + cluster.httpPort(cluster.follower()) + "/keys/http"))
                    .PUT(HttpRequest.BodyPublishers.ofString("x"))
                    .build();
            List<Callable<?>> writes = new ArrayList<>();
            writes.add(() -> cluster.client().set("sdk", "x"));
            writes.add(() -> assertThat(http.send(put, HttpResponse.BodyHandlers.discarding())
                            .statusCode())
                    .isEqualTo(200));
            for (int i = 0; i < 4; i++) {
                RespClient own = new RespClient(cluster.redisPort(i % 3));
                connections.add(own);
                writes.add(() -> {
                    assertThat(own.call("INCR", "n")).startsWith(":");
                    return increments.incrementAndGet();
                });
            }
            List<Future<Void>> writers = writes.stream()
                    .map(write -> threads.submit(() -> repeat(write, isDone)))
                    .toList();
            Await.until("the writers", () -> increments.get() > 20);
            for (RespClient each : List.of(atLeader, client, atLeader, client)) {
                assertReplies(each, eval + "+OK");
                assertReplies(each, "MULTI | +OK\n" + eval + "+QUEUED\nPUBLISH c x | +QUEUED\nEXEC | [+OK, :0]");
            }
            isDone.set(true);
            for (Future<Void> writer : writers) {
                writer.get();
            }
        } finally {
            isDone.set(true);
            threads.shutdown();
            for (RespClient connection : connections) {
                connection.close();
            }
        }
        assertReplies(client, "GET n | \"" + (increments.get() + 10) + '"');
    }

    private static Void repeat(Callable<?> write, AtomicBoolean isDone) throws Exception {
        while (!isDone.get()) {
            write.call();
        }
        return null;
    }

    @Test
    void evalNeverEvictsAScriptThatScriptLoadHasStored() throws IOException {
        assertReplies(client, """
                EVAL "return 1" 0 | :1
                EVAL "return 'loaded'" 0 | "loaded"
                MULTI | +OK
                SCRIPT LOAD "return 'loaded'" | +QUEUED
                EXEC | ["b534286061d4b9e4026607613b95c06c06015ae8"]
                EVAL "return 'loaded'" 0 | "loaded"
                """);
        for (int i = 2; i <= 1002; i++) {
            assertThat(client.call("EVAL", "return " + i, "0")).isEqualTo(":" + i);
        }
        assertReplies(client, """
                EVALSHA e0e1f9fabfc9d4800c877a703b823ac0578ff8db 0 | -NOSCRIPT <text>
                EVALSHA b534286061d4b9e4026607613b95c06c06015ae8 0 | "loaded"
                SCRIPT FLUSH | +OK
                EVALSHA b534286061d4b9e4026607613b95c06c06015ae8 0 | -NOSCRIPT <text>
                """);
    }

    private static long scriptsSentToLeader() throws IOException {
        long sent = 0;
        for (int node = 0; node < 3; node++) {
            try (RespClient asking = new RespClient(cluster.redisPort(node))) {
                sent += Long.parseLong(asking.call("INFO").replaceFirst("(?s).*scripts_sent_to_leader:(\\d+).*", "$1"));
            }
        }
        return sent;
    }

    /** Runs the rate limiter's script until the number of replies is enough, and returns them. */
    private static List<String> countAt(int node, IntPredicate isEnough) throws IOException {
        List<String> replies = new ArrayList<>();
        try (RespClient own = new RespClient(cluster.redisPort(node))) {
            while (!isEnough.test(replies.size())) {
                replies.add(own.call("EVAL", LIMITER, "1", "hot"));
            }
        }
        return replies;
    }

    @Test
    void scriptsOnOneHotKeyAtAllNodesApplyEachIncrementExactlyOnce() throws Exception {
        int clients = 12;
        int calls = 20;
        List<Callable<List<String>>> jobs = IntStream.range(0, clients)
                .<Callable<List<String>>>mapToObj(number -> () -> countAt(number % 3, replied -> replied == calls))
                .toList();
        List<String> replies = new ArrayList<>();
        ExecutorService threads = Executors.newFixedThreadPool(clients);
        try {
            for (Future<List<String>> each : threads.invokeAll(jobs)) {
                replies.addAll(each.get());
            }
        } finally {
            threads.shutdownNow();
        }
        assertThat(replies)
                .containsExactlyInAnyOrderElementsOf(IntStream.rangeClosed(1, clients * calls)
                        .mapToObj(sum -> ":" + sum)
                        .toList());
        assertReplies(client, "GET hot | \"" + clients * calls + '"');
    }
}
