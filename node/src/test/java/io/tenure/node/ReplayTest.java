package io.tenure.node;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.entry.KeyValue;
import io.tenure.folder.JournalException;
import io.tenure.handoff.Inbox;
import io.tenure.store.Applier;
import io.tenure.store.MemoryBounds;
import io.tenure.store.SessionTable;
import io.tenure.store.StateMachine;
import org.junit.jupiter.api.Test;

final class ReplayTest {
    /** The JVM would else run out of memory somewhere, and say nothing that helps. */
    @Test
    void aFolderThatNeedsMoreMemoryThanThereIsIsRefusedByName() {
        StateMachine store = new StateMachine(new MemoryBounds(10_000, 16_000, 0));
        Applier applier = new Applier(
                store,
                () -> 0,
                new Inbox<>(16, () -> {}),
                new Inbox<>(16, () -> {}),
                new Inbox<>(16, () -> {}),
                (firstIndex, entries, leader) -> {});
        Replay replay = new Replay(new SessionTable(16, 16), store, applier, Runnable::run);
        replay.value(KeyValue.of("a", "x".repeat(1000)));
        assertThatThrownBy(() -> {
                    for (int key = 0; key < 100; key++) {
                        replay.value(KeyValue.of("k" + key, "x".repeat(1000)));
                    }
                })
                .isInstanceOf(JournalException.class)
                .hasMessageContaining("a larger heap (-Xmx)");
    }
}
