package io.tenure.storage.wal;

import static io.tenure.storage.wal.JournalFixture.DIRECTORY;
import static io.tenure.storage.wal.JournalFixture.TEXT;
import static io.tenure.storage.wal.JournalFixture.append;
import static io.tenure.storage.wal.JournalFixture.lineEnd;
import static io.tenure.storage.wal.JournalFixture.lines;
import static io.tenure.storage.wal.JournalFixture.set;
import static io.tenure.storage.wal.JournalFixture.state;
import static io.tenure.storage.wal.JournalFixture.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.raft.Entry;
import io.tenure.raft.HardState;
import io.tenure.storage.disk.CrashDisk;
import io.tenure.storage.disk.CrashDisk.Unsynced;
import io.tenure.storage.entry.KeyHash;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.entry.TaggedLines;
import io.tenure.storage.format.CorruptionException;
import io.tenure.storage.format.StorageException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The journal reports corruption with its file and line, and never repairs it by guessing. */
final class JournalCorruptionTest {
    private final CrashDisk disk = new CrashDisk();

    /**
     * The records of the last group commit prove that the earlier ones were synced, so a defect there is not a torn
     * write.
     */
    @Test
    void aCorruptSyncedEntryStopsTheNodeAndIsNotTruncated() {
        Journal journal = JournalFixture.open(disk);
        write(journal, append(1, 1, LineEncoder.noOp(0), set(2, 0)));
        write(journal, append(2, 3, set(3, 0), LineEncoder.noOp(1)));
        write(journal, append(3, 5, set(5, 1)));
        byte[] text = disk.content(TEXT);
        int proven = lineEnd(text, 4);
        for (int at = 0; at < proven; at++) {
            for (int bit = 0; bit < 8; bit++) {
                byte[] flipped = text.clone();
                flipped[at] ^= (byte) (1 << bit);
                expectCorruption(flipped, "byte " + at + " bit " + bit);
            }
        }
    }

    /** The last records have lost their lines, but still prove that earlier entries were synced. */
    @Test
    void aLogThatEndsBeforeTheLastSyncedIndexIsCorrupt() {
        Journal journal = JournalFixture.open(disk);
        for (int i = 1; i <= 9; i += 2) {
            write(journal, append(i, i, set(i, 0), set(i + 1, 0)));
        }
        byte[] text = disk.content(TEXT);
        int proven = lineEnd(text, 8);
        for (int size = 0; size < text.length; size++) {
            for (byte[] left :
                    List.of(Arrays.copyOf(text, size), Arrays.copyOf(Arrays.copyOf(text, size), text.length))) {
                String where = size + " bytes of " + left.length;
                if (size < proven) {
                    expectCorruption(left, where);
                } else {
                    CrashDisk crashed = disk.afterCrash(Unsynced.SURVIVES, new Random(1));
                    crashed.setContent(TEXT, left);
                    Journal again = JournalFixture.open(crashed);
                    assertThat(again.lastIndex()).as(where).isEqualTo(size < lineEnd(text, 9) ? 8 : 9);
                    again.close();
                }
            }
        }
    }

    /**
     * The last group commit never reached the text file, and one of its index records is corrupt. That must not count
     * as proof of an fsync.
     */
    @Test
    void aCorruptIndexRecordWithoutItsLogLineIsNotTakenAsProofOfAnFsync() {
        Journal journal = JournalFixture.open(disk);
        write(journal, append(1, 1, set(1, 0), set(2, 0)));
        write(journal, append(2, 3, set(3, 0)));
        write(journal, append(3, 4, set(4, 0), set(5, 0), set(6, 0), set(7, 0)));
        byte[] text = Arrays.copyOf(disk.content(TEXT), lineEnd(disk.content(TEXT), 3) + 5);
        byte[] records = disk.content(JournalFixture.INDEX);
        for (int bit = 3 * 48 * 8; bit < records.length * 8; bit++) {
            byte[] flipped = records.clone();
            flipped[bit / 8] ^= (byte) (1 << bit % 8);
            CrashDisk left = disk.afterCrash(Unsynced.SURVIVES, new Random(1));
            left.setContent(TEXT, text);
            left.setContent(JournalFixture.INDEX, flipped);
            Journal again = JournalFixture.open(left);
            assertThat(again.lastIndex()).as("bit %d", bit).isEqualTo(3);
            again.close();
        }
    }

