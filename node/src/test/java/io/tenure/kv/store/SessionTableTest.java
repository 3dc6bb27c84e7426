package io.tenure.kv.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.kv.store.SessionTable.Answer;
import io.tenure.model.snapshot.SessionRecord;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.snapshot.SampleHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class SessionTableTest {
    private static final long SESSION = 7;
    private static final int WINDOW = 8;

    private final SessionTable table = new SessionTable(3, WINDOW, Long.MAX_VALUE);

    @Test
    void aLoggedRequestIsFoundAtItsIndex() {
        append(table, 5, SESSION, 1);

        assertThat(table.lookup(SESSION, 4, 1)).isEqualTo(Answer.FOUND);
        assertThat(table.foundIndex()).isEqualTo(5);
        assertThat(table.lookup(SESSION, 4, 2)).isEqualTo(Answer.NEW);
    }

    /** Clients choose their request numbers, so the largest possible number must not crash the node. */
    @Test
    void theLargestRequestNumberDoesNotOverflow() {
        append(table, 1, SESSION, 1);
        append(table, 2, SESSION, Long.MAX_VALUE - 1);
        append(table, 3, SESSION, Long.MAX_VALUE);

        assertThat(table.lookup(SESSION, 0, Long.MAX_VALUE)).isEqualTo(Answer.FOUND);
        assertThat(table.foundIndex()).isEqualTo(3);
        assertThat(table.lookup(SESSION, 0, Long.MAX_VALUE - 1)).isEqualTo(Answer.FOUND);
        assertThat(table.lookup(SESSION, 0, Long.MAX_VALUE - 2)).isEqualTo(Answer.NEW);
        assertThat(table.lookup(SESSION, 0, 1)).isEqualTo(Answer.NUMBER_TOO_OLD);
    }

    @Test
    void theDeduplicationWindowCanGrowNearTheLargestRequestNumber() {
        SessionTable wide = new SessionTable(3, 64, Long.MAX_VALUE);
        append(wide, 1, SESSION, Long.MAX_VALUE);
        append(wide, 2, SESSION, Long.MAX_VALUE - 40);

        assertThat(wide.lookup(SESSION, 0, Long.MAX_VALUE)).isEqualTo(Answer.FOUND);
        assertThat(wide.lookup(SESSION, 0, Long.MAX_VALUE - 40)).isEqualTo(Answer.FOUND);
    }

    /** A few hundred busy sessions would otherwise use all memory, long before there are too many of them. */
    @Test
    void sessionsAreEvictedIfTheyRememberTooManyRequestNumbers() {
        SessionTable narrow = new SessionTable(100, 64, 3 * 64);
        for (int session = 1; session <= 4; session++) {
            for (int number = 1; number <= 64; number++) {
                append(narrow, 64L * session + number, session, number);
            }
        }
        assertThat(narrow.size()).isEqualTo(3);
        assertThat(narrow.lookup(1, 1, 65)).isEqualTo(Answer.SESSION_EXPIRED);
        assertThat(narrow.lookup(4, 1, 64)).isEqualTo(Answer.FOUND);
    }

    @Test
    void aRequestWhoseEntryWasTruncatedIsTreatedAsNew() {
        append(table, 1, SESSION, 1);
        append(table, 2, SESSION, 2);
        table.onTruncate(2);

        assertThat(table.lookup(SESSION, 0, 1)).isEqualTo(Answer.FOUND);
        assertThat(table.lookup(SESSION, 0, 2)).isEqualTo(Answer.NEW);
    }

    @Test
    void truncationDoesNotMoveTheDeduplicationWindowBack() {
        append(table, 1, SESSION, 1);
        append(table, 2, SESSION, 1 + WINDOW);
        table.onTruncate(2);

        assertThat(table.lookup(SESSION, 0, 1)).isEqualTo(Answer.NUMBER_TOO_OLD);
    }

    @Test
    void anEvictedSessionIsExpiredAndALaterOneIsNew() {
        for (int session = 1; session <= 4; session++) {
            append(table, 10 + session, session, 1);
        }

        assertThat(table.size()).isEqualTo(3);
        assertThat(table.lookup(1, 10, 1)).isEqualTo(Answer.SESSION_EXPIRED);
        assertThat(table.lookup(9, 10, 1)).isEqualTo(Answer.SESSION_EXPIRED);
        assertThat(table.lookup(9, 11, 1)).isEqualTo(Answer.NEW);
        assertThat(table.lookup(2, 10, 1)).isEqualTo(Answer.FOUND);
    }

    @Test
    void anEntryBeforeLostRequestIdsIsNotTakenForTheLastPartOfItsRequest() {
        append(table, 3, SESSION, 1);
        assertThat(table.lookupLastPart(SESSION, 2, 1)).isEqualTo(Answer.FOUND);
        table.onTagsLost(5);
        append(table, 6, SESSION, 2);

        assertThat(table.lookupLastPart(SESSION, 2, 1)).isEqualTo(Answer.SESSION_EXPIRED);
        assertThat(table.lookupLastPart(SESSION, 2, 2)).isEqualTo(Answer.FOUND);
    }

    @Test
    void lostRequestIdsExpireSessionsOpenedBeforeTheLoss() {
        append(table, 3, SESSION, 1);
        table.onTagsLost(5);

        assertThat(table.lookup(SESSION, 2, 1)).isEqualTo(Answer.FOUND);
        assertThat(table.lookup(SESSION, 2, 2)).isEqualTo(Answer.SESSION_EXPIRED);
        assertThat(table.lookup(8, 4, 1)).isEqualTo(Answer.SESSION_EXPIRED);
        assertThat(table.lookup(8, 5, 1)).isEqualTo(Answer.NEW);
    }

    @Test
    void anEntryWithoutARequestIdExpiresEarlierSessions() {
        table.onAppend(1, LineEncoder.noOp(0));
        assertThat(table.lookup(SESSION, 1, 1)).isEqualTo(Answer.NEW);

        append(table, 2, Entry.NO_SESSION, 0);

        assertThat(table.lookup(SESSION, 1, 1)).isEqualTo(Answer.SESSION_EXPIRED);
        assertThat(table.lookup(8, 3, 1)).isEqualTo(Answer.NEW);
    }

    @Test
    void anEvictedSessionThatReappearsStaysExpiredForMissingRequests() {
        append(table, 5, SESSION, 1);
        for (int session = 11; session <= 13; session++) {
            append(table, session, session, 1);
        }
        // Another leader still had the session, or the write was queued in the batch that evicted the session.
        append(table, 14, SESSION, 2);

        assertThat(table.lookup(SESSION, 4, 2)).isEqualTo(Answer.FOUND);
        assertThat(table.lookup(SESSION, 4, 1)).isEqualTo(Answer.SESSION_EXPIRED);
        assertThat(table.lookup(SESSION, 4, 3)).isEqualTo(Answer.SESSION_EXPIRED);
    }

    /**
     * If these indexes stayed beyond the end of the log, every new session would be refused until the log was that long
     * again.
     */
    @Test
    void truncationLowersTheIndexBelowWhichUnknownSessionsAreExpired() {
        for (int session = 1; session <= 4; session++) {
            append(table, 10 + session, session, 1);
        }
        table.onTagsLost(13);
        table.onTruncate(11);

        assertThat(table.lookup(9, 9, 1)).isEqualTo(Answer.SESSION_EXPIRED);
        assertThat(table.lookup(9, 10, 1)).isEqualTo(Answer.NEW);
    }

    /** Otherwise the eviction index would rise to where the truncated entries had been. */
    @Test
    void evictionIgnoresASessionsTruncatedEntries() {
        for (int number = 1; number <= 5; number++) {
            append(table, 10 + number, 1, number);
        }
        table.onTruncate(12);
        for (int session = 2; session <= 4; session++) {
            append(table, 10 + session, session, 1);
        }

        assertThat(table.lookup(9, 10, 1)).isEqualTo(Answer.SESSION_EXPIRED);
        assertThat(table.lookup(9, 14, 1)).isEqualTo(Answer.NEW);
    }

    /** The truncation starts before the session's first truncated entry. */
    @Test
    void evictionIgnoresTruncatedEntriesOfInterleavedSessions() {
        append(table, 11, 1, 1);
        append(table, 12, 2, 1);
        append(table, 13, 2, 2);
        append(table, 14, 1, 2);
        table.onTruncate(12);
        append(table, 12, 3, 1);
        append(table, 13, 4, 1);

        assertThat(table.lookup(9, 10, 1)).isEqualTo(Answer.SESSION_EXPIRED);
        assertThat(table.lookup(9, 12, 1)).isEqualTo(Answer.NEW);
    }

    /** Otherwise a late retry would take effect twice after a restart with a larger {@code requestWindow}. */
    @Test
    void aTooOldRequestStaysTooOldWhenTheDeduplicationWindowGrows() {
        for (int number = 1; number <= WINDOW + 2; number++) {
            append(table, number, SESSION, number);
        }
        SessionTable wider = restarted(table, WINDOW + 2, 3, 100);

        assertThat(wider.lookup(SESSION, 0, 2)).isEqualTo(Answer.NUMBER_TOO_OLD);
        assertThat(wider.lookup(SESSION, 0, 3)).isEqualTo(Answer.FOUND);

        append(wider, WINDOW + 3, SESSION, WINDOW + 3);
        SessionTable again = restarted(wider, WINDOW + 3, 3, 1000);
        assertThat(again.lookup(SESSION, 0, 2)).isEqualTo(Answer.NUMBER_TOO_OLD);
        assertThat(again.lookup(SESSION, 0, 3)).isEqualTo(Answer.FOUND);
        assertThat(again.lookup(SESSION, 0, WINDOW + 4)).isEqualTo(Answer.NEW);
    }

    @Test
    void anUnusedRequestNumberIsStillAcceptedAfterARestart() {
        append(table, 1, SESSION, 3);
        SessionTable again = restarted(table, 1, 3, WINDOW);

        assertThat(again.lookup(SESSION, 0, 1)).isEqualTo(Answer.NEW);
        assertThat(again.lookup(SESSION, 0, 2)).isEqualTo(Answer.NEW);
    }

    /**
     * Snapshots of older versions do not record which of the oldest request numbers were unused, so those numbers must
     * be refused.
     */
    @Test
    void requestNumbersBelowThoseInAnOlderVersionsSnapshotAreTooOld() {
        table.reset(SampleHeaders.of(new EntryId(9, 0), 0, 0, 0));
        table.restore(new SessionRecord(SESSION, 0, 5, 9, List.of(9L, 0L, 8L), List.of()));

        assertThat(table.lookup(SESSION, 0, 2)).isEqualTo(Answer.NUMBER_TOO_OLD);
        assertThat(table.lookup(SESSION, 0, 3)).isEqualTo(Answer.FOUND);
        assertThat(table.lookup(SESSION, 0, 4)).isEqualTo(Answer.NEW);

        append(table, 10, SESSION, 2);
        assertThat(table.lookup(SESSION, 0, 2)).isEqualTo(Answer.FOUND);
    }

    /** Limits may change at a restart, or differ on the member that sent a snapshot. No write may be applied twice. */
    @Property(tries = 2000)
    void aLoggedRequestIsNeverTreatedAsNewAfterTheLimitsChange(@ForAll long seed) {
        new ChangingLimits(new SplittableRandom(seed)).run(60);
    }

    @Test
    void aHugeJumpInRequestNumbersTakesOnlyBoundedWork() {
        append(table, 1, SESSION, 1);
        append(table, 2, SESSION, Long.MAX_VALUE - 1);

        assertThat(table.lookup(SESSION, 0, Long.MAX_VALUE - 1)).isEqualTo(Answer.FOUND);
        assertThat(table.lookup(SESSION, 0, Long.MAX_VALUE - 2)).isEqualTo(Answer.NEW);
        assertThat(table.lookup(SESSION, 0, 1)).isEqualTo(Answer.NUMBER_TOO_OLD);
    }

    @Property(tries = 500)
    void lookupsWithinTheDeduplicationWindowMatchTheLog(@ForAll List<Short> script) {
        SessionTable checked = new SessionTable(100, WINDOW, Long.MAX_VALUE);
        List<Long> log = new ArrayList<>();
        long highest = 0;
        for (short step : script) {
            long number = 1 + Math.max(0, highest - WINDOW) + Math.floorMod(step, 2 * WINDOW);
            if (Math.floorMod(step, 5) == 0 && !log.isEmpty()) {
                int keep = Math.floorMod(step / 5, log.size());
                checked.onTruncate(keep + 1);
                log.subList(keep, log.size()).clear();
            } else if (!log.contains(number)) {
                boolean tooOld = number <= highest - WINDOW;
                assertThat(checked.lookup(SESSION, 0, number)).isEqualTo(tooOld ? Answer.NUMBER_TOO_OLD : Answer.NEW);
                if (!tooOld) {
                    log.add(number);
                    append(checked, log.size(), SESSION, number);
                    highest = Math.max(highest, number);
                }
            }
            for (int i = 0; i < log.size(); i++) {
                if (log.get(i) > highest - WINDOW) {
                    assertThat(checked.lookup(SESSION, 0, log.get(i))).isEqualTo(Answer.FOUND);
                    assertThat(checked.foundIndex()).isEqualTo(i + 1);
                }
            }
        }
    }

    /**
     * A log with sessions in it, and a table that is rebuilt with other limits from a snapshot and the entries after
     * it.
     */
    private static final class ChangingLimits {
        private record Write(long session, long number) {}

        private final SplittableRandom random;
        private final List<Write> log = new ArrayList<>();
        private final List<Long> births = new ArrayList<>();
        private SessionTable table = new SessionTable(2, 4, Long.MAX_VALUE);
        private int committed;

        ChangingLimits(SplittableRandom random) {
            this.random = random;
        }

        void run(int steps) {
            for (int step = 0; step < steps; step++) {
                switch (random.nextInt(8)) {
                    case 0 -> births.add((long) committed);
                    case 1 -> truncate(random.nextInt(committed, log.size() + 1));
                    case 2 -> restart(random.nextInt(committed + 1));
                    case 3 -> {
                        committed = random.nextInt(committed, log.size() + 1);
                        table.onCommit(committed);
                    }
                    default -> write();
                }
                for (Write write : log) {
                    assertThat(table.lookup(write.session, births.get((int) write.session - 1), write.number))
                            .isNotEqualTo(Answer.NEW);
                }
            }
        }

        /** Also appends requests that this table would refuse, because another member may be the leader. */
        private void write() {
            if (!births.isEmpty()) {
                Write write = new Write(1 + random.nextInt(births.size()), 1 + random.nextInt(20));
                if (!log.contains(write)) {
                    log.add(write);
                    append(table, log.size(), write.session, write.number);
                }
            }
        }

        private void truncate(int keep) {
            table.onTruncate(keep + 1);
            log.subList(keep, log.size()).clear();
        }

        private void restart(int index) {
            if (index > 0) {
                table = restarted(table, index, 1 + random.nextInt(4), 1 + random.nextInt(20));
                for (int i = index; i < log.size(); i++) {
                    append(table, i + 1, log.get(i).session, log.get(i).number);
                }
                table.onCommit(committed);
            }
        }
    }

    /** Returns the table of a node that restarts with these limits from a snapshot at {@code index}. */
    private static SessionTable restarted(SessionTable table, long index, int sessionsMax, int window) {
        SessionTable restarted = new SessionTable(sessionsMax, window, Long.MAX_VALUE);
        restarted.reset(SampleHeaders.of(
                new EntryId(index, 0), 0, Math.min(table.evictedUpTo(), index), Math.min(table.tagsLostUpTo(), index)));
        table.recordsUpTo(index).forEach(restarted::restore);
        return restarted;
    }

    private static void append(SessionTable table, long index, long session, long number) {
        Entry entry = LineEncoder.set("k", "v", session, number, 0);
        table.onAppend(index, entry);
    }

    /** The records share the table's arrays, and another thread writes them to disk much later. */
    @Test
    void snapshotRecordsAreUnaffectedByLaterWrites() {
        append(table, 1, SESSION, 1);
        append(table, 2, SESSION, 2);
        List<Long> indexes = table.recordsUpTo(2).get(0).indexes();
        for (int number = 3; number < 3 * WINDOW; number++) {
            append(table, number, SESSION, number);
        }
        assertThat(indexes).containsExactly(2L, 1L);
    }

    @Test
    void aNoOpWithoutARequestIdExpiresEarlierSessionsUnlessItOpensItsTerm() {
        SessionTable table = new SessionTable(4, 16, Long.MAX_VALUE);
        table.onAppend(1, LineEncoder.noOp(0));
        table.onAppend(2, LineEncoder.formatUpgrade(2, 0));
        table.onCommit(2);
        table.onAppend(3, LineEncoder.noOp(1));
        assertThat(table.lookup(7, 1, 1)).isEqualTo(SessionTable.Answer.NEW);
        table.onCommit(3);
        table.onAppend(4, LineEncoder.noOp(1));
        assertThat(table.lookup(7, 1, 1)).isEqualTo(SessionTable.Answer.SESSION_EXPIRED);
    }
}
