package io.tenure.kv.store;

import io.tenure.model.snapshot.SnapshotValues;
import io.tenure.storage.entry.KeyValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Sorts the records of a table image by key. It works in small steps, because a second of CPU time would delay every
 * write on a small machine. It first copies all record positions, so that the table's writer can soon stop preserving
 * buckets. It then partitions them into key ranges, and sorts each range when it is read.
 */
final class SortedImage implements SnapshotValues {
    static final int BUCKETS_PER_STEP = 64;
    private static final int POSITIONS_PER_STEP = 1 << 13;
    private static final int RANGE_KEYS = 1 << 11;
    private static final int SAMPLES_PER_RANGE = 8;
    private static final long POSITION_MASK = (1L << Slabs.POSITION_BITS) - 1;

    private enum Phase {
        TAKE,
        FIND_RANGES,
        MOVE_TO_RANGES,
        READ
    }

    private final KeyTable.Image image;
    private Phase phase = Phase.TAKE;
    /** The positions of all records. {@link #findRanges} adds each one's range number in the high bits. */
    private final LongList positions;
    /** How many items the current phase has processed. */
    private int done;

    /** The keys that separate the ranges: range {@code i + 1} starts at {@code bounds[i]}. */
    private byte[][] bounds;
    /**
     * For each key range, the index in {@link #positions} after its last record. During {@link #findRanges}, its record
     * count.
     */
    private int[] ends;
    /** For each key range, the index in {@link #positions} at which {@link #moveToRanges} puts its next record. */
    private int[] filled;

    private int range = -1;
    private Sorted[] inOrder = {};
    private int at = -1;

    private final long[] ahead = new long[Slabs.GROUP];
    /** Keeps the compiler from removing the loads of {@link #prefetchAt}. */
    private int unusedLoads;

    /** A record's position with a copy of its key, for sorting. */
    private static final class Sorted {
        private final byte[] key;
        private final long position;

        private Sorted(byte[] key, long position) {
            this.key = key;
            this.position = position;
        }
    }

    SortedImage(KeyTable.Image image) {
        this.image = image;
        this.positions = image.newList();
    }

    @Override
    public boolean prepare() {
        switch (phase) {
            case TAKE -> takeBuckets();
            case FIND_RANGES -> findRanges();
            case MOVE_TO_RANGES -> moveToRanges();
            case READ -> {}
        }
        return phase != Phase.READ;
    }

    private void takeBuckets() {
        for (int i = 0; i < BUCKETS_PER_STEP; i++) {
            long[] bucket = image.takeBucket();
            if (bucket == null) {
                chooseRanges();
                begin(Phase.FIND_RANGES);
                return;
            }
            for (long position : bucket) {
                positions.set(done++, position);
            }
        }
    }

    private void begin(Phase next) {
        phase = next;
        done = 0;
    }

    /**
     * Picks the range boundaries from a sample. Records are in hash order, so taking every n-th record samples at
     * random.
     */
    private void chooseRanges() {
        int count = image.count();
        int ranges = count / RANGE_KEYS + 1;
        int every = Math.max(1, count / (ranges * SAMPLES_PER_RANGE));
        List<byte[]> sample = new ArrayList<>();
        for (int next = 0; next < count; next += every) {
            sample.add(image.key(positions.get(next)));
        }
        sample.sort(KeyValue::compareKeys);
        bounds = new byte[ranges - 1][];
        Arrays.setAll(bounds, i -> sample.get((int) ((i + 1L) * sample.size() / ranges)));
        ends = new int[ranges];
    }

    private void findRanges() {
        int to = Math.min(done + POSITIONS_PER_STEP, image.count());
        for (; done < to; done++) {
            prefetchAt(done);
            long position = positions.get(done);
            int found = rangeOf(position);
            positions.set(done, ((long) found << Slabs.POSITION_BITS) | position);
            ends[found]++;
        }
        if (done == image.count()) {
            filled = new int[ends.length];
            for (int i = 1; i < ends.length; i++) {
                filled[i] = ends[i - 1];
                ends[i] += ends[i - 1];
            }
            begin(Phase.MOVE_TO_RANGES);
        }
    }

    /** At the start of each group of records, loads all their keys into the CPU cache. */
    private void prefetchAt(int first) {
        int count = first % ahead.length == 0 ? Math.min(ahead.length, image.count() - first) : 0;
        for (int i = 0; i < count; i++) {
            ahead[i] = positions.get(first + i) & POSITION_MASK;
        }
        for (int i = 0; i < count; i++) {
            unusedLoads += image.slabOf(ahead[i])[image.offsetOf(ahead[i])];
        }
    }

    /** Partitions the list in place. Each swap moves one record into its range. */
    private void moveToRanges() {
        for (int moves = 0; moves < POSITIONS_PER_STEP; moves++) {
            while (filled[done] == ends[done]) {
                done++;
                if (done == ends.length) {
                    begin(Phase.READ);
                    return;
                }
            }
            int from = filled[done];
            long position = positions.get(from);
            int to = filled[(int) (position >>> Slabs.POSITION_BITS)]++;
            positions.set(from, positions.get(to));
            positions.set(to, position);
        }
    }

    /** Returns the record's range, which is the number of boundaries at or below its key. */
    private int rangeOf(long position) {
        byte[] slab = image.slabOf(position);
        int offset = image.offsetOf(position);
        int from = offset + Slabs.HEADER_BYTES;
        int to = from + Slabs.keyLength(slab, offset);
        int low = 0;
        int high = bounds.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (KeyValue.compareKey(bounds[middle], slab, from, to) <= 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    @Override
    public boolean next() {
        while (phase != Phase.READ) {
            prepare();
        }
        at++;
        while (at == inOrder.length && range + 1 < ends.length) {
            sort(++range);
            at = 0;
        }
        return at < inOrder.length;
    }

    private void sort(int next) {
        int begin = next == 0 ? 0 : ends[next - 1];
        inOrder = new Sorted[ends[next] - begin];
        for (int i = 0; i < inOrder.length; i++) {
            prefetchAt(begin + i);
            long position = positions.get(begin + i) & POSITION_MASK;
            inOrder[i] = new Sorted(image.key(position), position);
        }
        positions.forgetBefore(ends[next]);
        Arrays.sort(inOrder, (a, b) -> KeyValue.compareKeys(a.key, b.key));
    }

    @Override
    public byte[] keyValue() {
        return image.keyValue(inOrder[at].position);
    }

    @Override
    public void close() {
        image.close();
    }
}
