package io.tenure.storage.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QuotaDiskTest {
    @TempDir
    Path parent;

    private Path directory;
    private QuotaDisk disk;

    @BeforeEach
    void createDirectory() throws Exception {
        directory = Files.createDirectory(parent.resolve("node"));
        disk = new QuotaDisk(new FileDisk(), directory.toString(), 100);
    }

    @Test
    void aWriteStopsAtTheQuotaAndSucceedsAfterATruncation() throws Exception {
        try (DiskFile file = disk.open(directory + "/logs.txt")) {
            file.write(0, ByteBuffer.allocate(60));
            assertThat(disk.usableBytes(directory.toString())).isEqualTo(40);

            ByteBuffer tooMuch = ByteBuffer.allocate(50);
            assertThatThrownBy(() -> file.write(60, tooMuch))
                    .isInstanceOf(DiskFullException.class)
                    .hasMessageEndingWith(
                            "logs.txt: the data directory has reached its quota of 100 bytes (limits.dataBytesMax)");
            assertThat(file.size()).isEqualTo(100);
            assertThat(tooMuch.remaining()).isEqualTo(10);
            assertThat(disk.usableBytes(directory.toString())).isZero();

            file.write(0, ByteBuffer.allocate(100)); // Overwriting needs no space.
            file.truncate(60);
            file.write(60, ByteBuffer.allocate(40));
        }
    }

    @Test
    void countsAllFilesInTheDirectoryAndNoneOutside() throws Exception {
        Path ballast = Files.write(directory.resolve("ballast"), new byte[200]);
        try (DiskFile inside = disk.open(directory + "/a");
                DiskFile outside = disk.open(parent + "/a")) {
            outside.write(0, ByteBuffer.allocate(200));
            assertThatThrownBy(() -> inside.write(0, ByteBuffer.allocate(1))).isInstanceOf(DiskFullException.class);

            Files.delete(ballast);
            inside.write(0, ByteBuffer.allocate(100));
        }
    }

    @Test
    void countsTheHistoryAndEachHardLinkedFileOnce() throws Exception {
        Files.write(directory.resolve("a"), new byte[60]);
        disk.createDirectory(directory + "/history");
        disk.link(directory + "/a", directory + "/history/a");
        assertThat(disk.usableBytes(directory.toString())).isEqualTo(40);
        disk.delete(directory + "/a");
        assertThat(disk.usableBytes(directory.toString())).isEqualTo(40);
        disk.deleteNow(directory + "/history/a");
        assertThat(disk.usableBytes(directory.toString())).isEqualTo(100);
    }
}
