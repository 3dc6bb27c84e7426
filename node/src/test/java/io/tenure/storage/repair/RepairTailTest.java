package io.tenure.storage.repair;

import static io.tenure.storage.wal.JournalFixture.DIRECTORY;
import static io.tenure.storage.wal.JournalFixture.set;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.HardState;
import io.tenure.raft.SnapshotChunk;
import io.tenure.storage.disk.CrashDisk;
import io.tenure.storage.disk.CrashDisk.Unsynced;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.format.CorruptionException;
import io.tenure.storage.snapshot.SampleHeaders;
import io.tenure.storage.snapshot.SnapshotFileTest;
import io.tenure.storage.wal.Journal;
import io.tenure.storage.wal.JournalCheck;
import io.tenure.storage.wal.JournalFixture;
import io.tenure.storage.wal.JournalLimits;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Corruption near the end of a log whose last lines were acknowledged, but have no index records. A repair must keep
 * them.
 */
final class RepairTailTest {
    private static final int COMMITTED = 6;
    private static final int LAST = 12;

    private final List<Entry> entries = new ArrayList<>();
    private CrashDisk crashed;

    @BeforeEach
    void crashBeforeTheIndexIsSynced() {
        CrashDisk disk = new CrashDisk();
        for (int i = 1; i <= LAST; i++) {
            entries.add(i == 1 ? LineEncoder.noOp(1) : set(i, 1));
        }
        Journal journal = JournalFixture.open(disk);
        JournalFixture.write(journal, JournalFixture.state(1, 1, 1));
        JournalFixture.write(
                journal,
                JournalFixture.append(2, 1, entries.subList(0, COMMITTED).toArray(Entry[]::new)));
        journal.recordCommit(COMMITTED);
        JournalFixture.write(
                journal,
                JournalFixture.append(
                        3, COMMITTED + 1, entries.subList(COMMITTED, LAST).toArray(Entry[]::new)));
        crashed = disk.afterCrash(Unsynced.VANISHES, new Random(1));
        assertThat(crashed.content(DIRECTORY + "/logs.idx")).hasSize(COMMITTED * 48);
    }

    @Test
    @Tag("full")
    void linesWithoutIndexRecordsAfterACorruptEntryAreKept() {
        int flips = 0;
        for (String file : List.of("logs.txt", "logs.idx")) {
            int bits = entries.stream()
                            .limit(COMMITTED)
                            .mapToInt(entry -> bytesIn(file, entry))
                            .sum()
                    * 8;
            for (int bit = 0; bit < bits; bit++) {
                CrashDisk left = crashed.afterCrash(Unsynced.SURVIVES, new Random(1));
                byte[] bytes = left.content(DIRECTORY + '/' + file);
                bytes[bit / 8] ^= (byte) (1 << bit % 8);
                left.setContent(DIRECTORY + '/' + file, bytes);
                keepsAll(left, file + " bit " + bit);
                flips++;
            }
        }
        assertThat(flips).isGreaterThan(3_000);
    }

    /**
     * The text ends before the last synced index. Later entries may have been acknowledged too, and have left no trace.
     */
    @Test
    void aTruncatedLogMakesTheNodeRejoin() {
        CrashDisk whole = writtenInPairs();
        int syncedBytes =
                entries.subList(0, LAST - 2).stream().mapToInt(Entry::length).sum();
        byte[] text = whole.content(JournalFixture.TEXT);
        for (int bytes = 0; bytes <= text.length; bytes++) {
            CrashDisk left = whole.afterCrash(Unsynced.SURVIVES, new Random(1));
            left.setContent(JournalFixture.TEXT, Arrays.copyOf(text, bytes));
            if (bytes < syncedBytes) {
                assertThatThrownBy(() -> JournalFixture.open(left)).isInstanceOf(CorruptionException.class);
                Repair repair = RepairFixture.repair(left);
                assertThat(repair.isDone()).as("%s", repair.problems()).isTrue();
                repair.close();
            }
            try (Journal again = JournalFixture.open(left)) {
                assertThat(again.recovery().hardState().rejoining())
                        .as("%s bytes left, %s synced", bytes, syncedBytes)
                        .isEqualTo(bytes < syncedBytes);
                assertThat(JournalFixture.describe(JournalFixture.readAll(again)))
                        .isEqualTo(JournalFixture.describe(entries.subList(0, (int) again.lastIndex())));
            }
        }
    }

