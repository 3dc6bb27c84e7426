package io.tenure.bench.measure.bigdata;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.process.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("measuring")
final class SnapshotWatchTest {

    @TempDir
    Path directory;

    @Test
    void operationsDuringASnapshotAreRecordedSeparately() throws Exception {
        try (SnapshotWatch watch = new SnapshotWatch(List.of(directory))) {
            long before = System.nanoTime();
            watch.ended(before - 1000, before);
            assertThat(watch.otherwise().getTotalCount()).isEqualTo(1);
            Path file = Files.createFile(directory.resolve("snapshot.tmp"));
            Await.until(
                    () -> {
                        watch.ended(before, System.nanoTime());
                        return watch.during().getTotalCount() > 0;
                    },
                    () -> "the snapshot to be seen");
            assertThat(watch.snapshots()).isZero();
            Files.delete(file);
            Await.until(() -> watch.snapshots() == 1, () -> "the snapshot's end to be seen");
            long after = System.nanoTime() + 1_000_000_000;
            long count = watch.otherwise().getTotalCount();
            watch.ended(after, after + 1);
            assertThat(watch.otherwise().getTotalCount()).isEqualTo(count + 1);
        }
    }
}
