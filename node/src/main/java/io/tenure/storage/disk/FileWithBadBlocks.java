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
     * The byte that is returned in place of unreadable data. It never occurs in UTF-8, and gives an index record an
     * invalid, negative length. Zeros would look like a write lost in a power failure, which recovery tolerates, so
     * they could hide the corruption.
     */
    static final byte FILLER = (byte) 0xff;

    private final Predicate<IOException> isOfBadBlock;
    private final LongConsumer found;

    /** Numbers of the blocks that could not be read. */
    private final NavigableSet<Long> bad = new TreeSet<>();

    /**
     * Wraps {@code file}, which must leave the target buffer unchanged when a read fails.
     *
     * @param isOfBadBlock whether an error means a bad block
     * @param found receives the position of each failed read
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

    /** Reads only to the end of the block. The caller's next read may then get all the rest at once. */
    private int readInBlock(long position, ByteBuffer target) throws IOException {
        long left = Math.min(BLOCK_BYTES - position % BLOCK_BYTES, size() - position);
        if (left <= 0) {
            return -1; // The file was truncated meanwhile.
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
        Long next = bad.isEmpty() ? null : bad.ceiling(from / BLOCK_BYTES);
        return next != null && next * BLOCK_BYTES < end;
    }

    private void requireBadBlock(IOException error) throws IOException {
        if (!isOfBadBlock.test(error)) {
            throw error;
        }
    }
}
