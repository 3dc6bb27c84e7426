package io.tenure.model.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.raft.MemoryUse;
import org.junit.jupiter.api.Test;

final class ShortageTest {
    private static final long SECOND = 1_000_000_000;
    private static final MemoryUse HALF = new MemoryUse(100 << 20, 200 << 20, 0);

    private final Shortage shortage = new Shortage();

    private boolean hasLasted(long seconds, boolean areDisksFull, MemoryUse memory) {
        shortage.update(seconds * SECOND, areDisksFull, memory);
        return shortage.hasLasted();
    }

    @Test
    void aShortageHasLastedAfterThreeSecondsWithoutRelief() {
        assertThat(hasLasted(10, true, HALF)).isFalse();
        assertThat(hasLasted(12, true, HALF)).isFalse();
        assertThat(hasLasted(13, true, HALF)).isTrue();
        assertThat(hasLasted(14, false, HALF)).isFalse();
        assertThat(hasLasted(20, false, MemoryUse.UNKNOWN)).isFalse();
        assertThat(hasLasted(30, true, HALF)).isFalse();
    }

    @Test
    void memoryIsShortOnceALargeWriteMayNotFit() {
        MemoryUse small = new MemoryUse(14 << 20, 16 << 20, 0);

        assertThat(hasLasted(0, false, small)).isFalse();
        assertThat(hasLasted(3, false, small)).isTrue();
    }

    @Test
    void aLimitThatASnapshotHasLoweredStartsTheTimeAgain() {
        MemoryUse lowered = new MemoryUse(950 << 20, 940 << 20, 0);

        assertThat(hasLasted(0, false, new MemoryUse(950 << 20, 1000 << 20, 0))).isFalse();
        assertThat(hasLasted(10, false, lowered)).isFalse();
        assertThat(hasLasted(13, false, lowered)).isTrue();
    }
}
