package io.tenure.kv.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.kv.store.SessionTable.Answer;
import io.tenure.model.snapshot.SessionRecord;
import io.tenure.raft.EntryId;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.entry.SessionTag;
import io.tenure.storage.snapshot.SampleHeaders;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which request IDs a table forgets when its memory is full. */
final class FullSessionTableTest {
    private static final int WINDOW = 4096;
    private static final long SLOTS_OF_512_MIB = (512 << 20) / 32 / Long.BYTES;

    private SessionTable table = new SessionTable(10_000, WINDOW, 128);
    private long index;
    private boolean commits = true;

    @Test
    void theOldestIdsGoBeforeAnIdleSession() {
        write(1, 1, 63);
        write(2, 1, 1);
        write(1, 64, 64);
        write(3, 1, 32);
        write(4, 1, 1);
        assertThat(table.lookup(1, 0, 1)).as("in a table that is just full").isEqualTo(Answer.FOUND);
        table.bindHash(1, 63, 63, 7);
        write(5, 1, 1);

        assertThat(table.evictions()).isZero();
        assertThat(table.lookup(2, 0, 1)).isEqualTo(Answer.FOUND);
        assertThat(table.lookup(3, 0, 1)).isEqualTo(Answer.FOUND);
        assertThat(table.lookup(1, 0, 1)).isEqualTo(Answer.NUMBER_TOO_OLD);
        assertThat(table.lookup(1, 0, 65)).isEqualTo(Answer.NEW);
        assertThat(table.lookup(1, 0, 63)).isEqualTo(Answer.FOUND);
        assertThat(table.foundDiffersFrom(8)).isTrue();
    }

    @Test
    void anIdleSessionGoesBeforeNewerIds() {
        write(1, 1, 1);
        write(2, 1, 64);
        write(3, 1, 64);

        assertThat(table.evictions()).isOne();
        assertThat(table.lookup(1, 0, 1)).isEqualTo(Answer.SESSION_EXPIRED);
        assertThat(table.lookup(2, 0, 1)).isEqualTo(Answer.FOUND);
    }

    @Test
    void uncommittedIdsAreNotTrimmed() {
        commits = false;
        write(1, 1, 63);
        write(2, 1, 64);
        write(1, 64, 64);
        write(3, 1, 1);
        table.onTruncate(1);

        assertThat(table.lookup(1, 0, 1)).isEqualTo(Answer.NEW);
    }

    @Test
    void aLowNumberThatArrivedLateIsNotOld() {
        write(1, 2, 64);
        write(2, 1, 64);
        write(1, 1, 1);
        write(3, 1, 1);

        assertThat(table.lookup(1, 0, 1)).isEqualTo(Answer.FOUND);
        assertThat(table.lookup(2, 0, 1)).isEqualTo(Answer.NUMBER_TOO_OLD);
    }

    @Test
    void numbersThatWereJustSkippedSurviveATrim() {
        write(1, 1, 2);
        write(2, 1, 64);
        write(1, 64, 64);
        write(3, 1, 1);

        assertThat(table.lookup(1, 0, 2)).isEqualTo(Answer.NUMBER_TOO_OLD);
        assertThat(table.lookup(1, 0, 3)).isEqualTo(Answer.NEW);
    }

    @Test
    void aReturningSessionStaysSmallAndAcceptsLowerNumbersAlsoAfterASnapshot() {
        table = new SessionTable(10, WINDOW, SLOTS_OF_512_MIB);
        write(1, 100_000, 100_001);
        for (int restarts = 0; restarts < 2; restarts++) {
            assertThat(table.countSlots()).isEqualTo(16);
            assertThat(table.lookup(1, 0, 100_002 - WINDOW)).isEqualTo(Answer.NEW);
            restore(table.recordsUpTo(index));
        }
    }

    /** A node holds all sessions of a snapshot that it receives, with a slot for each listed number. */
    @Test
    void aSnapshotOfManySmallSessionsListsNoMoreThanFitsIntoTheTable() {
        table = new SessionTable(10_000, WINDOW, SLOTS_OF_512_MIB);
        LongStream.rangeClosed(1, 10_000).forEach(session -> write(session, 100_000, 100_000));
        List<SessionRecord> records = table.recordsUpTo(index);
        restore(records);

        assertThat(records.stream().mapToLong(each -> each.indexes().size()).sum())
                .isLessThanOrEqualTo(SLOTS_OF_512_MIB);
        assertThat(table.lookup(1, 0, 99_800)).isEqualTo(Answer.NEW);
    }

    /** Version 0.7.0 fills its table with whole windows. */
    @Test
    void aFullTableOfAnOlderVersionIsRestoredWholeAndThenMakesSpace() {
        table = new SessionTable(10_000, WINDOW, 8 * WINDOW);
        index = 8 * 5_000 + 8;
        restore(LongStream.rangeClosed(1, 8)
                .mapToObj(id -> new SessionRecord(
                        id,
                        0,
                        5_000,
                        8 * 5_000 + id,
                        SessionRecord.listOf(WINDOW, below -> 8L * (5_000 - below) + id),
                        List.of()))
                .toList());
        for (int session = 1; session <= 8; session++) {
            assertThat(table.lookup(session, 0, 5_001 - WINDOW)).isEqualTo(Answer.FOUND);
        }
        LongStream.rangeClosed(9, 1_000).forEach(session -> write(session, 5_000, 5_000));

        assertThat(table.size()).isEqualTo(1_000);
        assertThat(table.lookup(1, 0, 5_001 - WINDOW)).isEqualTo(Answer.NUMBER_TOO_OLD);
        assertThat(table.lookup(1, 0, 4_500)).isEqualTo(Answer.FOUND);
    }

    /** A registration of 15 s is renewed every 5 s, which is one round here. Receipts make the sessions largest. */
    @ParameterizedTest
    @ValueSource(longs = {0, 1_000_000})
    @Tag("full")
    void anIdleClientsWriteIsFoundAfterFiveMinutesAmongTwoThousandAgedRegistrations(long earlierRenewals) {
        table = new SessionTable(10_000, WINDOW, SLOTS_OF_512_MIB);
        table.onAppend(++index, LineEncoder.formatUpgrade(2, 0));
        int roundsInFiveMinutes = 60;
        for (long round = 1; round <= 600; round++) {
            for (long session = 1; session <= 2_000; session++) {
                long tag = round == 1 ? SessionTag.ofTransaction(session, true) : session;
                write(tag, earlierRenewals + round, earlierRenewals + round);
            }
            write(10_000 + round, 1, 1);
            if (round > roundsInFiveMinutes) {
                long earlier = round - roundsInFiveMinutes;
                assertThat(table.lookup(10_000 + earlier, 0, 1)).isEqualTo(Answer.FOUND);
                assertThat(table.completeAbove()).isLessThan(table.foundIndex());
            }
        }
        assertThat(table.lookup(1, 0, earlierRenewals + 1)).isEqualTo(Answer.NUMBER_TOO_OLD);
        assertThat(table.countSlots()).isLessThanOrEqualTo(SLOTS_OF_512_MIB);
    }

    private void restore(List<SessionRecord> records) {
        table.reset(SampleHeaders.of(new EntryId(index, 0), 0, table.evictedUpTo(), 0));
        records.forEach(table::restore);
    }

    private void write(long session, long firstNumber, long lastNumber) {
        for (long number = firstNumber; number <= lastNumber; number++) {
            table.onAppend(++index, LineEncoder.set("k", "v", session, number, 0));
            if (commits) {
                table.onCommit(index);
            }
        }
    }
}
