package io.tenure.storage.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

final class FileDiskTest {
    @TempDir
    private Path temporary;

    @Test
    void distinguishesAFullDiskFromOtherErrors() throws IOException {
        FileDisk disk = new FileDisk();
        assertThat(disk.usableBytes(temporary.toString())).isPositive();
        assertThatThrownBy(() -> disk.usableBytes(temporary + "/none")).isInstanceOf(IOException.class);
        assumeThat(Path.of("/dev/full")).exists();
        try (DiskFile full = disk.open("/dev/full")) {
            assertThatThrownBy(() -> full.write(0, ByteBuffer.allocate(8)))
                    .isInstanceOf(DiskFullException.class)
                    .hasMessageContaining("/dev/full");
        }
    }

    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aPipeInPlaceOfAFileDoesNotBlock() throws Exception {
        assumeThat(Path.of("/usr/bin/mkfifo")).exists();
        String pipe = temporary + "/members.txt";
        assertThat(new ProcessBuilder("/usr/bin/mkfifo", pipe).start().waitFor())
                .isZero();
        try (DiskFile file = new FileDisk().openForReading(pipe)) {
            assertThat(file.size()).isZero();
        }
    }

    @Test
    void aMappedFileIsReadBeyondFourGigabytesAndUpToItsEnd() throws IOException {
        String path = temporary + "/sparse";
        long position = 5L << 30;
        FileDisk disk = new FileDisk();
        try (DiskFile file = disk.open(path)) {
            file.write(position, ByteBuffer.wrap(new byte[] {1, 2, 3}));
        }
        try (DiskFile file = disk.openMapped(path)) {
            assertThat(file).isInstanceOf(MappedFile.class);
            ByteBuffer target = ByteBuffer.allocate(5).put((byte) 9);
            assertThat(file.read(position, target)).isEqualTo(3);
            assertThat(target.array()).containsExactly(9, 1, 2, 3, 0);
            assertThat(file.read(position + 3, target)).isEqualTo(-1);
        }
    }

    /** In an unknown locale, the free space decides whether an error means a full disk. */
    @Test
    void recognizesAFullDiskWithoutKnowingTheErrorMessage() throws IOException {
        assumeThat(Path.of("/dev/full")).exists();
        try (DiskFile full = new FileDisk(new FreeSpace(List.of(), 4096)).open("/dev/full")) {
            assertThatThrownBy(() -> full.write(0, ByteBuffer.allocate(8))).isInstanceOf(DiskFullException.class);
        }
        try (DiskFile full = new FileDisk(new FreeSpace(List.of(), 1 << 20)).open("/dev/full")) {
            assertThatThrownBy(() -> full.write(0, ByteBuffer.allocate(8)))
                    .isInstanceOf(IOException.class)
                    .isNotInstanceOf(DiskFullException.class);
            assertThatThrownBy(() -> full.write(0, ByteBuffer.allocate(1 << 20)))
                    .as("more than is left")
                    .isInstanceOf(DiskFullException.class);
        }
        FileDisk little = new FileDisk(new FreeSpace(List.of(), 0));
        assertThatThrownBy(() -> little.open(temporary + "/none/file"))
                .as("a missing directory")
                .isInstanceOf(NoSuchFileException.class);
    }

    /** The messages are learned from special files that are always full or unreadable. */
    @Test
    void learnsTheErrorMessagesOfThisLocale() throws IOException {
        assumeThat(Path.of("/dev/full")).exists();
        assumeThat(Path.of("/proc/self/mem")).exists();
        try (FileChannel full = FileChannel.open(Path.of("/dev/full"), StandardOpenOption.WRITE)) {
            assertThatThrownBy(() -> full.write(ByteBuffer.allocate(1)))
                    .satisfies(
                            error -> assertThat(SystemErrors.OF_MACHINE.full()).contains(error.getMessage()));
        }
        try (FileChannel memory = FileChannel.open(Path.of("/proc/self/mem"), StandardOpenOption.READ)) {
            assertThatThrownBy(() -> memory.read(ByteBuffer.allocate(1)))
                    .satisfies(error ->
                            assertThat(SystemErrors.OF_MACHINE.unreadable()).contains(error.getMessage()))
                    .isInstanceOfSatisfying(
                            IOException.class,
                            error -> assertThat(SystemErrors.OF_MACHINE.meansUnreadable(error))
                                    .isTrue());
        }
    }

