package io.tenure.replica.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.protocol.BackupTrailer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PushbackInputStream;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

final class StreamWindowTest {
    private static final int WINDOW_BYTES = 64 << 10;

    @Test
    void theEndOfABackupComesWithTheLastWindowWhereverItsTrailerBegins() throws IOException {
        for (int size = WINDOW_BYTES - 600; size < WINDOW_BYTES + 600; size++) {
            // The first line is not part of the stream, and its length decides that of the trailer.
            for (int headerBytes : new int[] {40, Math.floorMod(-size - 6, 512)}) {
                byte[] line = BackupTrailer.lineAfter(headerBytes + size);
                byte[] file = new byte[size + BackupTrailer.bytesAfter(headerBytes + size)];
                Arrays.fill(file, (byte) '\n');
                System.arraycopy(line, 0, file, size, line.length);
                assertThat((headerBytes + file.length) % 512)
                        .as("what etcdctl requires")
                        .isEqualTo(32);

                StreamWindow window = new StreamWindow(
                        new PushbackInputStream(new ByteArrayInputStream(file), StreamWindow.LOOKAHEAD_BYTES));
                while (window.advance()) {
                    assertThat(window.size()).isLessThan(size);
                }
                assertThat(window.size()).isEqualTo(size);
            }
        }
    }
}
