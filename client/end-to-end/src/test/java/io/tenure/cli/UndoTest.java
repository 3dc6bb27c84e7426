package io.tenure.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.tenure.cli.shell.Words;
import io.tenure.client.ClientInternals;
import io.tenure.client.KeyChange;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.Scan;
import io.tenure.client.Step;
import io.tenure.client.TenureClient;
import io.tenure.client.Transaction;
import io.tenure.client.WriteTrace;
import io.tenure.server.ClusterWithPorts;
import io.tenure.transport.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that an undo reverts only the mistaken command, and leaves the writes of other clients intact. */
@Timeout(120)
@Tag("full")
final class UndoTest {
    private static final String DATABASE = "app/db2/";
    private static final int KEYS = 2400;

    private static ClusterWithPorts cluster;
    private static TenureClient client;
    private String input = "";

    /** Runs when the next command first prints. A revert prints the conflicts that it knows before it writes. */
    private Runnable atFirstOutput = () -> {};

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        cluster = new ClusterWithPorts(directory, 1, "");
        client = cluster.client();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void deleteAllKeys() {
        client.deleteAll(KeyRange.all());
    }

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("undo.seeds", 4));
    }

    static IntStream modelSeeds() {
        return IntStream.range(0, Integer.getInteger("undo.seeds", 2));
    }

    /** The seed decides the command to undo and the other client's writes, and the scheduler interleaves them. */
    @ParameterizedTest
    @MethodSource("seeds")
    void thePrintedUndoRemovesAMistakeAndKeepsOtherWrites(int seed) throws IOException {
        long empty = now();
        Map<String, String> original = new HashMap<>();
        IntStream.range(0, KEYS).forEach(i -> original.put(DATABASE + i, "old" + i));
        client.setAll(original);
        Random random = new Random(seed);
        input = random.ints(KEYS, 0, 2 * KEYS)
                .mapToObj(i -> line(DATABASE + i, i % 3 == 0 ? "old" + i : "bad"))
                .collect(Collectors.joining());
        String revert = "revert --per-key --yes --to " + empty + " --until " + now();
        Map<String, String> theirs = new HashMap<>();
        AtomicBoolean isOver = new AtomicBoolean();
        CompletableFuture<Void> writer = CompletableFuture.runAsync(
                () -> {
                    while (!isOver.get()) {
                        // A deletion during FLUSHDB cannot be told from FLUSHDB itself.
                        writeAtRandom(random, theirs, seed % 4 != 0);
                    }
                },
                task -> new Thread(task).start());
        String undo;
        try {
            undo = printed(
                    switch (seed % 4) {
                        case 0 -> flushAndList();
                        case 1 -> kv(0, "delete-prefix " + DATABASE);
                        case 2 -> kv(0, "import -");
                        default -> run(Words.of(revert));
                    });
        } finally {
            isOver.set(true);
            writer.join();
        }
        IntStream.range(0, 30).forEach(i -> writeAtRandom(random, theirs, true));

        Map<String, String> damaged = state();
        KvRun undone = run(
                Words.of(undo.endsWith("--yes") ? undo : lastCommand(kv(0, undo).out())));
        assertThat(undone.exitCode()).as(undone.err()).isIn(0, 6);
        Map<String, String> repaired = state();
        assertThat(repaired).isNotEqualTo(damaged);
        for (int i = 0; i < 2 * KEYS; i++) {
            String key = DATABASE + i;
            String found = repaired.get(key);
            // The command to undo may have overwritten the other client's write, and the key is then a conflict.
            boolean isRight = theirs.containsKey(key)
                    ? Objects.equals(found, theirs.get(key)) || Objects.equals(found, damaged.get(key))
                    : Objects.equals(found, original.get(key));
            assertThat(isRight).as("%s is %s after %s", key, found, undo).isTrue();
        }
        kv(0, printed(undone));
        assertThat(state()).isEqualTo(damaged);
    }

    private static void writeAtRandom(Random random, Map<String, String> written, boolean mayDelete) {
        String key = DATABASE + random.nextInt(KEYS) * 2;
        String value = "theirs" + random.nextInt();
        int kind = random.nextInt(mayDelete ? 3 : 2);
        if (kind == 0) {
            client.set(key, value);
            written.put(key, value);
        } else if (kind == 1) {
            Map<String, String> pair = new HashMap<>(Map.of(key, value));
            pair.put(DATABASE + random.nextInt(KEYS) * 2, value);
            client.setAll(pair);
            written.putAll(pair);
        } else if (client.delete(key).changed()) {
            written.put(key, null);
        }
    }

    private KvRun flushAndList() throws IOException {
        try (Socket redis = new Socket(InetAddress.getLoopbackAddress(), cluster.redisPort(0))) {
            redis.getOutputStream().write("SELECT 2\r\nFLUSHDB\r\n".getBytes(StandardCharsets.UTF_8));
            assertThat(redis.getInputStream().readNBytes(10)).asString().isEqualTo("+OK\r\n+OK\r\n");
        }
        return kv(0, "history --deleted --limit 1");
    }

    @Test
    void deletedKeysThatWereCreatedAfterTheEarlierStateAreNamedWithCommandsThatRestoreThem() {
        long to = mset("old 1");
        mset("early 1");
        client.delete("early");
        mset("a 1 b 1 again 1");
        mset("b 2");
        client.setExpiring("lock", "1", Duration.ofHours(1));
        kv(0, "delete a again lock old");
        String revert = "revert --only-deleted --yes --to " + to + " --until "
                + client.delete("b").index();
        mset("again 2");
        assertThat(kv(0, revert + " --key a -o json").out()).contains("\"omitted\":1", "\"restoreOmitted\":[\"kv ");
        String out = kv(0, revert).out();
        assertThat(out).contains("omit      early", "omit      a", "omit      b", "omitted: 3 keys", "skip      lock");
        List<String> commands =
                out.lines().filter(line -> line.startsWith("  kv ")).toList();
        assertThat(commands).hasSize(2);
        assertThat(kv(6, commands.get(0).substring(5)).out()).contains("conflict  again");
        kv(0, commands.get(1).substring(5));
        assertState("a=1 again=2 b=2 early=1 old=1");
        assertThat(kv(0, revert).out()).doesNotContain("omit");
    }

    @Test
    void aNewKeyThatWasRenamedIsRestoredOnlyPerKey() {
        String revert = "revert --only-deleted --yes --to " + mset("final 0");
        mset("tmp 1");
        kv(0, "txn delete tmp set final 1");
        assertThat(kv(6, revert).out()).contains("hold      tmp").doesNotContain("omit");
        String out = kv(0, revert + " --per-key").out();
        kv(0, out.substring(out.lastIndexOf("  kv ") + 5).strip());
        assertState("final=1 tmp=1");
    }

    @Test
    void aRevertBySessionUndoesOnlyThatSessionsWritesAndReportsSharedKeysAsConflicts() {
        long to = mset("early 0 shared 0 own 0");
        mset("early theirs");
        long session;
        try (WriteTrace trace = client.traceWrites()) {
            client.set("early", "bad");
            mset("shared theirs other theirs");
            client.set("shared", "bad");
            client.set("own", "bad");
            session = trace.sessions().get(0);
        }
        client.set("untraced", "1");
        String revert = "revert --yes --to " + to + " --session ";
        for (String invalid : List.of("''", ",", "0", "x", "9999999999999999999")) {
            assertThat(kv(1, revert + invalid).err()).contains("--session");
        }
        assertThat(kv(1, revert + "7 --until 99999999").err())
                .contains("future")
                .doesNotContain("without --session");
        assertThat(kv(0, revert + 7).out()).contains("reverted 0 keys");
        assertThat(kv(6, revert + "7," + session).out()).contains("conflict  shared");
        assertState("early=theirs other=theirs own=0 shared=bad untraced=1");
    }

    @Test
    void bulkCommandsAreUndoneNewestFirstAlsoIfTheyRepeatValues() {
        mset("api/same 0 api/back 0 web/x 0");
        String ttl = "{\"key\":\"web/ttl\",\"value\":\"1\",\"ttlMillis\":3600000}\n";
        input = line("api/same", "1") + line("api/back", "1") + line("web/new", "1") + ttl;
        String first = printed(kv(0, "import -"));
        input = line("api/same", "1") + line("api/back", "0") + line("web/new", "2") + ttl;
        String second = printed(kv(0, "import -"));
        String wipe = printed(kv(0, "delete-prefix api/"));
        String reload = printed(kv(0, "import -"));
        assertThat(kv(6, first).out()).contains("reverted 0 keys");
        List.of(reload, wipe, second, first).forEach(undo -> kv(0, undo));
        assertState("api/back=0 api/same=0 web/x=0");
    }

    @Test
    void anUndoKeepsALaterWriteOfTheSameValue() {
        input = line("a", "1") + line("b", "1");
        String undo = printed(kv(0, "import -"));
        client.set("a", "1");
        kv(6, undo);
        assertState("a=1");
    }

    @Test
    void anUndoKeepsOtherWritesEvenAfterANewerCommandOnTheirKeysWasReverted() {
        mset("gone 1");
        String wipe = printed(kv(0, "delete-prefix gone"));
        kv(0, wipe);
        input = line("same", "1") + line("twice", "1");
        String first = printed(kv(0, "import -"));
        client.delete("gone");
        long to = client.set("same", "1").index();
        mset("gone 2 same 2 twice 2");
        mset("twice 3");
        kv(0, "revert --yes --to " + to);
        List.of(first, wipe).forEach(undo -> run(Words.of(undo)));
        assertState("same=1");
    }

    @Test
    void aWrongRevertAndItsUndoHideNoWrite() {
        String revert = "revert --yes --to " + mset("a 100 b 0 c 0");
        long mistake = mset("a 0 b 100");
        mset("b 0 c 100");
        kv(6, revert + " --until " + mistake);
        String undoOfUndo = printed(kv(0, printed(kv(0, "revert --yes --to " + mistake))));
        kv(6, revert + " --until " + mistake);
        assertState("a=0 b=0 c=100");
        kv(0, undoOfUndo);
        kv(0, revert + " --until " + mistake);
        assertState("a=100 b=0 c=0");
    }

    @Test
    void anUndoKeepsAKeyThatWasDeletedAndWrittenAgain() {
        input = line("k", "1");
        String undo = printed(kv(0, "import -"));
        long deleted = client.delete("k").index();
        client.set("k", "1");
        kv(0, printed(kv(0, "revert --yes --to " + deleted)));
        assertThat(kv(6, undo).out()).contains("conflict  k");
        assertState("k=1");
    }

    @Test
    void aRevertToAnotherRevisionIsNotTakenForHalfOfThisOne() {
        long start = mset("a 0 b 0 c 100");
        String revert = "revert --yes --to " + mset("a 100 c 0") + " --until " + mset("a 0 b 100");
        kv(0, "revert --yes --to " + start);
        kv(6, revert);
        assertState("a=0 b=0 c=100");
    }

    @Test
    void aLongerRevertToTheSameRevisionIsNotTakenForHalfOfThisOne() {
        long start = mset("a 100 b 0 c 100 d 0");
        long first = mset("a 0 b 100");
        long second = mset("c 0 d 100");
        long third = mset("b 0 c 100");
        kv(0, "revert --yes --to " + start + " --until " + third);
        kv(0, "revert --yes --to " + second + " --until " + third);
        assertThat(kv(6, "revert --yes --to " + start + " --until " + first).out())
                .contains("hold      b");
        assertState("a=100 b=100 c=0 d=0");
    }

    @Test
    void aRevertFinishesATransactionThatIsPartlyRestoredToTheSameRevision() {
        String revert = "revert --yes --to " + mset("a 100 b 0") + " --until " + mset("a 0 b 100");
        kv(0, revert + " --key a");
        kv(0, revert);
        assertState("a=100 b=0");
    }

    @Test
    void halfOfARevertThatRecordedNoRevisionMustBeUndoneBeforeItIsRepeated() {
        String revert = "revert --yes --to " + mset("a 100 b 0") + " --until " + mset("a 0 b 100");
        WriteTrace trace = ClientInternals.traceUndo(client);
        try (trace) {
            client.set("a", "100");
            assertThat(kv(6, revert).out()).contains("hold      b");
            client.set("a", "0");
        }
        kv(0, revert);
        assertState("a=100 b=0");
    }

    @Test
    void aRevertThatRecordedNoRevisionUndoesOnlyTheChangeBeforeIt() {
        input = line("once", "1") + line("twice", "1");
        String undo = printed(kv(0, "import -"));
        mset("once 2 twice 2");
        mset("twice 1");
        WriteTrace trace = ClientInternals.traceUndo(client);
        try (trace) {
            client.set("twice", "2");
            client.setAll(Map.of("once", "1", "twice", "1"));
        }
        KvRun run = kv(6, undo);
        assertThat(run.out()).contains("conflict  twice");
        assertThat(run.err()).contains("assuming for 1 key that");
        assertState("twice=1");
    }

    /**
     * The model remembers the command that wrote each key's value, and the undos that brought it back. An undo must
     * write exactly the keys that have its command among those writers.
     */
    @ParameterizedTest
    @MethodSource("modelSeeds")
    void undosOfUndosAgreeWithAModelThatKnowsEveryWriter(int seed) {
        record Version(String value, List<Integer> writers) {
            Version restoredBy(int step) {
                return new Version(
                        value, Stream.concat(writers.stream(), Stream.of(step)).toList());
            }
        }
        record Command(String undo, Map<String, Version> before, int step) {}
        Random random = new Random(seed);
        Map<String, Version> model = new TreeMap<>();
        IntStream.range(0, 40).forEach(i -> model.put("k" + i, new Version(null, List.of())));
        List<Command> commands = new ArrayList<>();
        for (int step = 0; step < 25; step++) {
            Map<String, Version> written = new HashMap<>();
            KvRun run;
            int kind = commands.isEmpty() ? 0 : random.nextInt(5);
            if (kind < 2) {
                input = "";
                for (String key : model.keySet().stream()
                        .filter(any -> random.nextBoolean())
                        .toList()) {
                    boolean deletes = kind == 1 && model.get(key).value() != null && random.nextInt(3) == 0;
                    String value = deletes ? null : "v" + random.nextInt(3);
                    written.put(key, new Version(value, List.of(step)));
                    input += kind == 0 ? line(key, value) : deletes ? " delete " + key : " set " + key + " " + value;
                }
                run = kv(0, kind == 0 ? "import -" : "txn" + input);
            } else {
                Command undone = commands.get(commands.size() - 1 - random.nextInt(Math.min(4, commands.size())));
                long before = now();
                run = run(Words.of(undone.undo()));
                for (KeyChange change :
                        client.history(KeyRange.all()).after(before).stream().toList()) {
                    written.put(change.key(), undone.before().get(change.key()).restoredBy(step));
                }
                assertThat(written.keySet())
                        .as("step %d gave %s", step, run)
                        .containsExactlyInAnyOrderElementsOf(model.keySet().stream()
                                .filter(key -> model.get(key).writers().contains(undone.step()))
                                .toList());
            }
            if (kind != 1 && !written.isEmpty()) {
                commands.add(new Command(printed(run), Map.copyOf(model), step));
            }
            model.putAll(written);
            Map<String, String> found = state();
            model.forEach((key, version) -> assertThat(found.get(key)).as(key).isEqualTo(version.value()));
        }
    }

    /** Three accounts share two coins, so the same balances keep coming back. */
    @ParameterizedTest
    @MethodSource("modelSeeds")
    void noSequenceOfRevertsChangesTheTotalOfTransfers(int seed) {
        Random random = new Random(seed);
        List<Long> revisions = new ArrayList<>(List.of(mset("0 2 1 0 2 0")));
        String undo = null;
        for (int step = 0; step < 40; step++) {
            if (step < 2 || random.nextInt(3) == 0) {
                List<String> accounts = new ArrayList<>(List.of("0", "1", "2"));
                Map<String, String> balances = state();
                do {
                    Collections.shuffle(accounts, random);
                } while (balances.get(accounts.get(0)).equals("0"));
                client.execute(Transaction.of(Step.add(accounts.get(0), -1), Step.add(accounts.get(1), 1)));
            } else {
                int to = random.nextInt(Math.max(0, revisions.size() - 6), revisions.size() - 1);
                String revert = "revert --yes --to " + revisions.get(to) + " --until "
                        + revisions.get(random.nextInt(to + 1, revisions.size()));
                KvRun run = run(Words.of(undo != null && random.nextInt(3) == 0 ? undo : revert));
                assertThat(run.exitCode()).as(run.err()).isIn(0, 6);
                assertThat(state().values().stream().mapToInt(Integer::parseInt).sum())
                        .as("the total after step %d, which gave %s", step, run)
                        .isEqualTo(2);
                if (!run.err().contains("to undo this revert")) {
                    continue;
                }
                undo = printed(run);
            }
            revisions.add(now());
        }
    }

    @Test
    void undoingTwoImportsInReverseOrderRestoresTheOriginalTtl() {
        client.setExpiring("k", "v", Duration.ofDays(2));
        input = "{\"key\":\"k\",\"value\":\"v\",\"ttlMillis\":3600000}\n";
        String first = printed(kv(0, "import -"));
        kv(0, printed(kv(0, "import -")));
        kv(0, first);
        assertThat(client.timeToLive("k").orElseThrow()).isGreaterThan(Duration.ofDays(1));
        assertThat(kv(0, first).out()).contains("already reverted: 1 key");
    }

    @Test
    void aRepeatedRevertKeepsALaterDeletion() {
        mset("a 1 b 1");
        String undo = printed(kv(0, "delete-prefix --all ''"));
        kv(0, undo);
        client.delete("a");
        assertThat(kv(6, undo).out()).contains("conflict  a", "already reverted: 1 key");
        assertState("b=1");
    }

    @Test
    void aConflictOnOneKeyPreventsTheUndoOfItsWholeTransaction() {
        long to = mset("a 100 b 0 c 0 p 100 q 0 x 100 y 0");
        mset("a 0 b 100");
        mset("b 50 c 50");
        mset("p 0 q 100");
        String revert = "revert --yes --to " + to + " --until " + mset("x 0 y 100");
        mset("c 51");
        mset("q 0 shop 100");
        KvRun reverted = kv(6, revert);
        assertThat(reverted.out()).contains("conflict  c", "hold      a", "held back: 3 keys", "--per-key");
        assertThat(reverted.out()).contains("splits the transaction").containsOnlyOnce("'kv get KEY --at " + to + "'");
        assertThat(printed(reverted)).doesNotContain("--per-key");
        assertState("a=0 b=50 c=51 p=0 q=0 shop=100 x=100 y=0");
        kv(6, revert + " --per-key");
        assertState("a=100 b=0 c=51 p=100 q=0 shop=100 x=100 y=0");
    }

    @Test
    void writesDuringTheRevertAreConflictsToo() {
        long to = mset("a 100 b 0 x 100 y 0 gone 0");
        List.of("a 0 b 100", "x 0 y 100", "known 1", "raced 1", "leased 1").forEach(this::mset);
        long until = client.delete("gone").index();
        mset("known 2");
        atFirstOutput = () -> {
            client.setAll(Map.of("b", "101", "raced", "2", "gone", "2"));
            client.expire("leased", Duration.ofHours(1));
        };
        assertThat(kv(6, "revert --yes --to " + to + " --until " + until).out())
                .contains("conflicts: 5 keys", "hold      a");
        assertState("a=0 b=101 gone=2 known=2 leased=1 raced=2 x=100 y=0");
    }

    @Test
    void aRevertInPartsKeepsEachTransactionWhole() {
        String large = "x".repeat(900_000);
        client.setAll(Map.of("a", "100", "b", "0", "x", large));
        long to = client.set("A", large).index();
        List.of("A 1 B 1", "a 0 b 100", "x 1 y 1").forEach(this::mset);
        long until = mset("known 1");
        mset("known 2");
        atFirstOutput = () -> client.set("b", "101");

        kv(6, "revert --in-parts --yes --to " + to + " --until " + until);

        assertThat(client.get("a")).contains("0");
        assertThat(client.get("x").map(String::length)).contains(900_000);
    }

    @Test
    void theWithTtlOptionRestoresKeysThatGotOrLostATtl() {
        Duration hour = Duration.ofHours(1);
        client.setExpiring("persisted", "1", hour);
        long to = mset("expiring 1 replaced 1 expired 1 renewed 1");
        client.expire("expiring", hour);
        client.expire("renewed", hour);
        client.setExpiring("replaced", "2", hour);
        kv(0, "expire persisted never");
        String revert = "revert --yes --to " + to + " --until "
                + client.expire("expired", Duration.ofMillis(50)).index();
        client.expire("renewed", hour.plus(hour));
        Await.until("the expiry", () -> client.get("expired").isEmpty());
        KvRun skipped = kv(0, revert);
        assertThat(skipped.out())
                .contains("restores those that got or lost a TTL")
                .doesNotContain("kv get");
        assertThat(skipped.err()).contains("4 keys got a TTL", "--with-ttl");
        assertThat(kv(6, revert + " --with-ttl").out()).contains("conflict  renewed");
        assertState("expired=1 expiring=1 persisted=1 renewed=1 replaced=1");
        assertThat(state().keySet())
                .filteredOn(key -> client.timeToLive(key).isPresent())
                .containsOnly("persisted", "renewed");
    }

    @Test
    void aRevertPreviewStatesItsTargetRevisionAndShowsWhereLongValuesDiffer() {
        String padding = "é".repeat(200);
        long to = client.set("k", padding + "limit=10" + padding).index();
        Await.until(
                "a time with the value",
                () -> run(List.of("get", "k", "--at=1ms")).out().contains("limit=10"));
        Instant asked = Instant.now();
        client.set("k", padding + "limit=99" + padding);
        KvRun preview = kv(0, "revert --key k --to " + asked);
        assertThat(preview.out()).containsSubsequence("élimit=10é", "it replaces", "élimit=99é");
        assertThat(preview.err())
                .contains("--to means revision " + to + ", the state at "
                        + client.at(asked).time().orElseThrow())
                .doesNotContain("whole store", "use a revision");
        assertThat(kv(0, "revert --key untouched --yes --to " + asked).err()).contains("use a revision");
        assertThat(kv(0, "revert --key untouched --yes --to " + to).err()).isEmpty();
        assertThat(kv(0, "revert --help").out()).contains("30s");
    }

    @Test
    void aUnixShellPassesEveryPrintedCommandOnUnchanged() throws IOException {
        for (String key : List.of("it's \"$HOME\" `x` \\ * ~ é!#;", "--yes", "@file", "a\nb", "help", "=", " ", "")) {
            client.set(key, "v");
            String hex = HexFormat.of().formatHex(key.getBytes(StandardCharsets.UTF_8));
            KvRun restored =
                    paste(kv(0, "delete-prefix --all --hex '" + hex + "'").err());
            assertThat(state()).containsExactly(entry(key, "v"));
            paste(restored.err());
            assertThat(state()).isEmpty();
            KvRun preview = paste(kv(0, "history --deleted --limit 1 --hex --key '" + hex + "'")
                    .err());
            paste(preview.out());
            assertThat(state()).containsExactly(entry(key, "v"));
            client.delete(key);
        }
    }

    private KvRun paste(String output) throws IOException {
        Process shell = new ProcessBuilder("/bin/sh").start();
        try (var script = shell.getOutputStream()) {
            script.write(("printf '%s\\n' " + lastCommand(output)).getBytes(StandardCharsets.UTF_8));
        }
        KvRun run = run(shell.inputReader(StandardCharsets.UTF_8).lines().toList());
        assertThat(run.exitCode()).as("%s gave %s", output, run).isZero();
        return run;
    }

    private static String line(String key, String value) {
        return "{\"key\":\"" + key + "\",\"value\":\"" + value + "\"}\n";
    }

    private long mset(String pairs) {
        kv(0, "mset " + pairs);
        return now();
    }

    private static long now() {
        return client.currentRevision(KeyRange.all());
    }

    private static Map<String, String> state() {
        return client.scanAll(Scan.of(KeyRange.all())).collect(Collectors.toMap(KeyEntry::key, KeyEntry::value));
    }

    private static void assertState(String pairs) {
        assertThat(state().entrySet()).map(Object::toString).containsExactlyInAnyOrder(pairs.split(" ", -1));
    }

    private static String printed(KvRun run) {
        return lastCommand(run.err());
    }

    private static String lastCommand(String output) {
        assertThat(output).contains("\n  kv ");
        return output.substring(output.lastIndexOf("\n  kv ") + 6).strip();
    }

    private KvRun kv(int exitCode, String line) {
        KvRun run = run(Words.of(line));
        assertThat(run.exitCode()).as("%s gave %s", line, run).isEqualTo(exitCode);
        return run;
    }

    private KvRun run(List<String> words) {
        return KvRun.of(
                cluster.addresses(),
                input,
                () -> {
                    Runnable action = atFirstOutput;
                    atFirstOutput = () -> {};
                    action.run();
                },
                words);
    }
}