    /**
     * The last remaining record gives the offset for a truncation. If it is corrupt, valid entries must not be lost.
     */
    @Test
    void truncationDoesNotTrustACorruptRecord() {
        Journal journal = JournalFixture.open(disk);
        write(journal, append(1, 1, set(1, 0), set(2, 0), set(3, 0), set(4, 0)));
        byte[] records = disk.content(JournalFixture.INDEX);
        for (int bit = 2 * 48 * 8; bit < 3 * 48 * 8; bit++) {
            CrashDisk left = disk.afterCrash(Unsynced.SURVIVES, new Random(1));
            Journal again = JournalFixture.open(left);
            byte[] flipped = records.clone();
            flipped[bit / 8] ^= (byte) (1 << bit % 8);
            left.setContent(JournalFixture.INDEX, flipped);
            byte[] text = left.content(TEXT);
            assertThatThrownBy(() -> write(again, JournalFixture.replace(2, 4, set(44, 1))))
                    .as("bit %d", bit)
                    .isInstanceOf(CorruptionException.class)
                    .hasMessageContaining("line 3 (entry 3)");
            assertThat(left.content(TEXT)).as("bit %d", bit).isEqualTo(text);
            assertThat(left.content(JournalFixture.INDEX)).as("bit %d", bit).isEqualTo(flipped);
            again.close();
        }
    }

    /**
     * A node that joins gets many entries in its first write, so their records all have a last synced index of 0. A
     * transaction that changes nothing is a NO-OP with a request ID, which a torn record loses.
     */
    @Test
    void aLostSectorOfTheIndexLosesNoEntryOfTheFirstWrite() {
        byte[] line = "NO-OP 1\n".getBytes(StandardCharsets.UTF_8);
        Entry[] entries = new Entry[64];
        Arrays.setAll(entries, i -> TaggedLines.one(1, KeyHash.NONE, 1000, i + 1L, line, 0, line.length));
        write(JournalFixture.open(disk), append(1, 1, entries));
        byte[] records = disk.content(JournalFixture.INDEX);
        for (int at = 0; at < records.length; at += 512) {
            CrashDisk left = disk.afterCrash(Unsynced.SURVIVES, new Random(1));
            byte[] torn = records.clone();
            Arrays.fill(torn, at, at + 512, (byte) 0);
            left.setContent(JournalFixture.INDEX, torn);
            Journal again = JournalFixture.open(left);
            assertThat(again.lastIndex()).as("the sector at %d", at).isEqualTo(entries.length);
            again.close();
        }
    }

    /**
     * The changed term is still plausible, so only the index record, whose last synced index is 0, reveals the
     * corruption.
     */
    @Test
    void corruptionInTheFirstLineIsFound() {
        Journal journal = JournalFixture.open(disk);
        write(journal, append(1, 1, LineEncoder.noOp(0)));
        write(journal, append(2, 2, LineEncoder.noOp(5)));
        write(journal, append(3, 3, set(3, 5)));
        expectCorruption("NO-OP 1\nNO-OP 5\nSET key\\s3 value3 5\n".getBytes(StandardCharsets.US_ASCII), "first term");
        expectCorruption("NO-OP 0\nNO-OP 4\nSET key\\s3 value3 5\n".getBytes(StandardCharsets.US_ASCII), "second term");
    }

