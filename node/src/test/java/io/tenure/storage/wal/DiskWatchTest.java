package io.tenure.storage.wal;

import static io.tenure.storage.wal.JournalFixture.FOLDER;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.storage.disk.CrashDisk;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class DiskWatchTest {
    private static final long RESERVE_BYTES = 1 << 20;

    private final CrashDisk disk = new CrashDisk();
    private long nowNanos = Long.MAX_VALUE - 7;
    private final DiskWatch watch = new DiskWatch(disk, FOLDER, () -> nowNanos, RESERVE_BYTES, () -> 0, space -> {});

    private void fillAfterALookAt(long spareBytes) {
        disk.limitTo(RESERVE_BYTES + spareBytes);
        watch.look(true, false, false);
        disk.limitTo(0);
    }

    @Test
    void withLittleRoomEachGroupIsCauseToLook() {
        fillAfterALookAt(DiskWatch.AMPLE_BYTES);
        watch.look(true, false, false);
        assertThat(watch.isShort()).isTrue();
    }

    @Test
    void withAmpleRoomOnlyOneThatComesLater() {
        fillAfterALookAt(DiskWatch.AMPLE_BYTES + 1);
        nowNanos += TimeUnit.MILLISECONDS.toNanos(DiskWatch.AMPLE_MILLIS) - 1;
        watch.look(true, false, false);
        assertThat(watch.isShort()).isFalse();
        nowNanos++;
        watch.look(true, false, false);
        assertThat(watch.isShort()).isTrue();
    }

    @Test
    void aRefusedWriteCountsAtOnce() {
        fillAfterALookAt(2 * DiskWatch.AMPLE_BYTES);
        watch.look(false, true, false);
        assertThat(watch.isShort()).isTrue();
    }
}
