package io.tenure.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.config.SettingsScrub;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.wal.Scrub;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Only complete passes count, because a clean pass is what separates new corruption from a failed repair. */
final class ScrubStageTest {
    @TempDir
    private Path directory;

    private long nowNanos = 7;

    @Test
    void anIncompletePassIsNotCounted() {
        SettingsScrub settings = new SettingsScrub(1_000, 1 << 20);
        Scrub scrub = new Scrub(new FileDisk(), directory.toString(), problems -> {});
        ScrubStage stage = new ScrubStage(scrub, () -> {}, () -> nowNanos, settings);
        for (int pass = 1; pass <= 3; pass++) {
            nowNanos += TimeUnit.SECONDS.toNanos(1);
            assertThat(stage.wakeAtNanos()).isLessThanOrEqualTo(nowNanos);
            stage.doWork();
            assertThat(stage.wakeAtNanos())
                    .as("the next pass is still scheduled")
                    .isGreaterThan(nowNanos);
        }
        assertThat(stage.passes()).isZero();
        stage.onClose();
    }
}
