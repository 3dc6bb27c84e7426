package io.tenure.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.cli.KvRun;
import io.tenure.cli.keys.AskOption;
import io.tenure.client.ClientOptions;
import io.tenure.client.Condition;
import io.tenure.client.InvalidRequestException;
import io.tenure.client.KeyRange;
import io.tenure.client.OutcomeUnknownException;
import io.tenure.client.RequestId;
import io.tenure.client.Scan;
import io.tenure.client.Step;
import io.tenure.client.TenureClient;
import io.tenure.client.TenureException;
import io.tenure.client.Transaction;
import io.tenure.client.Watch;
import io.tenure.client.WatchPosition;
import io.tenure.protocol.ClusterIdentity;
import io.tenure.security.SessionIds;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.format.DirectoryIdentity;
import io.tenure.storage.format.FoundingFile;
import io.tenure.storage.wal.Rejoin;
import io.tenure.transport.Await;
import io.tenure.transport.LoggedLines;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A cluster is founded again under its old name, and passes the old one's index and term. */
@Tag("full")
@Timeout(180)
final class FoundingTest {
    @TempDir
    private Path directory;

    private ClusterWithPorts cluster;

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aMemberThatLacksTheIdGetsItFromTheLeader() throws IOException {
        start(3);
        long id = foundingIdOf(cluster.client());
        assertThat(id).isNotZero();
        int follower = cluster.follower();
        cluster.stop(follower);
        Files.writeString(cluster.directory(follower).resolve("founding.txt"), "corrupt");
        cluster.start(follower);
        Await.until("the repair", () -> storedId(follower) == id);

        cluster.stop(follower);
        Rejoin.begin(
                new FileDisk(),
                cluster.directory(follower).toString(),
                new DirectoryIdentity("ports", follower),
                0,
                new SplittableRandom(1));
        assertThat(storedId(follower)).isZero();
        cluster.start(follower);
        Await.until("the rejoin", () -> storedId(follower) == id);
    }

    @Test
    void aClusterWithoutAnIdGetsNone() throws IOException {
        start(1);
        cluster.removeFoundingId();
        cluster.client().set("b", "1");

        try (TenureClient fresh = cluster.connect()) {
            assertThat(foundingIdOf(fresh)).isZero();
        }
    }

    @Test
    void anEmptiedDirectoryDoesNotPassItsIdOn() throws IOException {
        start(1);
        long first = foundingIdOf(cluster.client());
        cluster.stopAll();
        Files.move(directory.resolve("data"), directory.resolve("first"));
        Files.copy(
                directory.resolve("first/logs_node_0/founding.txt"),
                Files.createDirectories(cluster.directory(0)).resolve("founding.txt"));
        cluster.startAll();

        try (TenureClient fresh = cluster.connect()) {
            assertThat(foundingIdOf(fresh)).isNotIn(0L, first);
        }
    }

    @Test
    void theNewClusterNeitherAdmitsNorQuarantinesAnOldDisk() throws IOException {
        start(3);
        foundAgain();
        cluster.stop(0);
        Files.move(cluster.directory(0), directory.resolve("second"));
        Files.move(directory.resolve("first/logs_node_0"), cluster.directory(0));
        try (LoggedLines log = new LoggedLines()) {
            cluster.start(0);
            Await.until(
                    "both peers to refuse node 0",
                    () -> Stream.of(1, 2)
                                    .allMatch(peer -> log.lines().stream()
                                            .anyMatch(line -> line.contains("can't connect to node " + peer)
                                                    && line.contains("founded separately")))
                            || Files.exists(cluster.directory(0).resolve("refused.txt")));
        }
        assertThat(kv("status").err()).contains("the addresses lead to different clusters");
        cluster.stopAll();

        assertThat(cluster.directory(0).resolve("refused.txt")).doesNotExist();
        assertThat(String.join("\n", cluster.log(0))).contains("SET a old").doesNotContain("SET a new");
    }

    @Test
    void anOldClientNeitherWritesNorWatches() throws IOException {
        start(1);
        try (TenureClient old =
                TenureClient.connect(ClientOptions.of(cluster.addresses()).withTimeout(Duration.ofSeconds(5)))) {
            long revision =
                    old.scan(Scan.of(KeyRange.all())).entries().getFirst().revision();
            Watch watch = old.watch(KeyRange.all());
            foundAgain();

            assertThatThrownBy(() -> old.execute(Transaction.when(Condition.hasRevision("a", revision))
                            .then(Step.set("a", "guarded"))))
                    .isInstanceOf(TenureException.class)
                    .hasMessageContaining("no node of this client's cluster responds");
            assertThatThrownBy(watch::next)
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining("its cluster is gone");
        }
        assertThat(kv("get", "a").out()).contains("new");
    }