    /** With two members, the peer has every committed entry, so the synced entries are restored from it. */
    @Test
    void withTwoMembersATruncatedLogIsRepaired() {
        CrashDisk left = writtenInPairs();
        left.setContent(JournalFixture.TEXT, Arrays.copyOf(left.content(JournalFixture.TEXT), 20));
        LostMetadata oneOfTwo = new LostMetadata(77, HardState.forgotten(3000), false, false, 0, false);
        try (Repair repair = Repair.open(left, DIRECTORY, JournalFixture.IDENTITY, oneOfTwo)) {
            assertThat(repair.needs()).containsExactly(new MissingData.Entries(2, LAST - 2));
            assertThat(repair.offer(RepairFixture.ofPeer(entries, 2, LAST), LAST))
                    .isTrue();
            assertThat(repair.isDone()).as("%s", repair.problems()).isTrue();
        }
        try (Journal again = JournalFixture.open(left)) {
            assertThat(JournalFixture.describe(JournalFixture.readAll(again)))
                    .isEqualTo(JournalFixture.describe(entries.subList(0, LAST - 2)));
            assertThat(again.recovery().hardState().rejoining()).isFalse();
        }
    }

    /** Writes two entries per group commit, so the last record proves that all but the last two were synced. */
    private CrashDisk writtenInPairs() {
        CrashDisk disk = new CrashDisk();
        Journal journal = JournalFixture.open(disk);
        JournalFixture.write(journal, JournalFixture.state(1, 1, 1));
        for (int first = 1; first <= LAST; first += 2) {
            Entry[] pair = entries.subList(first - 1, first + 1).toArray(Entry[]::new);
            JournalFixture.write(journal, JournalFixture.append(first + 1, first, pair));
        }
        return disk.afterCrash(Unsynced.SURVIVES, new Random(1));
    }

    /** The length in a corrupt record is ignored once the record is replaced. */
    @Test
    void entriesAfterACorruptIndexRecordAreKept() {
        byte[] records = crashed.content(DIRECTORY + "/logs.idx");
        for (int at = 2 * 48; at < 2 * 48 + 16; at++) {
            records[at] ^= 0x55;
        }
        crashed.setContent(DIRECTORY + "/logs.idx", records);
        try (Repair repair = RepairFixture.repair(crashed)) {
            assertThat(repair.needs()).containsExactly(new MissingData.Entries(3, 4));
            assertThat(repair.offer(RepairFixture.ofPeer(entries, 3, 3), COMMITTED))
                    .isTrue();
            assertThat(repair.isDone()).as("%s", repair.problems()).isTrue();
        }
        keepsAll(crashed, "record 3");
    }

    /** A snapshot is the fallback when no peer's log has the corrupt entry any more. */
    @Test
    void aSnapshotReplacesTheLogOnlyIfItCoversAllOfIt() throws IOException {
        byte[] records = crashed.content(DIRECTORY + "/logs.idx");
        records[2 * 48 + 20] ^= 1;
        crashed.setContent(DIRECTORY + "/logs.idx", records);
        EntryId tooEarly = new EntryId(LAST - 1, 1);
        EntryId last = new EntryId(LAST, 1);
        try (Repair repair = RepairFixture.repair(crashed)) {
            assertThat(repair.needs()).containsExactly(new MissingData.Entries(3, 3));
            assertThat(repair.lowestSnapshotIndex()).isEqualTo(LAST);
            offer(repair, tooEarly);
            assertThat(repair.isDone()).isFalse();
            offer(repair, last);
            assertThat(repair.isDone()).as("%s", repair.problems()).isTrue();
        }
        try (Journal journal = JournalFixture.open(crashed)) {
            assertThat(journal.base()).isEqualTo(last);
            assertThat(journal.snapshot()).isEqualTo(last);
            assertThat(journal.lastIndex()).isEqualTo(LAST);
        }
    }

