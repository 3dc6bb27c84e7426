package io.tenure.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.api.redis.RespClient;
import io.tenure.cli.KvRun;
import io.tenure.client.Changes;
import io.tenure.client.InvalidRequestException;
import io.tenure.client.KeyChange;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.Scan;
import io.tenure.client.Step;
import io.tenure.client.TenureClient;
import io.tenure.client.Transaction;
import io.tenure.client.Watch;
import io.tenure.client.WatchPosition;
import io.tenure.client.WriteTrace;
import io.tenure.client.logic.value.PositionToken;
import io.tenure.protocol.HiddenKeys;
import io.tenure.protocol.LeaseKeys;
import io.tenure.server.ClusterWithPorts;
import io.tenure.server.ForcedSnapshot;
import io.tenure.server.NativeLeases;
import io.tenure.storage.wal.OldLogs;
import io.tenure.transport.Await;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the SDK, kv, Redis and HTTP see of etcd's leases, on a real node . */
@Timeout(180)
@Tag("full")
final class HiddenKeysTest {
    private static final long LEASE = 0x7101fb9ad9cfbdd6L;
    private static final long TTL_SECONDS = 600;
    private static final byte[] LEASE_KEY = LeaseKeys.of(LEASE).toByteArray();
    private static final long OLD_KEY_REVISION = 3;

    @TempDir
    Path directory;

    private ClusterWithPorts cluster;
    private TenureClient client;
    private NativeLeases leases;

    private long lastRevision;

