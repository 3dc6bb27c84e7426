package io.tenure.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.kv.store.Applier;
import io.tenure.kv.store.MemoryBounds;
import io.tenure.kv.store.StateMachine;
import io.tenure.raft.Entry;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.LineEncoder;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the loader with a real background thread, which the simulator does not have. */
final class StoreLoaderTest {
    private final ExecutorService background = Executors.newSingleThreadExecutor();

    @AfterEach
    void end() {
        background.shutdown();
    }

    private void load(StateMachine store, int keys) {
        store.startLoad();
        StoreLoader loader = new StoreLoader(store, background, () -> new IllegalStateException("overfull"));
        IntStream.range(0, keys).forEach(key -> loader.load(KeyValue.of("k" + key, "v".repeat(100) + key)));
        loader.finishLoad(7);
        loader.finish();
    }

    @Test
    void loadsAllKeys() {
        StateMachine store = new StateMachine();
        load(store, 30_000);
        assertThat(store.appliedIndex()).isEqualTo(7);
        assertThat(IntStream.range(0, 30_000))
                .allMatch(key -> store.get("k" + key).equals("v".repeat(100) + key));
    }

    /** One small live key pins each slab of memory, and the writes fill new slabs faster than they compact old ones. */
    @Test
    void aLogOfLargeOverwritesLoadsIfTheFinalDataFitsInMemory() {
        StateMachine store = new StateMachine(new MemoryBounds(40_000, 80_000, 0));
        Applier applier = new Applier(store, () -> 0, null, null, null, null);
        StoreLoader loader = new StoreLoader(store, background, () -> new IllegalStateException("overfull"));
        store.beginCatchingUp();
        for (int index = 1; index <= 1000; index++) {
            long at = index;
            Entry entry = index % 5 == 0
                    ? LineEncoder.set("k" + index, "v", 1, index, 0)
                    : LineEncoder.set("large", "v".repeat(900), 1, index, 0);
            loader.write(entry.length(), () -> applier.apply(at, List.of(entry)));
        }
        loader.finish();
        assertThat(store.size()).isEqualTo(201);
    }

    @Test
    void runningOutOfMemoryInTheLastBatchFailsBeforeTheStoreIsReadable() {
        StateMachine store = new StateMachine(new MemoryBounds(10_000, 16_000, 0));
        assertThatThrownBy(() -> load(store, 300)).hasMessage("overfull");
        assertThat(store.appliedIndex()).isNegative();
    }
}
