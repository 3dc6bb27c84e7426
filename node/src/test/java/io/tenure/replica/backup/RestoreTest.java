package io.tenure.replica.backup;

import static io.tenure.storage.wal.JournalFixture.DIRECTORY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.config.Settings;
import io.tenure.kv.store.MemoryBounds;
import io.tenure.protocol.BackupHeader;
import io.tenure.protocol.BackupTrailer;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.storage.disk.CrashDisk;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.entry.SampleValues;
import io.tenure.storage.format.StorageException;
import io.tenure.storage.wal.Journal;
import io.tenure.storage.wal.JournalCheck;
import io.tenure.storage.wal.JournalFixture;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RestoreTest {
    private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");
    /** 100,000 for each second of 2026. */
    private static final long BASE_INDEX = 365L * 86_400 * 100_000;

    private static final String SETTINGS = """
            nodeId: 0
            clusterId: tenure
            dataDir: data
            members:
              - {id: 0, peer: '127.0.0.1:7100', client: '127.0.0.1:7200'}
            """;
    private static final Settings PARSED = Settings.parse("new.yaml", SETTINGS);

    private boolean hasLoaded;

    @Test
    void aFailureOfAnyDiskOperationLeavesNoDirectoryThatStartsEmpty() {
        CrashDisk whole = new CrashDisk();
        restore(whole);
        int refused = 0;
        for (int call = 1; call <= whole.calls; call++) {
            CrashDisk disk = interrupt(new CrashDisk(), call);
            boolean hasBegun = hasLoaded;
            for (CrashDisk.Unsynced unsynced : CrashDisk.Unsynced.values()) {
                CrashDisk left = disk.afterCrash(unsynced, new Random(call));
                if (hasBegun || !left.contents().isEmpty()) {
                    refused += requireCompleteOrRefused(left) ? 0 : 1;
                }
            }
        }
        assertThat(refused).isGreaterThan(whole.calls);
    }

    @Test
    void aRepeatedRestoreCanBeInterruptedToo() {
        CrashDisk whole = new CrashDisk();
        restore(whole);
        int beforeTheMarkerIsDeleted = whole.kinds.lastIndexOf("delete") + 1;
        CrashDisk unfinished = interrupt(new CrashDisk(), beforeTheMarkerIsDeleted);
        CrashDisk repeated = unfinished.afterCrash(CrashDisk.Unsynced.SURVIVES, new Random(1));
        restore(repeated);
        for (int call = 1; call <= repeated.calls; call++) {
            CrashDisk disk = unfinished.afterCrash(CrashDisk.Unsynced.SURVIVES, new Random(1));
            requireCompleteOrRefused(
                    interrupt(disk, call).afterCrash(CrashDisk.Unsynced.SURVIVES_IN_PART, new Random(call)));
        }
    }

    @Test
    void aRestoreIsRefusedIfTheClockIsBehindTheOldData() {
        Restore restore = new Restore(new CrashDisk(), PARSED, Clock.fixed(NOW, ZoneOffset.UTC), false);
        restore.requireClockAfter(NOW.plusSeconds(5));
        assertThatThrownBy(() -> restore.requireClockAfter(NOW.plusSeconds(3600)))
                .hasMessageContaining("the old data are from 2027-01-01T01:00:00Z");
    }

    @Test
    void aNewerBackupThatIsRestoredLaterGetsTheHigherIndex() {
        long ofYesterday = baseIndex(500, NOW.minus(Duration.ofDays(1)), NOW);
        long ofToday = baseIndex(900, NOW, NOW.plusSeconds(60));

        assertThat(ofYesterday).isEqualTo(BASE_INDEX);
        assertThat(ofToday).isEqualTo(BASE_INDEX + 60 * 100_000);
    }

    @Test
    void aRestoreOfAClusterThatWasJustRestoredDoesNotRunAheadOfLaterRestores() {
        long second = baseIndex(BASE_INDEX + 10, NOW.plusSeconds(60), NOW.plusSeconds(7200));
        long third = baseIndex(500, NOW, NOW.plusSeconds(7260));

        assertThat(second).isGreaterThan(BASE_INDEX + 10).isLessThan(third);
    }

    @Test
    void theIndexHas14DigitsUntil2057() {
        assertThat(baseIndex(500, NOW, Instant.parse("2057-01-01T00:00:00Z"))).isLessThan(100_000_000_000_000L);
    }

    @Test
    void anIndexThatIsAheadOfTheClockRisesByABillionAndTheAgeOfTheData() {
        long ahead = 2 * BASE_INDEX;
        assertThat(baseIndex(ahead, NOW.minusNanos(7_000), NOW)).isEqualTo(ahead + 1_000_000_007);
        assertThat(baseIndex(500, NOW, Instant.EPOCH)).isGreaterThan(500_000_000);

        Instant undated =
                new Restore(new CrashDisk(), PARSED, Clock.fixed(NOW, ZoneOffset.UTC), false).timeOfUndatedData();
        assertThat(baseIndex(500, undated, NOW)).isEqualTo(BASE_INDEX);
        assertThat(baseIndex(ahead, undated, NOW)).isEqualTo(ahead + 1_000_000_000 + BASE_INDEX);
    }

    private long baseIndex(long lastIndex, Instant savedAt, Instant now) {
        return new Restore(new CrashDisk(), PARSED, Clock.fixed(now, ZoneOffset.UTC), true)
                .run(savedAt, () -> load(lastIndex), JournalFixture.random())
                .baseIndex();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, Format.LATEST})
    void anyValueSurvivesASnapshotItsBackupAndTheRestore(int format) {
        Random random = new Random(format);
        List<byte[]> values = Stream.generate(() -> SampleValues.next(random, 3000))
                .limit(300)
                .toList();
        StateLoader loader = new StateLoader(MemoryBounds.NONE);
        for (int i = 0; i < values.size(); i++) {
            int formatNow = Math.min(format, 1 + i / 50);
            if (formatNow > loader.store.format().number()) {
                loader.apply(loader.last().index() + 1, LineEncoder.formatUpgrade(formatNow, 1));
            }
            Entry set = formatNow < 4
                    ? SampleValues.escapedSet("k" + i, values.get(i))
                    : SampleValues.set("k" + i, values.get(i));
            loader.apply(loader.last().index() + 1, set);
        }
        byte[] snapshot = restored(new SavedState(
                        loader.store, loader.last(), loader.last().index(), 0, false))
                .content(DIRECTORY + "/snapshot.txt");
        assertThat(new String(snapshot, StandardCharsets.UTF_8)).contains(" \\b");

        byte[] backup = JournalFixture.concat(new BackupHeader("old", NOW).toBytes(), snapshot);
        CrashDisk disk = restored(backup, MemoryBounds.NONE, new CrashDisk());
        SavedState state = new Survivor(disk, DIRECTORY).load(MemoryBounds.NONE);
        assertThat(state.store().hasLatestFormat()).isTrue();
        for (int i = 0; i < values.size(); i++) {
            byte[] found = state.store().find(("k" + i).getBytes(StandardCharsets.UTF_8));
            assertThat(KeyValue.stamp(found, 0, 0)).isEqualTo(SampleValues.keyValue("k" + i, values.get(i)));
        }
    }

    @Test
    void aBackupThatEndsInsideItsChecksumIsCalledCutOff() {
        StateLoader loader = new StateLoader(MemoryBounds.NONE);
        loader.apply(1, SampleValues.escapedSet("a", "1".getBytes(StandardCharsets.UTF_8)));
        byte[] snapshot = restored(new SavedState(loader.store, loader.last(), 1, 0, false))
                .content(DIRECTORY + "/snapshot.txt");
        byte[] backup = JournalFixture.concat(new BackupHeader("old", NOW).toBytes(), snapshot);
        byte[] cut = JournalFixture.concat(backup, BackupTrailer.lineAfter(backup.length));

        assertThatThrownBy(() -> restored(cut, MemoryBounds.NONE, new CrashDisk()))
                .hasMessageContaining("the checksum that 'etcdctl snapshot save' appends is cut off");
    }

    @Test
    void aBackupMustFitInMemoryAndARefusedOneLeavesNoCopy() {
        StateLoader loader = new StateLoader(MemoryBounds.NONE);
        for (int index = 1; index <= 100; index++) {
            loader.apply(
                    index, SampleValues.escapedSet("k" + index, "v".repeat(1000).getBytes(StandardCharsets.UTF_8)));
        }
        byte[] snapshot = restored(new SavedState(loader.store, loader.last(), 100, 0, false))
                .content(DIRECTORY + "/snapshot.txt");
        byte[] backup = JournalFixture.concat(new BackupHeader("old", NOW).toBytes(), snapshot);
        CrashDisk disk = new CrashDisk();

        assertThatThrownBy(() -> restored(backup, new MemoryBounds(50_000, 100_000, 0), disk))
                .hasMessage(StateLoader.HEAP_TOO_SMALL);
        assertThat(disk.contents().keySet()).noneMatch(path -> path.contains("snapshot"));

        restored(backup, new MemoryBounds(50_000, 150_000, 0), disk);
        assertThat(new Survivor(disk, DIRECTORY).load(MemoryBounds.NONE).store().keyCount())
                .isEqualTo(100);
    }

    /** A node corrects the suffix when it starts, but an older version may read it first. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void aRestoredDirectoryNamesTheLatestFormatWhateverTheOldDataHad(int format) {
        StateLoader loader = new StateLoader(MemoryBounds.NONE);
        loader.apply(1, LineEncoder.noOp(1));
        for (int next = 2; next <= format; next++) {
            loader.apply(loader.last().index() + 1, LineEncoder.formatUpgrade(next, 1));
        }

        CrashDisk disk = restored(
                new SavedState(loader.store, loader.last(), loader.last().index(), 0, false));

        assertThat(new String(disk.content(DIRECTORY + "/metadata.txt"), StandardCharsets.UTF_8))
                .contains("reads\\sformat\\s6,");
    }

    private static CrashDisk restored(SavedState state) {
        CrashDisk disk = new CrashDisk();
        new Restore(disk, PARSED, Clock.fixed(NOW, ZoneOffset.UTC), true)
                .run(NOW, () -> state, JournalFixture.random());
        return disk;
    }

    private static CrashDisk restored(byte[] backup, MemoryBounds memory, CrashDisk disk) {
        BackupFile file = new BackupFile(new CrashDisk(), "backup", new ByteArrayInputStream(backup));
        new Restore(disk, PARSED, Clock.fixed(NOW, ZoneOffset.UTC), true)
                .run(file, memory, Runnable::run, _ -> {}, JournalFixture.random());
        return disk;
    }

    private CrashDisk interrupt(CrashDisk disk, int call) {
        disk.crashAt = call;
        assertThatThrownBy(() -> restore(disk)).isInstanceOf(CrashDisk.Crash.class);
        return disk;
    }

    /** Returns whether the restore had finished. Otherwise it is repeated. */
    private boolean requireCompleteOrRefused(CrashDisk disk) {
        boolean isComplete = !JournalCheck.check(disk, DIRECTORY).isCorrupt();
        if (!isComplete) {
            assertThatThrownBy(() -> JournalFixture.open(disk))
                    .isExactlyInstanceOf(StorageException.class)
                    .hasMessageContaining("Repeat that command");
            restore(disk);
        }
        try (Journal journal = JournalFixture.open(disk)) {
            assertThat(journal.recovery().log().last()).isEqualTo(new EntryId(BASE_INDEX, 3));
        }
        SavedState state = new Survivor(disk, DIRECTORY).load(MemoryBounds.NONE);
        assertThat(state.store().get("key 1")).isEqualTo("value1");
        assertThat(state.timeMillis()).isEqualTo(9000);
        return isComplete;
    }

    private void restore(CrashDisk disk) {
        hasLoaded = false;
        Restore restore = new Restore(disk, PARSED, Clock.fixed(NOW, ZoneOffset.UTC), false);
        restore.run(NOW, () -> load(500), JournalFixture.random());
    }

    private SavedState load(long lastIndex) {
        hasLoaded = true;
        StateLoader loader = new StateLoader(MemoryBounds.NONE);
        loader.apply(lastIndex, JournalFixture.set(1, 3));
        return new SavedState(loader.store, loader.last(), lastIndex, 9000, false);
    }
}
