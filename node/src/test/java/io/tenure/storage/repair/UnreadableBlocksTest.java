package io.tenure.storage.repair;

import static io.tenure.storage.disk.BadBlocksDisk.BLOCK;
import static io.tenure.storage.wal.JournalFixture.DIRECTORY;
import static io.tenure.storage.wal.JournalFixture.INDEX;
import static io.tenure.storage.wal.JournalFixture.TEXT;
import static io.tenure.storage.wal.JournalFixture.append;
import static io.tenure.storage.wal.JournalFixture.set;
import static io.tenure.storage.wal.JournalFixture.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.raft.Entry;
import io.tenure.raft.HardState;
import io.tenure.storage.disk.BadBlocksDisk;
import io.tenure.storage.disk.CrashDisk;
import io.tenure.storage.disk.CrashDisk.Unsynced;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.entry.IndexRecord;
import io.tenure.storage.format.CorruptionException;
import io.tenure.storage.format.MetadataFiles;
import io.tenure.storage.format.StorageException;
import io.tenure.storage.wal.Journal;
import io.tenure.storage.wal.JournalCheck;
import io.tenure.storage.wal.JournalFailure;
import io.tenure.storage.wal.JournalFixture;
import io.tenure.storage.wal.RecoveredState;
import io.tenure.storage.wal.Scrub;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * An unreadable block in any file is corruption: it is detected and repaired from a peer, and synced entries are kept.
 */
final class UnreadableBlocksTest {
    private static final int LAST = 600;
    private static final int SYNCED_UP_TO = 300;

    private final CrashDisk disk = new CrashDisk();
    private final List<Entry> entries = new ArrayList<>();

    @BeforeEach
    void fill() {
        for (int i = 1; i <= LAST; i++) {
            entries.add(set(i, 0));
        }
        Journal journal = JournalFixture.open(disk);
        write(journal, append(1, 1, entries.subList(0, SYNCED_UP_TO).toArray(Entry[]::new)));
        write(
                journal,
                append(2, SYNCED_UP_TO + 1, entries.subList(SYNCED_UP_TO, LAST).toArray(Entry[]::new)));
        assertThat(disk.content(TEXT).length).isGreaterThan(3 * BLOCK);
        journal.syncIndex();
    }

    /** Returns a copy of the directory on a disk that can have bad blocks. */
    private BadBlocksDisk copy() {
        return new BadBlocksDisk(disk.afterCrash(Unsynced.SURVIVES, new Random(1)));
    }

    private void commitAll() {
        disk.afterKill();
        try (Journal journal = JournalFixture.open(disk)) {
            journal.recordCommit(LAST);
        }
    }

    private void repair(Disk left) {
        try (Repair repair = RepairFixture.repair(left)) {
            for (int round = 0; !repair.isDone(); round++) {
                assertThat(round).as("%s %s", repair.needs(), repair.problems()).isLessThan(10);
                for (MissingData need : repair.needs()) {
                    MissingData.Entries range = (MissingData.Entries) need;
                    int end = (int) Math.min(LAST, range.lastIndex() + 1);
                    repair.offer(RepairFixture.ofPeer(entries, range.firstIndex(), end), LAST);
                }
            }
        }
    }

    @Test
    void anUnreadableLogBlockIsRepairedFromAPeer() {
        commitAll();
        for (String file : List.of(TEXT, INDEX)) {
            int blocks = disk.content(file).length / BLOCK + 1;
            for (int block = 0; block < blocks; block++) {
                BadBlocksDisk left = copy();
                left.makeUnreadable(file, block);
                assertThatThrownBy(() -> JournalFixture.open(left))
                        .as("%s, block %d", file, block)
                        .isInstanceOf(CorruptionException.class)
                        .hasMessageStartingWith("Corrupt data: " + TEXT + ", line ");
                repair(left);
                try (Journal journal = JournalFixture.open(left)) {
                    assertThat(JournalFixture.describe(JournalFixture.readAll(journal)))
                            .as("%s, block %d", file, block)
                            .isEqualTo(JournalFixture.describe(entries));
                }
            }
        }
    }

