package io.tenure.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class UndoNumbersTest {
    @Test
    void everyRequestOfAnUndoNamesItsRevision() {
        for (long revision : new long[] {0, 7, (1L << 32) - 1, 1L << 32, (1L << 52) - 3}) {
            long first = UndoNumbers.first(revision);
            assertThat(first).isGreaterThan(Limits.UNDO_NUMBER_MIN);
            assertThat(UndoNumbers.restoredRevision(first, revision + 1)).hasValue(revision);
            assertThat(UndoNumbers.restoredRevision(first + 60_000_000, revision + 4_000_000_000L))
                    .hasValue(revision);
        }
    }

    @Test
    void otherNumbersNameNoRevision() {
        for (long number : new long[] {0, 1, Limits.UNDO_NUMBER_MIN, Long.MAX_VALUE, UndoNumbers.first(100)}) {
            assertThat(UndoNumbers.restoredRevision(number, 100)).isEmpty();
        }
    }
}
