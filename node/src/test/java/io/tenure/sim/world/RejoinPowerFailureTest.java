package io.tenure.sim.world;

import static io.tenure.storage.wal.JournalFixture.DIRECTORY;
import static io.tenure.storage.wal.JournalFixture.IDENTITY;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.storage.disk.Disk;
import io.tenure.storage.wal.Journal;
import io.tenure.storage.wal.JournalFixture;
import io.tenure.storage.wal.Rejoin;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The power fails during each disk operation of a rejoin, on a disk that can lose the rename of a directory. */
final class RejoinPowerFailureTest {
    /** The operations that create the marker: until they are done, the rejoin has not begun. */
    private static final int MARKING_OPERATIONS = 3;

    private final Timeline timeline = new Timeline();

    @ParameterizedTest
    @ValueSource(doubles = {0, 0.5, 1})
    void theNextStartFinishesTheRejoinAndKeepsTheOldLog(double survival) throws IOException {
        for (int operation = 1; ; operation++) {
            SimDisk disk = newDisk(operation);
            Disk process = disk.mount();
            try (Journal journal = JournalFixture.open(process)) {
                JournalFixture.write(
                        journal, JournalFixture.state(1, 2, 1), JournalFixture.append(2, 1, JournalFixture.set(1, 2)));
            }
            List<Long> crashTimes = new ArrayList<>();
            disk.crashAtOperation(operation, crashTimes::add);
            Rejoin.begin(process, DIRECTORY, IDENTITY, 10_000, new Random(1));
            if (crashTimes.isEmpty()) {
                assertThat(operation).isGreaterThan(20);
                return;
            }
            timeline.runUntil(crashTimes.getFirst());
            disk.onPowerLoss(survival);

            Disk restarted = disk.mount();
            Rejoin.resume(restarted, DIRECTORY, IDENTITY, 10_000, new Random(2));

            try (Journal journal = JournalFixture.open(restarted)) {
                if (journal.recovery().hardState().rejoining()) {
                    assertThat(journal.lastIndex()).isZero();
                    assertThat(restarted
                                    .openForReading(DIRECTORY + ".old-1/logs.txt")
                                    .size())
                            .isPositive();
                } else {
                    assertThat(operation).isLessThanOrEqualTo(MARKING_OPERATIONS);
                    assertThat(journal.lastIndex()).isOne();
                }
            }
        }
    }

    private SimDisk newDisk(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        return new SimDisk(timeline, random.split(), new DiskLatency(random.split(), 1_000_000, 0));
    }
}