    /**
     * Lines after the last proven fsync may have been acknowledged just before the crash, and their number is unknown.
     */
    @Test
    void aNodeThatLosesTheEndOfItsLogRejoins() {
        int blocks = disk.content(TEXT).length / BLOCK + 1;
        int rejoins = 0;
        for (int block = 0; block < blocks; block++) {
            BadBlocksDisk left = copy();
            left.makeUnreadable(TEXT, block);
            assertThatThrownBy(() -> JournalFixture.open(left)).isInstanceOf(CorruptionException.class);
            repair(left);
            left.found.clear();
            try (Journal journal = JournalFixture.open(left)) {
                assertThat(left.found).as("what was lost is no longer read").isEmpty();
                boolean isWhole = journal.lastIndex() == LAST;
                RecoveredState recovery = journal.recovery();
                assertThat(recovery.hardState().rejoining())
                        .as("block %d", block)
                        .isNotEqualTo(isWhole);
                assertThat(recovery.bootCount()).as("peers see a new directory").isEqualTo(isWhole ? 2 : 1);
                assertThat(journal.lastIndex())
                        .as("all before the block")
                        .isGreaterThanOrEqualTo(Math.min(LAST, linesBefore(block * BLOCK)))
                        .isGreaterThanOrEqualTo(SYNCED_UP_TO);
                rejoins += isWhole ? 0 : 1;
            }
        }
        assertThat(rejoins).isPositive();
    }

    private long linesBefore(int end) {
        byte[] text = disk.content(TEXT);
        return IntStream.range(0, Math.min(end, text.length))
                .filter(at -> text[at] == '\n')
                .count();
    }

    /**
     * The bad block holds lines from both sides of the last proven fsync. The log is truncated before the block,
     * because a file system cannot keep a part of it. No peer is asked for the entries, which may never have been
     * committed.
     */
    @Test
    void theLogIsTruncatedBeforeTheUnreadableBlock() {
        CrashDisk files = new CrashDisk();
        try (Journal journal = JournalFixture.open(files)) {
            for (int i = 1; i <= LAST; i++) {
                write(journal, append(i, i, entries.get(i - 1)));
            }
            journal.syncIndex();
        }
        BadBlocksDisk left = new BadBlocksDisk(files.afterCrash(Unsynced.SURVIVES, new Random(1)));
        int block = files.content(TEXT).length / BLOCK;
        left.makeUnreadable(TEXT, block);
        left.makeUnreadable(INDEX, (int) linesBefore(block * BLOCK) * IndexRecord.LENGTH / BLOCK);
        try (Repair repair = RepairFixture.repair(left)) {
            assertThat(repair.needs()).isEmpty();
            assertThat(repair.isRejoining()).isTrue();
        }
        try (Journal journal = JournalFixture.open(left)) {
            assertThat(journal.lastIndex()).isEqualTo(linesBefore(block * BLOCK));
        }
    }

    @Test
    void aTemporarilyUnreadableBlockIsNotTruncated() {
        BadBlocksDisk left = copy();
        left.makeUnreadable(TEXT, disk.content(TEXT).length / BLOCK);
        left.healOnWrite = true;
        repair(left);
        try (Journal journal = JournalFixture.open(left)) {
            assertThat(journal.lastIndex()).isEqualTo(LAST);
            assertThat(journal.recovery().hardState().rejoining()).isFalse();
        }
    }

    /** A block becomes unreadable between the scan and the rewrite. Its entries must not be dropped silently. */
    @Test
    void aRewriteFailsRatherThanShortenTheLog() {
        BadBlocksDisk left = copy();
        left.makeUnreadable(TEXT, 0);
        try (Repair repair = RepairFixture.repair(left)) {
            MissingData.Entries range = (MissingData.Entries) repair.needs().get(0);
            left.makeUnreadable(TEXT, disk.content(TEXT).length / BLOCK);
            assertThatThrownBy(() -> repair.offer(
                            RepairFixture.ofPeer(entries, range.firstIndex(), range.lastIndex() + 1), LAST))
                    .isInstanceOf(JournalFailure.class)
                    .hasMessageContaining("ended with entry " + LAST + " before");
        }
    }

    /** The others cannot elect a leader to restore this node, so the operator must decide. */
    @Test
    void withFewerThanThreeMembersNothingIsTruncated() {
        CrashDisk files = disk.afterCrash(Unsynced.SURVIVES, new Random(1));
        Map<String, String> before = files.contents();
        BadBlocksDisk left = new BadBlocksDisk(files);
        left.makeUnreadable(TEXT, disk.content(TEXT).length / BLOCK);
        LostMetadata alone = new LostMetadata(77, HardState.INITIAL, false, false, 0, false);
        assertThatThrownBy(() -> Repair.open(left, DIRECTORY, JournalFixture.IDENTITY, alone))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("the disk can't read " + TEXT + " from byte ")
                .hasMessageContaining("restore a backup, as docs/backup.md#restore-a-backup describes");
        assertThat(files.contents()).isEqualTo(before);
    }

