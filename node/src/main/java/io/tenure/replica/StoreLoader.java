package io.tenure.replica;

import io.tenure.kv.store.StateMachine;
import io.tenure.stage.TaskPipeline;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Fills a store that is not serving yet, on two threads: the caller reads and verifies ahead, and an executor is the
 * store's only writer. If reading fails, queued steps may still run, but the store is then useless anyway. Confined to
 * the caller's thread.
 */
final class StoreLoader {
    static final int BATCH_BYTES = 64 << 10;
    private static final int AHEAD_BYTES_MAX = 1 << 20;

    private final StateMachine store;
    private final TaskPipeline steps;
    private final Supplier<RuntimeException> outOfMemory;
    private final List<byte[]> values = new ArrayList<>();
    private long valueBytes;

    /** The methods throw the exception from {@code outOfMemory} once the data exceeds the memory limit. */
    StoreLoader(StateMachine store, Executor background, Supplier<RuntimeException> outOfMemory) {
        this.store = store;
        this.steps = new TaskPipeline(background, AHEAD_BYTES_MAX);
        this.outOfMemory = outOfMemory;
    }

    /** Sizes the table for about this many keys. */
    void expect(long count) {
        steps.add(0, () -> store.expect(count));
    }

    void load(byte[] keyValue) {
        values.add(keyValue);
        valueBytes += keyValue.length;
        if (valueBytes > BATCH_BYTES) {
            queueValues();
        }
    }

    /** Completes the loading of the snapshot that ends at {@code index}. */
    void finishLoad(long index) {
        queueValues();
        // This must be the last access to the store, because the applier may write to it from then on.
        steps.add(0, () -> store.finishLoad(index));
    }

    private void queueValues() {
        List<byte[]> batch = List.copyOf(values);
        values.clear();
        write(valueBytes, () -> batch.forEach(store::load));
        valueBytes = 0;
    }

    /** Queues a step that writes about this many bytes to the store. Steps run in order. */
    void write(long bytes, Runnable step) {
        steps.add(bytes, () -> {
            step.run();
            // Each write compacts only a fixed amount of the store's memory, which is too little for large writes.
            if (!store.compactUntilItFits()) {
                throw outOfMemory.get();
            }
        });
    }

    /** Waits until all queued steps have run. */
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
