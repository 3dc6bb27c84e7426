package io.tenure.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.cli.KvRun;
import io.tenure.client.KeyRange;
import io.tenure.client.TenureClient;
import io.tenure.client.Versioned;
import io.tenure.client.members.ConsistencyReport;
import io.tenure.server.ClusterWithPorts;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.LineFormat;
import io.tenure.transport.Await;
import io.tenure.transport.FreePorts;
import io.tenure.transport.LoggedLines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens the clusters and backups that version 0.10.0 has written. The README beside them says how it did that. */
@Timeout(180)
@Tag("full")
final class StoredClustersTest {
    private static final Path STORED = Path.of("src/test/resources/folders/9e81d175");
    private static final Path RESERVED = STORED.resolve("reserved-keys");
    private static final String START = "\\xff".repeat(8) + "tenure/";

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void everyMemberReachesTheStateOfAnUpgradeByTheOldVersionAndKeepsItsPast(int format) throws IOException {
        Path stored = STORED.resolve("format-" + format);
        try (ClusterWithPorts cluster = start(stored, 3)) {
            TenureClient client = cluster.client();
            assertThat(client.get("old/kept").isPresent()).isEqualTo(format >= 5);
            if (format >= 2) {
                assertThat(client.timeToLive("old/ttl").orElseThrow())
                        .isBetween(Duration.ofHours(71), Duration.ofHours(72));
            }
            assertPast(client, cluster.log(0));

            kv(client, "purge-history", "--yes"); // Every member writes a snapshot for it.
            cluster.stopAll();
            List<String> expected = state(stored.resolve("upgraded.backup"), format, "SET|USER|session");
            for (int id = 0; id < 3; id++) {
                assertThat(state(cluster.directory(id).resolve("snapshot.txt"), format, "SET|USER|session"))
                        .as("node %d", id)
                        .isEqualTo(expected);
                TenureRun.succeed("verify", cluster.directory(id).toString());
            }
        }
    }

