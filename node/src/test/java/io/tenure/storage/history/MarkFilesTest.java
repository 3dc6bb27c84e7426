package io.tenure.storage.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.disk.MemoryDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

final class MarkFilesTest {
    private final MemoryDisk disk = new MemoryDisk();
    private final HistoryDirectory directory = new HistoryDirectory(disk, "data", 1);

    private MarkFiles open(long bytesMax) {
        return new MarkFiles(new SharedFiles(directory, bytesMax, () -> {}, () -> {}));
    }

    @Test
    void aTimeMarkIsStoredEveryIdleMinuteAndJustBeforeAndAfterAChange() {
        MarkFiles files = open(1 << 20);
        for (long second = 0; second < 140; second++) {
            files.add(new Mark(1000 * second, second < 130 ? 1 : 2, 0), false);
        }
        MarkFiles stored = open(1 << 20);
        assertThat(stored.marksOf(stored.periods().get(0)))
                .map(mark -> mark.timeMillis() / 1000)
                .containsExactly(0L, 60L, 120L, 129L, 130L);
    }

    @Test
    void timesResolveToIndexesAcrossFilesAndTheOldestFileIsDeletedFirst() {
        MarkFiles files = open(500_000);
        long end = 2L * MarkFiles.MARKS_PER_FILE;
        for (long second = 0; second < end + 5; second++) {
            files.add(new Mark(1000 * second, second, 0), false);
        }
        files.trim();
        Times times = new Times(open(500_000));
        assertThat(times.resolve(5_000)).isEmpty();
        for (long second = end - 3; second < end + 3; second++) {
            assertThat(times.resolve(1000 * second + 999)).map(Mark::index).contains(second);
            assertThat(times.timeOfChange(second)).isEqualTo(1000 * second);
        }
    }

    @Test
    void aCorruptLineAndATornEndAreSkipped() throws IOException {
        MarkFiles files = open(1 << 20);
        files.add(new Mark(1_000, 5, 0), false);
        files.add(new Mark(9_000, 7, 0), false);
        DiskFile file = disk.open(directory.marksPath(1));
        file.write("1000 ".length(), ByteBuffer.wrap(new byte[] {'6'}));
        file.write(file.size(), ByteBuffer.allocate(4096));
        Times times = new Times(open(1 << 20));
        assertThat(times.resolve(1_000)).isEmpty();
        assertThat(times.resolve(9_000)).map(Mark::index).contains(7L);
    }

    @Test
    void aClusterTimeThatWasSetBackShortensNoTtl() {
        MarkFiles files = open(1 << 20);
        files.add(new Mark(1_000, 5, 9_000), false);
        files.add(new Mark(2_000, 9, 4_000), false);
        assertThat(new Times(files).clusterMillisAt(7, 0, 20_000)).isEqualTo(4_000);
    }
}
