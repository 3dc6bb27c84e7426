package io.tenure.kv.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.model.ApplyBatch;
import io.tenure.model.request.KeyInterval;
import io.tenure.model.request.Query;
import io.tenure.model.request.Reply;
import io.tenure.model.request.Response;
import io.tenure.model.request.WritesDone;
import io.tenure.raft.Entry;
import io.tenure.raft.Outcome;
import io.tenure.raft.Output;
import io.tenure.stage.Inbox;
import io.tenure.stage.Stage;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.LineParser;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The applier splits large work over several turns, and readers never see a partial result. */
final class ApplierTurnsTest {
    private static final String LARGE = "v".repeat(1 << 20);

    private final StateMachine store = new StateMachine();
    private final Inbox<ApplyBatch> batches = new Inbox<>(64, () -> {});
    private final Inbox<Response> replies = new Inbox<>(256, () -> {});
    private long nowNanos;
    private long lastIndex;

    /** Each clock reading advances time by a millisecond. */
    private final Applier applier = new Applier(
            store,
            () -> nowNanos += 1_000_000,
            batches,
            replies,
            new Inbox<>(4, () -> {}),
            (first, entries, leader) -> {});

    @Test
    void aBinaryValueAppliedInSeveralStepsIsAcknowledgedOnlyAfterTheLast() {
        commit("SET k " + "\\xff".repeat(1 << 18) + " 1");
        int turns = 0;
        for (; replies.isEmpty() && turns < 100; turns++) {
            assertThat(store.appliedIndex()).isZero();
            applier.doWork();
        }
        assertThat(turns).isBetween(10, 20);
        assertThat(takeReplies()).singleElement().isInstanceOf(WritesDone.class);
        assertThat(store.valueLength(bytes("k"))).isEqualTo(1 << 18);
    }

    @Test
    void readersDoNotSeeAHalfAppliedTransaction() {
        IntStream.range(0, 5).forEach(i -> commit("SET k" + i + " " + LARGE + " 1"));
        finish();
        commit(IntStream.range(0, 5)
                .mapToObj(i -> "EXPIRE k" + i + " 900 ")
                .collect(Collectors.joining("", "TXN ", "1")));

        applier.doWork();
        assertThat(KeyValue.deadlineMillis(store.findStamped(bytes("k0")))).isEqualTo(900);
        assertThat(KeyValue.deadlineMillis(store.findStamped(bytes("k4")))).isZero();
        assertThat(store.read(bytes("k0"), 0)).isNull();

        finish();
        assertThat(KeyValue.deadlineMillis(store.read(bytes("k4"), 6).keyValue()))
                .isEqualTo(900);
    }

    @Test
    void aReverseScanStartsAtTheLastKey() {
        List.of("a", "b", "c").forEach(key -> commit("SET " + key + " v 1"));
        finish();
        takeReplies();
        Query scan = new Query.Scan(new KeyInterval(new byte[0], null), 2, true, false, null, false);
        offer(lastIndex + 1, List.of(), List.of(), List.of(new ApplyBatch.Read(2, scan, lastIndex)));
        finish();

        assertThat(((Response.Page) takeReplies().get(0)).found())
                .extracting(KeyValue::key)
                .containsExactly("c", "b");
    }

    @Test
    void readsAreRefusedWhileTooManyResultsWaitForTheNetwork() {
        commit("SET k " + LARGE + " 1");
        finish();
        takeReplies();
        IntStream.range(0, 30).forEach(i -> read("k"));
        finish();
        List<Outcome> outcomes =
                takeReplies().stream().map(reply -> ((Reply) reply).outcome()).toList();
        assertThat(Collections.frequency(outcomes, Outcome.DONE)).isEqualTo(5);
        assertThat(Collections.frequency(outcomes, Outcome.BUSY)).isEqualTo(25);

        for (int i = 0; i < 30; i++) {
            read("k");
            finish();
            assertThat(((Reply) takeReplies().get(0)).outcome()).isEqualTo(Outcome.DONE);
        }
    }

    @Test
    void smallReadsAndScansAreServedWhileLargeOnesAreRefused() {
        commit("SET large " + LARGE + " 1");
        commit("SET small " + "v".repeat(5_000) + " 1");
        finish();
        takeReplies();

        IntStream.range(0, 30).forEach(i -> read("large"));
        read("small");
        for (String start : List.of("small", "large")) {
            Query scan = new Query.Scan(new KeyInterval(bytes(start), null), 1000, false, false, null, false);
            offer(lastIndex + 1, List.of(), List.of(), List.of(new ApplyBatch.Read(2, scan, lastIndex)));
        }
        finish();

        assertThat(takeReplies())
                .extracting(each -> each instanceof Reply reply ? reply.outcome() : Outcome.DONE)
                .endsWith(Outcome.BUSY, Outcome.DONE, Outcome.DONE, Outcome.BUSY);
    }

    @Test
    void aWriteWaitsForFewLargeReadsHoweverManyBatchesAreQueued() {
        commit("SET k " + LARGE + " 1");
        finish();
        takeReplies();

        IntStream.range(0, 60).forEach(i -> read("k"));
        commit("SET lock renewed 1");
        List<Response> taken = new ArrayList<>();
        while (store.appliedIndex() < lastIndex) {
            applier.doWork();
            taken.addAll(takeReplies());
        }

        assertThat(taken)
                .filteredOn(each -> each instanceof Reply reply && reply.outcome() == Outcome.DONE)
                .hasSize(5);
    }

    @Test
    void idleCompactionPausesWhenItsTimeSliceEnds() {
        String value = "v".repeat(50_000);
        IntStream.range(0, 200).forEach(key -> StoreWrites.set(store, KeyValue.of("k" + key, value)));
        store.beginCatchingUp();
        IntStream.range(0, 200)
                .filter(key -> key % 4 != 0)
                .forEach(key -> StoreWrites.set(store, KeyValue.of("k" + key, "")));
        store.endCatchingUp();
        store.countMemory();
        long before = store.heldBytes();

        applier.doWork();

        assertThat(before - store.heldBytes())
                .as("at most four slabs of 256 KiB")
                .isBetween(1L, 1L << 20);
        assertThat(applier.wakeAtNanos()).isNotEqualTo(Stage.NEVER);
    }

    private void commit(String line) {
        byte[] bytes = bytes(line + "\n");
        LineParser parser = new LineParser();
        parser.parse(bytes, 0, bytes.length);
        lastIndex++;
        offer(lastIndex, List.of(parser.entry(1, lastIndex)), List.of(new Output.Ready(1, lastIndex)), List.of());
    }

    private void read(String key) {
        offer(
                lastIndex + 1,
                List.of(),
                List.of(),
                List.of(new ApplyBatch.Read(2, new Query.Keys(List.of(bytes(key))), lastIndex)));
    }

    private void offer(long firstIndex, List<Entry> entries, List<Output.Ready> writes, List<ApplyBatch.Read> reads) {
        assertThat(batches.offer(new ApplyBatch(1, 0, true, firstIndex, null, entries, null, writes, List.of(), reads)))
                .isTrue();
    }

    private void finish() {
        for (int turns = 0; applier.doWork() > 0; turns++) {
            assertThat(turns).isLessThan(1000);
        }
    }

    private List<Response> takeReplies() {
        List<Response> taken = new ArrayList<>();
        replies.drain(taken::add, 256);
        return taken;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
