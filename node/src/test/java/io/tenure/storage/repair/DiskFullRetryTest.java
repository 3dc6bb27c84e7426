package io.tenure.storage.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.storage.disk.DiskFullException;
import io.tenure.storage.disk.MemoryDisk;
import org.junit.jupiter.api.Test;

final class DiskFullRetryTest {
    @Test
    void aRepairThatLacksSpaceDeletesTheHistory() {
        String old = "data/history/0000000000000007-snapshot-5.txt";
        MemoryDisk disk = new MemoryDisk();
        disk.createDirectory("data/history");
        disk.open(old);
        DiskFullRetry retry = new DiskFullRetry(disk, "data");
        retry.attempt("repair", () -> {
            if (disk.exists(old)) {
                throw new DiskFullException("full");
            }
            return true;
        });
        assertThat(retry.isWaiting()).isTrue();
        assertThat(retry.retry()).isTrue();
    }
}