    /** Reads each value that one key has had. It has no revision before the entry FORMAT 2. */
    private static void assertPast(TenureClient client, List<String> log) {
        boolean hasRevisions = false;
        int reads = 0;
        for (int index = 1; index <= log.size(); index++) {
            String[] words = log.get(index - 1).split(" ", -1);
            hasRevisions |= words[0].equals("FORMAT");
            if (words[0].equals("SET") && words[1].equals("old/every")) {
                Versioned found = client.at(index).readBytes(words[1].getBytes(UTF_8));
                assertThat(found.value()).contains(LineFormat.unescape(words[2]));
                assertThat(found.revision()).isEqualTo(hasRevisions ? index : Versioned.NO_REVISION);
                reads++;
            }
        }
        assertThat(reads).isGreaterThanOrEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void aBackupIsRestoredInTheLatestFormatWithItsRevisions(int format) throws IOException {
        Path stored = STORED.resolve("format-" + format);
        Path upgraded = stored.resolve("upgraded.backup");
        Path snapshot = restore(stored.resolve("cluster.backup"), "plain");

        assertThat(state(snapshot, format, "SET|USER")).isEqualTo(state(upgraded, format, "SET|USER"));
        assertThat(numberAfter("switchIndex", snapshot))
                .isEqualTo(format == 1 ? numberAfter("restoredAt", snapshot) : numberAfter("switchIndex", upgraded));
        assertThat(state(restore(upgraded, "upgraded"), Format.LATEST, "SET|USER"))
                .isEqualTo(state(upgraded, Format.LATEST, "SET|USER"));
        try (ClusterWithPorts cluster = new ClusterWithPorts("plain", directory.resolve("plain"), 1)) {
            cluster.setSettings("security: none");
            cluster.startAll();
            assertThat(cluster.client().getAll(List.of("old/untouched")).get(0).revision())
                    .isEqualTo(numberAfter("switchIndex", snapshot));
            assertThat(cluster.client().storageFormat()).isEqualTo(Format.LATEST);
            assertThat(cluster.log(0)).noneMatch(line -> line.startsWith("FORMAT"));
        }
    }

    @Test
    void aStartMovesTheReservedKeysWithOneWarningForEach() throws IOException {
        try (LoggedLines log = new LoggedLines();
                ClusterWithPorts cluster = start(RESERVED, 1)) {
            assertThat(cluster.client().count(KeyRange.all())).isEqualTo(5);
            Path backup = directory.resolve("backup");
            kv(cluster.client(), "backup", backup.toString());

            assertMoved(backup);
            assertThat(log.lines())
                    .filteredOn(line -> line.contains(" is renamed to tenure-moved"))
                    .hasSize(2);
        }
    }

    @Test
    void aRestoreMovesTheReservedKeys() throws IOException {
        assertMoved(restore(RESERVED.resolve("cluster.backup"), "restored"));
    }

    @Test
    void aBackupFromASurvivorHasTheLatestFormatAndTheMovedKeys() throws IOException {
        copy(RESERVED);
        Path backup = directory.resolve("backup");
        String from = directory.resolve("old/logs_node_0").toString();
        String stopped = "127.0.0.1:" + FreePorts.find(1).get(0);

        assertThat(TenureRun.succeed("recover", "--backup", backup.toString(), "--from", from, "--cluster", stopped))
                .contains("Saved 5 keys");
        assertThat(TenureRun.succeed("verify", backup.toString())).contains("5 keys");
        assertMoved(backup);
        assertMoved(restore(backup, "restored"));
    }

    private static void assertMoved(Path snapshot) throws IOException {
        assertThat(state(snapshot, Format.LATEST, "SET"))
                .map(line -> line.substring(0, line.lastIndexOf(' ')).replace(START, "~"))
                .containsExactly(
                        "SET old/after ordinary",
                        "SET old/before ordinary",
                        "SET tenure-moved-2/~first reserved\\sone",
                        "SET tenure-moved/~first in\\sthe\\sway",
                        "SET tenure-moved/~second reserved\\stwo UNTIL 259200002");
    }

    /**
     * Returns the lines of these kinds from a snapshot or backup, which must have the latest format. They lack what
     * depends on the elections: the expiry time of a kept key, and the revision that data of format 1 has got.
     */
    private static List<String> state(Path snapshot, int formerFormat, String kinds) throws IOException {
        List<String> lines = Files.readAllLines(snapshot);
        assertThat(lines).contains(Format.SNAPSHOT + Format.LATEST);
        String firstRevision = " " + numberAfter("switchIndex", snapshot) + "$";
        return lines.stream()
                .filter(line -> line.matches("(" + kinds + ") .*"))
                .map(line -> line.replaceFirst("^(SET old/kept holder) (KEPT|UNTIL) \\d+", "$1 TTL"))
                .map(line ->
                        formerFormat == 1 && line.startsWith("SET") ? line.replaceFirst(firstRevision, " FIRST") : line)
                .toList();
    }

    private static long numberAfter(String word, Path snapshot) throws IOException {
        return Files.readAllLines(snapshot).stream()
                .filter(line -> line.startsWith(word + " "))
                .mapToLong(line -> Long.parseLong(line.split(" ", -1)[1]))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the snapshot of the restored node. */
    private Path restore(Path backup, String name) throws IOException {
        Path settings = Files.writeString(
                directory.resolve(name + ".yaml"),
                ClusterWithPorts.yaml(0, name, directory.resolve(name), FreePorts.find(2), "security: none"));
        // The test must not depend on this machine's date.
        TenureRun.succeed("restore", "--ignore-clock", "--conf", settings.toString(), backup.toString());
        return directory.resolve(name + "/logs_node_0/snapshot.txt");
    }

    /** Starts the nodes on a copy of their directories, and waits until all have applied the conversion. */
    private ClusterWithPorts start(Path stored, int nodes) throws IOException {
        copy(stored);
        ClusterWithPorts cluster = new ClusterWithPorts("simulated", directory.resolve("old"), nodes);
        cluster.setSettings("security: none");
        try {
            cluster.startAll();
            Await.until("the conversion", () -> cluster.client().storageFormat() == Format.LATEST);
            Await.until(
                    "all members are converted and equal",
                    cluster.client()::checkConsistency,
                    report -> report.idsOf(ConsistencyReport.State.EQUAL).size() == nodes);
        } catch (RuntimeException | Error e) {
            cluster.close();
            throw e;
        }
        return cluster;
    }

    private void copy(Path stored) throws IOException {
        try (Stream<Path> files = Files.walk(stored)) {
            for (Path file : files.toList()) {
                Files.copy(file, directory.resolve("old").resolve(stored.relativize(file)));
            }
        }
    }

    private static void kv(TenureClient client, String... words) {
        KvRun run = KvRun.of(client, words);
        assertThat(run.exitCode()).as(run.toString()).isZero();
    }
}