    @Test
    void theStoredCommitIndexAloneRevealsATruncatedEntry() {
        Journal journal = JournalFixture.open(disk);
        write(journal, append(1, 1, LineEncoder.noOp(0), set(2, 0), set(3, 0)));
        journal.recordCommit(2);
        byte[] text = disk.content(TEXT);
        CrashDisk left = disk.afterCrash(Unsynced.VANISHES, new Random(1));
        left.setContent(TEXT, Arrays.copyOf(text, lineEnd(text, 2) - 1));
        assertThatThrownBy(() -> JournalFixture.open(left))
                .isInstanceOf(StorageException.class)
                .hasMessageStartingWith("Corrupt data: data/logs_node_0/logs.txt, line 2 (entry 2): the line"
                        + " is incomplete. Entries up to 2 had been synced to disk")
                .hasMessageNotContaining("rejoin");
    }

    /** A flipped bit may lose the last group, which is not yet proven to be synced, but never an earlier entry. */
    @Test
    void corruptionAfterTheLastSyncedIndexNeverYieldsAWrongEntry() {
        Journal journal = JournalFixture.open(disk);
        write(journal, append(1, 1, LineEncoder.noOp(0), set(2, 0)));
        write(journal, append(2, 3, set(3, 0), set(4, 1)));
        byte[] text = disk.content(TEXT);
        List<String> whole = lines(JournalFixture.readAll(journal));
        for (int at = lineEnd(text, 2); at < text.length; at++) {
            byte[] corrupt = text.clone();
            corrupt[at] ^= 1;
            CrashDisk left = disk.afterCrash(Unsynced.SURVIVES, new Random(1));
            left.setContent(TEXT, corrupt);
            Journal again = JournalFixture.open(left);
            List<String> found = lines(JournalFixture.readAll(again));
            assertThat(found).as("byte %d", at).hasSizeBetween(2, 3).isEqualTo(whole.subList(0, found.size()));
        }
    }

    @Test
    void corruptionInARolledSegmentIsReportedWithItsLocation() {
        JournalLimits limits = new JournalLimits(50, 1 << 20);
        Journal journal = JournalFixture.open(disk, limits);
        for (int i = 1; i <= 10; i++) {
            write(journal, append(i, i, set(i, 0)));
        }
        journal.close();
        assertThat(disk.contents())
                .containsKeys(DIRECTORY + "/logs-1.txt", DIRECTORY + "/logs-4.idx", DIRECTORY + "/logs-7.txt");
        for (String file : List.of("/logs-4.txt", "/logs-4.idx")) {
            byte[] bytes = disk.content(DIRECTORY + file);
            for (int at = 0; at < bytes.length; at += 3) {
                byte[] flipped = bytes.clone();
                flipped[at] ^= 4;
                CrashDisk left = disk.afterCrash(Unsynced.SURVIVES, new Random(1));
                left.setContent(DIRECTORY + file, flipped);
                assertThatThrownBy(() -> JournalFixture.open(left, limits))
                        .isInstanceOf(StorageException.class)
                        .hasMessageMatching(
                                "Corrupt data: data/logs_node_0/logs-4.txt, line [123] \\(entry [456]\\): .*");
            }
        }
        CrashDisk left = disk.afterCrash(Unsynced.SURVIVES, new Random(1));
        left.remove(DIRECTORY + "/logs-4.txt");
        left.remove(DIRECTORY + "/logs-4.idx");
        assertThatThrownBy(() -> JournalFixture.open(left, limits))
                .hasMessageStartingWith("Corrupt data: data/logs_node_0/logs-7.txt starts after entry"
                        + " 3, and the log segments before it are missing");
    }

