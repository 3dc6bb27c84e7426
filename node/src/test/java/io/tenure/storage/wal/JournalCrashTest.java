package io.tenure.storage.wal;

import static io.tenure.storage.wal.JournalFixture.append;
import static io.tenure.storage.wal.JournalFixture.lines;
import static io.tenure.storage.wal.JournalFixture.replace;
import static io.tenure.storage.wal.JournalFixture.set;
import static io.tenure.storage.wal.JournalFixture.state;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.raft.Entry;
import io.tenure.raft.HardState;
import io.tenure.raft.Persist;
import io.tenure.storage.disk.CrashDisk;
import io.tenure.storage.disk.CrashDisk.Unsynced;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.format.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs a workload that covers the journal's operations, and crashes it before each call to the disk. Everything
 * acknowledged must survive, and nothing unrequested may appear, even if the recovery crashes too.
 */
@ParameterizedClass(name = "preallocateLog: {0}")
@ValueSource(booleans = {false, true})
final class JournalCrashTest {

    /** The acknowledged and in-flight state, from the point of view of the journal's caller. */
    private static final class Known {
        final List<Entry> acknowledged = new ArrayList<>();
        final List<Persist> inFlight = new ArrayList<>();
        HardState hardState = HardState.INITIAL;
        long commitIndex;
        long commitInFlight;
        long tagsSyncedUpTo;
        boolean truncating;
        long bootCount;
        long incarnation;
    }

    private final JournalLimits limits;
    private final CrashScenario<Known> scenario;
    private long seq;

    JournalCrashTest(boolean preallocates) {
        limits = new JournalLimits(200, 1 << 20, preallocates);
        scenario = new CrashScenario<>(limits, Known::new, this::runWorkload, this::check);
    }

    private Journal open(CrashDisk disk, Known known) {
        Journal journal = JournalFixture.open(disk, limits);
        known.bootCount = journal.recovery().bootCount();
        known.incarnation = journal.recovery().incarnation();
        return journal;
    }

    private void write(Journal journal, Known known, Persist... persists) {
        known.inFlight.addAll(List.of(persists));
        for (Persist persist : persists) {
            if (persist.truncateFrom() > 0) {
                known.truncating = true;
                known.tagsSyncedUpTo = Math.min(known.tagsSyncedUpTo, persist.truncateFrom() - 1);
            }
        }
        journal.write(known.inFlight);
        for (Persist persist : persists) {
            apply(known.acknowledged, persist);
            known.hardState = persist.hardState() != null ? persist.hardState() : known.hardState;
        }
        known.truncating = false;
        known.inFlight.clear();
    }

    private static void apply(List<Entry> log, Persist persist) {
        if (persist.truncateFrom() > 0) {
            log.subList((int) persist.truncateFrom() - 1, log.size()).clear();
        }
        log.addAll(persist.entries());
    }

    private static void recordCommit(Journal journal, Known known, long commit) {
        known.commitInFlight = commit;
        journal.recordCommit(commit);
        known.commitIndex = commit;
    }

    private static void syncIndex(Journal journal, Known known) {
        journal.syncIndex();
        known.tagsSyncedUpTo = known.acknowledged.size();
    }