    @Test
    void whileAThirdVoterIsBeingAddedThePeersAreAskedBeforeTheLogIsTruncated() {
        CrashDisk files = disk.afterCrash(Unsynced.SURVIVES, new Random(1));
        BadBlocksDisk left = new BadBlocksDisk(files);
        left.makeUnreadable(TEXT, disk.content(TEXT).length / BLOCK);
        LostMetadata whileJoint = new LostMetadata(77, HardState.forgotten(3000), false, true, 0, false);
        try (Repair repair = Repair.open(left, DIRECTORY, JournalFixture.IDENTITY, whileJoint)) {
            assertThat(repair.needs()).singleElement().isInstanceOf(MissingData.Majority.class);
        }
        assertThat(files.content(TEXT)).isEqualTo(disk.content(TEXT));
    }

    /** A rejoining node would wait for a leader, which cannot be elected without its vote. */
    @Test
    void withTwoMembersLostMetadataIsNotRecreated() {
        CrashDisk files = disk.afterCrash(Unsynced.SURVIVES, new Random(1));
        files.setContent(DIRECTORY + '/' + MetadataFiles.NAME, new byte[100]);
        files.setContent(DIRECTORY + '/' + MetadataFiles.COPY_NAME, new byte[100]);
        Map<String, String> before = files.contents();
        LostMetadata oneOfTwo = new LostMetadata(77, HardState.forgotten(3000), false, false, 0, false);
        assertThatThrownBy(() -> Repair.open(files, DIRECTORY, JournalFixture.IDENTITY, oneOfTwo))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("both copies of the metadata")
                .hasMessageContaining("To recover: ");
        assertThat(files.contents()).isEqualTo(before);
    }

    /** After the last proven fsync, an unreadable record is treated like one that never reached the disk. */
    @Test
    void linesWithoutReadableIndexRecordsAreKept() {
        int blocks = disk.content(INDEX).length / BLOCK + 1;
        for (int block = 0; block < blocks; block++) {
            BadBlocksDisk left = copy();
            left.makeUnreadable(INDEX, block);
            try (Journal journal = JournalFixture.open(left)) {
                assertThat(journal.lastIndex()).as("block %d", block).isEqualTo(LAST);
            } catch (CorruptionException e) {
                assertThat((long) block * BLOCK / IndexRecord.LENGTH)
                        .as(e.getMessage())
                        .isLessThan(SYNCED_UP_TO);
            }
        }
    }

    @Test
    void oneCopyOfTheMetadataIsEnough() {
        commitAll();
        for (String name : List.of(MetadataFiles.NAME, MetadataFiles.COPY_NAME)) {
            BadBlocksDisk left = copy();
            left.makeUnreadable(DIRECTORY + '/' + name, 0);
            try (Journal journal = JournalFixture.open(left)) {
                assertThat(journal.recovery().bootCount()).isEqualTo(3);
            }
            assertThat(JournalCheck.check(left, DIRECTORY).problems()).isEmpty();
        }
    }

    /** A brief disk outage, which may hit all nodes at once, must not make a node discard its vote. */
    @Test
    void unreadableMetadataIsNotRecreated() {
        CrashDisk files = disk.afterCrash(Unsynced.SURVIVES, new Random(1));
        Map<String, String> before = files.contents();
        BadBlocksDisk left = new BadBlocksDisk(files);
        left.makeUnreadable(DIRECTORY + '/' + MetadataFiles.NAME, 0);
        left.makeUnreadable(DIRECTORY + '/' + MetadataFiles.COPY_NAME, 0);
        assertThatThrownBy(() -> JournalFixture.open(left)).isInstanceOf(CorruptionException.class);
        assertThatThrownBy(() -> repair(left))
                .isInstanceOf(StorageException.class)
                .isNotInstanceOf(CorruptionException.class)
                .hasMessageContaining("neither copy of the metadata is readable")
                .hasMessageContaining("tenure rejoin");
        assertThat(files.contents()).isEqualTo(before);
    }

    @Test
    void theScrubFindsAnUnreadableBlock() {
        commitAll();
        BadBlocksDisk left = copy();
        left.makeUnreadable(TEXT, 1);
        try (Scrub scrub = new Scrub(left, DIRECTORY, problem -> {})) {
            assertThatThrownBy(() -> onePass(scrub))
                    .isInstanceOf(CorruptionException.class)
                    .hasMessageContaining(TEXT + ", line ");
        }
    }

    private static void onePass(Scrub scrub) {
        int steps = 0;
        while (!scrub.step(1000)) {
            assertThat(++steps).isLessThan(1000);
        }
    }
}
