package io.tenure.storage.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.raft.Entry;
import io.tenure.raft.HardState;
import io.tenure.raft.Persist;
import io.tenure.storage.disk.CrashDisk;
import io.tenure.storage.entry.Format;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The entries that convert an old log to the latest format, with a power failure before each disk call. */
final class ConversionCrashTest {
    private static final int OLD_ENTRIES = 2;
    private static final List<Entry> LOG =
            OldLogs.of("SET a 1", "FORMAT 2", "FORMAT 3", "FORMAT 4", "FORMAT 5", "FORMAT 6");

    @Test
    void theMetadataNamesTheFormatOfTheLogAndTheConversionContinues() {
        CrashScenario<AtomicInteger> scenario = new CrashScenario<>(
                JournalLimits.DEFAULT, AtomicInteger::new, ConversionCrashTest::convert, (disk, synced, _, where) -> {
                    try (Journal journal = JournalFixture.open(disk)) {
                        assertThat(journal.lastIndex()).as(where).isGreaterThanOrEqualTo(synced.get());
                        assertThat(formatOf(journal))
                                .as(where)
                                .isEqualTo(1 + Math.max(0, journal.lastIndex() - OLD_ENTRIES));
                    }
                    convert(disk, synced);
                    try (Journal journal = JournalFixture.open(disk)) {
                        assertThat(JournalFixture.lines(JournalFixture.readAll(journal)))
                                .as(where)
                                .isEqualTo(JournalFixture.lines(LOG));
                        assertThat(formatOf(journal)).as(where).isEqualTo(Format.LATEST);
                    }
                });

        assertThat(scenario.crashAtEveryCall()).isGreaterThan(100);
    }

    private static long formatOf(Journal journal) {
        return journal.metadata().storageFormat().number();
    }

    private static void convert(CrashDisk disk, AtomicInteger synced) {
        Journal journal = JournalFixture.open(disk);
        for (int at = (int) journal.lastIndex(); at < LOG.size(); at++) {
            journal.write(
                    List.of(new Persist(at + 1, new HardState(0, 0, 0), 0, at + 1, LOG.subList(at, at + 1), null)));
            synced.set(at + 1);
        }
        journal.close();
    }
}
