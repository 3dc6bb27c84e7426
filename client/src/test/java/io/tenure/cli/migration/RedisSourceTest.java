package io.tenure.cli.migration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.cli.common.InvalidInputException;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Limits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Copying from a fake Redis, which has a prepared reply for each command and stops reading at any other command. */
@Timeout(60)
class RedisSourceTest {
    private static final String WRONG_TYPE = "-WRONGTYPE Operation against a key holding the wrong kind of value";
    private static final String FIRST_SCAN = "SCAN 0 COUNT 1000";

    private final ServerSocket server = new ServerSocket(0, 1, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}));
    private final Map<String, String> replies =
            new HashMap<>(Map.of("HELLO 2", hello("standalone"), FIRST_SCAN, page("0"), "INFO keyspace", "-NOPERM"));
    private final List<String> received = new CopyOnWriteArrayList<>();
    private final List<Socket> accepted = new CopyOnWriteArrayList<>();
    private Duration timeout = Duration.ofSeconds(30);
    private boolean allowsClusterNode;
    private Skipped skipped;
    private Map<Integer, Long> otherDatabases;

    RedisSourceTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        server.close();
        for (Socket socket : accepted) {
            socket.close();
        }
    }

    private static String bulk(String text) {
        return "$" + text.length() + "\r\n" + text;
    }

    private static String hello(String mode) {
        return String.join(
                "\r\n", "*6", bulk("modules"), "*1\r\n*2\r\n+a\r\n:1", bulk("mode"), bulk(mode), bulk("id"), ":3");
    }

    private static String page(String cursor, String... keys) {
        return "*2\r\n" + bulk(cursor) + "\r\n*" + keys.length
                + Stream.of(keys).map(key -> "\r\n" + bulk(key)).collect(Collectors.joining());
    }

    private void serve() {
        try {
            Socket socket = server.accept();
            accepted.add(socket);
            RedisReplies requests = new RedisReplies(socket.getInputStream());
            while (true) {
                List<String> words = new ArrayList<>();
                for (long left = requests.arrayLength(); left > 0; left--) {
                    words.add(requests.bulk(5000).toStringUtf8());
                }
                received.add(String.join(" ", words));
                String reply = replies.get(String.join(" ", words));
                if (reply == null) {
                    return;
                }
                socket.getOutputStream().write((reply + "\r\n").getBytes(UTF_8));
            }
        } catch (IOException e) {
            received.add("closed: " + e.getMessage());
        }
    }

    private List<String> copy(String user, String path, String password) throws IOException {
        new Thread(this::serve, "fake-redis").start();
        RedisUrl url = RedisUrl.parse("redis://" + user + "127.0.0.1:" + server.getLocalPort() + path);
        try (RedisSource source = new RedisSource(url, timeout)) {
            source.open(password, allowsClusterNode);
            List<String> entries = new ArrayList<>();
            for (Entry entry = source.next(); entry != null; entry = source.next()) {
                entries.add(entry.key().toStringUtf8() + "=" + entry.value().toStringUtf8() + "/" + entry.ttlMillis());
            }
            skipped = source.skipped();
            otherDatabases = source.otherDatabases();
            return entries;
        }
    }

    private List<String> copy() throws IOException {
        return copy("", "", null);
    }

    private void string(String key, String getReply, long ttlMillis) {
        replies.putAll(Map.of("STRLEN " + key, ":1", "GET " + key, getReply, "PTTL " + key, ":" + ttlMillis));
    }

    @Test
    void stringsAreCopiedWithTheirTtlsAndOtherTypesAreOnlyCounted() throws IOException {
        replies.put(FIRST_SCAN, page("7", "a", "list", "deleted", "expired", "k".repeat(4097)));
        replies.put("SCAN 7 COUNT 1000", page("9"));
        replies.put("SCAN 9 COUNT 1000", page("0", "b", "huge", "replaced", "distant"));
        string("a", bulk("1\r\n"), -1);
        string("b", bulk(""), 500);
        string("deleted", "$-1", -2);
        string("expired", bulk("1"), -2);
        string("replaced", WRONG_TYPE, -1);
        string("distant", bulk("1"), Long.MAX_VALUE);
        replies.putAll(Map.of(
                "STRLEN list", WRONG_TYPE, "TYPE list", "+list", "TYPE replaced", "+list", "STRLEN huge", ":8388609"));

        assertThat(copy()).containsExactly("a=1\r\n/0", "b=/500", "distant=1/" + Limits.TTL_MILLIS_MAX);
        assertThat(skipped.reasons())
                .extracting(reason -> reason.name() + " " + reason.keys())
                .containsExactly("keyTooLong 1", "list 2", "valueTooLarge 1");
    }

    @Test
    void theUserAndTheDatabaseComeFromTheUrl() throws IOException {
        replies.putAll(Map.of("AUTH a+n@n secret", "+OK", "SELECT 3", "+OK"));
        assertThat(copy("a+n%40n@", "/3", "secret")).isEmpty();
        assertThat(received).startsWith("AUTH a+n@n secret", "HELLO 2", "SELECT 3", "INFO keyspace", FIRST_SCAN);
    }

    @Test
    void keysInOtherDatabasesAreCounted() throws IOException {
        replies.put(
                "INFO keyspace",
                bulk("# Keyspace\r\ndb0:keys=1,expires=0,avg_ttl=0\r\ndb12:keys=5,expires=2,avg_ttl=9\r\n"));
        copy();
        assertThat(otherDatabases).isEqualTo(Map.of(12, 5L));
    }

    @Test
    void aRedisClusterNodeRequiresTheSingleNodeOption() throws IOException {
        replies.put("HELLO 2", hello("cluster"));
        assertThatThrownBy(this::copy).isInstanceOf(InvalidInputException.class).hasMessageContaining("--single-node");
        allowsClusterNode = true;
        assertThat(copy()).isEmpty();
    }

    @Test
    void aRedisClusterIsDetectedWithoutTheHelloCommand() {
        replies.put("HELLO 2", "-ERR unknown command `HELLO`");
        replies.put("INFO cluster", bulk("# Cluster\r\ncluster_enabled:1\r\n"));
        assertThatThrownBy(this::copy).hasMessageContaining("--single-node");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            AUTH secret       | -ERR unknown command AUTH, with args beginning with: secret | true  | the login failed
            AUTH secret       | -ERR AUTH <password> called without any password configured | true  | unset REDISCLI_AUTH
            HELLO 2           | -NOAUTH HELLO must be called with the client authenticated  | true  | needs a password
            HELLO 2           | HTTP/1.1 400 Bad Request                                    | true  | not what Redis would send
            SCAN 0 COUNT 1000 | -NOPERM no permissions to run scan                          | true  | NOPERM
            SCAN 0 COUNT 1000 | -LOADING Redis is loading the dataset                       | false | LOADING
            """)
    void errorsAreExplainedWithoutThePassword(String command, String reply, boolean isInvalid, String message) {
        replies.put("AUTH secret", "+OK");
        replies.put(command, reply);
        assertThatThrownBy(() -> copy("", "", "secret"))
                .isExactlyInstanceOf(isInvalid ? InvalidInputException.class : IOException.class)
                .hasMessageContainingAll("Redis at 127.0.0.1:", message)
                .hasMessageNotContaining("secret");
    }

    @Test
    void aServerThatStopsReadingTimesOut() {
        // The pipeline for these keys is larger than the socket's buffers.
        replies.put(
                FIRST_SCAN,
                page("0", Stream.generate(() -> "k".repeat(4000)).limit(4000).toArray(String[]::new)));
        timeout = Duration.ofSeconds(1);
        assertThatThrownBy(this::copy)
                .isExactlyInstanceOf(IOException.class)
                .hasMessageContaining("no response within 1000 ms");
    }

    @Test
    void urlsHaveTheDefaultsOfRedis() throws IOException {
        assertThat(RedisUrl.parse("redis://my_cache/"))
                .isEqualTo(new RedisUrl(new HostPort("my_cache", 6379), false, "", 0));
        assertThat(RedisUrl.parse("rediss://ann@[::1]:7/15"))
                .isEqualTo(new RedisUrl(new HostPort("::1", 7), true, "ann", 15));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            redis://:secret@host          | contains a password
            rediss://ann:secret/#@@host/1 | contains a password
            ann:secret@host               | contains a password
            redis://host?password=secret  | contains a password
            redis://host/secret           | is invalid
            redis://secret%@host          | is invalid
            redis://secret@host:99999     | is invalid
            secret:6379                   | is invalid
            """)
    void aBadUrlIsNotEchoed(String url, String message) {
        assertThatThrownBy(() -> RedisUrl.parse(url))
                .hasMessageContaining(message)
                .hasMessageNotContaining("secret")
                .hasNoCause();
    }

    /** redis-cli treats a single word before the @ as a password, so the error must not print that word. */
    @Test
    void aUserWithoutAPasswordIsNotEchoed() {
        assertThatThrownBy(() -> copy("secret@", "", null))
                .hasMessageContaining("REDISCLI_AUTH is not set")
                .hasMessageNotContaining("secret");
    }
}
