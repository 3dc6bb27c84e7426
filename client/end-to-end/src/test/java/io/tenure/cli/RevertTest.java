package io.tenure.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.cli.shell.Words;
import io.tenure.client.ChangePage;
import io.tenure.client.ClusterStatus;
import io.tenure.client.HistoryUnavailableException;
import io.tenure.client.KeyChange;
import io.tenure.client.KeyHistory;
import io.tenure.client.KeyRange;
import io.tenure.client.Step;
import io.tenure.client.TenureClient;
import io.tenure.client.Transaction;
import io.tenure.manual.Repository;
import io.tenure.server.ClusterWithPorts;
import io.tenure.transport.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code kv history}, {@code kv revert} and {@code --at}, with real nodes. */
@Timeout(120)
@Tag("full")
final class RevertTest {
    @TempDir
    private Path directory;

    private ClusterWithPorts cluster;
    private TenureClient client;
    private String input = "";

    /**
     * Runs inside the next command, when it first prints a result. With {@code --each}, that is after a revert's first
     * batch.
     */
    private Runnable atFirstOutput = () -> {};

    private void start(int nodes, String settings) throws IOException {
        cluster = new ClusterWithPorts(directory, nodes, settings);
        client = cluster.client();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void theManualsCommandsUndoAFlushOfBinaryDataDespiteALeaderChange() throws IOException {
        start(3, "profile: lan");
        fill("app/db2/", 4003);
        client.setBytes("app/db2/\u00ff\0\n".getBytes(StandardCharsets.ISO_8859_1), new byte[1 << 20]);
        client.set("app/db2/empty", "");
        String exported = kv(0, "export app/db2/").out();
        try (Socket redis = new Socket(InetAddress.getLoopbackAddress(), cluster.redisPort(0))) {
            redis.getOutputStream().write("SELECT 2\r\nFLUSHDB\r\n".getBytes(StandardCharsets.UTF_8));
            assertThat(redis.getInputStream().readNBytes(10)).asString().isEqualTo("+OK\r\n+OK\r\n");
        }
        client.set("app/later", "stays");

        List<String> manual = Repository.read("docs/history.md")
                .lines()
                .filter(line -> line.startsWith("   kv "))
                .map(line -> line.substring(6))
                .toList();
        String row = kv(0, manual.get(0)).out().lines().toList().get(1);
        assertThat(row).contains("4,005 keys");
        String[] columns = row.split(" +", -1);
        UnaryOperator<String> filledIn =
                command -> command.replace("5120", columns[1]).replace("9133", columns[2]);
        assertThat(kv(0, filledIn.apply(manual.get(1))).out()).contains("would revert 4,005 keys");
        assertThat(client.count(KeyRange.all())).isOne();
        atFirstOutput = () -> cluster.stop(cluster.leader());
        assertThat(kv(0, filledIn.apply(manual.get(2)) + " --each").out()).contains("reverted 4,005 keys");

        assertThat(kv(0, "export app/db2/").out().equals(exported))
                .as("the keys are identical")
                .isTrue();
        assertThat(kv(0, "export --at " + columns[1]).out().equals(exported))
                .as("the past export is identical")
                .isTrue();
        assertThat(client.get("app/later")).contains("stays");
    }

    @Test
    void keysWithoutRevisionsAreRevertedUnlessTheyChangedBeforeTheUpgrade() throws IOException {
        start(1, "");
        client.set("a", "good");
        long to = client.set("b", "good").index();
        client.set("a", "bad");
        String revert =
                "revert --to " + to + " --until " + client.set("b", "bad").index();
        client.set("b", "corrected");
        assertThat(kv(0, revert).out()).contains("restore   a = good", "conflict  b");
        assertThat(cluster.log(0)).noneMatch(line -> line.startsWith("FORMAT"));
        kv(6, revert + " --yes");
        assertThat(kv(0, "scan").out()).isEqualTo("a\tgood\nb\tcorrected\n");
    }

    @Test
    void keysWithATtlAreSkippedAndOnlyAbsentOnesAreRecreated() throws IOException {
        start(1, "");
        Duration hour = Duration.ofHours(1);
        client.setExpiring("session", "s", hour);
        long to = client.setExpiring("passed", "ann", hour).index();
        client.delete("session");
        client.setExpiring("passed", "bob", hour);
        client.setExpiring("taken", "eve", hour);
        assertThat(kv(0, "revert --yes --to " + to).out()).contains("reverted 0 keys", "skipped: 3 keys");
        assertThat(kv(0, "revert --yes --with-ttl --to " + to).out()).contains("reverted 1 key", "skipped: 2 keys");
        assertThat(kv(0, "scan").out()).isEqualTo("passed\tbob\nsession\ts\ntaken\teve\n");
        assertThat(client.timeToLive("session").orElseThrow()).isBetween(hour.minusMinutes(2), hour.plusMinutes(2));
        assertThat(kv(0, "export session --at " + to).out()).containsPattern("\"ttlMillis\":3\\d{6}}");
    }

    @Test
    void aRevertFinishesAlthoughItsRevisionsAreDroppedFromTheHistory() throws IOException {
        start(
                1,
                "history: {bytesMax: 0}\nlimits: {segmentBytes: 64KiB}\nsnapshots: {everyLogBytes: 1MiB, keepLogBytes: 0KiB}");
        fill("a/", 6000);
        long to = now();
        String undo = printedCommand(kv(0, "delete-prefix a/").err());
        atFirstOutput = () -> Await.until("the state to be deleted", () -> {
            client.set("filler", "x".repeat(300_000));
            return KvRun.of(client, "get", "a/0", "--at=" + to).exitCode() == 1;
        });
        kv(0, undo + " --each");
        assertThat(client.count(KeyRange.prefix("a/"))).isEqualTo(6000);
        assertThat(kv(1, undo).err()).contains("the nearest later state is revision", "nothing was reverted");
        assertThat(client.history(KeyRange.key("a/0")).until(to).stream()).isEmpty();
        assertThatThrownBy(() -> client.at(to).get("a/0"))
                .isInstanceOfSatisfying(
                        HistoryUnavailableException.class,
                        e -> assertThat(e.laterRevision().orElseThrow()).isGreaterThan(to));
    }

    @Test
    void aRevertOfAllChangesWorksAcrossAHistoryGapIfItsStartAndEndStatesExist() throws IOException {
        start(1, "limits: {segmentBytes: 64KiB}\nsnapshots: {everyLogBytes: 1MiB, keepLogBytes: 0KiB}");
        kv(0, "mset a/1 good a/2 good a/3 good b/1 good b/2 good");
        String revert = "revert --to " + now();
        kv(0, "mset a/1 bad a/2 bad");
        String beforeGap = revert + " a/ --until " + client.delete("a/3").index();
        writeIntoGap("mset a/2 theirs b/1 bad b/2 bad");
        long inGap = client.getAll(List.of("a/2")).get(0).revision();
        String acrossGap = revert + " b/ --until " + now();
        client.set("b/2", "theirs");

        assertThatThrownBy(() -> client.at(inGap).get("a/2"))
                .isInstanceOfSatisfying(HistoryUnavailableException.class, e -> {
                    long earlier = e.earlierRevision().orElseThrow();
                    assertThat(client.at(earlier).get("a/2")).contains("bad");
                    assertThatThrownBy(() -> client.at(earlier + 1).get("a/2"))
                            .isInstanceOf(HistoryUnavailableException.class);
                    assertThat(client.at(e.laterRevision().orElseThrow()).get("a/2"))
                            .contains("theirs");
                });

        assertThat(kv(1, beforeGap + " --only-deleted --yes").err()).contains("nothing was reverted");
        assertThat(kv(0, beforeGap).out()).contains("hold      a/1", "conflict  a/2", "create    a/3");
        assertThat(kv(6, beforeGap + " --yes").err()).contains("gap after --until");
        assertThat(kv(0, "scan a/").out()).isEqualTo("a/1\tbad\na/2\ttheirs\na/3\tgood\n");
        assertThat(kv(6, acrossGap + " --yes").out()).contains("hold      b/1");
        kv(6, acrossGap + " --yes --per-key");
        assertThat(kv(0, "scan b/").out()).isEqualTo("b/1\tgood\nb/2\ttheirs\n");
    }

    @Test
    void whileANodeIsDownARevertCrossesAHistoryGapAndHealthWarns() throws IOException {
        start(3, "profile: lan\nlimits: {segmentBytes: 64KiB}\nsnapshots: {everyLogBytes: 1MiB, keepLogBytes: 0KiB}");
        kv(0, "mset a good b good");
        String revert = "revert --yes --to " + now();
        String beforeGap = revert + " a --until " + client.delete("a").index();
        writeIntoGap("set b bad");
        int down = cluster.follower();
        cluster.stop(down);

        assertThat(kv(2, beforeGap + " --only-deleted").err()).contains("nothing was reverted");
        assertThat(kv(0, beforeGap).err()).contains("gap after --until", "nodes that respond");
        assertThat(kv(0, revert + " b").err()).contains("gap after --to", "nodes that respond");
        assertThat(kv(0, "scan --limit 2").out()).isEqualTo("a\tgood\nb\tgood\n");
        assertThat(kv(0, "health").err()).containsPattern("warning: node " + down + " at \\S+ does not respond");
        Await.until("the leader to miss the node", () -> kv(0, "health").err().contains("or to the leader"));
    }

    /** Runs a command, and removes its log segment from the history. */
    private void writeIntoGap(String command) throws IOException {
        List<Path> histories =
                cluster.running().keySet().stream().map(this::historyOf).toList();
        compactLog();
        List<Path> older = new ArrayList<>();
        for (Path history : histories) {
            older.addAll(filesIn(history));
        }
        kv(0, command);
        compactLog();
        cluster.stopAll();
        for (Path history : histories) {
            for (Path file : filesIn(history)) {
                if (!older.contains(file)) {
                    Files.delete(file);
                }
            }
        }
        cluster.startAll();
    }

    /** Writes until the log so far has moved to the history. */
    private void compactLog() {
        String mark = "mark" + now();
        client.set(mark, "");
        client.delete(mark);
        Await.until("the log to be compacted", () -> {
            // Write only when all nodes have caught up. A lagging node would get a snapshot, and its history would lack
            // entries.
            if (client.status().nodes().stream()
                            .map(node -> node.report().map(ClusterStatus.Report::lastIndex))
                            .distinct()
                            .count()
                    > 1) {
                return false;
            }
            client.set("filler", "x".repeat(300_000));
            return cluster.running().keySet().stream().allMatch(node -> historyContains(node, mark));
        });
    }

    private Path historyOf(int node) {
        return cluster.directory(node).resolve("history");
    }

    private boolean historyContains(int node, String text) {
        try {
            for (Path file : filesIn(historyOf(node))) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
                    return true;
                }
            }
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<Path> filesIn(Path folder) throws IOException {
        try (Stream<Path> files = Files.exists(folder) ? Files.list(folder) : Stream.empty()) {
            return files.toList();
        }
    }

    @Test
    void aRevertThatStopsHalfwayPrintsTheCommandThatFinishesIt() throws IOException {
        start(1, "");
        fill("a/", 12_000);
        atFirstOutput = cluster::stopAll;
        String finish = printedCommand(
                kv(3, "revert a/ --to 0 --in-parts --yes --each --timeout 3s").err());
        cluster.startAll();
        assertThat(client.count(KeyRange.all())).isBetween(1L, 11_999L);
        kv(0, finish);
        assertThat(client.count(KeyRange.all())).isZero();
    }

    @Test
    void anUndoWritesNothingIfTheLogHasLostTheSessionIdsOfTheWrites() throws IOException {
        start(1, "");
        client.setAll(Map.of("a/k", "v", "b", "v"));
        Map<Path, byte[]> synced = new HashMap<>();
        for (String name : List.of("metadata.txt", "metadata.copy.txt", "logs.idx")) {
            Path file = cluster.directory(0).resolve(name);
            synced.put(file, Files.readAllBytes(file));
        }
        String undo = printedCommand(kv(0, "delete-prefix a/").err());
        cluster.stopAll();
        for (Map.Entry<Path, byte[]> file : synced.entrySet()) {
            Files.write(file.getKey(), file.getValue()); // A power failure can keep only the text of the log.
        }
        cluster.startAll();
        assertThat(kv(1, undo).err()).contains("lost in a power failure", "without --session", "nothing was reverted");
        assertThat(client.get("a/k")).isEmpty();
        kv(0, undo.replaceFirst(" --session \\d+", ""));
        assertThat(client.get("a/k")).contains("v");
    }

    @Test
    void anUndoCommandPrintedWithoutAnEndRevisionOnlyPreviews() throws IOException {
        start(1, "");
        client.set("a/deleted", "v");
        atFirstOutput = cluster::stopAll;
        String undo = printedCommand(kv(0, "delete-prefix a/").err());
        cluster.startAll();
        client.set("a/later", "stays");
        String preview = kv(0, undo).out();
        assertThat(client.get("a/later")).contains("stays");
        assertThat(preview).contains("create    a/deleted").doesNotContain("a/later");
    }

    @Test
    void thePrintedUndoCommandsWorkForAnyPrefixAlsoInTheShell() throws IOException {
        start(1, "");
        for (String prefix : List.of("it's $HOME `x` \\ é", "-dash", "line\nbreak", "")) {
            client.set(prefix + "k", "v");
            String err = run(0, List.of("delete-prefix", "--all", "--", prefix)).err();
            assertThat(err).hasLineCount(2).contains("--cluster " + cluster.addresses());
            input = "kv " + printedCommand(err) + "\n";
            kv(0, "shell");
            assertThat(client.get(prefix + "k")).contains("v");
        }
        client.set("p/é", "old");
        input = "{\"key\":\"p/é\",\"value\":\"new\"}\n{\"key\":\"p/è\",\"value\":\"new\"}\nbroken";
        String undo = printedCommand(kv(1, "import -").err());
        assertThat(undo).contains("revert p/ --to");
        kv(0, undo);
        assertThat(kv(0, "scan p/").out()).isEqualTo("p/é\told\n");
        assertThat(kv(0, "delete-prefix nothing/").err()).isEmpty();
    }

    @Test
    void kvHistoryShowsABulkDeletionAsOneRowAndPastReadsAreExact() throws IOException {
        start(1, "");
        fill("a/", 100);
        long before = client.delete("a/0").index();
        long last = 0;
        for (int from = 10; from < 53; from += 20) {
            last = client.execute(Transaction.of(IntStream.range(from, Math.min(53, from + 20))
                            .mapToObj(i -> Step.delete("a/" + i))
                            .toList()))
                    .index();
            client.set("a/other", "x" + "é".repeat(from));
        }
        KvRun listed = kv(0, "history a/");
        assertThat(listed.out())
                .hasLineCount(7)
                .contains("43 keys from a/10 to a/52", "deleted  a/0", "100 keys", "é... (101 bytes)");
        assertThat(listed.err()).endsWith("revert a/ --to " + before + " --until " + last + " --only-deleted\n");
        assertThat(kv(0, "history a/ --limit 2").out()).hasLineCount(3).contains("43 keys");
        assertThat(kv(0, "history a/ -o json --limit 1000").out()).hasLineCount(147);
        long newest = client.delete("a/other").index();
        assertThat(kv(0, "history a/ --deleted").err())
                .containsSubsequence(
                        "--until " + newest + " --only-deleted\n",
                        "earlier bulk deletion",
                        "--until " + last + " --only-deleted\n");

        assertThat(kv(0, "get a/10 --at " + before).out()).isEqualTo("v10\n");
        kv(4, "get a/0 --require --at " + before);
        assertThat(kv(0, "scan --count --at " + before).out()).isEqualTo("99\n");
        assertThat(kv(0, "scan a/1 --reverse --limit 2 --keys-only --at " + before)
                        .out())
                .isEqualTo("a/19\na/18\n");
        Await.until(
                "a time to be readable",
                () -> KvRun.of(client, "get", "a/1", "--at=1ms").out().equals("v1\n"));
        assertThat(kv(0, "status").out()).contains("history: reaches back to revision");

        assertThat(kv(1, "get a --at 99999").err()).contains("is in the future");
        assertThat(kv(1, "get a --at 99999999d").err()).contains("the nearest later state");
        assertThat(kv(1, "get a --at 2026-03-01T14:30").err()).contains("a time with a zone");
        assertThat(kv(1, "scan --at 1 --read quorum").err()).contains("cannot be combined");
        assertThat(kv(1, "revert --to 3 --until 2").err()).contains("must not be after");
    }

    @Test
    void theNewestChangeOfAQuietRangeIsFoundWithoutSearchingTheOlderLog() throws IOException {
        start(1, "");
        long written = client.set("quiet/a", "1").index();
        String value = "x".repeat(100_000);
        IntStream.range(0, 100).forEach(i -> client.set("busy", value));
        long deleted = client.delete("quiet/a").index();
        KeyHistory history = client.history(KeyRange.prefix("quiet/"));

        assertThat(history.stream()).map(KeyChange::revision).containsExactly(deleted, written);
        ChangePage first = history.pages().findFirst().orElseThrow();
        assertThat(first.changes()).map(KeyChange::revision).containsExactly(deleted);
        assertThat(deleted - first.searchedAfter()).isLessThan(20);
    }

    private long now() {
        return client.currentRevision(KeyRange.all());
    }

    private void fill(String prefix, int count) {
        for (int from = 0; from < count; from += 1000) {
            client.execute(Transaction.of(IntStream.range(from, Math.min(count, from + 1000))
                    .mapToObj(i -> Step.set(prefix + i, "v" + i))
                    .toList()));
        }
    }

    private static String printedCommand(String output) {
        assertThat(output).contains("\n  kv ");
        return output.substring(output.lastIndexOf("\n  kv ") + 6).strip();
    }

    private KvRun kv(int exitCode, String line) {
        return run(exitCode, Words.of(line));
    }

    private KvRun run(int exitCode, List<String> words) {
        Runnable once = () -> {
            Runnable action = atFirstOutput;
            atFirstOutput = () -> {};
            action.run();
        };
        KvRun run = KvRun.of(cluster.addresses(), input, once, words);
        assertThat(run.exitCode()).as("%s printed %s", words, run.err()).isEqualTo(exitCode);
        return run;
    }
}
