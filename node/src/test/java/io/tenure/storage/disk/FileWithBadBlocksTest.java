package io.tenure.storage.disk;

import static io.tenure.storage.disk.BadBlocksDisk.BLOCK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Bad blocks read as filler and all other blocks read normally, for any range. */
final class FileWithBadBlocksTest {
    private static final int SIZE = 5 * BLOCK + 700;

    private final CrashDisk disk = new CrashDisk();
    private final BadBlocksDisk badDisk = new BadBlocksDisk(disk);
    private final byte[] expected = new byte[SIZE];

    @BeforeEach
    void fill() {
        for (int at = 0; at < SIZE; at++) {
            expected[at] = (byte) (at / 50 % 100);
        }
        disk.setContent("file", expected);
    }

    private void makeUnreadable(Integer... blocks) {
        badDisk.makeUnreadable("file", blocks);
        for (int block : blocks) {
            Arrays.fill(expected, block * BLOCK, Math.min((block + 1) * BLOCK, SIZE), FileWithBadBlocks.FILLER);
        }
    }

    private byte[] read(int from, int to) throws IOException {
        ByteBuffer target = ByteBuffer.allocate(to - from);
        try (DiskFile file = badDisk.openForReading("file")) {
            file.readFully(from, target);
        }
        return target.array();
    }

    @Test
    void aBadBlockDoesNotAffectItsNeighbours() throws IOException {
        makeUnreadable(2);
        assertThat(read(0, SIZE)).isEqualTo(expected);
        assertThat(badDisk.found).containsExactly(2L * BLOCK);
    }

    @Test
    void theLastBlockEndsWhereTheFileDoes() throws IOException {
        makeUnreadable(5);
        assertThat(read(0, SIZE)).isEqualTo(expected);
        try (DiskFile file = badDisk.openForReading("file")) {
            assertThat(file.read(5 * BLOCK, ByteBuffer.allocate(2 * BLOCK))).isEqualTo(700);
            assertThat(file.read(SIZE, ByteBuffer.allocate(1))).isEqualTo(-1);
        }
    }

    @Test
    void aFullyUnreadableFileReadsAsFiller() throws IOException {
        makeUnreadable(0, 1, 2, 3, 4, 5);
        assertThat(read(0, SIZE)).containsOnly(FileWithBadBlocks.FILLER);
        assertThat(badDisk.found).hasSize(6);
    }

    @Test
    void readsNeedNotBeAlignedToBlocks() throws IOException {
        makeUnreadable(1, 3);
        for (int from = BLOCK - 3; from < 4 * BLOCK + 3; from += 1021) {
            for (int to = from + 1; to < SIZE; to += 1999) {
                assertThat(read(from, to)).as("%d to %d", from, to).isEqualTo(Arrays.copyOfRange(expected, from, to));
            }
        }
    }

    @Test
    void errorsOtherThanBadBlocksArePropagated() {
        makeUnreadable(0);
        for (IOException other : List.of(new ClosedChannelException(), new IOException("Stale file handle"))) {
            badDisk.error = other;
            assertThatThrownBy(() -> read(0, 10)).isSameAs(other);
        }
        assertThat(badDisk.found).isEmpty();
    }
}