    @Test
    void oneCorruptCopyOfTheMetadataIsReplaced() {
        Journal journal = JournalFixture.open(disk);
        write(journal, state(1, 3, 1), append(2, 1, set(1, 3)));
        journal.recordCommit(1);
        journal.close();
        for (String copy : List.of("/metadata.txt", "/metadata.copy.txt")) {
            CrashDisk left = disk.afterCrash(Unsynced.SURVIVES, new Random(1));
            left.setContent(DIRECTORY + copy, "term 7\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(JournalFixture.open(left).recovery().hardState()).isEqualTo(new HardState(3, 1, 2500));
            assertThat(left.content(DIRECTORY + copy)).asString().contains("bootCount 2");
        }
        disk.setContent(DIRECTORY + "/metadata.txt", new byte[0]);
        disk.setContent(DIRECTORY + "/metadata.copy.txt", new byte[] {'x'});
        assertThatThrownBy(() -> JournalFixture.open(disk))
                .isInstanceOf(StorageException.class)
                .hasMessageStartingWith("Corrupt data: data/logs_node_0/metadata.txt: the checksum line is missing;"
                        + " data/logs_node_0/metadata.copy.txt: the checksum line is missing. No intact copy");
        disk.remove(DIRECTORY + "/metadata.txt");
        disk.remove(DIRECTORY + "/metadata.copy.txt");
        assertThatThrownBy(() -> JournalFixture.open(disk))
                .hasMessageStartingWith("Corrupt data: data/logs_node_0/metadata.txt and its copy are missing");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/logs.txt", "/logs.idx"})
    void theErrorNamesTheMissingFile(String file) {
        Journal journal = JournalFixture.open(disk);
        write(journal, append(1, 1, set(1, 0)));
        journal.close();
        disk.remove(DIRECTORY + file);
        assertThatThrownBy(() -> JournalFixture.open(disk))
                .hasMessageStartingWith("Corrupt data: data/logs_node_0" + file + " is missing. Nothing was changed");
    }

    @Test
    void theJournalCheckReportsCorruptionWithoutChangingFiles() {
        Journal journal = JournalFixture.open(disk, new JournalLimits(60, 1 << 20));
        for (int i = 1; i <= 8; i++) {
            write(journal, append(i, i, i == 5 ? LineEncoder.noOp(1) : set(i, i / 5)));
        }
        journal.recordCommit(3);
        journal.close();
        JournalCheck.Report good = JournalCheck.check(disk, DIRECTORY);
        assertThat(good.problems()).isEmpty();
        assertThat(good.entries()).isEqualTo(8);
        assertThat(good.terms()).isEqualTo(2);
        assertThat(good.syncedUpTo()).isEqualTo(7);
        assertThat(good.notes()).containsExactly("node 0 of cluster 'tenure', boot 1, term -1, committed 3");

        CrashDisk oneCopy = disk.afterCrash(Unsynced.SURVIVES, new Random(1));
        oneCopy.remove(DIRECTORY + "/metadata.txt");
        assertThat(JournalCheck.check(oneCopy, DIRECTORY).problems())
                .extracting(JournalCheck.Problem::toString)
                .containsExactly("data/logs_node_0: data/logs_node_0/metadata.txt: it is missing. The"
                        + " other copy is intact; the next start replaces this one");

        byte[] text = disk.content(TEXT);
        disk.setContent(TEXT, JournalFixture.concat(text, "SET half".getBytes(StandardCharsets.US_ASCII)));
        byte[] rolled = disk.content(DIRECTORY + "/logs-1.txt");
        rolled[5] = 'K';
        disk.setContent(DIRECTORY + "/logs-1.txt", rolled);
        Map<String, String> before = disk.contents();
        JournalCheck.Report bad = JournalCheck.check(disk, DIRECTORY);
        assertThat(bad.isCorrupt()).isTrue();
        assertThat(bad.problems())
                .extracting(JournalCheck.Problem::toString)
                .containsExactly(
                        "data/logs_node_0/logs-1.txt, line 1: the line does not match its record in the index (entry 1)");
        assertThat(bad.notes()).anyMatch(note -> note.contains("the line is incomplete. This is a torn write"));
        assertThat(disk.contents()).isEqualTo(before);
    }

    private void expectCorruption(byte[] text, String where) {
        CrashDisk left = disk.afterCrash(Unsynced.SURVIVES, new Random(1));
        left.setContent(TEXT, text);
        Map<String, String> before = left.contents();
        assertThatThrownBy(() -> JournalFixture.open(left))
                .as(where)
                .isInstanceOf(StorageException.class)
                .hasMessageMatching("Corrupt data: data/logs_node_0/logs.txt, line [1-8] \\(entry [1-8]\\): .*");
        assertThat(left.contents()).as(where).isEqualTo(before);
    }
}
