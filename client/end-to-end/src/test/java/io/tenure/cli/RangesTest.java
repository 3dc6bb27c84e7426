package io.tenure.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.Changes;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.ReadMode;
import io.tenure.client.ReadOptions;
import io.tenure.client.Scan;
import io.tenure.client.Step;
import io.tenure.client.TenureClient;
import io.tenure.client.Transaction;
import io.tenure.client.Watch;
import io.tenure.client.WatchPosition;
import io.tenure.command.CommandOutput;
import io.tenure.server.ClusterWithPorts;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.wal.JournalCheck;
import io.tenure.transport.Await;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Scans, expiry and watches, with a real node, through the SDK and {@code kv}. */
@Timeout(60)
@Tag("full")
final class RangesTest {
    @TempDir
    private Path folder;

    private ClusterWithPorts cluster;
    private TenureClient client;

    @BeforeEach
    void connect() throws IOException {
        cluster = new ClusterWithPorts("test", folder, 1);
        client = TenureClient.connect(cluster.addresses());
    }

    private void start(String more) throws IOException {
        cluster.stopAll();
        cluster.setSettings(more);
        cluster.startAll();
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.stopAll();
    }

    private void setMany(String prefix, int count, String value) {
        client.execute(Transaction.of(IntStream.range(0, count)
                .mapToObj(i -> Step.set(prefix + i, value))
                .toList()));
    }

    @Test
    void scansSortByUnsignedBytesInBothDirectionsAndEveryReadMode() throws IOException {
        start("");
        List<String> keys = List.of(
                "", "00", "61", "6100", "61ff", "61ffff", "62", "efbca1", "f09f9880", "ff", "ff" + "fe".repeat(4095));
        keys.forEach(key -> client.setBytes(HexFormat.of().parseHex(key), new byte[0]));
        for (ReadMode mode : ReadMode.values()) {
            Scan all = Scan.of(KeyRange.all())
                    .withLimit(mode == ReadMode.LEASE ? 1 : 4)
                    .withReadOptions(ReadOptions.of(mode));
            assertThat(hexKeys(all)).isEqualTo(keys);
            assertThat(hexKeys(all.reversed()))
                    .isEqualTo(keys.stream().sorted(Comparator.reverseOrder()).toList());
        }
        assertThat(hexKeys(Scan.of(KeyRange.prefix(new byte[] {0x61, -1})))).containsExactly("61ff", "61ffff");
        assertThat(hexKeys(Scan.of(KeyRange.key("a")))).containsExactly("61");
        assertThat(client.count(KeyRange.prefix(new byte[] {-1}))).isEqualTo(2);
        assertThat(client.count(KeyRange.between("", ""))).isZero();
        assertThat(client.deleteAll(KeyRange.all())).isEqualTo(keys.size());
    }

    private List<String> hexKeys(Scan scan) {
        return client.scanAll(scan)
                .map(entry -> HexFormat.of().formatHex(entry.keyBytes()))
                .toList();
    }

    @Test
    void largeResponsesSplitScansByKeyAndWatchesByTransaction() throws IOException {
        start("");
        Watch watch = client.watch(KeyRange.all());
        for (String prefix : List.of("a", "b", "c")) {
            setMany(prefix, 4, "x".repeat(200_000));
        }
        assertThat(client.scan(Scan.of(KeyRange.all())).entries()).hasSize(5);
        assertThat(client.scan(Scan.of(KeyRange.all()).keysOnly()).entries()).hasSize(12);
        for (String prefix : List.of("a", "b", "c")) {
            assertThat(nextChanges(watch))
                    .hasSize(4)
                    .allMatch(entry -> entry.key().startsWith(prefix));
        }
    }