    /** The work per missing entry must not grow with the number of missing entries. */
    @Test
    @Tag("full")
    void aLostFileOfManyLinesIsRepairedInTime() {
        int count = 40_000;
        List<Entry> many = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            many.add(set(i, 1));
        }
        for (String lost : List.of("logs-1.txt", "logs-1.idx")) {
            CrashDisk disk = new CrashDisk();
            Journal journal = JournalFixture.open(disk, new JournalLimits(1 << 10, 1 << 20));
            JournalFixture.write(journal, JournalFixture.append(1, 1, many.toArray(Entry[]::new)));
            JournalFixture.write(journal, JournalFixture.append(2, count + 1L, set(count + 1, 1)));
            journal.recordCommit(count);
            journal.close();
            disk.remove(DIRECTORY + '/' + lost);
            long begin = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
            try (Repair repair = RepairFixture.repair(disk)) {
                assertThat(repair.problemCount()).as(lost).isEqualTo(count);
                assertThat(repair.problems())
                        .as("the list stays short enough to read")
                        .hasSizeLessThan(20);
                for (int offers = 0; !repair.isDone(); offers++) {
                    assertThat(offers).isLessThan(50);
                    int first = (int) ((MissingData.Entries) repair.needs().get(0)).firstIndex();
                    repair.offer(RepairFixture.ofPeer(many, first, Math.min(count, first + 2_500)), count);
                }
            }
            assertThat(ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - begin)
                    .as(lost)
                    .isLessThan(TimeUnit.SECONDS.toNanos(20));
            assertThat(JournalCheck.check(disk, DIRECTORY).problems()).isEmpty();
            assertThat(JournalCheck.check(disk, DIRECTORY).entries()).isEqualTo(count + 1L);
        }
    }

    /** The next segment cannot be verified before the repair, but must not be mistaken for a torn write. */
    @Test
    void repairKeepsTheSegmentAfterACorruptOne() {
        CrashDisk disk = new CrashDisk();
        Journal journal = JournalFixture.open(disk, new JournalLimits(100, 1 << 20));
        for (int last : new int[] {COMMITTED, LAST}) {
            int first = last == LAST ? COMMITTED : 0;
            JournalFixture.write(
                    journal,
                    JournalFixture.append(
                            last, first + 1L, entries.subList(first, last).toArray(Entry[]::new)));
        }
        int line = entries.get(COMMITTED - 1).length();
        CrashDisk whole = disk.afterCrash(Unsynced.SURVIVES, new Random(1));
        for (String file : List.of("logs-1.txt", "logs-1.idx")) {
            String path = DIRECTORY + '/' + file;
            int size = whole.content(path).length;
            for (int bit = (size - (file.endsWith("idx") ? 48 : line)) * 8; bit < size * 8; bit++) {
                CrashDisk left = whole.afterCrash(Unsynced.SURVIVES, new Random(1));
                byte[] bytes = left.content(path);
                bytes[bit / 8] ^= (byte) (1 << bit % 8);
                left.setContent(path, bytes);
                keepsAll(left, file + " bit " + bit);
            }
        }
        whole.remove(DIRECTORY + "/logs-1.idx");
        keepsAll(whole, "no logs-1.idx");
    }

    private void keepsAll(CrashDisk left, String where) {
        RepairFixture.repairFrom(left, entries, COMMITTED);
        RepairFixture.assertLines(left, entries, where);
    }

    /** Lines with missing or torn index records are kept locally, but cannot be verified for a peer. */
    @Test
    void onlyVerifiedEntriesAreServedToPeers() {
        byte[] records = crashed.content(DIRECTORY + "/logs.idx");
        records[2 * 48 + 20] ^= 1;
        crashed.setContent(DIRECTORY + "/logs.idx", JournalFixture.concat(records, new byte[48]));
        try (Repair repair = RepairFixture.repair(crashed)) {
            assertThat(repair.needs()).containsExactly(new MissingData.Entries(3, 3));
            assertThat(repair.source().read(1, 1000).entries()).hasSize(2);
            assertThat(repair.source().read(4, 1000).entries()).isNotEmpty();
            assertThat(repair.source().read(COMMITTED, 1000).entries()).hasSize(1);
            assertThat(repair.source().read(COMMITTED + 1L, 1000).entries()).isEmpty();
            assertThat(repair.source().read(LAST, 1000).entries()).isEmpty();
        }
        crashed.remove(DIRECTORY + "/logs.idx");
        try (Repair repair = RepairFixture.repair(crashed)) {
            assertThat(repair.isDone()).isFalse();
            assertThat(repair.source().read(COMMITTED + 1L, 1000).entries()).isEmpty();
        }
    }

    private static void offer(Repair repair, EntryId last) throws IOException {
        CrashDisk peer = new CrashDisk();
        JournalFixture.open(peer).close();
        SnapshotFileTest.write(peer, SampleHeaders.of(last, 2500, 0, 0), List.of(), new TreeMap<>(Map.of("a", "1")));
        byte[] bytes = peer.content(DIRECTORY + "/snapshot.tmp");
        repair.offerSnapshot(new SnapshotChunk(last, bytes.length, 0, bytes));
    }

    private static int bytesIn(String file, Entry entry) {
        return file.equals("logs.txt") ? entry.length() : 48;
    }
}
