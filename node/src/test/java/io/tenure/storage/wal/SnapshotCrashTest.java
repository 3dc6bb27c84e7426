package io.tenure.storage.wal;

import static io.tenure.storage.wal.JournalFixture.DIRECTORY;
import static io.tenure.storage.wal.JournalFixture.append;
import static io.tenure.storage.wal.JournalFixture.replace;
import static io.tenure.storage.wal.JournalFixture.set;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.model.snapshot.SessionRecord;
import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.Persist;
import io.tenure.storage.disk.CrashDisk;
import io.tenure.storage.disk.CrashDisk.Unsynced;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.format.StorageException;
import io.tenure.storage.snapshot.SampleHeaders;
import io.tenure.storage.snapshot.SnapshotFileTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs a workload that writes, adopts, receives and installs snapshots, and crashes it before each call to the disk.
 * Recovery must find the state before or after the interrupted step, and never a mixture.
 */
@ParameterizedClass(name = "preallocateLog: {0}")
@ValueSource(booleans = {false, true})
final class SnapshotCrashTest {
    private static final EntryId INSTALLED = new EntryId(60, 7);

    /** The state that the journal's caller knows to be durable, and the step that is in progress. */
    private static final class Known {
        final TreeMap<Long, Entry> log = new TreeMap<>();
        EntryId snapshot = EntryId.NONE;
        long base;
        boolean begun;

        List<Persist> writing = List.of();
        EntryId adopting;
        long compacting;
        boolean installing;

        void done() {
            writing = List.of();
            adopting = null;
            compacting = 0;
            installing = false;
        }
    }

    private final JournalLimits limits;
    private final CrashScenario<Known> scenario;
    private long seq;

    SnapshotCrashTest(boolean preallocates) {
        limits = new JournalLimits(120, 1 << 20, preallocates);
        scenario = new CrashScenario<>(
                limits, Known::new, this::runWorkload, (disk, known, unsynced, where) -> check(disk, known, where));
    }

    private static Map<String, String> values(EntryId last) {
        Map<String, String> values = new TreeMap<>();
        for (int i = 1; i <= 5; i++) {
            values.put("key " + i, "as of " + last.index() + " in term " + last.term());
        }
        return values;
    }

