package io.tenure.storage.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/**
 * Wraps a file that may have unreadable blocks. Such a block reads as all {@link #FILLER}, so the reader sees it as
 * corrupt and can still use the data around it.
 */
final class FileWithBadBlocks extends ForwardingDisk.ForwardingFile {
    /**
     * Stands in no text, as UTF-8 has no such byte, and gives a record a negative length, which proves nothing. Zeros would look
     * like what a power failure has kept from the disk, and a record that is lost is let pass where one that has rotted is not.
     */
    static final byte FILLER = (byte) 0xff;

    private final Predicate<IOException> isOfBadBlock;
    private final LongConsumer found;

    /** Numbers of the blocks that could not be read. */
    private final NavigableSet<Long> bad = new TreeSet<>();

    /**
     * Stands before a file whose reads fail where a block is bad, and leave the target as it was then.
     *
     * @param isOfBadBlock tells such a failure from every other
     * @param found takes the position of what could not be read, each time
     */
    FileWithBadBlocks(DiskFile file, Predicate<IOException> isOfBadBlock, LongConsumer found) {
        super(file);
        this.isOfBadBlock = isOfBadBlock;
        this.found = found;
    }

    @Override
    public int read(long position, ByteBuffer target) throws IOException {
        try {
            return super.read(position, target);
        } catch (IOException e) {
            requireBadBlock(e);
            return readInBlock(position, target);
        }
    }

    /** Reads to the end of the block only: whoever wants more asks again, and may get all the rest at once. */
    private int readInBlock(long position, ByteBuffer target) throws IOException {
        long left = Math.min(BLOCK_BYTES - position % BLOCK_BYTES, size() - position);
        if (left <= 0) {
            return -1; // It was cut meanwhile.
        }
        int limit = target.limit();
        int length = (int) Math.min(left, target.remaining());
        target.limit(target.position() + length);
        try {
            return super.read(position, target);
        } catch (IOException e) {
            requireBadBlock(e);
            bad.add(position / BLOCK_BYTES);
            found.accept(position);
            while (target.hasRemaining()) {
                target.put(FILLER);
            }
            return length;
        } finally {
            target.limit(limit);
        }
    }

    @Override
    public boolean isUnreadable(long from, long end) {
        Long next = bad.isEmpty() ? null : bad.ceiling(from / BLOCK_BYTES); // Asked for each line of a log.
        return next != null && next * BLOCK_BYTES < end;
    }

    private void requireBadBlock(IOException error) throws IOException {
        if (!isOfBadBlock.test(error)) {
            throw error;
        }
    }
}
