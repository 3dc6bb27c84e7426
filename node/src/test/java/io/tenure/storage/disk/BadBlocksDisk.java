package io.tenure.storage.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * A disk with bad blocks, which are read as on a {@link FileDisk}. Writing part of a bad block fails too, because the
 * operating system reads the block first.
 */
public final class BadBlocksDisk extends ForwardingDisk {
    public static final int BLOCK = DiskFile.BLOCK_BYTES;

    private final Map<String, NavigableSet<Integer>> bad = new HashMap<>();

    /** The position of each failed read. */
    public final List<Long> found = new ArrayList<>();

    /** Whether any write makes all blocks readable again. */
    public boolean healOnWrite;

    /** The error that a bad block causes. */
    IOException error = new IOException("Input/output error");

    public BadBlocksDisk(Disk disk) {
        super(disk);
    }

    /** Makes these blocks unreadable until the file is replaced, or truncated before them. */
    public void makeUnreadable(String path, Integer... blocks) {
        blocksOf(path).addAll(List.of(blocks));
    }

    private NavigableSet<Integer> blocksOf(String path) {
        return bad.computeIfAbsent(path, first -> new TreeSet<>());
    }

    @Override
    public DiskFile open(String path) throws IOException {
        return wrap(path, super.open(path));
    }

    @Override
    public DiskFile openForReading(String path) throws IOException {
        return wrap(path, super.openForReading(path));
    }

    private DiskFile wrap(String path, DiskFile file) {
        return new FileWithBadBlocks(
                new BadFile(file, blocksOf(path)), SystemErrors.OF_MACHINE::meansUnreadable, found::add);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        super.rename(from, to);
        bad.put(to, blocksOf(from));
        bad.remove(from);
    }

    @Override
    public void delete(String path) throws IOException {
        super.delete(path);
        bad.remove(path);
    }

    private final class BadFile extends ForwardingFile {
        private final NavigableSet<Integer> blocks;

        BadFile(DiskFile file, NavigableSet<Integer> blocks) {
            super(file);
            this.blocks = blocks;
        }

        private void require(long from, long to) throws IOException {
            Integer next = blocks.ceiling((int) (from / BLOCK));
            if (next != null && (long) next * BLOCK < to) {
                throw error;
            }
        }

        @Override
        public int read(long position, ByteBuffer target) throws IOException {
            require(position, Math.min(position + target.remaining(), size()));
            return super.read(position, target);
        }

        @Override
        public void write(long position, ByteBuffer source) throws IOException {
            require(position, position + source.remaining());
            super.write(position, source);
            if (healOnWrite) {
                bad.values().forEach(NavigableSet::clear);
            }
        }

        @Override
        public void truncate(long size) throws IOException {
            if (size % BLOCK != 0) {
                require(size, size + 1);
            }
            super.truncate(size);
            blocks.tailSet((int) (size / BLOCK), true).clear();
        }
    }
}
