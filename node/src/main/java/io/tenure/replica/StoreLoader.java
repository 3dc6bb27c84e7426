package io.tenure.replica;

import io.tenure.kv.store.StateMachine;
import io.tenure.stage.TaskPipeline;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Fills a store that is not serving yet, on two cores: the caller reads and verifies ahead, and an executor is the
 * table's only writer. If reading fails, queued steps may still run, but the store is then useless anyway. Confined to
 * the caller's thread.
 */
final class StoreLoader {
    static final int BATCH_BYTES = 64 << 10;
    private static final int AHEAD_BYTES_MAX = 1 << 20;

    private final StateMachine store;
    private final TaskPipeline steps;
    private final Supplier<RuntimeException> overfull;
    private final List<byte[]> values = new ArrayList<>();
    private long valueBytes;

    /** Makes one whose methods throw {@code overfull} once the store holds more than the memory can. */
    StoreLoader(StateMachine store, Executor background, Supplier<RuntimeException> overfull) {
        this.store = store;
        this.steps = new TaskPipeline(background, AHEAD_BYTES_MAX);
        this.overfull = overfull;
    }

    /** About so many values of a snapshot follow. */
    void expect(long count) {
        steps.add(0, () -> store.expect(count));
    }

    /** A value of a snapshot. */
    void load(byte[] keyValue) {
        values.add(keyValue);
        valueBytes += keyValue.length;
        if (valueBytes > BATCH_BYTES) {
            handOnValues();
        }
    }

    /** These were all values of the snapshot at {@code index}. */
    void finishLoad(long index) {
        handOnValues();
        // Nothing may follow in this step: an applier that waits is the table's writer from here on.
        steps.add(0, () -> store.finishLoad(index));
    }

    private void handOnValues() {
        List<byte[]> batch = List.copyOf(values);
        values.clear();
        write(valueBytes, () -> batch.forEach(store::load));
        valueBytes = 0;
    }

    /** Has the store written to after all before, with so many bytes. */
    void write(long bytes, Runnable step) {
        steps.add(bytes, () -> {
            step.run();
            // Writes clean by their number, so a few large ones leave more behind than they clean.
            if (!store.cleanUntilItFits()) {
                throw overfull.get();
            }
        });
    }

    /** Waits until the store has all that was handed on. */
    void finish() {
        steps.finish();
    }

    /** The advice for an operator whose data does not fit. */
    static String heapTooSmall() {
        return "the keys and values do not fit in the heap of "
                + (Runtime.getRuntime().maxMemory() >> 20)
                + " MiB. Restart this node with a larger heap (-Xmx), as large as that of the other members";
    }
}