    /** A key in the hidden range comes and goes in an old log. Then there is a plain key and an attached one. */
    @BeforeEach
    void start() throws IOException {
        String oldKey = "\\xff".repeat(8) + "tenure/lease/" + HexFormat.of().toHexDigits(LEASE);
        OldLogs.writeCluster(directory, 1, "FORMAT 2", "SET " + oldKey + " x", "DEL " + oldKey);
        cluster = ClusterWithPorts.steady(directory, 1, "");
        client = cluster.client();
        leases = new NativeLeases(client);
        client.set("plain", "1");
        leases.grant(LEASE, TTL_SECONDS);
        leases.grant(2, 60);
        leases.renew(2, 60);
        lastRevision = leases.put("svc", "7", LEASE);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void noListingShowsOrCountsAHiddenKey() throws IOException {
        assertThat(client.scanAll(Scan.of(KeyRange.all()))).map(KeyEntry::key).containsExactly("plain", "svc");
        assertThat(client.count(KeyRange.from(HiddenKeys.START.toByteArray()))).isZero();
        assertThat(client.listAndWatch(KeyRange.all()).next().entries()).hasSize(2);
        assertThat(kv("export").lines()).hasSize(2);
        assertThat(cluster.httpGet(0, "/keys")).contains("\"svc\"").doesNotContain("Base64");
        assertThat(cluster.httpGet(0, "/keys?delimiters=/&reverse=true"))
                .contains("\"svc\"")
                .doesNotContain("Base64");
        assertThat(cluster.httpGet(0, "/metrics").lines())
                .contains("tenure_keys 2", "tenure_expiring_keys 1", "tenure_kept_keys 0");
        assertThat(kv("status", "-o", "json")).contains("\"keys\":2", "\"expiringKeys\":1", "\"keptKeys\":0");
        assertThat(kv("check", "-o", "json")).contains("\"keys\":2", "\"expiringKeys\":1");
        try (RespClient redis = new RespClient(cluster.redisPort(0))) {
            assertThat(redis.call("KEYS", "*")).isEqualTo("[\"plain\", \"svc\"]");
            assertThat(redis.call("SCAN", "0")).isEqualTo("[\"0\", [\"plain\", \"svc\"]]");
            assertThat(redis.call("DBSIZE")).isEqualTo(":2");
            assertThat(redis.call("INFO", "keyspace")).contains("keys=2,expires=1,");
        }
    }

    @Test
    void thePastShowsTheHiddenRangeOnlyBeforeTheUpgrade() throws IOException {
        assertThat(client.history(KeyRange.all()).stream())
                .map(change -> change.kind() + " " + change.value())
                .containsExactly("SET 7", "SET 1", "DELETED ", "SET x");
        assertThat(client.at(OLD_KEY_REVISION).scanAll(Scan.of(KeyRange.all()))).hasSize(1);
        for (String source : List.of("the log", "a snapshot")) {
            assertThat(client.at(lastRevision).scanAll(Scan.of(KeyRange.all())))
                    .as(source)
                    .map(KeyEntry::key)
                    .containsExactly("plain", "svc");
            assertThat(client.at(lastRevision).readBytes(LEASE_KEY).bytes()).isEmpty();
            ForcedSnapshot.write(client, 0);
        }
        assertThat(cluster.httpGet(0, "/keys?at=" + lastRevision))
                .contains("\"svc\"")
                .doesNotContain("Base64");
    }

    @Test
    void noClientCanChangeOrReadAHiddenKey() throws IOException {
        String base64 = Base64.getEncoder().encodeToString(LEASE_KEY);
        Path export =
                Files.writeString(directory.resolve("export"), "{\"keyBase64\":\"" + base64 + "\",\"value\":\"5\"}\n");
        KvRun imported = KvRun.of(client, "import", export.toString());
        assertThat(imported.exitCode()).isNotZero();
        assertThat(imported.err()).contains(HiddenKeys.RESERVED);
        assertThatThrownBy(() -> client.deleteBytes(LEASE_KEY)).isInstanceOf(InvalidRequestException.class);
        try (RespClient redis = new RespClient(cluster.redisPort(0))) {
            String key = new String(LEASE_KEY, StandardCharsets.ISO_8859_1);
            for (String command : List.of("GET", "MGET", "EXISTS", "TTL", "TYPE", "DEL", "PERSIST", "WATCH", "INCR")) {
                assertThat(redis.call(command, key)).as(command).contains(HiddenKeys.RESERVED);
            }
            assertThat(redis.call("RENAME", "plain", key)).contains(HiddenKeys.RESERVED);
            assertThat(redis.call("EVAL", "return redis.call('GET', KEYS[1])", "1", key))
                    .contains(HiddenKeys.RESERVED);
            assertThat(redis.call("EVAL", "return redis.call('SET', KEYS[1], 1)", "1", key))
                    .contains(HiddenKeys.RESERVED);
            assertThat(redis.call("FLUSHDB")).isEqualTo("+OK");
            assertThat(redis.call("DBSIZE")).isEqualTo(":0");
        }
        leases.put("again", "1", LEASE);
        assertThat(client.deleteAll(KeyRange.all())).isOne();
        leases.put("again", "1", LEASE);
        leases.revoke(2);
        kv("revert", "", "--to", Long.toString(lastRevision), "--with-ttl", "--yes");
        assertThat(client.get("plain")).contains("1");
        assertThatThrownBy(() -> leases.put("revived", "1", 2)).hasMessageContaining("has failed");
    }

    @Test
    void watchesPassHiddenChangesAndReportTheEndOfALease() throws IOException {
        Watch watch = client.watch(KeyRange.all());
        try (RespClient redis = new RespClient(cluster.redisPort(0));
                BufferedReader events = httpWatch()) {
            redis.call("PSUBSCRIBE", "__keyevent@0__:*");
            WatchPosition start = watch.position();
            leases.revoke(2);
            Changes none = watch.next();
            assertThat(none.entries()).isEmpty();
            assertThat(start.hasReached(none.position())).isFalse();

            leases.revoke(LEASE);
            leases.grant(3, TTL_SECONDS);
            leases.put("dead", "1", 3);
            leases.renew(3, 2);

            assertThat(next(watch, 3)).containsExactly("deleted svc", "set dead", "expired dead");
            for (String event : List.of("del\", \"svc", "set\", \"dead", "expired\", \"dead")) {
                assertThat(redis.read()).endsWith(event + "\"]");
            }
            assertThat(events.lines().filter(line -> line.contains("\"key")).limit(3))
                    .map(line -> line.replaceAll(".*\"key\":\"(\\w+)\".*", "$1"))
                    .containsExactly("svc", "dead", "dead");
        }
        assertThat(client.history(KeyRange.key("dead")).stream().map(KeyChange::kind))
                .containsExactly(KeyChange.Kind.EXPIRED, KeyChange.Kind.SET);
    }

    @Test
    void aWatchFromBeforeTheUpgradeMissesNoDeletion() {
        WatchPosition before = WatchPosition.parse(PositionToken.of(OLD_KEY_REVISION - 1));
        assertThat(next(client.watch(KeyRange.all(), before), 2)).startsWith("set binary", "deleted binary");
    }

    @Test
    void aWriteThatKeepsTheTtlKeepsTheLeaseInEveryPort() throws IOException {
        List<String> kept = List.of("append", "copy", "incr", "keepttl", "lua", "lua-copy", "sdk", "watch");
        for (String key : List.of("append", "incr", "keepttl", "lua", "rename", "lua-rename", "sdk", "watch")) {
            leases.put(key, "1", 2);
        }
        try (RespClient redis = new RespClient(cluster.redisPort(0))) {
            redis.call("APPEND", "append", "2");
            redis.call("INCR", "incr");
            redis.call("SET", "keepttl", "2", "KEEPTTL");
            redis.call("RENAME", "rename", "renamed");
            redis.call("COPY", "renamed", "copy");
            redis.call("DEL", "renamed");
            String script = "redis.call('SET', 'lua', redis.call('GET', 'lua') + 1, 'KEEPTTL');"
                    + " redis.call('INCR', 'lua-rename'); redis.call('RENAME', 'lua-rename', 'renamed');"
                    + " redis.call('COPY', 'renamed', 'lua-copy'); return redis.call('DEL', 'renamed')";
            assertThat(redis.call("EVAL", script, "0")).isEqualTo(":1");
            redis.call("WATCH", "watch");
            redis.call("MULTI");
            redis.call("INCR", "watch");
            assertThat(redis.call("EXEC")).isEqualTo("[:2]");
        }
        client.execute(Transaction.of(Step.set("sdk", "2").keepingTimeToLive()));
        leases.revoke(LEASE);
        client.delete("plain");
        assertThat(client.scanAll(Scan.of(KeyRange.all()))).map(KeyEntry::key).isEqualTo(kept);

        leases.revoke(2);

        assertThat(client.scanAll(Scan.of(KeyRange.all()))).isEmpty();
    }

    @Test
    void aWriteThatStatesALifetimeReplacesTheLeaseInEveryPort() throws IOException {
        List<String> keys = List.of("expire", "keep", "lua", "persist", "revert", "set", "watch");
        client.set("revert", "old");
        long beforeLease = client.currentRevision(KeyRange.all());
        for (String key : keys) {
            leases.put(key, "1", 2);
        }
        try (RespClient redis = new RespClient(cluster.redisPort(0))) {
            redis.call("EXPIRE", "expire", "600");
            redis.call("PERSIST", "persist");
            redis.call("SET", "set", "2");
            String script = "return redis.call('PEXPIRE', KEYS[1], redis.call('PTTL', KEYS[1]))";
            assertThat(redis.call("EVAL", script, "1", "lua")).isEqualTo(":1");
            redis.call("WATCH", "watch");
            redis.call("MULTI");
            redis.call("SET", "watch", "2");
            assertThat(redis.call("EXEC")).isEqualTo("[+OK]");
        }
        client.execute(Transaction.of(Step.keepAlive("keep", Duration.ofSeconds(60))));
        kv("revert", "revert", "--to", Long.toString(beforeLease), "--with-ttl", "--yes");

        leases.revoke(2);
        leases.revoke(LEASE);
        client.delete("plain");

        assertThat(client.scanAll(Scan.of(KeyRange.all()))).map(KeyEntry::key).isEqualTo(keys);
        assertThat(client.scanAll(Scan.of(KeyRange.all())).filter(KeyEntry::hasTimeToLive))
                .map(KeyEntry::key)
                .containsExactly("expire", "keep", "lua");
        assertThat(client.get("revert")).contains("old");
    }

    @Test
    void aRevertOfAWriteThatKeptTheLeaseKeepsItToo() throws IOException {
        long to = leases.put("held", "good", 2);
        String session;
        try (WriteTrace trace = client.traceWrites()) {
            client.execute(Transaction.of(Step.set("held", "bad").keepingTimeToLive()));
            session = trace.sessions().get(0).toString();
        }
        leases.renew(2, 60);

        kv("revert", "held", "--to", Long.toString(to), "--session", session, "--with-ttl", "--yes");

        assertThat(client.scanAll(Scan.of(KeyRange.key("held"))))
                .map(entry -> entry.value() + " " + entry.lease().orElse(0))
                .containsExactly("good 2");
    }

    @Test
    void kvNamesTheLeaseOfAKeyInItsText() {
        assertThat(kv("history", "svc")).contains("(with the lease 7101fb9ad9cfbdd6)");
        KvRun ttl = KvRun.of(client, "ttl", "svc");
        assertThat(ttl.out()).matches("\\d+\\R");
        assertThat(ttl.err()).contains("etcd lease 7101fb9ad9cfbdd6");
    }

    private String kv(String... words) {
        KvRun run = KvRun.of(client, words);
        assertThat(run.exitCode()).as(run.toString()).isZero();
        return run.out();
    }

    private BufferedReader httpWatch() throws IOException {
        URI uri = URI.create("http://127.0.0.1:" + cluster.httpPort(0) + "/watch?prefix=");
        BufferedReader events = new BufferedReader(new InputStreamReader(
                uri.toURL().openConnection(Proxy.NO_PROXY).getInputStream(), StandardCharsets.UTF_8));
        assertThat(events.lines().filter(line -> line.contains("progress")).findFirst())
                .isPresent();
        return events;
    }

    private static List<String> next(Watch watch, int count) {
        List<String> changes = new ArrayList<>();
        Await.until(count + " changes", () -> {
            for (KeyEntry entry : watch.next().entries()) {
                String kind = entry.isExpired() ? "expired " : entry.isDeleted() ? "deleted " : "set ";
                changes.add(kind + (entry.isKeyText() ? entry.key() : "binary"));
            }
            return changes.size() >= count;
        });
        return changes;
    }
}
