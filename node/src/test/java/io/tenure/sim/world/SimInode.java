package io.tenure.sim.world;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * A simulated file: its visible content, its durable content, and the unsynced changes. Each change has a start time,
 * so that a crash can discard the later ones.
 */
public final class SimInode {
    /** A disk writes this many bytes atomically. */
    public static final int SECTOR_BYTES = 512;

    /** The product's disk layer returns this byte for unreadable data. */
    private static final byte UNREADABLE = (byte) 0xff;

    private enum Kind {
        WRITE,
        TRUNCATE,
        SYNC,
        FAILED_SYNC
    }

    private static final class Change {
        private final Kind kind;
        private final long time;
        /** The completion time of an fsync, or the start time of any other change. */
        private final long end;
        /** Where a write begins, or the size after a truncation. */
        private final int position;

        private final byte[] bytes;

        private Change(Kind kind, long time, long end, int position, byte[] bytes) {
            this.kind = kind;
            this.time = time;
            this.end = end;
            this.position = position;
            this.bytes = bytes;
        }
    }

    private Bytes current = new Bytes();
    private Bytes durable = new Bytes();
    /** The page cache as of the last fsync. After a failed fsync, it has data that the disk lacks. */
    private Bytes cached = new Bytes();

    private final List<Change> pending = new ArrayList<>();

    /** The sectors that a fault has destroyed. They stay unreadable until they are overwritten. */
    private final BitSet lost = new BitSet();

    /** Returns a file with this durable content. */
    static SimInode holding(byte[] bytes) {
        SimInode inode = new SimInode();
        inode.write(0, 0, ByteBuffer.wrap(bytes));
        inode.onPowerLoss(0, 2, new SplittableRandom(0));
        return inode;
    }

    int size() {
        return current.size;
    }

    int read(int position, ByteBuffer into) {
        int count = Math.min(into.remaining(), current.size - position);
        if (count <= 0) {
            return -1;
        }
        into.put(current.bytes, position, count);
        return count;
    }

    void write(long time, int position, ByteBuffer from) {
        byte[] bytes = new byte[from.remaining()];
        from.get(bytes);
        change(new Change(Kind.WRITE, time, time, position, bytes));
    }

    void truncate(long time, int size) {
        change(new Change(Kind.TRUNCATE, time, time, size, null));
    }

    /**
     * Makes all earlier changes durable at time {@code end}. The fsync starts at {@code time}, which may be after
     * {@code now}.
     */
    void sync(long now, long time, long end) {
        settle(now);
        pending.add(new Change(Kind.SYNC, time, end, 0, null));
    }

    /**
     * Simulates a failed fsync: the dirty pages are marked clean and never written, though reads may still return them.
     */
    void failSync(long time, long end) {
        pending.add(new Change(Kind.FAILED_SYNC, time, end, 0, null));
    }

    /** Whether the disk holds {@code bytes} at {@code position}, at {@code now}. */
    boolean isDurable(long now, long position, byte[] bytes, int offset, int length) {
        settle(now);
        return position + length <= durable.size
                && Arrays.equals(
                        durable.bytes, (int) position, (int) position + length, bytes, offset, offset + length);
    }

    /** Flips a bit, both on disk and in the cache. */
    public void flipBit(int position, int bit) {
        for (Bytes copy : List.of(durable, cached, current)) {
            if (position < copy.size) {
                copy.bytes[position] ^= (byte) (1 << bit);
            }
        }
    }

    /** Truncates the file, both on disk and in the cache. */
    public void cutShort(int size) {
        for (Bytes copy : List.of(durable, cached, current)) {
            copy.resize(Math.min(copy.size, size));
        }
    }

    /** Makes a sector unreadable, both on disk and in the cache. */
    public void loseSector(int sector) {
        lost.set(sector);
        for (Bytes copy : List.of(durable, cached, current)) {
            copy.fillSector(sector, UNREADABLE);
        }
    }

    /** Returns whether the range includes an unreadable sector. */
    boolean isUnreadable(int from, int end) {
        int sector = lost.nextSetBit(from / SECTOR_BYTES);
        while (sector >= 0 && sector * SECTOR_BYTES < end) {
            if (current.isSectorFilled(sector, UNREADABLE)) {
                return true;
            }
            sector = lost.nextSetBit(sector + 1);
        }
        return false;
    }

    byte[] durableContent(long now) {
        settle(now);
        return Arrays.copyOf(durable.bytes, durable.size);
    }

    /** Simulates a process crash. Unsynced writes stay in the page cache. */
    void onProcessDeath(long now, boolean cacheIsDropped) {
        discardUnstarted(now);
        if (cacheIsDropped) {
            cached = durable.copy();
        }
        current = cached.copy();
        pending.forEach(each -> current.apply(each));
    }

