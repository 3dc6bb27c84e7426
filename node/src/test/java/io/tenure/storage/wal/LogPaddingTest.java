package io.tenure.storage.wal;

import static io.tenure.storage.wal.JournalFixture.DIRECTORY;
import static io.tenure.storage.wal.JournalFixture.INDEX;
import static io.tenure.storage.wal.JournalFixture.TEXT;
import static io.tenure.storage.wal.JournalFixture.append;
import static io.tenure.storage.wal.JournalFixture.lines;
import static io.tenure.storage.wal.JournalFixture.replace;
import static io.tenure.storage.wal.JournalFixture.set;
import static io.tenure.storage.wal.JournalFixture.write;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.storage.disk.CrashDisk;
import io.tenure.storage.disk.CrashDisk.Unsynced;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.disk.ForwardingDisk;
import io.tenure.storage.entry.IndexRecord;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.format.CorruptionException;
import io.tenure.storage.format.DirectoryScan;
import io.tenure.storage.format.LogDirectory;
import io.tenure.storage.format.LogStart;
import io.tenure.storage.format.MetadataFiles;
import io.tenure.storage.format.SegmentScan;
import io.tenure.storage.snapshot.SampleHeaders;
import io.tenure.storage.snapshot.SnapshotFileTest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The setting {@code preallocateLog}. Recovery runs without the setting here, because it must not depend on it. */
final class LogPaddingTest {
    private static final JournalLimits LARGE = new JournalLimits(1 << 20, 1 << 20, true);
    private static final JournalLimits SMALL = new JournalLimits(2048, 1 << 20, true);
    private static final int PADDING_BYTES = 64 << 10;
    private static final int SECTOR_BYTES = 16;

    private final CrashDisk disk = new CrashDisk();

    private static String text(CrashDisk of) {
        return new String(of.content(TEXT), UTF_8);
    }

    private CrashDisk afterPowerFailure() {
        return disk.afterCrash(Unsynced.VANISHES, new Random(1));
    }

    private static void add(Journal journal, int count) {
        for (int i = 0; i < count; i++) {
            int index = (int) journal.lastIndex() + 1;
            assertThat(journal.write(List.of(append(index, index, set(index, 0)))))
                    .isTrue();
        }
    }

    @Test
    void laterBatchesOverwriteSpacesWithOneFsyncEach() {
        Journal journal = JournalFixture.open(disk, LARGE);
        assertThat(text(disk)).isEmpty();
        disk.kinds.clear();
        add(journal, 1);
        String first = text(afterPowerFailure());
        assertThat(first).isEqualTo(JournalFixture.line(set(1, 0)) + " ".repeat(PADDING_BYTES));
        add(journal, 99);
        assertThat(text(disk)).hasSameSizeAs(first);
        assertThat(disk.kinds).filteredOn("sync"::equals).hasSize(100);
    }

    @Test
    void paddingAfterACrashIsNotATornWrite() {
        add(JournalFixture.open(disk, LARGE), 3);
        CrashDisk killed = disk.afterCrash(Unsynced.SURVIVES, new Random(1));
        JournalCheck.Report report = JournalCheck.check(killed, DIRECTORY);
        assertThat(report.problems()).isEmpty();
        assertThat(report.notes()).noneMatch(note -> note.contains("torn"));
        assertThat(JournalFixture.open(killed).lastIndex()).isEqualTo(3);
        assertThat(text(killed)).endsWith("\n");
    }

    @Test
    void largeBatchesAndTheSmallOnesBetweenThemAreAppended() {
        Journal journal = JournalFixture.open(disk, LARGE);
        write(journal, append(1, 1, LineEncoder.set("k", "v".repeat(LogPadding.BATCH_BYTES_MAX), 1, 1, 0)));
        add(journal, LogPadding.SMALL_BATCHES_MIN - 1);
        assertThat(text(disk)).endsWith("\n");
        add(journal, 1);
        assertThat(text(disk)).endsWith(" ");
    }

