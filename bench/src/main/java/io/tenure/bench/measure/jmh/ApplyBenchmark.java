package io.tenure.bench.measure.jmh;

import io.tenure.kv.store.Applier;
import io.tenure.kv.store.StateMachine;
import io.tenure.model.ApplyBatch;
import io.tenure.model.request.Response;
import io.tenure.model.request.WritesDone;
import io.tenure.raft.Entry;
import io.tenure.raft.Output;
import io.tenure.stage.Inbox;
import io.tenure.storage.entry.Format;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * Measures how long the applier takes to parse a batch of committed entries, overwrite their keys and respond. The
 * score is for the whole batch, and excludes {@code dump.txt}.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class ApplyBenchmark extends Forked {
    /**
     * Keys are overwritten in a different order than they were inserted, to avoid unrealistically sequential memory
     * access.
     */
    private static final long STRIDE = 7_368_787;

    /** The number of entries that are committed together. */
    @Param({"1", "64"})
    public int batch;

    /** The number of keys in the store. More keys cause more CPU cache misses. */
    @Param({"10000", "100000", "1000000"})
    public int keys;

    @Param("100")
    public int valueBytes;

    private final StateMachine store = new StateMachine();
    private final Inbox<ApplyBatch> batches = new Inbox<>(2, () -> {});
    private final List<List<Entry>> turns = new ArrayList<>();
    private final List<Output.Ready> tickets = new ArrayList<>();
    private Inbox<Response> replies;
    private int responses;
    private Applier applier;
    private int turn;
    private long nextIndex = 1;

    /** Prepares batches that cover all keys, and fills the store. */
    @Setup
    public void setUp() {
        for (int first = 0; first < keys; first += batch) {
            turns.add(Writes.batch(batch, valueBytes, first, keys, STRIDE));
        }
        for (int i = 0; i < batch; i++) {
            tickets.add(new Output.Ready(i, i));
        }
        replies = new Inbox<>(2 * batch, () -> {});
        applier = new Applier(
                store, System::nanoTime, batches, replies, new Inbox<>(1, () -> {}), (index, entry, leader) -> {});
        applier.apply(nextIndex++, List.of(Format.birth(Writes.TERM)));
        for (int first = 0; first < keys; first += batch) {
            apply(Writes.batch(batch, 0, first, keys, 1));
        }
    }

    /** Applies one batch and returns the number of responses. */
    @Benchmark
    public int batchToAnswers() {
        List<Entry> entries = turns.get(turn);
        turn = (turn + 1) % turns.size();
        return apply(entries);
    }

    private int apply(List<Entry> entries) {
        batches.offer(
                new ApplyBatch(Writes.TERM, 0, true, nextIndex, null, entries, null, tickets, List.of(), List.of()));
        nextIndex += batch;
        applier.doWork();
        responses = 0;
        replies.drain(response -> responses += ((WritesDone) response).writes().size(), 1);
        if (responses != batch) {
            throw new IllegalStateException(responses + " answers to " + batch + " tickets");
        }
        return responses;
    }
}
