package io.tenure.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.cli.KvRun;
import io.tenure.client.ClientOptions;
import io.tenure.client.Condition;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.Scan;
import io.tenure.client.TenureClient;
import io.tenure.client.members.MemberChange;
import io.tenure.config.Settings;
import io.tenure.server.ClusterWithPorts;
import io.tenure.server.ForcedSnapshot;
import io.tenure.server.NativeLeases;
import io.tenure.server.TenureNode;
import io.tenure.storage.entry.Format;
import io.tenure.transport.Await;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens a data directory in format 3 and a backup, both written by version 0.2.0. The backup has the same state as the
 * directory's snapshot. The log then increments a key, deletes one, adds a user and updates the member. Further pairs
 * of files have formats 4, 5 and 6, and two more directories have formats 1 and 2.
 */
final class ReleasedFilesTest {
    private static final Path RELEASED = Path.of("src/test/resources/folders/7bc9805b");
    private static final Path FOURTH = Path.of("src/test/resources/folders/ce208d10");
    private static final Path FIFTH = Path.of("src/test/resources/folders/6fd0cd16");
    private static final Path SIXTH = Path.of("src/test/resources/folders/51f28208");

    @TempDir
    Path directory;

    private TenureNode node;
    private TenureClient client;

    @AfterEach
    void stop() {
        client.close();
        if (node != null) {
            node.close();
        }
    }

    private Path open(Path original) throws IOException {
        Path settings = writeSettingsAndConnect("test");
        Path data = Files.createDirectory(directory.resolve("logs_node_0"));
        try (Stream<Path> files = Files.list(original)) {
            for (Path file : files.toList()) {
                Files.copy(file, data.resolve(file.getFileName()));
            }
        }
        TenureRun.succeed("verify", "--data", data.toString());
        start(settings);
        Await.until("the conversion", () -> client.storageFormat() == Format.LATEST);
        return data;
    }

    @Test
    void aDataDirectoryOfAnEarlierReleaseOpensWithAllItsData() throws IOException {
        Path data = open(RELEASED);

        assertKeys("early=before the upgrade at 3", "hits=43 at 11", "lock=holder at 5");
        assertThat(backUp())
                .contains("USER alice number=1 version=1 read=app/ ", "USER bob number=2 version=2 monitor ")
                .contains("uid=2bc065d9fcc6bf29", "region=eu,priority=7");
        assertThat(data.resolve("logs.txt")).content().startsWith(Files.readString(RELEASED.resolve("logs.txt")));
    }

    @Test
    void aDataDirectoryOfFormat1IsConvertedAndThenSortsItsKeysByBytes() throws IOException {
        Path data = open(Path.of("src/test/resources/folders/3c7dadc"));
        long revision = Files.readAllLines(data.resolve("logs.txt")).stream()
                        .takeWhile(line -> !line.startsWith("FORMAT 2 "))
                        .count()
                + 1;

        assertThat(client.getAll(List.of("\uff21", "\ud83d\ude00", "name3", "hits")))
                .allMatch(found -> found.revision() == revision)
                .map(found -> found.value().orElseThrow())
                .containsExactly("wide", "face", "Aujla Singh", "41");
        // The old snapshot sorts these two keys the other way around.
        assertThat(client.at(33).get("\uff21")).contains("wide");
        assertThat(client.at(33).get("\ud83d\ude00")).contains("face");
        assertThat(backUp()).contains("SET \uff21 wide " + revision + "\nSET \ud83d\ude00 face " + revision + "\n");
        restart(data);
        assertThat(client.delete("name3", Condition.hasRevision("name3", revision))
                        .changed())
                .isTrue();
    }

    @Test
    void aDataDirectoryOfFormat2KeepsItsRevisionsAndAllowsAChangeOfMembers() throws IOException {
        Path data = open(Path.of("src/test/resources/folders/096541bd"));
        client.changeMembers(MemberChange.update(0).withRegion("eu"));
        assertThat(backUp()).contains("\nswitchIndex 3 ", ",region=eu,");
        restart(data);

        assertThat(client.getAll(List.of("early", "hits", "lock")))
                .map(found -> found.value().orElseThrow() + " at " + found.revision())
                .containsExactly("before the upgrade at 3", "43 at 12", "holder at 6");
        assertThat(client.members().get(0).region()).isEqualTo("eu");
    }

    private void restart(Path data) throws IOException {
        node.close();
        TenureRun.succeed("verify", "--data", data.toString());
        start(directory.resolve("node0.yaml"));
    }

    private void restore(Path original) throws IOException {
        Path settings = writeSettingsAndConnect("restored");
        TenureRun.succeed("verify", original + ".backup");
        // The test must not depend on this machine's date.
        TenureRun.succeed("restore", "--ignore-clock", "--conf", settings.toString(), original + ".backup");
        start(settings);
    }

    @Test
    void aBackupOfAnEarlierReleaseIsRestoredWithAllItsData() throws IOException {
        restore(RELEASED);

        assertKeys("early=before the upgrade at 3", "gone=x at 7", "hits=42 at 4", "lock=holder at 5");
        assertThat(backUp())
                .contains("USER alice number=1 version=1 read=app/ ")
                .doesNotContain("USER bob");
        assertThat(client.storageFormat()).isEqualTo(6);
    }

