package io.tenure.replica.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.Scan;
import io.tenure.client.TenureClient;
import io.tenure.server.ClusterWithPorts;
import io.tenure.transport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with an etcd port reads the recent past from its ring. */
final class RecentPastTest {
    @TempDir
    Path directory;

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
}
