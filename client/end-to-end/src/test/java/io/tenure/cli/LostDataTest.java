package io.tenure.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.client.ClientInternals;
import io.tenure.client.HistoryUnavailableException;
import io.tenure.client.InvalidRequestException;
import io.tenure.client.KeyRange;
import io.tenure.client.TenureClient;
import io.tenure.client.Watch;
import io.tenure.client.recipes.CachedView;
import io.tenure.client.recipes.HeldKey;
import io.tenure.client.recipes.KeepAlive;
import io.tenure.server.ClusterWithPorts;
import io.tenure.transport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * All nodes start with empty disks, and form a cluster that has the name and addresses of an old one without a founding
 * ID.
 */
@Tag("full")
@Timeout(120)
final class LostDataTest {
    private static final int OLD_WRITES = 40;

    @TempDir
    Path directory;

    private ClusterWithPorts cluster;
    private TenureClient client;

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    @Test
    void watchesEndOnEveryPortAndNoCopyIsEmptied() throws Exception {
        start(3);
        // The new cluster must have a lower term than the one that the clients remember.
        for (String node : List.of("0", "1", "2", "0")) {
            kv("transfer", node);
        }
        client.set("app/a", "old");
        write(OLD_WRITES);
        Watch watch = client.watch(KeyRange.all());
        CompletableFuture<KvRun> exporter =
                CompletableFuture.supplyAsync(() -> export("--follow"), task -> new Thread(task).start());
        Await.until("the export", () -> Files.exists(directory.resolve("files/a")));
        String backup = directory.resolve("backup").toString();
        kv("backup", backup);
        try (CachedView view = new CachedView(client, "app/")) {
            loseAllData();

            assertThatThrownBy(watch::next)
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining("the cluster is behind it");
            for (int node = 0; node < 3; node++) {
                int id = node;
                assertThatThrownBy(() -> cluster.httpGet(id, "/watch?prefix=&after=" + watch.position()))
                        .hasMessageContaining("code: 400");
            }
            Await.until("the end of the view", () -> view.failure().isPresent());
            assertKept(exporter.get(), "the cluster is behind it");
            KvRun empty = kv("backup", backup);
            assertThat(empty.exitCode()).isZero();
            assertThat(empty.err()).contains("the index has fallen");
            assertThat(Path.of(backup + ".kept-1")).content().contains("app/a old");

            write(2 * OLD_WRITES);
            assertThatThrownBy(watch::next).isInstanceOf(InvalidRequestException.class);
            assertThat(watch.nextAsync()).isCompletedExceptionally();
            assertThat(view.get("app/a")).contains("old");
        }
    }

    @Test
    void aBackupAfterAMistakeKeepsTheGoodOne() throws Exception {
        start(1);
        Path backup = directory.resolve("backup");
        client.set("app/a", "old");
        kv("backup", backup.toString());
        client.delete("app/a");

        assertThat(kv("backup", backup.toString()).err()).isEmpty();

        assertThat(backup).content().doesNotContain("app/a old");
        assertThat(directory.resolve("backup.previous")).content().contains("app/a old");
    }

    @Test
    void aResetListenerNeverRunsOnTheThreadThatRenewsKeys() throws Exception {
        start(1);
        List<String> threads = new CopyOnWriteArrayList<>();
        try (TenureClient application = cluster.connect()) {
            application.addResetListener(
                    () -> threads.add(Thread.currentThread().getName()));
            ClientInternals.backgroundClient(application).set("a", "old");
            loseAllData();
            ClientInternals.backgroundClient(application).status();

            Await.until("the listener is called", () -> !threads.isEmpty());
            assertThat(threads).noneMatch(name -> name.contains("background"));
        }
    }

    @Test
    void anExportNoticesAClusterThatHasOvertakenItsPosition() throws Exception {
        start(1);
        client.set("app/a", "old");
        export();
        loseAllData();
        client.set("app/a", "new");
        write(OLD_WRITES);

        assertKept(export(), "history contradicts the files");
        assertKept(export("--follow", "--accept-new-cluster"), "cannot be combined with --follow");
        assertThat(export("--accept-new-cluster").out()).contains("1 file, 1 changed");

        // Neither an edit nor a real deletion is proof of another cluster.
        Files.writeString(directory.resolve("files/a"), "edited");
        client.delete("app/a");
        assertThat(export().out()).contains("0 files, 1 changed");
    }