    /**
     * Simulates a power failure. Each sector, and the file size, keeps one of its versions since the last fsync.
     * {@code survival} is the chance that it keeps the newest for certain.
     *
     * @return how many bytes were lost or changed
     */
    long onPowerLoss(long now, double survival, RandomGenerator random) {
        onProcessDeath(now, false);
        Bytes result = durable.copy();
        int versions = pending.size();
        Map<Integer, Integer> versionOfSector = new TreeMap<>();
        for (int i = 0; i < versions; i++) {
            Change each = pending.get(i);
            int from = each.position;
            int to = each.kind == Kind.TRUNCATE ? result.size : from + each.bytes.length;
            for (int sector = from / SECTOR_BYTES; sector * SECTOR_BYTES < to; sector++) {
                int version = versionOfSector.computeIfAbsent(sector, s -> draw(versions, survival, random));
                if (i < version) {
                    result.apply(each, sector * SECTOR_BYTES, (sector + 1) * SECTOR_BYTES);
                }
            }
        }
        int sizeVersion = draw(versions, survival, random);
        int size = sizeVersion == 0 ? durable.size : cached.size;
        for (int i = 0; i < sizeVersion; i++) {
            Change each = pending.get(i);
            size = each.kind == Kind.TRUNCATE ? each.position : Math.max(size, each.position + each.bytes.length);
        }
        result.resize(size);
        long lost = current.differences(result);
        current = result;
        durable = result.copy();
        cached = result.copy();
        pending.clear();
        return lost;
    }

    private void change(Change change) {
        pending.add(change);
        current.apply(change);
    }

    /** Picks how many of the unsynced changes have reached a sector. */
    private static int draw(int versions, double survival, RandomGenerator random) {
        if (random.nextDouble() < survival) {
            return versions;
        }
        return random.nextInt(versions + 1);
    }

    /** Makes the changes durable whose fsync has completed by {@code now}. */
    private void settle(long now) {
        int settled = 0;
        for (int i = 0; i < pending.size(); i++) {
            Change sync = pending.get(i);
            if (sync.end > now) {
                break;
            }
            if (sync.kind == Kind.SYNC || sync.kind == Kind.FAILED_SYNC) {
                List<Change> covered = pending.subList(settled, i);
                covered.forEach(each -> cached.apply(each));
                if (sync.kind == Kind.SYNC) {
                    covered.forEach(each -> durable.apply(each));
                    // A failed fsync loses pages for good, but every successful fsync persists the current size.
                    durable.resize(cached.size);
                }
                settled = i + 1;
            }
        }
        pending.subList(0, settled).clear();
    }

    private void discardUnstarted(long now) {
        settle(now);
        pending.removeIf(each -> each.time > now || each.kind == Kind.SYNC || each.kind == Kind.FAILED_SYNC);
    }

    /** A growable array of bytes. */
    private static final class Bytes {
        private byte[] bytes = new byte[0];
        private int size;

        Bytes copy() {
            Bytes copy = new Bytes();
            copy.bytes = Arrays.copyOf(bytes, size);
            copy.size = size;
            return copy;
        }

        void apply(Change change) {
            if (change.kind == Kind.WRITE || change.kind == Kind.TRUNCATE) {
                apply(change, 0, Integer.MAX_VALUE);
                resize(
                        change.kind == Kind.TRUNCATE
                                ? change.position
                                : Math.max(size, change.position + change.bytes.length));
            }
        }

        /** Applies the part of a change between two offsets, without shrinking the file. */
        void apply(Change change, int from, int to) {
            int begin = Math.max(from, change.position);
            if (change.kind == Kind.TRUNCATE) {
                if (begin < Math.min(to, size)) {
                    Arrays.fill(bytes, begin, Math.min(to, size), (byte) 0);
                }
                return;
            }
            int end = Math.min(to, change.position + change.bytes.length);
            if (begin < end) {
                resize(Math.max(size, end));
                System.arraycopy(change.bytes, begin - change.position, bytes, begin, end - begin);
            }
        }

        void resize(int newSize) {
            if (newSize > bytes.length) {
                bytes = Arrays.copyOf(bytes, Math.max(newSize, bytes.length * 2));
            }
            if (newSize < size) {
                Arrays.fill(bytes, newSize, size, (byte) 0);
            }
            size = newSize;
        }

        void fillSector(int sector, byte value) {
            Arrays.fill(bytes, startOf(sector), startOf(sector + 1), value);
        }

        boolean isSectorFilled(int sector, byte value) {
            int from = startOf(sector);
            while (from < startOf(sector + 1) && bytes[from] == value) {
                from++;
            }
            return from > startOf(sector) && from == startOf(sector + 1);
        }

        private int startOf(int sector) {
            return Math.min(sector * SECTOR_BYTES, size);
        }

        long differences(Bytes other) {
            long differences = Math.abs(size - other.size);
            for (int i = 0; i < Math.min(size, other.size); i++) {
                differences += bytes[i] == other.bytes[i] ? 0 : 1;
            }
            return differences;
        }
    }
}