    private static List<KeyEntry> nextChanges(Watch watch) {
        return Stream.generate(watch::next)
                .map(Changes::entries)
                .filter(entries -> !entries.isEmpty())
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aWatcherBehindTheCompactedLogGetsADiffOrAFullListing() throws IOException {
        String shortLog =
                "limits: {segmentBytes: 4KiB}\nsnapshots: {everyLogBytes: 4KiB, keepLogBytes: 0KiB}\nhistory: {bytesMax: 0}";
        start(shortLog);
        setMany("k/a", 1000, "v");
        setMany("k/b", 10, "v");
        Watch remembering = client.listAndWatch(KeyRange.prefix("k/"));
        assertThat(remembering.next().isComplete()).isFalse();
        Watch plain = client.watch(
                KeyRange.prefix("k/"),
                WatchPosition.parse(remembering.next().position().toString()));
        long index = client.execute(Transaction.of(Step.delete("k/a5"), Step.set("k/b1", "new"), Step.delete("k/b9")))
                .index();
        while (LongStream.rangeClosed(1, index)
                        .anyMatch(first -> Files.exists(folder.resolve("logs_node_0/logs-" + first + ".txt")))
                || client.sessionIndex() < index + 10) {
            client.set("filler", "x".repeat(5000));
        }
        start(shortLog);
        List<Changes> parts = List.of(remembering.next(), remembering.next());
        assertThat(parts)
                .allMatch(Changes::isResync)
                .noneMatch(Changes::startsOver)
                .flatMap(Changes::entries)
                .map(entry -> entry.key() + " " + entry.isDeleted())
                .containsExactly("k/a5 true", "k/b1 false", "k/b9 true");
        parts = List.of(plain.next(), plain.nextAsync().join());
        assertThat(parts)
                .map(part -> part.startsOver() + " " + part.entries().size() + " " + part.isComplete())
                .containsExactly("true 1000 false", "false 8 true");
    }

    @Test
    void aTtlSurvivesAnAddAndACorruptTimeFileButNotASet() throws IOException {
        start("");
        long begin = System.nanoTime();
        Duration life = Duration.ofSeconds(1);
        client.execute(Transaction.of(Stream.of("added", "kept", "set", "persisted")
                        .map(key -> Step.set(key, "1").expiringIn(life))
                        .toList())
                .then(
                        Step.add("added", 1),
                        Step.set("kept", "2").keepingTimeToLive(),
                        Step.set("set", "2"),
                        Step.persist("persisted")));
        Watch watch = client.watch(KeyRange.all());
        cluster.stopAll();
        Files.writeString(folder.resolve("logs_node_0/time.txt"), "time 999999 term 0\nchecksum 00000000\n");
        assertThat(JournalCheck.check(
                                new FileDisk(), folder.resolve("logs_node_0").toString())
                        .problems())
                .anyMatch(problem -> problem.file().endsWith("time.txt") && problem.isRepairedAtStart());
        start("");
        assertThat(nextChanges(watch))
                .allMatch(KeyEntry::isDeleted)
                .map(KeyEntry::key)
                .containsExactly("added", "kept");
        assertThat(Duration.ofNanos(System.nanoTime() - begin)).isGreaterThan(life);
        assertThat(client.expire("added", life).held()).isFalse();
        assertThat(client.timeToLive("set")).isEmpty();
    }

    @Test
    void aWriteTreatsAnExpiredKeyAsAbsentBeforeItIsDeleted() throws IOException {
        start("");
        client.execute(Transaction.of());
        Watch watch = client.watch(KeyRange.key("k0"));
        client.execute(Transaction.of(IntStream.range(0, 1000)
                .mapToObj(i -> Step.set("k" + i, "7").expiringIn(Duration.ofMillis(200)))
                .toList()));
        Await.until(
                "the first key to expire", () -> watch.next().entries().stream().anyMatch(KeyEntry::isDeleted));
        assertThat(client.add("k999", 1).sum()).isEqualTo(1);
    }

    @Test
    void anInvalidPositionRangeOrTtlIsExplained() throws IOException {
        start("");
        assertThat(kv("watch", "--from", "17")).startsWith("1 kv: '17' is not a watch position");
        assertThat(kv("scan", "--start", "b", "--before", "a")).startsWith("1 kv: the range ends before it starts");
        assertThat(kv("set", "a", "b", "--ttl", "0s")).startsWith("1 kv: a TTL must be greater than 0");
    }

    @Test
    void aWatchResumesFromAnyJsonLineWithoutLosingOrSplittingTransactions() throws IOException {
        start("");
        long old = client.set("k/old", "0").index();
        assertThat(kv("scan", "k/", "-o", "json"))
                .isEqualTo("0 {\"key\":\"k/old\",\"value\":\"0\",\"revision\":" + old + "}\n");
        String start = client.watch(KeyRange.all()).position().toString();
        client.set("k/a", "1");
        long revision = client.execute(Transaction.of(Step.delete("k/a"), Step.set("k/b", "2")))
                .revision();
        client.setBytes("k/c".getBytes(StandardCharsets.UTF_8), new byte[] {-1});

        List<JsonNode> lines = jsonLines("watch", "k/", "--from", start, "--changes", "4");
        assertThat(lines.get(1).toString())
                .startsWith(
                        "{\"type\":\"DELETE\",\"key\":\"k/a\",\"value\":null,\"revision\":" + revision + ",\"place\":");
        assertThat(lines.get(3).get("valueBase64").asString()).isEqualTo("/w==");
        assertThat(kv("get", "k/c", "--revision", "-o", "json")).contains("\"valueBase64\":\"/w==\"");
        Map.of(0, 1, 1, 1, 2, 3)
                .forEach((last, next) -> assertThat(jsonLines(
                                "watch",
                                "k/",
                                "--from",
                                lines.get(last).get("place").asString(),
                                "--changes",
                                "1"))
                        .as("behind line %d", last)
                        .isEqualTo(lines.subList(next, lines.size())));

        List<JsonNode> listed = jsonLines("watch", "k/b", "--list", "--changes", "1");
        assertThat(listed).map(line -> line.get("type").asString()).containsExactly("RESYNC", "SET", "SYNCED");
        assertThat(listed.get(1).get("place").asString()).isEqualTo(WatchPosition.START.toString());
        assertThat(kv("watch", "other/", "--from", start, "--progress", "--for", "1ms"))
                .isEqualTo("0 PROGRESS\t" + listed.get(2).get("place").asString() + "\n");
    }

    private List<JsonNode> jsonLines(String... words) {
        String printed =
                kv(Stream.concat(Stream.of("-o", "json"), Stream.of(words)).toArray(String[]::new));
        assertThat(printed).startsWith("0 ");
        return printed.substring(2).lines().map(RangesTest::json).toList();
    }

    private static JsonNode json(String line) {
        try {
            return new ObjectMapper().readTree(line);
        } catch (JacksonException e) {
            throw new AssertionError("no JSON: " + line, e);
        }
    }

    /** Runs kv, and returns its exit code followed by all its output. */
    private String kv(String... words) {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        CommandOutput out = new CommandOutput(printed);
        int code = Kv.run(
                InputStream.nullInputStream(),
                out,
                out,
                Stream.concat(Stream.of("--cluster", cluster.addresses()), Stream.of(words))
                        .toArray(String[]::new));
        return code + " " + printed.toString(StandardCharsets.UTF_8);
    }
}
