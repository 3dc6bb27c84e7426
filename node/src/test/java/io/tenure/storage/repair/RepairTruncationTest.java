package io.tenure.storage.repair;

import static io.tenure.storage.wal.JournalFixture.DIRECTORY;
import static io.tenure.storage.wal.JournalFixture.set;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.raft.Entry;
import io.tenure.storage.disk.CrashDisk;
import io.tenure.storage.disk.CrashDisk.Unsynced;
import io.tenure.storage.entry.LineEncoder;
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
 * A corrupt, uncommitted entry is truncated with all later entries. Simulator seed 424369 found that a power failure
 * between truncating the index and the text brought the corrupt line back, as one that had only lost its record.
 */
final class RepairTruncationTest {
    private static final int CORRUPT = 6;
    private static final int LAST = 12;

    private final List<Entry> entries = new ArrayList<>();
    private final List<Entry> committed = new ArrayList<>();
    private CrashDisk corrupt;

    @BeforeEach
    void corruptAnEntryOfARolledSegment() {
        CrashDisk disk = new CrashDisk();
        Journal journal = JournalFixture.open(disk, new JournalLimits(60, 1 << 20));
        JournalFixture.write(journal, JournalFixture.state(1, 1, 1));
        for (int i = 1; i <= LAST; i++) {
            entries.add(i == 1 ? LineEncoder.noOp(1) : set(i, 1));
            committed.add(i < CORRUPT ? entries.get(i - 1) : set(100 + i, 2));
            JournalFixture.write(journal, JournalFixture.append(i + 1, i, entries.get(i - 1)));
        }
        corrupt = disk.afterCrash(Unsynced.SURVIVES, new Random(1));
        String text = DIRECTORY + "/logs-5.txt";
        byte[] bytes = corrupt.content(text);
        int end = entries.get(CORRUPT - 2).length() + entries.get(CORRUPT - 1).length();
        bytes[end - 4] ^= 1; // Changes the value's last digit, so the line still parses.
        corrupt.setContent(text, bytes);
        try (Repair repair = RepairFixture.repair(corrupt)) {
            assertThat(repair.needs()).containsExactly(new MissingData.Entries(CORRUPT, CORRUPT));
        }
        corrupt.calls = 0;
    }

    @Test
    @Tag("full")
    void noCrashBringsBackTruncatedEntries() {
        RepairFixture.crashAtEveryCall(
                corrupt, 20, CORRUPT - 1, disk -> RepairFixture.repairFrom(disk, committed, LAST), this::keepsTheRest);
    }

    /** The peer's log does not reach the corrupt index, but a conflict at its last committed entry is enough. */
    @Test
    void aShorterPeerLogCanProveThatTheCorruptEntryIsUncommitted() {
        try (Repair repair = RepairFixture.repair(corrupt)) {
            int last = CORRUPT - 2;
            assertThat(repair.offer(RepairFixture.ofPeer(entries, last, last), last))
                    .as("the same entry")
                    .isFalse();
            List<Entry> others = new ArrayList<>(entries.subList(0, last - 1));
            others.add(LineEncoder.noOp(2));
            assertThat(repair.offer(RepairFixture.ofPeer(others, last, last), last - 1))
                    .as("not committed")
                    .isFalse();
            assertThat(repair.isDone()).isFalse();
            assertThat(repair.offer(RepairFixture.ofPeer(others, last, last), last))
                    .isTrue();
            assertThat(repair.isDone()).as("%s", repair.problems()).isTrue();
        }
        try (Journal journal = JournalFixture.open(corrupt)) {
            assertThat(JournalFixture.describe(JournalFixture.readAll(journal)))
                    .isEqualTo(JournalFixture.describe(entries.subList(0, CORRUPT - 3)));
        }
    }

    private void keepsTheRest(CrashDisk disk, String where) {
        try (Journal journal = JournalFixture.open(disk)) {
            assertThat(JournalFixture.describe(JournalFixture.readAll(journal)))
                    .as(where)
                    .isEqualTo(JournalFixture.describe(entries.subList(0, CORRUPT - 1)));
        }
    }
}
