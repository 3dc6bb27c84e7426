package io.tenure.storage.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.model.snapshot.StorageFormat;
import io.tenure.raft.Entry;
import io.tenure.raft.HardState;
import io.tenure.storage.disk.CrashDisk;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.format.CorruptionException;
import io.tenure.storage.format.Metadata;
import io.tenure.storage.format.MetadataFiles;
import io.tenure.storage.wal.Journal;
import io.tenure.storage.wal.JournalFixture;
import io.tenure.storage.wal.JournalLimits;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The first entry of a log keeps its storage format through the loss or corruption of each file. */
final class BirthEntryTest {
    private final CrashDisk disk = new CrashDisk();

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLostIndexIsRebuiltWithTheTagThatTheMetadataHas(boolean isBorn) {
        write(isBorn, 0);
        disk.setContent(JournalFixture.INDEX, new byte[0]);

        assertFirstEntry(isBorn);
        assertFirstEntry(isBorn); // This start reads the new index.
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLostOnlyLineIsProvenByItsRecordWithoutAPeer(boolean isBorn) {
        try (Journal journal = JournalFixture.open(disk)) {
            JournalFixture.write(
                    journal,
                    JournalFixture.state(1, 0, 1),
                    JournalFixture.append(2, 1, isBorn ? Format.birth(0) : LineEncoder.noOp(0)));
            journal.recordCommit(1);
        }
        disk.setContent(JournalFixture.TEXT, new byte[0]);
        assertThatThrownBy(() -> JournalFixture.open(disk)).isInstanceOf(CorruptionException.class);

        LostMetadata alone = new LostMetadata(77, HardState.INITIAL, false, false, 0, false);
        try (Repair repair = Repair.open(disk, JournalFixture.DIRECTORY, JournalFixture.IDENTITY, alone)) {
            assertThat(repair.isDone()).as("%s", repair.needs()).isTrue();
        }
        assertFirstEntry(isBorn);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCorruptFirstLineAndRecordAreRepairedFromAPeer(boolean isBorn) {
        List<Entry> log = write(isBorn, 3);
        corrupt(JournalFixture.TEXT, 1);
        corrupt(JournalFixture.INDEX, 13);
        assertThatThrownBy(() -> JournalFixture.open(disk)).isInstanceOf(CorruptionException.class);

        RepairFixture.repairFrom(disk, log, log.size());
        assertFirstEntry(isBorn);
        RepairFixture.assertLines(disk, log, "after the repair");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRejoiningNodeKeepsItsLogIfTheRecordOfEntry1IsIntact(boolean isBorn) {
        write(isBorn, 3);
        loseMetadata();

        RepairFixture.repair(disk).close();
        assertFirstEntry(isBorn);
    }

    @Test
    void aRejoiningNodeDropsItsLogIfThatRecordIsLostToo() {
        write(true, 3);
        loseMetadata();
        disk.setContent(JournalFixture.INDEX, new byte[0]);

        RepairFixture.repair(disk).close();
        try (Journal journal = JournalFixture.open(disk)) {
            assertThat(journal.lastIndex()).isZero();
            assertThat(journal.recovery().hardState().rejoining()).isTrue();
        }
    }

    @Test
    void theMetadataGetsAndLosesAFormatWithItsEntry() {
        try (Journal journal = JournalFixture.open(disk)) {
            JournalFixture.write(journal, JournalFixture.append(1, 1, Format.birth(0)));
            assertThat(storedFormat()).isEqualTo(StorageFormat.FROM_START);

            JournalFixture.write(
                    journal, JournalFixture.replace(2, 1, LineEncoder.noOp(1), LineEncoder.formatUpgrade(2, 1)));
            assertThat(storedFormat()).isEqualTo(new StorageFormat(2, 2, 2));

            JournalFixture.write(journal, JournalFixture.replace(3, 2, LineEncoder.noOp(2)));
            assertThat(storedFormat()).isEqualTo(StorageFormat.OLDEST);
        }
    }

    private StorageFormat storedFormat() {
        return Metadata.parse(disk.content(JournalFixture.DIRECTORY + '/' + MetadataFiles.NAME))
                .storageFormat();
    }

    private List<Entry> write(boolean isBorn, long committed) {
        List<Entry> log = List.of(
                isBorn ? Format.birth(0) : LineEncoder.noOp(0), JournalFixture.set(2, 0), JournalFixture.set(3, 0));
        try (Journal journal = JournalFixture.open(disk)) {
            JournalFixture.write(
                    journal, JournalFixture.state(1, 0, 1), JournalFixture.append(2, 1, log.toArray(Entry[]::new)));
            journal.recordCommit(committed);
        }
        return log;
    }

    private void corrupt(String path, int at) {
        byte[] bytes = disk.content(path).clone();
        bytes[at] ^= 1;
        disk.setContent(path, bytes);
    }

    private void loseMetadata() {
        MetadataFiles.NAMES.forEach(name -> disk.remove(JournalFixture.DIRECTORY + '/' + name));
    }

    private void assertFirstEntry(boolean isBorn) {
        List<Entry> replayed = new ArrayList<>();
        try (Journal journal = Journal.open(
                disk,
                JournalFixture.DIRECTORY,
                JournalFixture.IDENTITY,
                JournalLimits.DEFAULT,
                JournalFixture.random(),
                (index, entry, committed, tagLost) -> replayed.add(entry))) {
            assertThat(Format.isBirth(1, replayed.get(0))).as("as replayed").isEqualTo(isBorn);
            assertThat(Format.isBirth(1, journal.read(1, 100).get(0)))
                    .as("as sent to a follower")
                    .isEqualTo(isBorn);
        }
        assertThat(storedFormat()).isEqualTo(isBorn ? StorageFormat.FROM_START : StorageFormat.OLDEST);
    }
}