    @Test
    void aRolledSegmentHasNoPaddingEvenAfterAPowerFailure() {
        Journal journal = JournalFixture.open(disk, SMALL);
        add(journal, 3);
        journal.closeSegmentOf(3);
        assertThat(afterPowerFailure().content(DIRECTORY + "/logs-1.txt")).endsWith((byte) '\n');
        assertThat(text(disk)).isEmpty();
        add(journal, 1);
        assertThat(text(disk)).endsWith(" ");
    }

    @Test
    void paddingThatAFullDiskRemovedDoesNotReturnAfterAPowerFailure() {
        Journal journal = JournalFixture.open(disk, SMALL);
        add(journal, 3);
        disk.limitTo(0);
        assertThat(journal.write(List.of(append(4, 4, LineEncoder.set("k", "v".repeat(1500), 1, 4, 0)))))
                .isFalse();
        assertThat(text(afterPowerFailure())).hasLineCount(3).endsWith("\n");
    }

    @Test
    void withoutMetadataALogOfOnlySpacesStartsAfterTheSnapshot() throws IOException {
        JournalFixture.open(disk).close();
        disk.setContent(TEXT, " ".repeat(100).getBytes(UTF_8));
        EntryId snapshot = new EntryId(60, 7);
        assertThat(new DirectoryScan(disk, new LogDirectory(disk, DIRECTORY)).findLogStart(snapshot))
                .isEqualTo(LogStart.after(snapshot));
    }

    @Test
    void aTruncationLeavesNoOldBytesAndPaddingResumes() {
        Journal journal = JournalFixture.open(disk, LARGE);
        add(journal, 9);
        write(journal, replace(10, 1));
        assertThat(text(afterPowerFailure())).isEmpty();
        write(journal, append(11, 1, LineEncoder.noOp(1)));
        assertThat(text(afterPowerFailure())).isEqualTo("NO-OP 1\n" + " ".repeat(PADDING_BYTES));
    }

    /** The open file stands for the hard link with which the history keeps the segment. */
    @Test
    void aSegmentThatASnapshotReplacesHasNoPadding() throws IOException {
        EntryId last = new EntryId(60, 7);
        CrashDisk peer = new CrashDisk();
        JournalFixture.open(peer).close();
        SnapshotFileTest.write(peer, SampleHeaders.of(last, 0, 0, 0), List.of(), Map.of("a", "1"));
        Journal journal = JournalFixture.open(disk, SMALL);
        add(journal, 1);
        try (DiskFile kept = disk.openForReading(TEXT)) {
            JournalSnapshotTest.transfer(peer.content(DIRECTORY + "/snapshot.tmp"), last, journal);
            journal.verifyReceived();
            journal.install(last);
            assertThat(kept.size()).isEqualTo(set(1, 0).length());
        }
    }

    /** A user's quota does not show in the free space. */
    @Test
    void aBatchSucceedsIfTheDiskRefusesOnlyThePadding() {
        ForwardingDisk withQuota = new ForwardingDisk(disk) {
            @Override
            public long usableBytes(String directory) {
                return Long.MAX_VALUE;
            }
        };
        Journal journal = JournalFixture.open(withQuota, LARGE);
        disk.limitTo(1000);
        add(journal, 2);
        assertThat(text(afterPowerFailure())).hasLineCount(2).endsWith("\n");
    }

