package io.tenure.replica;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.kv.store.Applier;
import io.tenure.kv.store.MemoryBounds;
import io.tenure.kv.store.SessionTable;
import io.tenure.kv.store.StateMachine;
import io.tenure.stage.Inbox;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.format.StorageException;
import org.junit.jupiter.api.Test;

final class ReplayTest {
    /** Otherwise the JVM would run out of memory later, without a helpful message. */
    @Test
    void dataThatExceedsTheHeapIsRefusedWithAdvice() {
        StateMachine store = new StateMachine(new MemoryBounds(10_000, 16_000, 0));
        Applier applier = new Applier(
                store,
                () -> 0,
                new Inbox<>(16, () -> {}),
                new Inbox<>(16, () -> {}),
                new Inbox<>(16, () -> {}),
                (firstIndex, entries, leader) -> {});
        Replay replay = new Replay(new SessionTable(16, 16, Long.MAX_VALUE), store, applier, Runnable::run);
        replay.value(KeyValue.of("a", "x".repeat(1000)));
        assertThatThrownBy(() -> {
                    for (int key = 0; key < 100; key++) {
                        replay.value(KeyValue.of("k" + key, "x".repeat(1000)));
                    }
                })
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("a larger heap (-Xmx)");
    }
}
