package io.tenure.replica.backup;

import static io.tenure.storage.wal.JournalFixture.DIRECTORY;
import static io.tenure.storage.wal.JournalFixture.append;
import static io.tenure.storage.wal.JournalFixture.set;
import static io.tenure.storage.wal.JournalFixture.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.kv.store.MemoryBounds;
import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.model.snapshot.StorageFormat;
import io.tenure.raft.EntryId;
import io.tenure.storage.disk.CrashDisk;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.format.MetadataFiles;
import io.tenure.storage.format.StorageException;
import io.tenure.storage.snapshot.SampleHeaders;
import io.tenure.storage.snapshot.SnapshotWriter;
import io.tenure.storage.wal.Journal;
import io.tenure.storage.wal.JournalFixture;
import io.tenure.storage.wal.JournalLimits;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SurvivorTest {
    private static final long SNAPSHOT_MILLIS = 86_400_000;

    private final CrashDisk disk = new CrashDisk();

    /** Any corruption either is refused or leaves the result unchanged. */
    @Test
    void recoveryIgnoresLogCorruptionOnlyIfTheSnapshotCoversIt() throws IOException {
        fill(SNAPSHOT_MILLIS + 1000);
        for (String name : List.of("logs-1.txt", "logs-1.idx", "logs-4.txt", "logs-4.idx", "logs-7.txt")) {
            byte[] good = disk.content(DIRECTORY + '/' + name);
            int refused = 0;
            for (int at = 0; at < good.length; at++) {
                byte[] bad = good.clone();
                bad[at] = (byte) (bad[at] == '\n' ? 'x' : '\n');
                disk.setContent(DIRECTORY + '/' + name, bad);
                refused += isRecovered() ? 0 : 1;
            }
            disk.setContent(DIRECTORY + '/' + name, good);
            if (name.equals("logs-7.txt")) {
                assertThat(refused).as("entry 9 is not in the snapshot").isGreaterThanOrEqualTo(good.length / 3);
            } else if (name.startsWith("logs-1.")) {
                assertThat(refused).as(name).isZero();
            }
        }
        disk.remove(DIRECTORY + "/logs-1.txt");
        assertThat(isRecovered()).isTrue();
        disk.remove(DIRECTORY + "/logs-7.txt");
        assertThat(isRecovered()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"86401000, 86400000", "1000, 0"})
    void withoutTheTimeFileRecoveryUsesTheSnapshotTimeUnlessAKeyExpiresEarlier(long expiryMillis, long expectedMillis)
            throws IOException {
        fill(expiryMillis);
        SavedState state = load(MemoryBounds.NONE);
        assertThat(state.timeMillis()).isEqualTo(expectedMillis);
        assertThat(state.isTimeLost()).isTrue();
    }

    @Test
    void aLogOfLargeOverwritesNeedsNoMoreMemoryThanItsResult() {
        Random random = new Random(1);
        try (Journal journal = JournalFixture.open(disk)) {
            for (int i = 1; i <= 300; i++) {
                String value = "x".repeat(20_000 + random.nextInt(20_000));
                write(journal, append(i, i, LineEncoder.set("key" + random.nextInt(20), value, 7, i, 1)));
            }
        }
        long bytesMax = 4 << 20;
        assertThat(load(new MemoryBounds(bytesMax / 2, bytesMax, 0)).store().heldBytes())
                .isLessThanOrEqualTo(bytesMax);
        assertThatThrownBy(() -> load(new MemoryBounds(100_000, 200_000, 0))).hasMessageContaining("-Xmx");
    }

    @Test
    void aLogThatCannotShowItsStorageFormatIsRefused() throws IOException {
        try (Journal journal = JournalFixture.open(disk)) {
            write(journal, append(1, 1, Format.birth(0), set(2, 0)));
        }
        byte[] records = disk.content(JournalFixture.INDEX);
        disk.setContent(JournalFixture.INDEX, new byte[0]);
        assertThat(load(MemoryBounds.NONE).store().format())
                .as("by the metadata")
                .isEqualTo(StorageFormat.FROM_START);

        MetadataFiles files = new MetadataFiles(disk, DIRECTORY);
        files.write(files.read().withFormat(StorageFormat.OLDEST).rejoiningAs(77));
        assertThatThrownBy(() -> load(MemoryBounds.NONE))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("lost both its metadata and the record of entry 1");

        disk.setContent(JournalFixture.INDEX, records);
        assertThat(load(MemoryBounds.NONE).store().format()).as("by the record").isEqualTo(StorageFormat.FROM_START);
    }

    private boolean isRecovered() {
        try {
            SavedState state = load(MemoryBounds.NONE);
            assertThat(state.last()).isEqualTo(new EntryId(10, 2));
            assertThat(state.store().size()).isEqualTo(3);
            assertThat(state.store().get("key 9")).isEqualTo("value9");
            return true;
        } catch (StorageException e) {
            assertThat(e).hasMessageContaining("cannot be recovered");
            return false;
        }
    }

    private SavedState load(MemoryBounds memory) {
        return new Survivor(disk, DIRECTORY).load(memory);
    }

    /** Writes the segments 1..3, 4..6, 7..9 and 10, and a snapshot at index 8 with one expiring key. */
    private void fill(long expiryMillis) throws IOException {
        try (Journal journal = JournalFixture.open(disk, new JournalLimits(50, 1 << 20))) {
            for (int i = 1; i <= 10; i++) {
                write(journal, append(i, i, set(i, i / 5)));
            }
            SnapshotHeader header =
                    new SnapshotHeader(new EntryId(8, 1), 0, 0, 0, SNAPSHOT_MILLIS, 0, SampleHeaders.NEW_CLUSTER);
            try (SnapshotWriter writer = new SnapshotWriter(disk, DIRECTORY, header)) {
                writer.value(KeyValue.stamp(KeyValue.of("lock", "held"), 5, expiryMillis));
                writer.finish();
            }
            journal.adoptSnapshot();
        }
    }
}