    @Test
    void spaceIsFreedInTheBackgroundWithFewOpenFiles() throws IOException {
        List<Runnable> waiting = new ArrayList<>();
        FileDisk disk = new FileDisk(waiting::add);
        String path = temporary.resolve("large").toString();
        for (int i = 0; i < 2 * DeferredDeletion.WAITING_MAX; i++) {
            makeLarge(disk, path);
            disk.delete(path);
        }
        assertThat(waiting).hasSize(DeferredDeletion.WAITING_MAX).allSatisfy(Runnable::run);
        waiting.clear();

        makeLarge(disk, path);
        DiskFile sent = disk.openForReading(path);
        disk.delete(path);
        sent.close();
        sent.close();
        assertThat(waiting)
                .as("a reader may be the last to close the file")
                .hasSize(2)
                .allSatisfy(Runnable::run);
    }

    private static void makeLarge(Disk disk, String path) throws IOException {
        try (DiskFile file = disk.openNew(path)) {
            file.write(128 << 20, ByteBuffer.allocate(1));
        }
    }

    /** The space of a large file may be freed later, which callers must not notice. */
    @Test
    void renamingOrDeletingALargeFileTakesEffectAtOnce() throws IOException {
        FileDisk disk = new FileDisk();
        String large = temporary.resolve("large").toString();
        String other = temporary.resolve("other").toString();
        for (String path : List.of(large, other)) {
            try (DiskFile file = disk.openNew(path)) {
                file.write(17 << 20, ByteBuffer.wrap(path.getBytes(StandardCharsets.UTF_8)));
            }
        }
        disk.rename(other, large);
        assertThat(disk.exists(other)).isFalse();
        byte[] end = new byte[other.length()];
        try (DiskFile file = disk.openForReading(large)) {
            file.readFully(17 << 20, ByteBuffer.wrap(end));
        }
        assertThat(new String(end, StandardCharsets.UTF_8)).isEqualTo(other);
        disk.delete(large);
        assertThat(disk.exists(large)).isFalse();
        assertThatThrownBy(() -> disk.delete(large)).isInstanceOf(IOException.class);
    }

    /** A node that starts on a full disk waits for space, so it must recognize this error. */
    @Test
    void creatingOrLockingADirectoryReportsAFullDisk() throws IOException {
        assumeThat(Path.of("/dev/full")).exists();
        Path lock = Files.createSymbolicLink(temporary.resolve("lock"), Path.of("/dev/full"));
        assertThatThrownBy(() -> new FileDisk().lock(temporary.toString()))
                .isInstanceOf(DiskFullException.class)
                .hasMessageContaining("lock");
        Files.delete(lock);
        Path file = Files.writeString(temporary.resolve("file"), "x");
        assertThatThrownBy(() -> new FileDisk(new FreeSpace(List.of("Not a directory"), 1 << 20))
                        .createDirectory(file + "/below"))
                .isInstanceOf(DiskFullException.class);
        assertThatThrownBy(() -> new FileDisk(new FreeSpace(List.of(), 0)).createDirectory(file + "/below"))
                .as("a read-only file system has no free space, but is not a full disk")
                .isNotInstanceOf(DiskFullException.class);
    }

    private record FreeSpace(List<String> fullMessages, long bytes) implements FileDisk.FreeSpace {
        @Override
        public long usableBytes(Path path) {
            return bytes;
        }
    }

    @Test
    void aLinkedDataDirectoryIsTheSameAsItsTarget() throws IOException {
        Path target = Files.createDirectory(temporary.resolve("logs_node_0.ssd"));
        String link = Files.createSymbolicLink(temporary.resolve("logs_node_0"), target)
                .toString();
        assertThat(new FileDisk().isSame(link, target.toString())).isTrue();
        assertThat(new FileDisk().isSame(link, temporary.toString())).isFalse();
    }
}
