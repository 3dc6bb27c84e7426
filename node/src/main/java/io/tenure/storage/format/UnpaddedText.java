package io.tenure.storage.format;

import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.disk.ForwardingDisk;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The active segment's text file, with the size that it would have without the spaces at its end. A scan therefore
 * treats a padded log like one that was appended to: padding is not a torn write, and padding in place of synced
 * entries means that the log has lost its end.
 */
final class UnpaddedText extends ForwardingDisk.ForwardingFile {
    private final long size;

    UnpaddedText(DiskFile text) throws IOException {
        super(text);
        size = endOfText(text);
    }

    @Override
    public long size() {
        return size;
    }

    private static long endOfText(DiskFile text) throws IOException {
        ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
        for (long end = text.size(); end > 0; end -= BLOCK_BYTES) {
            long start = Math.max(0, end - BLOCK_BYTES);
            text.readFully(start, block.clear().limit((int) (end - start)));
            for (int length = block.limit(); length > 0; length--) {
                if (block.get(length - 1) != ' ') {
                    return start + length;
                }
            }
        }
        return 0;
    }
}
