package io.tenure.replica.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.PastPage;
import io.tenure.client.Scan;
import io.tenure.client.TenureClient;
import io.tenure.server.ClusterWithPorts;
import io.tenure.transport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with an etcd port reads the recent past from its ring, and one without replays its files. */
final class RecentPastTest {
    @TempDir
    Path directory;

    @Test
    void theRingAndTheFilesGiveTheSamePages() throws IOException {
        try (ClusterWithPorts withRing = ClusterWithPorts.withEtcd(directory.resolve("ring"), 1, "");
                ClusterWithPorts without = ClusterWithPorts.steady(directory.resolve("files"), 1, "")) {
            assertThat(pastOfRandomWrites(withRing.client())).isEqualTo(pastOfRandomWrites(without.client()));
        }
    }

    @Test
    void aScanContinuesAfterAValueThatExceedsAPage() throws IOException {
        try (ClusterWithPorts cluster = ClusterWithPorts.withEtcd(directory, 1, "")) {
            TenureClient client = cluster.client();
            awaitTimeSample(client);
            client.set("a", "v".repeat(1_200_000));
            long revision = client.set("b", "small").index();

            assertThat(client.at(revision).scanAll(Scan.of(KeyRange.all())).map(KeyEntry::key))
                    .containsExactly("a", "b", "key");
        }
    }

    @Test
    void aRecentRevisionNeedsNoFile() throws IOException {
        try (ClusterWithPorts cluster = ClusterWithPorts.withEtcd(directory, 1, "")) {
            TenureClient client = cluster.client();
            awaitTimeSample(client);
            long revision = client.set("key", "old").index();
            client.set("key", "new");
            assertThat(client.at(revision).get("key")).contains("old");

            Files.write(cluster.directory(0).resolve("logs.txt"), new byte[200], StandardOpenOption.WRITE);

            assertThat(client.at(revision).get("key")).contains("old");
            assertThat(client.at(revision).scanAll(Scan.of(KeyRange.all()))).hasSize(1);
        }
    }

    /** A change has a time once the node has a sample from before it. */
    private static void awaitTimeSample(TenureClient client) {
        Await.until(
                "a time sample",
                () -> client
                        .history(KeyRange.key("key"))
                        .until(client.set("key", "first").index())
                        .stream()
                        .findFirst()
                        .orElseThrow()
                        .time(),
                Optional::isPresent);
    }

    private static List<String> pastOfRandomWrites(TenureClient client) {
        awaitTimeSample(client);
        Random random = new Random(1);
        List<Long> revisions = new ArrayList<>();
        for (int write = 0; write < 40; write++) {
            String key = "k" + random.nextInt(6);
            String value = write + "v".repeat(random.nextInt(4) == 0 ? 600_000 : 0);
            var result = switch (random.nextInt(6)) {
                case 0 -> client.delete(key);
                case 1 -> client.expire(key, Duration.ofHours(1));
                default -> client.set(key, value);
            };
            revisions.add(result.index());
        }
        List<String> pages = new ArrayList<>();
        for (long revision : revisions) {
            Scan scan = Scan.of(random.nextBoolean() ? KeyRange.all() : KeyRange.key("k" + random.nextInt(6)))
                    .withLimit(1 + random.nextInt(7));
            scan = random.nextBoolean() ? scan.reversed() : scan;
            client.at(revision)
                    .pages(random.nextInt(4) == 0 ? scan.keysOnly() : scan)
                    .forEach(page -> pages.add(describe(page)));
        }
        return pages;
    }

    private static String describe(PastPage page) {
        return page.entries().stream()
                .map(entry -> entry.key() + " " + entry.value().hashCode() + " "
                        + page.timeToLive(entry).isPresent())
                .toList()
                .toString();
    }
}