    /** The workload is long enough for three rolls, and truncates back across two of them. */
    private void runWorkload(CrashDisk disk, Known known) {
        Journal journal = open(disk, known);
        write(journal, known, state(++seq, 0, 0));
        write(journal, known, append(++seq, 1, LineEncoder.noOp(0)));
        write(journal, known, append(++seq, 2, set(2, 0), set(3, 0)), append(++seq, 4, set(4, 0)));
        syncIndex(journal, known);
        write(journal, known, append(++seq, 5, set(5, 0), set(6, 0), set(7, 0)), state(++seq, 1, 2));
        recordCommit(journal, known, 4);
        write(journal, known, replace(++seq, 6, LineEncoder.noOp(1), set(8, 1)));
        write(journal, known, append(++seq, 8, set(9, 1)), replace(++seq, 8, LineEncoder.noOp(2)), state(++seq, 2, -1));
        for (int i = 9; i < 30; i += 3) {
            write(journal, known, append(++seq, i, set(i, 2), set(i + 1, 2), set(i + 2, 2)));
        }
        recordCommit(journal, known, 10);
        write(journal, known, state(++seq, 3, 1), replace(++seq, 12, LineEncoder.noOp(3), set(40, 3)));
        for (int i = 14; i < 20; i++) {
            write(journal, known, append(++seq, i, set(i + 100, 3)));
        }
        recordCommit(journal, known, 19);
        // This write is large enough that its first line can be torn while its last line is intact.
        write(
                journal,
                known,
                append(
                        ++seq,
                        20,
                        IntStream.range(20, 36).mapToObj(i -> set(i, 3)).toArray(Entry[]::new)));
        syncIndex(journal, known);
        journal.close();
        journal = open(disk, known);
        write(journal, known, append(++seq, 36, set(200, 3)), state(++seq, 4, 0));
        journal.close();
    }

    @Test
    void withoutACrashTheLogRollsAndKeepsEveryEntry() {
        CrashDisk disk = new CrashDisk();
        Known known = new Known();
        runWorkload(disk, known);
        assertThat(disk.contents().keySet().stream().filter(name -> name.contains("logs-")))
                .hasSizeGreaterThanOrEqualTo(2);
        check(disk, known, Unsynced.SURVIVES, "no crash");
    }

    @Test
    @Tag("full")
    void nothingAcknowledgedIsLostInACrashAtAnyDiskCall() {
        assertThat(scenario.crashAtEveryCall()).isGreaterThan(200);
    }

    /**
     * Simulator seed 409791: the process was killed after renaming the index file, but before the directory's fsync.
     * The next start created the new segment, and a power failure then kept the new text file but undid the rename.
     */
    @Test
    @Tag("full")
    void aKillDuringASegmentRollFollowedByAPowerFailureLosesNothing() {
        int partly = 0;
        CrashDisk whole = new CrashDisk();
        runWorkload(whole, new Known());
        for (int call = 1; call <= whole.calls; call++) {
            if (whole.kinds.get(call - 1).equals("syncDirectory")
                    && whole.kinds.get(call - 2).equals("rename")) {
                for (int seed = 3; seed < 200; seed += 4) {
                    scenario.crashAt(call, Unsynced.SURVIVES_IN_PART, seed);
                    partly++;
                }
            }
        }
        assertThat(partly).isGreaterThan(500);
    }

    /** Recovers and checks the journal, then writes another entry and checks it again after a second power failure. */
    private void check(CrashDisk disk, Known known, Unsynced unsynced, String where) {
        List<Entry> found = new ArrayList<>();
        List<Boolean> lost = new ArrayList<>();
        List<Boolean> committed = new ArrayList<>();
        Journal journal;
        try {
            journal = Journal.open(
                    disk,
                    JournalFixture.DIRECTORY,
                    JournalFixture.IDENTITY,
                    limits,
                    JournalFixture.random(),
                    (index, entry, isCommitted, tagLost) -> {
                        assertThat(index).as(where).isEqualTo(found.size() + 1L);
                        found.add(entry);
                        committed.add(isCommitted);
                        lost.add(tagLost);
                    });
        } catch (StorageException e) {
            throw new AssertionError(where + ": " + e.getMessage(), e);
        }
        RecoveredState recovery = journal.recovery();
        checkLog(known, unsynced, found, lost, recovery, where);
        checkState(known, found, recovery, where);
        assertThat(committed.stream().filter(c -> c).count()).as(where).isEqualTo(recovery.commitIndex());
        assertThat(recovery.commitIndex())
                .as(where)
                .isBetween(known.commitIndex, Math.max(known.commitIndex, known.commitInFlight));
        assertThat(JournalFixture.describe(JournalFixture.readAll(journal)))
                .as(where)
                .isEqualTo(JournalFixture.describe(found));

        long term = recovery.log().term(found.size());
        Entry more = set(999, Math.max(term, 0));
        JournalFixture.write(journal, append(1, found.size() + 1L, more));
        CrashDisk left = disk.afterCrash(Unsynced.VANISHES, new Random(1));
        Journal again = JournalFixture.open(left, limits);
        List<Entry> after = JournalFixture.readAll(again);
        assertThat(JournalFixture.describe(after.subList(0, found.size())))
                .as(where)
                .isEqualTo(JournalFixture.describe(found));
        assertThat(JournalFixture.line(after.get(found.size()))).as(where).isEqualTo(JournalFixture.line(more));
        assertThat(again.recovery().bootCount()).as(where).isEqualTo(recovery.bootCount() + 1);
        assertThat(again.recovery().incarnation()).as(where).isEqualTo(recovery.incarnation());
        assertThat(JournalCheck.check(left, JournalFixture.DIRECTORY).problems())
                .as(where)
                .isEmpty();
    }

