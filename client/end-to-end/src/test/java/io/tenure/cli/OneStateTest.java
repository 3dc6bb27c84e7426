package io.tenure.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.api.redis.RespClient;
import io.tenure.client.HistoryUnavailableException;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.Scan;
import io.tenure.client.Step;
import io.tenure.client.TenureClient;
import io.tenure.client.Transaction;
import io.tenure.command.CommandOutput;
import io.tenure.server.ClusterWithPorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each command sees one state and makes one change, however many keys it has. */
@Timeout(120)
@Tag("full")
final class OneStateTest {
    private static final int ACCOUNTS = 20_000;
    private static final Pattern NUMBER = Pattern.compile("(?m)(?:\t|\"value\":\")(-?\\d+)");

    @TempDir
    private Path directory;

    private ClusterWithPorts cluster;
    private TenureClient client;

    @BeforeEach
    void start() throws IOException {
        cluster = ClusterWithPorts.withEtcd(directory.resolve("data"), 1, "");
        client = cluster.client();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static String key(int number) {
        return "a/" + (100_000 + number);
    }

    private void fill(int count, String suffix) {
        for (int from = 0; from < count; from += 5_000) {
            client.execute(Transaction.of(IntStream.range(from, Math.min(count, from + 5_000))
                    .mapToObj(number -> Step.set(key(number) + suffix, "100"))
                    .toList()));
        }
    }

    private void transfer() {
        client.execute(Transaction.of(Step.add(key(0), -1), Step.add(key(ACCOUNTS - 1), 1)));
    }

    private KvRun kv(String input, Runnable beforeOutput, String... words) {
        return KvRun.of(cluster.addresses(), input, beforeOutput, List.of(words));
    }

    private KvRun kv(String... words) {
        return kv("", () -> {}, words);
    }

    private static Runnable once(Runnable action) {
        AtomicBoolean hasRun = new AtomicBoolean();
        return () -> {
            if (!hasRun.getAndSet(true)) {
                action.run();
            }
        };
    }

    @ParameterizedTest
    @ValueSource(strings = {"export", "scan"})
    void aCommandThatListsKeysSeesNoLaterTransfer(String command) {
        fill(ACCOUNTS, "");
        client.expire(key(ACCOUNTS - 1), Duration.ofHours(1));

        KvRun run = kv("", once(this::transfer), command, "a/");

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(NUMBER.matcher(run.out())
                        .results()
                        .mapToLong(found -> Long.parseLong(found.group(1)))
                        .sum())
                .isEqualTo(100L * ACCOUNTS);
        assertThat(run.out().lines().count()).isEqualTo(ACCOUNTS);
        assertThat(run.out().contains("\"ttlMillis\":35")).isEqualTo(command.equals("export"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void scanAllSeesNoLaterChange(boolean isReverse) {
        fill(1_000, "");
        Scan scan = Scan.of(KeyRange.prefix("a/"));
        List<String> before = client.scanAll(scan).map(KeyEntry::key).toList();
        Iterator<KeyEntry> entries =
                client.scanAll(isReverse ? scan.reversed() : scan).iterator();
        List<String> seen = new ArrayList<>();
        while (entries.hasNext()) {
            seen.add(entries.next().key());
            if (seen.size() == 1) {
                client.set("elsewhere", "1");
            } else if (seen.size() == 300) {
                client.execute(Transaction.of(Step.delete(key(1)), Step.delete(key(998))));
            }
        }

        assertThat(seen.stream().sorted().toList()).isEqualTo(before);
    }

    @Test
    void scanAllFailsOnceItsRevisionHasBeenPurged() {
        fill(10, "");
        Iterator<KeyEntry> entries =
                client.scanAll(Scan.of(KeyRange.prefix("a/")).withLimit(5)).iterator();
        entries.next();
        client.set(key(9), "later");
        assertThat(kv("purge-history", "--yes").exitCode()).isZero();

        assertThatThrownBy(() -> entries.forEachRemaining(entry -> {})).isInstanceOf(HistoryUnavailableException.class);
    }

    @Test
    void keysFindsAKeyThatIsBeingRenamedExactlyOnce() throws Exception {
        fill(ACCOUNTS, "");
        client.set("a/0-moving", "v");
        AtomicBoolean isOver = new AtomicBoolean();
        CompletableFuture<Void> renaming = CompletableFuture.runAsync(() -> {
            List<String> names = List.of("a/0-moving", "a/9-moving");
            for (int from = 0; !isOver.get(); from = 1 - from) {
                client.execute(Transaction.of(Step.delete(names.get(from)), Step.set(names.get(1 - from), "v")));
            }
        });
        try (RespClient redis = new RespClient(cluster.redisPort(0))) {
            for (int i = 0; i < 15; i++) {
                assertThat(redis.call("KEYS", "a/*-moving")).containsOnlyOnce("moving");
            }
        } finally {
            isOver.set(true);
            renaming.get();
        }
    }

    @Test
    void anExportThatFailsCannotBeImportedAsComplete() {
        fill(3_000, "");
        KvRun export = kv("", once(cluster::stopAll), "export", "--timeout", "2s");
        cluster.startAll();

        KvRun imported = kv(export.out(), () -> {}, "import", "-", "--prefix", "copy/");

        assertThat(export.exitCode()).isEqualTo(2);
        assertThat(imported.exitCode()).isEqualTo(1);
        assertThat(imported.err()).contains("export the keys again");
    }

    /** A pipe takes a write of up to 512 bytes as a whole everywhere, and one of up to 4096 on Linux. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anExportThatIsKilledAfterAnyWriteCannotBeImported(boolean fails) throws IOException {
        // Lines of many lengths end at every offset of a buffer.
        client.execute(Transaction.of(IntStream.range(0, 2_500)
                .mapToObj(number -> Step.set(key(number), "v".repeat(number % 7)))
                .toList()));
        List<String> writes = new ArrayList<>();
        ByteArrayOutputStream out = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] bytes, int offset, int length) {
                if (fails && writes.isEmpty()) {
                    cluster.stopAll();
                }
                writes.add(new String(bytes, offset, length, StandardCharsets.UTF_8));
            }
        };

        int exitCode = Kv.run(
                Map.of("TENURE_CLUSTER", cluster.addresses()),
                InputStream.nullInputStream(),
                new CommandOutput(out),
                new PrintWriter(Writer.nullWriter()),
                "export",
                "--timeout=" + (fails ? "2s" : "60s"));

        assertThat(exitCode).isEqualTo(fails ? 2 : 0);
        assertThat(String.join("", writes)).endsWith("\"}\n").hasLineCount(fails ? 1_001 : 2_500);
        assertThat(writes).allMatch(write -> write.length() <= 4096);
        assertThat(writes.subList(0, writes.size() - 1))
                .noneMatch(write -> write.endsWith("}") || write.endsWith("\n"));
    }

    @Test
    void anImportTellsAnExportWithoutKeysFromOneThatWasKilledBeforeItsFirstWrite() {
        KvRun killed = kv("", () -> {}, "import", "-");

        assertThat(killed.exitCode()).isOne();
        assertThat(killed.err()).contains("the input is empty");
        assertThat(kv(kv("export").out(), () -> {}, "import", "-").exitCode()).isZero();
    }

    private long now() {
        return client.currentRevision(KeyRange.all());
    }

    private void delete(String way, int count) throws IOException {
        try (RespClient redis = new RespClient(cluster.redisPort(0))) {
            switch (way) {
                case "delete-prefix" -> assertThat(kv(way, "a/").out().strip()).isEqualTo(Integer.toString(count));
                case "DEL" ->
                    assertThat(redis.call(Stream.concat(
                                            Stream.of(way),
                                            IntStream.range(0, count).mapToObj(OneStateTest::key))
                                    .toArray(String[]::new)))
                            .isEqualTo(":" + count);
                default -> assertThat(redis.call(way)).isEqualTo("+OK");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"delete-prefix", "FLUSHDB"})
    void noReaderSeesAPartOfALargeDeletion(String way) throws Exception {
        fill(25_000, "");
        CompletableFuture<Set<Long>> counts = CompletableFuture.supplyAsync(() -> {
            Set<Long> seen = new HashSet<>();
            while (!seen.contains(0L)) {
                seen.add(client.count(KeyRange.prefix("a/")));
            }
            return seen;
        });

        delete(way, 25_000);

        assertThat(counts.get()).isSubsetOf(0L, 25_000L);
    }

    @Test
    void thePrintedCommandUndoesADeletionInParts() {
        fill(12_000, "");
        String printed = kv("delete-prefix", "a/")
                .err()
                .lines()
                .reduce((first, last) -> last)
                .orElseThrow();
        cluster.stopAll();
        cluster.startAll();

        KvRun undo = kv(printed.substring(printed.indexOf("revert")).split(" "));

        assertThat(undo.exitCode()).as(undo.err()).isZero();
        assertThat(client.count(KeyRange.all())).isEqualTo(12_000);
    }

    /** Imports the files x=new and y=old, and runs another job after the comparison. It returns each state since. */
    private List<String> importDuring(Runnable otherJob, String... options) throws IOException {
        Path files = Files.createDirectory(directory.resolve("files"));
        Files.writeString(files.resolve("x"), "new");
        Files.writeString(files.resolve("y"), "old");
        Files.writeString(files.resolve("z"), "old");
        client.setAll(Map.of("a/x", "old", "a/y", "old"));
        // The comparison warns of this key's TTL.
        client.execute(Transaction.of(Step.set("a/z", "old"), Step.expire("a/z", Duration.ofHours(1))));
        long before = now();
        Runnable afterComparison = once(otherJob);
        StringWriter err = new StringWriter() {
            @Override
            public void flush() {
                if (toString().contains("keeps its TTL")) {
                    afterComparison.run();
                }
            }
        };

        int exitCode = Kv.run(
                Map.of("TENURE_CLUSTER", cluster.addresses()),
                InputStream.nullInputStream(),
                new CommandOutput(OutputStream.nullOutputStream()),
                new PrintWriter(err, true),
                Stream.concat(Stream.of("import", "--timeout=60s", "--prefix=a/", "--dir=" + files), Stream.of(options))
                        .toArray(String[]::new));

        assertThat(exitCode).as(err.toString()).isZero();
        assertThat(err.toString()).containsOnlyOnce("keeps its TTL");
        return LongStream.rangeClosed(before + 1, now())
                .mapToObj(revision -> client.at(revision)
                        .scanAll(Scan.of(KeyRange.between("a/", "a/z")))
                        .map(entry -> entry.key().substring(2) + "=" + entry.value())
                        .collect(Collectors.joining(" ")))
                .distinct()
                .toList();
    }

    @Test
    void anImportOfFilesKeepsNoFileThatAnotherJobHasChanged() throws IOException {
        assertThat(importDuring(() -> client.set("a/y", "other"))).containsExactly("x=old y=other", "x=new y=old");
    }

    @Test
    void anImportOfFilesLacksNoFileThatAnotherJobHasDeleted() throws IOException {
        assertThat(importDuring(() -> client.delete("a/y"), "--prune")).containsExactly("x=old", "x=new y=old");
    }

    @Test
    void anImportThatPrunesKeepsNoFileThatAnotherJobHasAdded() throws IOException {
        assertThat(importDuring(() -> client.set("a/w", "other"), "--prune"))
                .containsExactly("w=other x=old y=old", "x=new y=old");
    }

    @Test
    void anImportThatPrunesKeepsNoFileWithWhichAnotherJobHasReplacedARegistration() throws IOException {
        client.execute(Transaction.of(Step.set("a/w", "held"), Step.expire("a/w", Duration.ofHours(1))));

        assertThat(importDuring(() -> client.set("a/w", "other"), "--prune"))
                .containsExactly("w=other x=old y=old", "x=new y=old");
    }

    @Test
    void anImportOfFilesIsNotHeldUpByWritesToKeysThatItLeavesAlone() throws Exception {
        Runnable write = () -> client.execute(Transaction.of(
                Step.add("a/zz-excluded", 1),
                Step.set("a/zz-held", "v"),
                Step.expire("a/zz-held", Duration.ofHours(1))));
        write.run();
        AtomicBoolean isOver = new AtomicBoolean();
        CompletableFuture<Void> writing = CompletableFuture.runAsync(() -> {
            while (!isOver.get()) {
                write.run();
            }
        });
        Path files = Files.createDirectory(directory.resolve("files"));
        Files.writeString(files.resolve("x"), "new");
        try {
            KvRun run = kv("import", "--dir=" + files, "--prefix=a/", "--prune", "--exclude=zz-excluded");
            assertThat(run.exitCode()).as(run.err()).isZero();
        } finally {
            isOver.set(true);
            writing.get();
        }
        assertThat(client.count(KeyRange.prefix("a/"))).isEqualTo(3);
    }

    @Test
    void anImportDoesNotWaitForTheHostsOfATreeThatHasReplacedItsOwn() throws IOException {
        Path files = Files.createDirectory(directory.resolve("files"));
        Files.writeString(files.resolve("x"), "new");

        KvRun run = kv(
                "",
                once(() -> client.set("a/x", "later")),
                "import",
                "--dir=" + files,
                "--prefix=a/",
                "--wait-for=hosts/");

        assertThat(run.exitCode()).isEqualTo(4);
        assertThat(run.err()).contains("the tree was replaced");
        assertThat(client.get("a/x")).contains("later");
    }

    @Test
    void anImportThatCannotGuardItsComparisonNeedsPermission() throws IOException {
        fill(10_000, "");
        Path files = Files.createDirectory(directory.resolve("files"));
        Files.writeString(files.resolve("x"), "new");
        client.set("a/x", "new");

        assertThat(kv("import", "--dir=" + files, "--prefix=a/", "--prune", "--dry-run")
                        .err())
                .contains("--in-parts");
        KvRun refused = kv("import", "--dir=" + files, "--prefix=a/", "--prune");

        assertThat(refused.err()).contains("10000 keys", "--in-parts", "nothing was imported");
        assertThat(kv("import", "--dir=" + files, "--prefix=a/", "--prune", "--in-parts")
                        .exitCode())
                .isZero();
        assertThat(client.count(KeyRange.all())).isOne();
    }

    @Test
    void aRevertNeedsPermissionToTakeParts() {
        IntStream.range(0, 3).forEach(number -> client.set(key(number), "x".repeat(700_000)));
        String good = Long.toString(now());
        client.deleteAll(KeyRange.all());

        KvRun refused = kv("revert", "a/", "--to", good, "--yes");

        assertThat(refused.exitCode()).isOne();
        assertThat(refused.err()).contains("--in-parts --yes", "nothing was reverted");
        assertThat(client.count(KeyRange.all())).isZero();
        assertThat(kv("revert", "a/", "--to", good).out()).contains("--in-parts --yes");
        assertThat(kv("revert", "a/", "--to", good, "--in-parts", "--yes").exitCode())
                .isZero();
        assertThat(client.count(KeyRange.all())).isEqualTo(3);
    }
}
