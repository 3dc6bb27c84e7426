package io.tenure.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.client.ReadMode;
import io.tenure.client.TenureClient;
import io.tenure.server.ClusterWithPorts;
import io.tenure.server.ForcedSnapshot;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.disk.ForwardingDisk;
import io.tenure.storage.format.DirectoryIdentity;
import io.tenure.storage.format.MetadataFiles;
import io.tenure.storage.wal.Rejoin;
import io.tenure.transport.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code kv check} and the reports of the automatic check, with real nodes. */
@Tag("full")
@Timeout(180)
final class CheckCommandTest {
    @TempDir
    Path directory;

    @Test
    void aMemberWithAnAlteredSnapshotIsFoundAndRejoinsByItself() throws Exception {
        try (ClusterWithPorts cluster = new ClusterWithPorts(directory, 3, "")) {
            TenureClient client = cluster.client();
            int node = stopNodeWithSnapshot(cluster);
            KvRun incomplete = KvRun.of(client, "check");
            assertThat(incomplete.exitCode()).isEqualTo(2);
            assertThat(incomplete.out()).containsPattern(node + " +not checked .* did not respond");

            alter(cluster.directory(node).resolve("snapshot.txt"));
            cluster.start(node);

            awaitRejoin(cluster, node);
            assertThat(KvRun.of(client, "status").out()).contains("an earlier check found a difference");
            assertThat(cluster.httpGet((node + 1) % 3, "/metrics"))
                    .containsPattern("tenure_check_differences_total [1-9]");
        }
    }

    @Test
    void aLeaderThatIsOutvotedIsNamedAndSpreadsNothingAfterwards() throws Exception {
        try (ClusterWithPorts cluster = new ClusterWithPorts(directory, 3, "check: {everyMillis: 0}")) {
            TenureClient client = cluster.client();
            int node = stopNodeWithSnapshot(cluster);
            alter(cluster.directory(node).resolve("snapshot.txt"));
            cluster.start(node);
            Await.until(
                    "it leads",
                    () -> KvRun.of(client, "transfer", Integer.toString(node)).exitCode() == 0);

            KvRun check = KvRun.of(client, "check", "-o", "json");

            assertThat(check.exitCode()).isEqualTo(6);
            assertThat(check.out()).contains("{\"id\":" + node + ",\"result\":\"different\"");
            assertThat(check.err()).contains("node " + node, "rejoins");
            Await.until(
                    "it has stopped",
                    Duration.ofSeconds(30),
                    () -> Path.of(cluster.directory(node) + ".old-1"),
                    Files::exists);
            awaitRejoin(cluster, node);
            assertThat(client.get("key", ReadMode.QUORUM)).contains("right");
        }
    }

    @Test
    void aMemberThatLostPowerBetweenTheRenamesOfItsRejoinContinues() throws Exception {
        try (ClusterWithPorts cluster = new ClusterWithPorts(directory, 3, "")) {
            int node = stopNodeWithSnapshot(cluster);
            alter(cluster.directory(node).resolve("snapshot.txt"));
            Disk failing = new ForwardingDisk(new FileDisk()) {
                @Override
                public void rename(String from, String to) throws IOException {
                    if (from.endsWith(".new")) {
                        throw new IOException("the power fails");
                    }
                    super.rename(from, to);
                }
            };
            String path = cluster.directory(node).toString();
            DirectoryIdentity identity =
                    new MetadataFiles(failing, path).read().identity().plain();
            assertThatThrownBy(() -> Rejoin.begin(failing, path, identity, 1_000, new Random()))
                    .hasMessageContaining("the power fails");

            cluster.start(node);

            assertThat(cluster.directory(node).resolve("metadata.txt"))
                    .content()
                    .contains("rejoining true");
            awaitRejoin(cluster, node);
        }
    }

    @Test
    void theCopyOfAWrongLeaderIsNamedAndOutvotesNobody() throws Exception {
        String settings = """
                check: {everyMillis: 0}
                limits: {segmentBytes: 4KiB}
                snapshots: {everyLogBytes: 4KiB, keepLogBytes: 0}
                history: {bytesMax: 0}""";
        try (ClusterWithPorts cluster = ClusterWithPorts.steady(directory, 3, settings)) {
            TenureClient client = cluster.client();
            int wrong = stopNodeWithSnapshot(cluster);
            alter(cluster.directory(wrong).resolve("snapshot.txt"));
            cluster.start(wrong);
            Await.until(
                    "it leads",
                    () -> KvRun.of(client, "transfer", Integer.toString(wrong)).exitCode() == 0);
            int copy = (wrong + 1) % 3;
            cluster.stop(copy);
            Await.until("the leader has compacted its log", () -> {
                client.set("other", "v".repeat(1000));
                String metadata = Files.readString(cluster.directory(wrong).resolve("metadata.txt"));
                return metadata.matches("(?s).*\\nlogStart \\d{2,} .*");
            });
            cluster.start(copy);
            Await.until(
                    "all are compared", () -> !KvRun.of(client, "check").out().contains("not checked"));

            KvRun check = KvRun.of(client, "check");

            assertThat(check.exitCode()).isEqualTo(6);
            assertThat(check.out())
                    .containsPattern("(?m)^" + copy + " .*a copy")
                    .containsOnlyOnce("a copy");
            assertThat(check.err()).contains("Discard no data");
            assertThat(KvRun.of(client, "check", "-o", "json").out()).containsOnlyOnce("a copy");
        }
    }

    private int stopNodeWithSnapshot(ClusterWithPorts cluster) throws IOException {
        TenureClient client = cluster.client();
        client.set("key", "right");
        Await.until("all are equal", () -> KvRun.of(client, "check").exitCode() == 0);
        int node = cluster.follower();
        ForcedSnapshot.write(client, node);
        cluster.stop(node);
        return node;
    }

    private static void awaitRejoin(ClusterWithPorts cluster, int node) {
        Path keptAside = Path.of(cluster.directory(node) + ".old-1", "snapshot.txt");
        Await.until("the files are kept aside", () -> Files.exists(keptAside));
        assertThat(keptAside).content().contains("wrong");
        Await.until(
                "all are equal again", () -> KvRun.of(cluster.client(), "check").exitCode() == 0);
    }

    private static void alter(Path snapshot) throws IOException {
        String text = Files.readString(snapshot).replace("right", "wrong");
        String values = text.substring(0, text.indexOf("part "));
        String part = values + "part " + checksum(values) + "\n";
        Files.writeString(snapshot, part + "end 1 " + checksum(part) + "\n");
    }

    private static String checksum(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().toHexDigits((int) crc.getValue());
    }
}
