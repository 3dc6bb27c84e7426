package io.tenure.bench.measure.bigdata;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("measuring")
final class SlowWritesTest {
    private static final long MILLI = 1_000_000;

    @Test
    void onlyOverlappingFsyncsAreAttributedToASlowWrite(@TempDir Path directory) throws Exception {
        try (SlowWrites slow =
                new SlowWrites(directory, List.of(ProcessHandle.current().pid()))) {
            long later = System.nanoTime() + 3_600_000 * MILLI;
            slow.synced(later - 900 * MILLI, later - 500 * MILLI);
            slow.synced(later - 50 * MILLI, later + 120 * MILLI);
            slow.ended(later, later + 300 * MILLI);
            slow.ended(later, later + 260 * MILLI);
            slow.ended(later + 5000 * MILLI, later + 5200 * MILLI);
            assertThat(slow.report())
                    .satisfiesExactly(
                            line -> assertThat(line).endsWith("longest write 300 ms"),
                            line -> assertThat(line)
                                    .contains("a write of 300 ms; disk waits during it: fsync probe 120 ms"));
        }
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void journalWaitsAreAttributedToASlowWriteUnlessTheSampleWasLate(@TempDir Path directory) throws Exception {
        CompletableFuture<Void> named = new CompletableFuture<>();
        CompletableFuture<Void> end = new CompletableFuture<>();
        Runnable idle = () -> {
            named.complete(null);
            end.join();
        };
        new Thread(idle, "tenure-journal").start();
        named.join();
        try (SlowWrites slow =
                new SlowWrites(directory, List.of(ProcessHandle.current().pid()))) {
            long later = System.nanoTime() + 3_600_000 * MILLI;
            slow.sampled(later - 10 * MILLI, later + 20 * MILLI, true, true);
            slow.sampled(later + 20 * MILLI, later + 50 * MILLI, false, true);
            slow.sampled(later + 50 * MILLI, later + 60 * MILLI, false, false);
            slow.sampled(later + 200 * MILLI, later + 900 * MILLI, true, true);
            slow.ended(later, later + 300 * MILLI);
            assertThat(slow.report().get(1))
                    .endsWith("any journal 50 ms, leader's journal 20 ms; machine stalled 100 ms");
        } finally {
            end.complete(null);
        }
    }
}
