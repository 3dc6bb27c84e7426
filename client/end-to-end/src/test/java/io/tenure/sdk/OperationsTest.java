package io.tenure.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.client.Condition;
import io.tenure.client.RequestId;
import io.tenure.client.Step;
import io.tenure.client.StepResult;
import io.tenure.client.TenureClient;
import io.tenure.client.TenureException;
import io.tenure.client.Transaction;
import io.tenure.client.WriteResult;
import io.tenure.manual.Repository;
import io.tenure.protocol.Limits;
import io.tenure.server.ClusterWithPorts;
import io.tenure.transport.Await;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every kind of write, with a real node and the SDK. */
final class OperationsTest {
    /** A session ID from the first leader's range, high enough not to collide with the clients of this test. */
    private static final long SESSION = (1L << 32) + 1000;

    @TempDir
    private Path folder;

    private ClusterWithPorts cluster;
    private TenureClient client;

    private void start(String more) throws IOException {
        cluster = new ClusterWithPorts("test", folder, 1);
        cluster.setSettings(more);
        cluster.startAll();
        client = cluster.connect();
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    private Path file(String name) {
        return folder.resolve("logs_node_0").resolve(name);
    }

    @Test
    void theSdkExampleMatchesTheManualAndTheLogRecordsItsEffects() throws IOException {
        start("");
        checkExample("java-sdk.md", "OperationsExample", OperationsExample::run);
        // On a slow machine, retries and elections may add NO-OP entries to the log.
        assertThat(Files.readAllLines(file("logs.txt")))
                .map(line -> line.replaceAll(" \\d+$", ""))
                .filteredOn(line -> !line.equals("NO-OP"))
                .containsExactly(
                        "SET visits 1",
                        "SET visits 11",
                        "SET lock sam",
                        "DEL lock",
                        "TXN SET drake 0 SET sam 100",
                        "TXN SET sam 70 SET drake 30 DEL visits",
                        "SET \\xff \\e");
    }

    private void checkExample(String page, String name, BiConsumer<TenureClient, PrintStream> example)
            throws IOException {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        example.accept(client, new PrintStream(printed, true, StandardCharsets.UTF_8));
        List<String> code = Files.readAllLines(Path.of("src/test/java/io/tenure/sdk/" + name + ".java")).stream()
                .filter(line -> line.startsWith(" ".repeat(8)))
                .map(line -> line.substring(8))
                .toList();
        assertThat(Files.readAllLines(Repository.ROOT.resolve("docs", page)))
                .filteredOn(line -> !line.isEmpty())
                .containsSequence(code);
        assertThat(printed.toString(StandardCharsets.UTF_8).lines())
                .isEqualTo(code.stream()
                        .filter(line -> line.contains("; // "))
                        .map(line -> line.replaceAll(".*; // ", ""))
                        .toList());
    }

    @Test
    void theExamplesOfRangesAndRecipesPrintWhatTheirPageSays() throws IOException {
        start("");
        checkExample("java-sdk.md", "RangesExample", RangesExample::run);
        checkExample("locks.md", "RecipesExample", RecipesExample::run);
    }

    /** Writes until a snapshot covers all earlier writes, and returns its text. */
    private String nextSnapshot() throws IOException {
        String mark = "mark" + client.set("filler", "").index() + "x".repeat(200);
        Await.until("a snapshot with the mark", () -> {
            client.set("filler", mark);
            return Files.exists(file("snapshot.txt"))
                    && Files.readString(file("snapshot.txt")).contains(mark);
        });
        return Files.readString(file("snapshot.txt"));
    }

    @Test
    void aRetryGetsTheOriginalResultAfterASnapshotAndARestart() throws Exception {
        start("snapshots: {everyLogBytes: 1KiB}");
        List<RequestId> asked = new ArrayList<>();
        for (Transaction each : List.of(
                Transaction.of(Step.add("n", -5)),
                Transaction.of(Step.append("n", " m")),
                Transaction.when(Condition.absent("n")).then(Step.set("n", "late")),
                Transaction.of(Step.delete("n")),
                Transaction.of(Step.delete("n")))) {
            asked.add(stored(new RequestId(SESSION, 0, asked.size() + 1L, each)));
        }
        List<WriteResult> first = asked.stream().map(client::ask).toList();
        assertThat(first)
                .map(OperationsTest::summary)
                .containsExactly(
                        "true true [-5]", "true true [4]", "false false []", "true true [0]", "true false [0]");
        nextSnapshot();
        stop();
        start("");
        for (int i = 0; i < asked.size(); i++) {
            WriteResult again = client.ask(asked.get(i));
            assertThat(summary(again)).isEqualTo(summary(first.get(i)));
            assertThat(again.index()).isEqualTo(first.get(i).index());
        }
        assertThat(client.get("n")).isEmpty();
    }

    private static String summary(WriteResult result) {
        return result.held() + " " + result.changed() + " "
                + result.steps().stream().map(StepResult::number).toList();
    }

    private static RequestId stored(RequestId id) throws IOException, ClassNotFoundException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(id);
        }
        try (ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray()))) {
            return (RequestId) in.readObject();
        }
    }

    @Test
    void invalidNumbersAndOversizedRequestsChangeNothing() throws IOException {
        start("");
        for (String value :
                List.of("", "-", "x", "01", "+1", "-0", "1.0", " 1", "9223372036854775807", "18446744073709551617")) {
            client.set("n", value);
            assertThat(client.execute(Transaction.of(Step.set("other", "1"), Step.add("n", 1)))
                            .held())
                    .as(value)
                    .isFalse();
        }
        assertThat(client.add("least", Long.MIN_VALUE).sum()).isEqualTo(Long.MIN_VALUE);
        assertThat(client.add("least", -1).held()).isFalse();
        Transaction most = Transaction.of(IntStream.range(0, 1000)
                .mapToObj(i -> Step.set("k" + i, "v".repeat(1000)))
                .toList());
        assertThat(client.execute(most).changed()).isTrue();
        refused(
                () -> client.execute(Transaction.of(Collections.nCopies(20_001, Step.set("other", "1")))),
                "at most 20000");
        String large = "x".repeat(Limits.VALUE_BYTES_MAX_DEFAULT);
        client.set("large", large);
        refused(() -> client.execute(Transaction.of(Step.append("large", "x"))), "at most 1572864");
        refused(() -> client.setAll(Map.of("a", large, "other", "x".repeat(5000))), "writes more than 1576960");
        refused(() -> client.setAll(Map.of("a", large, "other", large)), "the limit is");
        refused(() -> client.getAll(Collections.nCopies(9, "large")), "fewer keys");
        refused(() -> client.execute(Transaction.of(Collections.nCopies(9, Step.get("large")))), "fewer keys");
        client.setBytes(new byte[] {'b'}, new byte[] {-1});
        refused(() -> client.get("b"), "the value of key \"b\" is not valid UTF-8");
        assertThat(client.get("other")).isEmpty();
    }

    private static void refused(Runnable call, String reason) {
        assertThatThrownBy(call::run).isInstanceOf(TenureException.class).hasMessageContaining(reason);
    }

    @Test
    void largeValuesAreNotCopiedUnlessTheyAreAskedFor() throws IOException {
        start("");
        client.set("a", "x".repeat(1 << 20));
        client.set("b", "x".repeat(1 << 20));
        List<Condition> present = IntStream.range(0, 100)
                .mapToObj(i -> Condition.present(i % 2 == 0 ? "a" : "b"))
                .toList();
        assertThat(client.execute(Transaction.when(present).then(Step.add("n", 1)))
                        .changed())
                .isTrue();
        assertThat(client.execute(Transaction.when(present).then(Step.delete("a"), Step.delete("b")))
                        .changed())
                .isTrue();
    }
}