    @Test
    void aDataDirectoryOfFormat4OpensWithItsBinaryValuesAndPrefixes() throws IOException {
        open(FOURTH);
        assertFourthFormat("escaped", "snapshot", "log");
        assertThat(client.members().get(0).readLeasePrefixes()).containsExactly("config/", "flags/");
    }

    @Test
    void aBackupOfFormat4IsRestoredWithItsBinaryValues() throws IOException {
        restore(FOURTH);
        assertFourthFormat("escaped", "snapshot");
    }

    @Test
    void aDataDirectoryOfFormat5OpensWithItsKeptKeys() throws IOException {
        assertThat(FIFTH.resolve("snapshot.txt")).content().contains("SET snapshot holder KEPT 60000 ");
        assertThat(FIFTH.resolve("logs.txt")).content().contains("KEEP log 60000 ");
        open(FIFTH);
        assertFifthFormat("log", "snapshot");
    }

    @Test
    void aBackupOfFormat5IsRestoredWithItsKeptKeys() throws IOException {
        restore(FIFTH);
        assertFifthFormat("snapshot");
    }

    @Test
    void aDataDirectoryOfFormat6OpensWithItsVersionsAndLeases() throws IOException {
        open(SIXTH);

        assertThat(backUp())
                .contains("\nSET old 4 CREATED 5 VERSION 3 19\n", "\nSET log 1 LEASE 7101fb9ad9cfbdd6 86400000 20\n")
                .doesNotContain("revoked", "lease/0000000000000003");
        assertSixthFormat("kept", "old", "plain");
    }

    @Test
    void aBackupOfFormat6IsRestoredWithItsVersionsAndLeases() throws IOException {
        restore(SIXTH);

        assertThat(backUp()).contains("\nSET old 3 CREATED 5 VERSION 2 10\n", "lease/0000000000000003 86400 UNTIL ");
        assertSixthFormat("kept", "old", "plain", "revoked");
    }

    private void assertSixthFormat(String... keysWithoutTheLongLease) throws IOException {
        assertThat(client.storageFormat()).isEqualTo(6);
        assertThat(backUp()).contains("\nSET snapshot 2 LEASE 7101fb9ad9cfbdd6 86400000 CREATED 12 VERSION 2 13\n");
        assertThat(client.timeToLive("snapshot").orElseThrow()).isBetween(Duration.ofHours(23), Duration.ofHours(24));
        new NativeLeases(client).revoke(0x7101fb9ad9cfbdd6L);
        assertThat(client.scanAll(Scan.of(KeyRange.all()))).map(KeyEntry::key).containsExactly(keysWithoutTheLongLease);
    }

    @Test
    void theKeysOfAnEarlierReleaseStartAtVersion1() throws IOException {
        open(RELEASED);

        long revision = client.add("hits", 1).revision();

        assertThat(backUp())
                .contains(
                        "\nSET early before\\sthe\\supgrade 3\n",
                        "\nSET hits 44 CREATED 11 VERSION 2 " + revision + "\n");
    }

    private void assertFifthFormat(String... keptKeys) {
        assertThat(client.get("plain")).contains("two words");
        assertThat(client.timeToLive("plain")).isEmpty();
        for (String key : keptKeys) {
            assertThat(client.get(key)).contains("holder");
            assertThat(client.timeToLive(key).orElseThrow()).isBetween(Duration.ofSeconds(1), Duration.ofSeconds(61));
        }
        assertThat(client.storageFormat()).isEqualTo(6);
    }

    private void assertFourthFormat(String... binaryKeys) {
        for (String key : binaryKeys) {
            assertThat(client.getBytes(key.getBytes(StandardCharsets.UTF_8)))
                    .contains(new byte[] {-1, -2, -3, -4, -5, -6});
        }
        assertThat(client.storageFormat()).isEqualTo(6);
        assertThat(directory.resolve("logs_node_0/metadata.txt")).content().contains("reads\\sformat\\s6,");
    }

    private void assertKeys(String... textKeys) {
        assertThat(client.scanAll(Scan.of(KeyRange.prefix("")))
                        .filter(entry -> !entry.key().equals("binary")))
                .map(entry -> entry.key() + "=" + entry.value() + " at " + entry.revision())
                .containsExactly(textKeys);
        assertThat(client.getBytes("binary".getBytes(StandardCharsets.UTF_8))).contains(new byte[] {-1, 0, '\n'});
        assertThat(client.timeToLive("lock").orElseThrow()).isBetween(Duration.ofHours(23), Duration.ofHours(24));
    }

    /** A new backup shows the users and members that the node has loaded. Its next start reads the same file. */
    private String backUp() throws IOException {
        ForcedSnapshot.write(client, 0);
        Path file = directory.resolve("new.backup");
        KvRun run = KvRun.of(client, "backup", file.toString());
        assertThat(run.exitCode()).as(run.err()).isZero();
        return Files.readString(file);
    }

    private Path writeSettingsAndConnect(String clusterId) throws IOException {
        List<Integer> ports = FreePorts.find(2);
        client = TenureClient.connect(
                ClientOptions.of("127.0.0.1:" + ports.get(1)).withTimeout(Await.TIMEOUT));
        return Files.writeString(
                directory.resolve("node0.yaml"),
                ClusterWithPorts.yaml(0, clusterId, directory, ports, "security: none"));
    }

    private void start(Path settings) throws IOException {
        node = TenureNode.start(Settings.parse("node0.yaml", Files.readString(settings)));
    }
}
