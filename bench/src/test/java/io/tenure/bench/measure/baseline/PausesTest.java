package io.tenure.bench.measure.baseline;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.testing.GrowingTime;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("measuring")
final class PausesTest {
    /** Competing threads take three quarters of the CPU time, which must show up as pauses. */
    @Test
    void competingThreadsShowUpAsPauses() throws InterruptedException {
        GrowingTime.fromMillis(1000, window -> {
            AtomicBoolean stop = new AtomicBoolean();
            List<Thread> others = new ArrayList<>();
            for (int i = 0; i < 3 * Runtime.getRuntime().availableProcessors(); i++) {
                Thread other = new Thread(() -> {
                    while (!stop.get()) {
                        Thread.onSpinWait();
                    }
                });
                other.setDaemon(true);
                other.start();
                others.add(other);
            }
            Pauses pauses = Pauses.measure(window.toMillis() / 1e3);
            stop.set(true);
            for (Thread other : others) {
                other.join();
            }
            GrowingTime.needsTime(() -> assertThat(pauses.share()).isBetween(0.3, 1.0));
            GrowingTime.needsTime(() -> assertThat(pauses.p50Millis()).isGreaterThanOrEqualTo(1));
            // A busier machine has fewer pauses, but longer ones.
            GrowingTime.needsTime(
                    () -> assertThat(pauses.perSecond() * pauses.p50Millis()).isGreaterThan(10));
            assertThat(pauses.describe()).contains("a busy core is paused").endsWith("% of the time");
        });
    }

    @Test
    void measuringPausesDuringFsyncsLeavesNoFiles(@TempDir Path directory) throws Exception {
        GrowingTime.fromMillis(500, window -> {
            GrowingTime.needsTime(() -> assertThat(Pauses.measureDuringFsyncs(directory, window.toMillis() / 1e3)
                            .share())
                    .isBetween(0.0, 1.0));
            assertThat(directory).isEmptyDirectory();
        });
    }
}