    @Test
    void anExportRefusesAnotherClusterWhileItsOwnStillRuns() throws Exception {
        start(1);
        client.set("app/a", "old");
        export();
        ClusterWithPorts own = cluster;
        try (own) {
            cluster = new ClusterWithPorts(directory.resolve("other"), 1, "profile: lan");
            client = cluster.client();
            client.set("app/a", "new");
            write(OLD_WRITES);

            assertKept(export(), "history contradicts the files");
        }
    }

    @Test
    void aMissingHistoryNeitherCausesNorEndsARefusal() throws Exception {
        start(1);
        client.set("app/a", "older");
        export();
        client.set("app/a", "old");
        write(OLD_WRITES);
        dropHistory();
        forgetWitness();
        assertThat(export().out()).contains("1 changed");
        loseAllData();

        assertKept(export(), "the cluster is behind the files");
        write(2 * OLD_WRITES);
        dropHistory();
        assertKept(export(), "an earlier export found");
    }

    @Test
    void aMissingHistoryDoesNotStopAnExportWhileANodeIsDown() throws Exception {
        start(3);
        client.set("app/a", "old");
        export();
        client.set("app/a", "new");
        dropHistory();
        forgetWitness();
        cluster.stop(2);

        assertThat(export().out()).contains("1 changed");
    }

    @Test
    void aLockIsLostEvenIfAnotherHolderHasGotTheSameToken() throws Exception {
        start(1);
        write(5);
        try (KeepAlive keepAlive = new KeepAlive(client, Duration.ofSeconds(6))) {
            HeldKey lock = keepAlive.claim("lock", "first").orElseThrow();
            write(OLD_WRITES);
            long beforeRenewal = client.currentRevision(KeyRange.all());
            Await.until("a renewal", () -> client.currentRevision(KeyRange.all()) > beforeRenewal);
            loseAllData();
            Await.until("the same token", () -> client.set("lock", "second").revision() >= lock.token());

            Await.until("the loss of the lock", () -> !lock.isHeld());
        }
        assertThat(client.get("lock")).contains("second");
    }

    @Test
    void aBackupDirectoryKeepsTheNewestFiles() throws Exception {
        start(1);
        Path backups = directory.resolve("backups");
        assertThat(kv("backup", "--dir", backups.toString()).err()).contains("does not exist");
        assertThat(kv("backup", "--dir", backups.toString(), "--keep", "0").err())
                .contains("at least 1");
        assertThat(kv("backup").err()).contains("either a FILE or a directory");
        Path old = Files.createDirectory(backups).resolve("ports-20200101T030000Z.backup");
        kv("backup", old.toString());

        assertThat(kv("backup", "--dir", backups.toString(), "--keep", "1").out())
                .contains(backups + "/ports-");
        assertThat(old).doesNotExist();
        cluster.stopAll();
        assertThat(kv("backup", "--dir", backups.toString(), "--keep", "1", "--timeout", "100ms")
                        .exitCode())
                .isEqualTo(2);
        assertThat(backups.toFile().list()).hasSize(1);
    }

    private void start(int nodes) throws IOException {
        cluster = new ClusterWithPorts(directory.resolve("data"), nodes, "profile: lan");
        cluster.removeFoundingId();
        client = cluster.client();
        enableRevisions();
    }

    private void write(int count) {
        for (int i = 0; i < count; i++) {
            client.set("other", "1");
        }
    }

    private void dropHistory() {
        long revision = client.set("other", "1").revision();
        write(1);
        kv("purge-history", "--yes");
        assertThatThrownBy(() -> client.at(revision).get("other")).isInstanceOf(HistoryUnavailableException.class);
    }

    /** Leaves the directory as kv 0.5.0 does, so that the next export needs the history. */
    private void forgetWitness() throws IOException {
        Files.delete(directory.resolve("files/..kv/witness"));
    }

    private void loseAllData() throws IOException {
        cluster.stopAll();
        Files.move(directory.resolve("data"), directory.resolve("lost"));
        cluster.startAll();

        enableRevisions();
    }

    /** The first deletion upgrades a new cluster to the format that has revisions. */
    private void enableRevisions() {
        client.delete("nothing");
    }

    private void assertKept(KvRun run, String reason) {
        assertThat(run.err()).contains(reason);
        assertThat(run.exitCode()).isOne();
        assertThat(directory.resolve("files/a")).hasContent("old");
    }

    private KvRun export(String... options) {
        return kv(Stream.concat(
                        Stream.of(
                                "export",
                                "app/",
                                "--dir",
                                directory.resolve("files").toString()),
                        Stream.of(options))
                .toArray(String[]::new));
    }

    private KvRun kv(String... words) {
        return KvRun.of(cluster.addresses(), "", () -> {}, List.of(words));
    }
}
