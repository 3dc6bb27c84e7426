package io.tenure.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.kv.store.MemoryBounds;
import org.junit.jupiter.api.Test;

final class HeapBudgetTest {
    private static final long MIB = 1 << 20;

    @Test
    void keysAndValuesGetWhatTheOthersLeave() {
        MemoryBounds small = HeapBudget.forData(128 * MIB, 0, 16 * MIB);
        assertThat(small.dataBytesMax()).isBetween(48 * MIB, 64 * MIB);
        assertThat(small.heldBytesMax()).isEqualTo(96 * MIB);
        assertThat(HeapBudget.forData(4096 * MIB, 0, 16 * MIB).dataBytesMax()).isGreaterThan(2600 * MIB);
        assertThat(HeapBudget.forData(64 * MIB, 0, 64 * MIB).dataBytesMax())
                .as("limits that leave nothing")
                .isEqualTo(16 * MIB);
    }
}
