package io.tenure.storage.repair;

import static io.tenure.storage.wal.JournalFixture.DIRECTORY;
import static io.tenure.storage.wal.JournalFixture.IDENTITY;
import static io.tenure.storage.wal.JournalFixture.append;
import static io.tenure.storage.wal.JournalFixture.set;
import static io.tenure.storage.wal.JournalFixture.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.raft.EntryId;
import io.tenure.raft.HardState;
import io.tenure.storage.disk.CrashDisk;
import io.tenure.storage.format.LogDirectory;
import io.tenure.storage.format.Metadata;
import io.tenure.storage.format.MetadataFiles;
import io.tenure.storage.format.StorageException;
import io.tenure.storage.snapshot.SampleHeaders;
import io.tenure.storage.snapshot.SnapshotFileTest;
import io.tenure.storage.snapshot.SnapshotWriter;
import io.tenure.storage.wal.Journal;
import io.tenure.storage.wal.JournalCheck;
import io.tenure.storage.wal.JournalFixture;
import io.tenure.storage.wal.JournalLimits;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The only member of a cluster has lost both copies of its metadata, and its log does not begin at index 1. */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class LostMetadataTest {
    /** Where the log of a restored cluster begins. */
    private static final long RESTORED = 1_800_000_000_000_000L;

    private static final JournalLimits THREE_PER_SEGMENT = new JournalLimits(50, 1 << 20);
    private static final LostMetadata ALONE = new LostMetadata(77, HardState.INITIAL, false, false, 0, false);

    private final CrashDisk disk = new CrashDisk();

    @ParameterizedTest
    @CsvSource({"0, 8, 10", "0, 9, 10", "0, 10, 11", RESTORED + ", 0, 0", RESTORED + ", 0, 2", RESTORED + ", 8, 10"})
    void verifyReportsOnlyTheMetadataAndRepairKeepsEveryEntry(long base, int inSnapshot, int entries)
            throws IOException {
        loseMetadata(base, inSnapshot, entries);
        EntryId last = new EntryId(base + entries, entries / 5);

        JournalCheck.Report report = JournalCheck.check(disk, DIRECTORY);
        assertThat(report.problems()).singleElement().asString().contains(MetadataFiles.NAME);
        assertThat(report.last()).isEqualTo(last);

        Repair.open(disk, DIRECTORY, IDENTITY, ALONE).close();
        try (Journal journal = JournalFixture.open(disk)) {
            assertThat(journal.recovery().log().last()).isEqualTo(last);
            assertThat(journal.recovery().hardState().term()).isEqualTo(entries / 5);
        }
    }

    @Test
    void aLogWithACorruptFirstLineIsNotDiscarded() throws IOException {
        loseMetadata(0, 8, 10);
        byte[] text = disk.content(DIRECTORY + "/logs-7.txt");
        text[0] = '?';
        disk.setContent(DIRECTORY + "/logs-7.txt", text);
        Map<String, String> before = disk.contents();
        assertThatThrownBy(() -> Repair.open(disk, DIRECTORY, IDENTITY, ALONE))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining(StorageException.RESTORE);
        assertThat(disk.contents()).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource({"snapshot.txt, 2", "snapshot.txt, 10", "logs.idx, 2"})
    void aSecondLostFileIsReportedPromptlyEvenIfTheLogStartsAtAHugeIndex(String file, int entries) throws IOException {
        loseMetadata(RESTORED, 0, entries);
        disk.setContent(DIRECTORY + '/' + file, new byte[0]);
        if (file.equals("snapshot.txt")) {
            disk.remove(DIRECTORY + '/' + file);
        }
        assertThat(JournalCheck.check(disk, DIRECTORY).problems()).hasSizeGreaterThan(1);
        assertThatThrownBy(() -> Repair.open(disk, DIRECTORY, IDENTITY, ALONE))
                .hasMessageContaining("can't tell whether it is the only member");
        assertThat(disk.exists(DIRECTORY + '/' + MetadataFiles.NAME))
                .as("its votes are not taken for lost")
                .isFalse();
    }

    /** Writes entries after {@code base}, and compacts the log if the snapshot includes some of them. */
    private void loseMetadata(long base, int inSnapshot, int entries) throws IOException {
        if (base > 0) {
            LogDirectory directory = new LogDirectory(disk, DIRECTORY);
            directory.create();
            directory.rename(writeSnapshot(new EntryId(base, 0)), directory.snapshot());
            new MetadataFiles(disk, DIRECTORY).write(Metadata.first(IDENTITY, 1).withInstall(new EntryId(base, 0)));
        }
        try (Journal journal = JournalFixture.open(disk, THREE_PER_SEGMENT)) {
            for (int i = 1; i <= entries; i++) {
                write(journal, append(i, base + i, set(i, i / 5)));
            }
            if (inSnapshot > 0) {
                writeSnapshot(new EntryId(base + inSnapshot, inSnapshot / 5));
                journal.adoptSnapshot();
                journal.compact(Long.MAX_VALUE);
            }
        }
        MetadataFiles.NAMES.forEach(name -> disk.remove(DIRECTORY + '/' + name));
    }

    private String writeSnapshot(EntryId last) throws IOException {
        SnapshotFileTest.write(disk, SampleHeaders.of(last, 0, 0, 0), List.of(), new TreeMap<>());
        return DIRECTORY + '/' + SnapshotWriter.TEMPORARY;
    }
}
