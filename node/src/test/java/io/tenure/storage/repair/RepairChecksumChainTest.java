package io.tenure.storage.repair;

import static io.tenure.storage.wal.JournalFixture.DIRECTORY;
import static io.tenure.storage.wal.JournalFixture.set;

import io.tenure.raft.Entry;
import io.tenure.storage.disk.CrashDisk;
import io.tenure.storage.disk.CrashDisk.Unsynced;
import io.tenure.storage.entry.IndexRecord;
import io.tenure.storage.wal.Journal;
import io.tenure.storage.wal.JournalFixture;
import io.tenure.storage.wal.JournalLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Replacements that no checksum confirms change the checksum chain of all later segments. Here the active segment is
 * one group commit, so no record proves that it was synced. If a crash left it on the old chain after a rewritten
 * segment, it would look like a torn write and be truncated.
 */
final class RepairChecksumChainTest {
    private static final int FIRST_OF_ACTIVE = 7;
    private static final int LAST = 12;

    private final List<Entry> entries = new ArrayList<>();
    private CrashDisk corrupt;

    @BeforeEach
    void corruptRecordsOfTheLastRolledSegment() {
        CrashDisk disk = new CrashDisk();
        for (int i = 1; i <= LAST; i++) {
            entries.add(set(i, 1));
        }
        try (Journal journal = JournalFixture.open(disk, new JournalLimits(60, 1 << 20))) {
            JournalFixture.write(journal, JournalFixture.state(1, 1, 1));
            for (int i = 1; i < FIRST_OF_ACTIVE; i++) {
                JournalFixture.write(journal, JournalFixture.append(i + 1L, i, entries.get(i - 1)));
            }
            Entry[] group = entries.subList(FIRST_OF_ACTIVE - 1, LAST).toArray(Entry[]::new);
            JournalFixture.write(journal, JournalFixture.append(20, FIRST_OF_ACTIVE, group));
        }
        corrupt = disk.afterCrash(Unsynced.SURVIVES, new Random(1));
        byte[] records = corrupt.content(DIRECTORY + "/logs-4.idx");
        for (int at = IndexRecord.LENGTH; at < records.length; at++) {
            records[at] ^= 0x55;
        }
        corrupt.setContent(DIRECTORY + "/logs-4.idx", records);
        corrupt.calls = 0;
    }

    @Test
    @Tag("full")
    void noCrashDuringTheRepairLosesTheEndOfTheLog() {
        RepairFixture.crashAtEveryCall(
                corrupt,
                12,
                LAST,
                disk -> RepairFixture.repairFrom(
                        disk, need -> RepairFixture.ofPeer(entries, need.firstIndex(), LAST), LAST),
                (disk, where) -> RepairFixture.assertLines(disk, entries, where));
    }
}