    private static void takeSnapshot(Disk disk, EntryId last) {
        try {
            SnapshotHeader header = SampleHeaders.of(last, 2500, 0, 0);
            SnapshotFileTest.write(
                    disk, header, List.of(new SessionRecord(1, 0, 1, 1, List.of(1L), List.of())), values(last));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static byte[] peerSnapshot() {
        CrashDisk peer = new CrashDisk();
        JournalFixture.open(peer).close();
        takeSnapshot(peer, INSTALLED);
        return peer.content(DIRECTORY + "/snapshot.tmp");
    }

    private void write(Journal journal, Known known, Persist... persists) {
        known.writing = List.of(persists);
        journal.write(known.writing);
        known.writing.forEach(persist -> apply(known.log, persist));
        known.done();
    }

    private static void apply(NavigableMap<Long, Entry> log, Persist persist) {
        if (persist.truncateFrom() > 0) {
            log.tailMap(persist.truncateFrom()).clear();
        }
        long index = persist.firstIndex();
        for (Entry entry : persist.entries()) {
            log.put(index++, entry);
        }
    }

    private static void snapshot(CrashDisk disk, Journal journal, Known known, long index, long keepFrom) {
        EntryId last = new EntryId(index, known.log.get(index).term());
        takeSnapshot(disk, last);
        known.adopting = last;
        assertThat(journal.adoptSnapshot()).isEqualTo(last);
        known.snapshot = last;
        known.done();
        known.compacting = Math.min(keepFrom - 1, index);
        known.base = journal.compact(keepFrom).index();
        known.done();
    }

    private void runWorkload(CrashDisk disk, Known known) {
        Journal journal = JournalFixture.open(disk, limits);
        known.begun = true;
        for (int i = 1; i <= 19; i += 2) {
            write(journal, known, append(++seq, i, set(i, 0), set(i + 1, 0)));
        }
        snapshot(disk, journal, known, 13, 9);
        write(journal, known, replace(++seq, 16, set(16, 1)), append(++seq, 17, set(17, 1)));
        journal.recordCommit(15);
        for (int i = 18; i <= 30; i += 2) {
            write(journal, known, append(++seq, i, set(i, 2), set(i + 1, 2)));
        }
        snapshot(disk, journal, known, 30, 100);
        write(journal, known, append(++seq, 32, set(32, 2)), JournalFixture.state(++seq, 7, 1));

        byte[] peer = peerSnapshot();
        JournalSnapshotTest.transfer(peer, INSTALLED, journal);
        assertThat(journal.verifyReceived()).isNotNull();
        known.installing = true;
        known.writing = List.of(new Persist(++seq, null, 0, 61, List.of(set(61, 7)), INSTALLED));
        journal.write(known.writing);
        known.log.clear();
        known.log.put(61L, set(61, 7));
        known.snapshot = INSTALLED;
        known.base = INSTALLED.index();
        known.done();

        for (int i = 62; i <= 72; i++) {
            write(journal, known, append(++seq, i, set(i, 8)));
        }
        snapshot(disk, journal, known, 70, 69);
        journal.close();
        journal = JournalFixture.open(disk, limits);
        write(journal, known, append(++seq, 73, set(73, 8)));
        journal.close();
    }

    @Test
    void withoutACrashTheFinalStateIsRecovered() {
        CrashDisk disk = new CrashDisk();
        Known known = new Known();
        runWorkload(disk, known);
        assertThat(known.base).isGreaterThan(60);
        check(disk, known, "no crash");
    }

    @Test
    @Tag("full")
    void everyCrashLeavesAConsistentState() {
        assertThat(scenario.crashAtEveryCall()).isGreaterThan(300);
    }

    private void check(CrashDisk disk, Known known, String where) {
        if (known.begun) {
            assertThat(JournalCheck.check(disk, DIRECTORY).problems()).as(where).isEmpty();
        }
        SnapshotFileTest.Seen seen = new SnapshotFileTest.Seen();
        Journal journal;
        try {
            journal = Journal.open(disk, DIRECTORY, JournalFixture.IDENTITY, limits, JournalFixture.random(), seen);
        } catch (StorageException e) {
            throw new AssertionError(where + ": " + e.getMessage(), e);
        }
        RecoveredState recovery = journal.recovery();
        long base = recovery.log().base().index();
        checkState(known, recovery, where);

        List<Entry> found = new ArrayList<>();
        while (base + found.size() < journal.lastIndex()) {
            found.addAll(journal.read(base + found.size() + 1, 100));
        }
        assertThat(possible(known, recovery.snapshot(), base)).as(where).contains(lines(found));
        assertThat(seen.all).as(where).isEqualTo(expectedToBeSeen(recovery, base, found));
        assertThat(disk.contents().keySet())
                .as(where)
                .noneMatch(name -> name.endsWith("snapshot.tmp") || name.endsWith("snapshot.in"));

        long next = journal.lastIndex() + 1;
        Entry more = set(999, 9);
        JournalFixture.write(journal, append(1, next, more));
        CrashDisk left = disk.afterCrash(Unsynced.VANISHES, new Random(1));
        Journal again = JournalFixture.open(left, limits);
        assertThat(again.base().index()).as(where).isEqualTo(base);
        assertThat(again.snapshot()).as(where).isEqualTo(recovery.snapshot());
        assertThat(again.lastIndex()).as(where).isEqualTo(next);
        assertThat(JournalCheck.check(left, DIRECTORY).problems()).as(where).isEmpty();
    }

    private static void checkState(Known known, RecoveredState recovery, String where) {
        EntryId snapshot = recovery.snapshot();
        List<EntryId> snapshots = new ArrayList<>(List.of(known.snapshot));
        if (known.adopting != null) {
            snapshots.add(known.adopting);
        }
        if (known.installing) {
            snapshots.add(INSTALLED);
        }
        assertThat(snapshots).as(where).contains(snapshot);
        assertThat(recovery.commitIndex()).as(where).isGreaterThanOrEqualTo(snapshot.index());
        EntryId base = recovery.log().base();
        if (known.installing && snapshot.equals(INSTALLED)) {
            assertThat(base).as(where).isEqualTo(INSTALLED);
        } else {
            assertThat(base.index()).as(where).isBetween(known.base, Math.max(known.base, known.compacting));
            Entry last = known.log.get(base.index());
            long term = last != null ? last.term() : base.index() == 0 ? -1 : INSTALLED.term();
            assertThat(base.term()).as(where).isEqualTo(term);
        }
    }

    /** Returns every log after {@code base} that recovery may validly find. */
    private static List<String> possible(Known known, EntryId snapshot, long base) {
        TreeMap<Long, Entry> log = new TreeMap<>(known.log);
        if (known.installing && snapshot.equals(INSTALLED)) {
            log.clear();
        }
        List<String> possible = new ArrayList<>(List.of(describe(log, base)));
        for (Persist persist : known.writing) {
            if (persist.install() != null && !snapshot.equals(INSTALLED)) {
                return possible;
            }
            while (persist.truncateFrom() > 0 && !log.isEmpty() && log.lastKey() >= persist.truncateFrom()) {
                log.pollLastEntry();
                possible.add(describe(log, base));
            }
            long index = persist.firstIndex();
            for (Entry entry : persist.entries()) {
                log.put(index++, entry);
                possible.add(describe(log, base));
            }
        }
        return possible;
    }

    private static String describe(NavigableMap<Long, Entry> log, long base) {
        return lines(log.tailMap(base + 1).values());
    }

    /** Leaves out the request IDs, which a power failure may lose. {@link JournalCrashTest} checks those. */
    private static String lines(Collection<Entry> entries) {
        StringBuilder lines = new StringBuilder();
        entries.forEach(entry -> lines.append(JournalFixture.line(entry)));
        return lines.toString();
    }

    private static List<String> expectedToBeSeen(RecoveredState recovery, long base, List<Entry> found) {
        List<String> expected = new ArrayList<>();
        EntryId snapshot = recovery.snapshot();
        if (!snapshot.equals(EntryId.NONE)) {
            expected.add(SampleHeaders.of(snapshot, 2500, 0, 0).toString());
            expected.add(new SessionRecord(1, 0, 1, 1, List.of(1L), List.of()).toString());
            values(snapshot).forEach((key, value) -> expected.add(key + '=' + value));
        }
        for (int i = 0; i < found.size(); i++) {
            long index = base + 1 + i;
            if (index > snapshot.index()) {
                expected.add(index + " " + JournalFixture.line(found.get(i)).strip());
            }
        }
        return expected;
    }

    /**
     * A snapshot from a repair covers entries whose index records were lost. An interrupted start must not record those
     * as synced, or the next start would report corruption.
     */
    @Test
    void anInterruptedRecoveryDoesNotMarkLostRecordsAsSynced() throws IOException {
        CrashDisk disk = new CrashDisk();
        Journal journal = JournalFixture.open(disk);
        for (int i = 1; i <= 10; i++) {
            JournalFixture.write(journal, append(i, i, set(i, 0)));
        }
        takeSnapshot(disk, new EntryId(8, 0));
        disk.rename(DIRECTORY + "/snapshot.tmp", DIRECTORY + "/snapshot.txt");
        disk.syncDirectory(DIRECTORY);
        boolean finished = false;
        for (int call = 1; !finished; call++) {
            CrashDisk left = disk.afterCrash(Unsynced.VANISHES, new Random(1));
            left.crashAt = call;
            try {
                JournalFixture.open(left).close();
                finished = true;
            } catch (CrashDisk.Crash e) {
                Journal next = JournalFixture.open(left.afterCrash(Unsynced.VANISHES, new Random(1)));
                assertThat(next.lastIndex()).as("call %d", call).isEqualTo(10);
            }
        }
    }
}
