package io.tenure.storage.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.raft.Entry;
import io.tenure.storage.disk.CrashDisk;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.entry.SampleValues;
import io.tenure.storage.format.CorruptionException;
import io.tenure.storage.wal.Journal;
import io.tenure.storage.wal.JournalFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class RepairValuesTest {
    @Test
    void repairRestoresAnyValueInTheFormThatItWasWrittenIn() {
        for (int seed = 0; seed < 20; seed++) {
            Random random = new Random(seed);
            List<Entry> log = logAcrossUpgrades(random);
            CrashDisk disk = new CrashDisk();
            try (Journal journal = JournalFixture.open(disk)) {
                JournalFixture.write(
                        journal, JournalFixture.state(1, 1, 1), JournalFixture.append(2, 1, log.toArray(Entry[]::new)));
                journal.recordCommit(log.size());
            }
            byte[] intact = disk.content(JournalFixture.TEXT).clone();
            byte[] corrupt = intact.clone();
            for (int i = 0; i < 3; i++) {
                corrupt[random.nextInt(corrupt.length)] ^= 1;
            }
            disk.setContent(JournalFixture.TEXT, corrupt);
            assertThatThrownBy(() -> JournalFixture.open(disk)).isInstanceOf(CorruptionException.class);

            RepairFixture.repairFrom(disk, log, log.size());
            RepairFixture.assertLines(disk, log, "seed " + seed);
            assertThat(disk.content(JournalFixture.TEXT)).isEqualTo(intact);
        }
    }

    /** The log of an old cluster, which has escaped its binary values before it got Base64. */
    private static List<Entry> logAcrossUpgrades(Random random) {
        List<Entry> log = new ArrayList<>();
        for (int format = 2; format <= 3; format++) {
            log.add(LineEncoder.formatUpgrade(format, 1));
            for (int i = 0; i < 5; i++) {
                log.add(SampleValues.escapedSet("k" + i, SampleValues.next(random, 2000)));
            }
        }
        log.add(LineEncoder.formatUpgrade(4, 1));
        for (int i = 0; i < 20; i++) {
            log.add(SampleValues.set("k" + i, SampleValues.next(random, 2000)));
        }
        assertThat(log).map(JournalFixture::line).anyMatch(line -> line.contains(" \\b"));
        return log;
    }
}
