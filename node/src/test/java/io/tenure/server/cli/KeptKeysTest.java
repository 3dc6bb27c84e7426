package io.tenure.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.cli.KvRun;
import io.tenure.client.ClientOptions;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.Scan;
import io.tenure.client.Step;
import io.tenure.client.TenureClient;
import io.tenure.client.Transaction;
import io.tenure.client.WriteResult;
import io.tenure.client.recipes.HeldKey;
import io.tenure.client.recipes.KeepAlive;
import io.tenure.config.Settings;
import io.tenure.server.ClusterWithPorts;
import io.tenure.server.TenureNode;
import io.tenure.testing.GrowingTime;
import io.tenure.transport.Await;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests kept keys on a real node . */
@Timeout(180)
final class KeptKeysTest {
    private static final Duration TTL = Duration.ofSeconds(60);

    /** The longest cluster name, because the upgrades make it longer in the metadata. */
    private static final String NAME = "c".repeat(64);

    @TempDir
    Path directory;

    private ClusterWithPorts cluster;
    private TenureClient client;

    @BeforeEach
    void start() throws IOException {
        cluster = new ClusterWithPorts(NAME, directory.resolve("data"), 1);

        cluster.startAll();
        client = cluster.client();

        client.setExpiring("up/a", "here", TTL);
        renew();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void onlyTheFirstRenewalOfATtlHasAnEntry() throws Exception {
        List<String> log = cluster.log(0);
        assertThat(log).last().asString().startsWith("KEEP up/a 60000 ");
        renew();
        send("PUT", "/ttl?key=up/a&ttlMillis=60000&keep=true");
        assertThat(cluster.log(0)).isEqualTo(log);
        assertThat(cluster.httpGet(0, "/metrics"))
                .contains(
                        "tenure_kept_keys 1",
                        "tenure_renewals_total{logged=\"true\"} 1",
                        "tenure_renewals_total{logged=\"false\"} 2");

        client.execute(Transaction.of(Step.keepAlive("up/a", TTL.dividedBy(2))));
        assertThat(cluster.log(0)).last().asString().startsWith("KEEP up/a 30000 ");
        client.execute(Transaction.of(Step.keepAlive("up/a", TTL.plusMillis(1))));
        assertThat(cluster.log(0)).last().asString().startsWith("EXPIRE up/a ");
        client.execute(Transaction.of(Step.set("up/a", "new"), Step.keepAlive("up/a", TTL)));
        assertThat(cluster.log(0)).last().asString().startsWith("SET up/a new UNTIL ");
    }

    @Test
    void aRenewalWithARequestIdIsAppliedOnlyOnce() throws Exception {
        String session = send("POST", "/sessions").split("\"", -1)[3];
        String renewal = "/ttl?key=up/a&ttlMillis=60000&keep=true&requestId=" + session + ".1";
        send("PUT", renewal);
        send("DELETE", "/ttl?key=up/a");
        send("PUT", renewal);
        assertThat(client.timeToLive("up/a")).isEmpty();
        assertThat(client.get("up/a")).contains("here");
    }

    @Test
    void aRenewalWithoutAnEntryIsNotTimedAsAWrite() throws IOException {
        String count = "tenure_write_duration_seconds_count ";
        String before = cluster.httpGet(0, "/metrics")
                .lines()
                .filter(line -> line.startsWith(count))
                .findAny()
                .orElseThrow();
        renew();
        assertThat(cluster.httpGet(0, "/metrics").lines()).contains(before);
        client.delete("up/a");
        assertThat(cluster.httpGet(0, "/metrics").lines()).doesNotContain(before);
    }

    @Test
    void aKeepAliveKeepsItsKeys() {
        GrowingTime.fromMillis(1_000, ttl -> {
            try (KeepAlive alive = new KeepAlive(client, ttl);
                    HeldKey lock = alive.claim("lock" + ttl.toMillis(), "me").orElseThrow()) {
                Await.until(
                        "the key is kept or lost",
                        () -> !lock.isHeld()
                                || client.scanAll(Scan.of(KeyRange.prefix("lock")))
                                        .anyMatch(KeyEntry::isKept));
                GrowingTime.needsTime(() -> assertThat(lock.isHeld()).isTrue());
            }
        });
    }

    @Test
    void kvRegisterRenewsItsKeyLongBeforeAThirdOfTheTtl() throws Exception {
        Path stop = directory.resolve("stop");
        String service = "until [ -e \"$0\" ]; do sleep 0.1; done";
        CompletableFuture<KvRun> register = CompletableFuture.supplyAsync(
                () -> KvRun.of(
                        client, "register", "up/b", "here", "--ttl=1h", "--", "sh", "-c", service, stop.toString()),
                work -> new Thread(work).start());
        try {
            Await.until("a renewal", () -> cluster.log(0).stream().anyMatch(line -> line.startsWith("EXPIRE up/b ")));
        } finally {
            Files.createFile(stop);
            assertThat(register.get().exitCode()).isZero();
        }
    }

    @Test
    void noReaderTakesTheKeyForPermanent() throws IOException {
        assertThat(cluster.httpGet(0, "/keys?prefix=up/")).containsPattern("\"kept\":true,\"expiryTime\":[1-9]");
        assertThat(cluster.httpGet(0, "/keys?prefix=up/&at=now")).containsPattern("\"kept\":true,\"expiryTime\":[1-9]");
        assertThat(client.timeToLive("up/a"))
                .hasValueSatisfying(left -> assertThat(left).isPositive().isLessThanOrEqualTo(TTL.plusSeconds(1)));
        assertThat(client.scanAll(Scan.of(KeyRange.all())))
                .singleElement()
                .matches(KeyEntry::hasTimeToLive)
                .matches(KeyEntry::isKept);
        assertThat(KvRun.of(client, "export", "up/").out()).containsPattern("\"ttlMillis\":[1-9]");
        assertThat(KvRun.of(client, "export", "up/", "--at", "now").out()).contains("\"ttlMillis\":60000");
        assertThat(KvRun.of(client, "history", "up/a", "--each").out())
                .contains("(new TTL)")
                .doesNotContain("TTL removed");
    }

    @Test
    void aRevertCanReplaceAKeptKey() {
        client.set("up/a", "right"); // A key that had a TTL in both states counts as a lock, and is never reverted.
        long before = client.getAll(List.of("up/a")).get(0).revision();
        client.setExpiring("up/a", "wrong", TTL);
        long renewedAt = renew().steps().get(0).timeToLive().orElseThrow().toMillis();
        // A scan within the rounding of the renewal's time would count as older than it.
        Await.until(
                "time has passed", () -> client.timeToLive("up/a").orElseThrow().toMillis() < renewedAt - 200);
        KvRun revert = KvRun.of(client, "revert", "up/", "--to", Long.toString(before), "--with-ttl", "--yes");
        assertThat(revert.exitCode()).as(revert.toString()).isZero();
        assertThat(client.get("up/a")).contains("right");
    }

    @Test
    void aBackupHasTheTtlAndItsRestoredKeyExpires() throws IOException {
        Path backup = directory.resolve("backup");
        assertThat(KvRun.of(client, "backup", backup.toString()).exitCode()).isZero();
        assertThat(backup).content().contains("tenure-snapshot 6\n", "\nSET up/a here KEPT 60000 ");
        TenureRun.succeed("verify", backup.toString());

        List<Integer> ports = FreePorts.find(2);
        Path settings = Files.writeString(
                directory.resolve("restored.yaml"),
                ClusterWithPorts.yaml(0, "new", directory.resolve("new"), ports, ""));
        TenureRun.succeed("restore", "--conf", settings.toString(), backup.toString());
        TenureNode node = TenureNode.start(Settings.load(settings.toString()));
        try (TenureClient restored = TenureClient.connect(
                ClientOptions.of("127.0.0.1:" + ports.get(1)).withTimeout(Await.TIMEOUT))) {

            awaitSettled(restored);
        } finally {
            node.close();
        }
    }

    @Test
    void aRestartGivesTheKeyAnExpiryTime() {
        cluster.stopAll();
        cluster.startAll();
        awaitSettled(client);
    }

    private static void awaitSettled(TenureClient of) {
        Await.until(
                "the key is settled",
                () -> of.scanAll(Scan.of(KeyRange.all())).anyMatch(key -> key.hasTimeToLive() && !key.isKept()));
    }

    private String send(String method, String target) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + cluster.httpPort(0) + target))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        HttpResponse<String> response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    private WriteResult renew() {
        return client.execute(Transaction.of(Step.keepAlive("up/a", TTL)));
    }
}