    /** The log must be the acknowledged one, plus some prefix of the in-flight changes. */
    private static void checkLog(
            Known known,
            Unsynced unsynced,
            List<Entry> found,
            List<Boolean> lost,
            RecoveredState recovery,
            String where) {
        List<List<Entry>> possible = new ArrayList<>();
        List<Entry> state = new ArrayList<>(known.acknowledged);
        possible.add(List.copyOf(state));
        for (Persist persist : known.inFlight) {
            while (persist.truncateFrom() > 0 && state.size() >= persist.truncateFrom()) {
                state.remove(state.size() - 1);
                possible.add(List.copyOf(state));
            }
            for (Entry entry : persist.entries()) {
                state.add(entry);
                possible.add(List.copyOf(state));
            }
        }
        List<Entry> match = null;
        for (List<Entry> candidate : possible) {
            if (lines(candidate).equals(lines(found))) {
                match = candidate;
            }
        }
        assertThat(match)
                .as(where + ": one of the possible logs, not " + lines(found))
                .isNotNull();
        for (int i = 0; i < found.size(); i++) {
            long index = i + 1L;
            if (lost.get(i)) {
                assertThat(recovery.tagsLostUpTo()).as(where).isGreaterThanOrEqualTo(index);
                assertThat(index).as(where + ": request IDs were synced").isGreaterThan(known.tagsSyncedUpTo);
                boolean processOnly = unsynced == Unsynced.SURVIVES && !known.truncating;
                assertThat(processOnly)
                        .as(where + ": tags lost without a power failure")
                        .isFalse();
            } else {
                assertThat(JournalFixture.describe(found.get(i)))
                        .as(where)
                        .isEqualTo(JournalFixture.describe(match.get(i)));
            }
        }
    }

    private static void checkState(Known known, List<Entry> found, RecoveredState recovery, String where) {
        List<HardState> possible = new ArrayList<>(List.of(known.hardState));
        known.inFlight.forEach(persist -> {
            if (persist.hardState() != null) {
                possible.add(persist.hardState());
            }
            // An interrupted recovery may have persisted the term of an entry that the next crash then lost.
            persist.entries().stream()
                    .filter(entry -> entry.term() > known.hardState.term())
                    .forEach(entry -> possible.add(
                            new HardState(entry.term(), HardState.NO_VOTE, known.hardState.leasePromisedMillisMax())));
        });
        long lastTerm = found.isEmpty() ? -1 : found.get(found.size() - 1).term();
        possible.add(new HardState(lastTerm, HardState.NO_VOTE, known.hardState.leasePromisedMillisMax()));
        assertThat(possible).as(where).contains(recovery.hardState());
        assertThat(recovery.hardState().term())
                .as(where)
                .isGreaterThanOrEqualTo(Math.max(lastTerm, known.hardState.term()));
        assertThat(recovery.bootCount()).as(where).isGreaterThan(known.bootCount);
        if (known.incarnation != 0) {
            assertThat(recovery.incarnation()).as(where).isEqualTo(known.incarnation);
        }
        assertThat(recovery.log().lastIndex()).as(where).isEqualTo(found.size());
    }
}