    @Test
    void anOldPositionIsRefusedOnEveryPort() throws Exception {
        start(1);
        String ofScan =
                cluster.client().scan(Scan.of(KeyRange.all())).position().toString();
        String ofWatch = cluster.client()
                .watch(KeyRange.all(), WatchPosition.START)
                .next()
                .position()
                .toString();
        String ofHttp = http("GET", "/keys").body().replaceAll("(?s).*\"position\": ?\"([^\"]+).*", "$1");
        foundAgain();

        try (TenureClient fresh = cluster.connect()) {
            for (String position : List.of(ofScan, ofWatch, ofHttp)) {
                Watch watch = fresh.watch(KeyRange.all(), WatchPosition.parse(position));
                assertThatThrownBy(watch::next)
                        .isInstanceOf(InvalidRequestException.class)
                        .hasMessageContaining("another cluster");
                assertThatThrownBy(() -> cluster.httpGet(0, "/watch?prefix=&after=" + position))
                        .hasMessageContaining("code: 400");
            }
        }
    }

    @Test
    void anOldRequestIdIsNotApplied() throws Exception {
        start(1);
        String session = http("POST", "/sessions").body().replaceAll("(?s).*\"session\": ?\"(\\w+).*", "$1");
        RequestId unknown = new RequestId(SessionIds.of(SessionIds.NO_USER, 0, 7), 1, 1, "late", "")
                .withFoundingId(foundingIdOf(cluster.client()));
        foundAgain();

        try (TenureClient fresh = cluster.connect()) {
            assertThatThrownBy(() -> fresh.ask(unknown))
                    .isInstanceOf(OutcomeUnknownException.class)
                    .hasMessageContaining("was not issued by");
            String name = AskOption.advice(unknown).replaceAll(".* ", "");
            assertThat(kv("set", "late", "", "--ask", name).exitCode()).isEqualTo(3);
            assertThat(http("PUT", "/keys/late?requestId=" + session + ".1").statusCode())
                    .isEqualTo(410);
            assertThat(fresh.get("late")).isEmpty();
        }
    }

    @Test
    void theLastOldBackupAndTheExportedFilesAreKept() throws IOException {
        start(1);
        Path backups = Files.createDirectory(directory.resolve("backups"));
        Path last = backups.resolve("ports-20200101T030000Z.backup");
        kv("backup", last.toString());
        Path files = directory.resolve("files");
        kv("set", "app/a", "old");
        assertThat(kv("export", "app/", "--dir", files.toString()).exitCode()).isZero();
        foundAgain();
        kv("purge-history", "--yes");

        assertThat(kv("backup", "--dir", backups.toString(), "--keep", "1").err())
                .contains("founded again");
        assertThat(Path.of(last + ".kept-1")).content().contains("SET a old");
        assertThat(kv("export", "app/", "--dir", files.toString()).err()).contains("founded again");
        assertThat(files.resolve("a")).hasContent("old");
    }

    private void start(int nodes) throws IOException {
        cluster = new ClusterWithPorts(directory.resolve("data"), nodes, "");
        cluster.client().set("a", "old");
        assertThat(kv("health", "--all").exitCode()).isZero();
    }

    private void foundAgain() throws IOException {
        cluster.stopAll();
        Files.move(directory.resolve("data"), directory.resolve("first"));
        cluster.startAll();
        try (TenureClient fresh = cluster.connect()) {
            fresh.set("a", "new");
            for (int i = 0; i < 10; i++) {
                fresh.set("other", "");
            }
        }
        assertThat(kv("health", "--all").exitCode()).isZero();
    }

    private static long foundingIdOf(TenureClient client) {
        client.set("other", ""); // A read can precede the first commit.
        return ClusterIdentity.parse(client.clusterId().orElseThrow()).foundingId();
    }

    private long storedId(int node) {
        return new FoundingFile(new FileDisk(), cluster.directory(node).toString())
                .read()
                .id();
    }

    private HttpResponse<String> http(String method, String target) throws Exception {
        try (HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            URI uri = URI.create("http://127.0.0.1:" + cluster.httpPort(0) + target);
            return client.send(
                    HttpRequest.newBuilder(uri)
                            .method(method, HttpRequest.BodyPublishers.noBody())
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
        }
    }

    private KvRun kv(String... words) {
        try (TenureClient client = cluster.connect()) {
            return KvRun.of(client, words);
        }
    }
}
