package io.tenure.storage.wal;

import static io.tenure.storage.wal.JournalFixture.DIRECTORY;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.storage.disk.CrashDisk;
import org.junit.jupiter.api.Test;

final class DiskWatchTest {
    private static final long RESERVE_BYTES = 1 << 20;

    private final CrashDisk disk = new CrashDisk();
    private final DiskWatch watch = new DiskWatch(disk, DIRECTORY, () -> 0, RESERVE_BYTES, () -> 0, space -> {});

    @Test
    void aDiskThatFillsUpAtOnceIsNoticedAfterTheNextWrite() {
        disk.limitTo(1L << 40);
        watch.check(true, false, false);
        assertThat(watch.isShort()).isFalse();
        disk.limitTo(0);
        watch.check(true, false, false);
        assertThat(watch.isShort()).isTrue();
    }

    @Test
    void aRefusedWriteImmediatelyMarksTheDiskAsFull() {
        disk.limitTo(1L << 40);
        watch.check(true, false, false);
        watch.check(false, true, false);
        assertThat(watch.isShort()).isTrue();
    }
}
