package io.tenure.storage.repair;

import static io.tenure.storage.wal.JournalFixture.INDEX;
import static io.tenure.storage.wal.JournalFixture.TEXT;
import static io.tenure.storage.wal.JournalFixture.set;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.raft.Entry;
import io.tenure.storage.disk.CrashDisk;
import io.tenure.storage.entry.IndexRecord;
import io.tenure.storage.wal.Journal;
import io.tenure.storage.wal.JournalFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * If no checksum is left for a corrupt entry, a peer's committed entry may replace it only if the logs agree around it.
 * Otherwise the repair would break Log Matching (Raft paper, 5.3). Simulator seed 443539 found this: a node stored the
 * next leader's committed entry after its own uncommitted ones.
 */
final class RepairAgreementTest {
    private static final int COMMITTED = 2;
    /** The offset of the checksum in an index record. */
    private static final int CHECKSUM_AT = 12;

    private final CrashDisk disk = new CrashDisk();

    @Test
    void corruptEntriesAfterAConflictAreTruncated() {
        write(1, 1, 2, 2, 2, 2, 2);
        corrupt(4, 5);
        assertThat(repaired(7, 1, 1, 3, 3, 3, 3, 3)).containsExactly(1L, 1L, 2L);
    }

    @Test
    void theLogIsTruncatedIfTheNextEntryIsOlderThanTheCommittedOne() {
        write(1, 1, 2, 2, 2);
        corruptAllButChecksum(3);
        assertThat(repaired(5, 1, 1, 3, 3, 3)).containsExactly(1L, 1L);
    }

    @Test
    void entriesOfAnOlderTermThatFollowSeveralRepairedEntriesAreTruncated() {
        write(1, 1, 2, 2, 3, 3);
        corrupt(3);
        assertThat(repaired(6, 1, 1, 4, 4, 4, 4)).startsWith(1L, 1L, 4L, 4L).allMatch(term -> term != 3);
    }

    @Test
    void aPeersCopyOfACorruptEntryIsRefusedIfTheNextEntriesDiffer() {
        write(1, 1, 2, 4, 4);
        corruptAllButChecksum(3);
        assertThat(repaired(5, 1, 1, 3, 5, 5)).isEmpty();
    }

    @Test
    void aPeersCopyOfACorruptEntryIsRefusedIfThePeerLacksTheNextEntry() {
        write(1, 1, 2, 2, 4, 4);
        corrupt(3);
        assertThat(repaired(4, 1, 1, 3, 3)).isEmpty();
    }

    @Test
    void aMatchingNextEntryProvesThatTheLogsAgreeEvenIfUncommitted() {
        write(1, 1, 2, 2, 3, 3);
        corrupt(3);
        assertThat(repaired(4, 1, 1, 2, 2, 3)).containsExactly(1L, 1L, 2L, 2L, 3L, 3L);
    }

    @Test
    void aNextEntryOfTheSameTermProvesThatTheLogsAgree() {
        write(1, 1, 2, 2, 2, 2);
        corrupt(3);
        assertThat(repaired(4, 1, 1, 2, 2)).containsExactly(1L, 1L, 2L, 2L, 2L, 2L);
    }

    private static List<Entry> log(int... terms) {
        List<Entry> entries = new ArrayList<>();
        for (int term : terms) {
            entries.add(set(entries.size() + 1, term));
        }
        return entries;
    }

    private void write(int... terms) {
        try (Journal journal = JournalFixture.open(disk)) {
            JournalFixture.write(journal, JournalFixture.state(1, terms[terms.length - 1], 1));
            List<Entry> entries = log(terms);
            for (int i = 1; i <= terms.length; i++) {
                JournalFixture.write(journal, JournalFixture.append(i + 1L, i, entries.get(i - 1)));
            }
            journal.recordCommit(COMMITTED);
        }
    }

    /** Corrupts lines and their index records, so that no checksum confirms these entries or the next one. */
    private void corrupt(int... indexes) {
        for (int index : indexes) {
            corrupt(index, 0, IndexRecord.LENGTH);
        }
    }

    /** The surviving checksum still confirms the next entry. */
    private void corruptAllButChecksum(int index) {
        corrupt(index, 0, CHECKSUM_AT);
        corrupt(index, CHECKSUM_AT + Integer.BYTES, IndexRecord.LENGTH);
    }

    private void corrupt(int index, int from, int to) {
        byte[] text = disk.content(TEXT);
        byte[] records = disk.content(INDEX);
        int start = (index - 1) * IndexRecord.LENGTH;
        int length = text.length / (records.length / IndexRecord.LENGTH);
        text[index * length - 4] = '?';
        for (int at = start + from; at < start + to; at++) {
            records[at] ^= 0x55;
        }
        disk.setContent(TEXT, text);
        disk.setContent(INDEX, records);
    }

    /** Returns the log's terms after a repair from the peer, or an empty list if the repair got stuck. */
    private List<Long> repaired(long peerCommitIndex, int... peerTerms) {
        List<Entry> peer = log(peerTerms);
        try (Repair repair = RepairFixture.repair(disk)) {
            assertThat(repair.isDone()).isFalse();
            while (!repair.isDone()) {
                MissingData.Entries need = (MissingData.Entries) repair.needs().get(0);
                if (!repair.offer(RepairFixture.ofPeer(peer, need.firstIndex(), peer.size()), peerCommitIndex)) {
                    return List.of();
                }
            }
        }
        try (Journal journal = JournalFixture.open(disk)) {
            Stream<Long> terms = JournalFixture.readAll(journal).stream().map(Entry::term);
            return terms.toList();
        }
    }
}