    /** No checksum helps here, because the batch's index records are lost. */
    @Test
    void anySubsetOfABatchsSectorsAtAnyAlignmentRecoversAPrefixOfItsLines() {
        for (int shift = 1; shift <= SECTOR_BYTES; shift++) {
            Entry acknowledged = LineEncoder.set("k", "v".repeat(shift), 1, 1, 0);
            Entry[] batch = {set(2, 0), LineEncoder.noOp(11), LineEncoder.set("SET", "1".repeat(20), 1, 2, 11)};
            CrashDisk written = new CrashDisk();
            Journal journal = JournalFixture.open(written, SMALL);
            write(journal, append(1, 1, acknowledged));
            byte[] before = written.content(TEXT);
            write(journal, append(2, 2, batch));
            for (int lost = 1; lost < 1 << 6; lost++) {
                byte[] torn = written.content(TEXT);
                for (int at = 0; at < 6 * SECTOR_BYTES; at++) {
                    torn[at] = (lost >> (at / SECTOR_BYTES) & 1) == 1 ? before[at] : torn[at];
                }
                CrashDisk left = written.afterCrash(Unsynced.VANISHES, new Random(1));
                left.setContent(TEXT, torn);
                int hole = Arrays.mismatch(torn, written.content(TEXT));
                String intact = new String(torn, 0, hole < 0 ? torn.length : hole, UTF_8);
                assertThat(String.join("", lines(JournalFixture.readAll(JournalFixture.open(left)))))
                        .as("shift %d, lost sectors %s", shift, Integer.toBinaryString(lost))
                        .startsWith(JournalFixture.line(acknowledged))
                        .isEqualTo(intact.substring(0, intact.lastIndexOf('\n') + 1))
                        .isEqualTo(text(left));
            }
        }
    }

    @Test
    void aBlankSectorIsClassifiedLikeAZeroedOne() throws IOException {
        Journal journal = JournalFixture.open(disk, SMALL);
        add(journal, 12);
        journal.recordCommit(6);
        int end = text(disk).lastIndexOf('\n');
        for (int records = 0; records <= 12; records += 3) {
            for (int from = 0; from + 4 * SECTOR_BYTES < end; from += SECTOR_BYTES) {
                assertThat(scanWithHole(records, from, ' '))
                        .as("%d records, hole at %d", records, from)
                        .isEqualTo(scanWithHole(records, from, '\0'));
            }
        }
    }

    private List<String> scanWithHole(int records, int from, char filler) throws IOException {
        CrashDisk left = afterPowerFailure();
        byte[] text = left.content(TEXT);
        Arrays.fill(text, from, from + 4 * SECTOR_BYTES, (byte) filler);
        left.setContent(TEXT, text);
        left.setContent(INDEX, Arrays.copyOf(left.content(INDEX), records * IndexRecord.LENGTH));
        return scan(left);
    }

    /** An older copy of a padded file has the right size, but any number of acknowledged entries may be missing. */
    @Test
    void paddingInPlaceOfSyncedEntriesMeansThatTheEndIsLost() throws IOException {
        Journal journal = JournalFixture.open(disk, SMALL);
        add(journal, 3);
        byte[] older = disk.content(TEXT);
        add(journal, 3);
        journal.close();
        disk.setContent(TEXT, older);
        assertThatThrownBy(() -> JournalFixture.open(disk)).isInstanceOf(CorruptionException.class);
        List<String> padded = scan(disk);
        disk.setContent(TEXT, Arrays.copyOf(older, JournalFixture.lineEnd(older, 3)));
        assertThat(padded).contains("end lost: true").isEqualTo(scan(disk));
    }

    /** Returns all findings, without the wording of the problems. */
    private static List<String> scan(CrashDisk of) throws IOException {
        List<String> found = new ArrayList<>();
        SegmentScan.Findings findings = new SegmentScan.Findings() {
            @Override
            public void entry(long index, Entry entry, boolean recordLost) {
                found.add(index + " " + JournalFixture.describe(entry));
            }

            @Override
            public void corruption(long line, long index, String problem) {
                found.add(index + " is corrupt");
            }

            @Override
            public void end(SegmentScan.Result result) {
                found.add("end lost: " + result.isEndLost());
                found.add(result.good() + " " + result.readable() + " " + result.isTruncated());
            }
        };
        var metadata = new MetadataFiles(of, DIRECTORY).read();
        new DirectoryScan(of, new LogDirectory(of, DIRECTORY))
                .readLog(metadata, metadata.committed(), segment -> findings);
        return found;
    }
}
