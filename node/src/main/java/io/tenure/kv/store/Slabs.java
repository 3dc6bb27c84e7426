package io.tenure.kv.store;

import io.tenure.storage.entry.KeyValue;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.TreeMap;

/**
 * Stores key-value records in large arrays, called slabs, so the GC has few objects to trace. {@link KeyTable} compacts
 * a mostly dead slab into the newest one, and the GC frees it once no reader holds it. A large record has its own slab.
 * One thread writes; any thread may read by the protocol that the table describes.
 *
 * <p>A record begins with four bytes: a dead flag (1 bit, for the writer only), the key length (13 bits) and the value
 * length (18 bits). Eight more hold the revision. Then come the key, the value and the other {@link RecordNumbers}.
 */
final class Slabs {
    /** The width of a record's position: its slab number, followed by its offset in units of four bytes. */
    static final int POSITION_BITS = 37;

    /** The number of records that are moved or prefetched together. */
    static final int GROUP = 32;

    static final int HEADER_BYTES = 12;

    private static final int UNIT_BYTES = 4;
    private static final int CACHE_LINE_BYTES = 64;

    /** The garbage allowance: dead records may amount to 1/5 of the live bytes without causing compaction. */
    static final int GARBAGE_SHARE = 5;

    /** The slab size if the GC has no regions, or they are too large. */
    private static final int SLAB_BYTES_USUAL = 256 << 10;

    private static final int SLAB_BYTES_MIN = 4 << 10;
    /** Larger slabs would leave too few bits of a position to number all the slabs of large records. */
    private static final int REGION_BYTES_MAX = 2 << 20;

    /** Larger records get no garbage allowance in the memory accounting. */
    private static final int LARGE_BYTES = 64 << 10;

    /** A longer value is never overwritten in place, so a reader never has to repeat a long copy. */
    private static final int OVERWRITTEN_BYTES_MAX = 8 << 10;

    /** Compaction examines this many slabs, and picks the emptiest. */
    private static final int CANDIDATES = 64;

    /** This many slabs of garbage are always allowed. */
    static final long FREE_SLABS = 2;

    private static final double FULL_ENOUGH = 0.9;

    private static final int DEAD_BIT = 1 << 31;
    private static final int KEY_SHIFT = 18;
    private static final int KEY_LENGTH = (1 << 13) - 1;
    /** As a stored length, this means that the record has its own slab and the value extends to the slab's end. */
    private static final int VALUE_LENGTH = (1 << KEY_SHIFT) - 1;

    private static final int ARRAY_HEADER_BYTES = 16;
    private static final long ALIGNMENT = 8;

    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle SLABS = MethodHandles.arrayElementVarHandle(byte[][].class);

    private final int regionBytes;
    /**
     * The largest slab size, with the array header. It fills a G1 region if possible, because G1 never copies such an
     * array.
     */
    private final int slabBytesMax;

    /** Whether {@link #FREE_SLABS} whole regions are a negligible part of the memory for data. */
    private final boolean hasRegionsToSpare;

    private final int offsetBits;
    /** Larger records have slabs of their own. */
    private final int sharingBytesMax;

    /** The slabs by number, starting at 1. Unused numbers hold null. */
    private volatile byte[][] slabs = new byte[16][];

    private int[] used = new int[16];
    private int[] live = new int[16];
    /** For each slab, how many point-in-time images of the table had been taken when it was created. */
    private long[] imagesBefore = new long[16];

    private final ArrayDeque<Integer> freeNumbers = new ArrayDeque<>();
    private int numbersGiven = 1;
    /** The slab that is appended to; 0 if there is none. */
    private int head;

    /** The slab at which the round-robin search for a slab to compact continues. */
    private int hand;

    /** The slab that is being compacted, or 0. {@link #compactedTo} is the offset reached in it. */
    private int compacting;

    private int compactedTo;
    private long heldBytes;
    /** Bytes wasted because the GC rounds large arrays up to whole regions. */
    private long unusableBytes;

    private long liveBytes;
    private long imagesTaken;
    /** Bytes of released slabs that an image still references. */
    private long retainedBytes;

    /** That memory by the numbers of the open images. A slab counts for the newest image that references it. */
    private final TreeMap<Long, Long> retainedByImage = new TreeMap<>();

    /** The number of the newest open image, or 0. */
    private long newestImage;

    Slabs(MemoryBounds bounds) {
        this.regionBytes = bounds.regionBytes();
        boolean fits = regionBytes > 0 && regionBytes <= REGION_BYTES_MAX;
        this.slabBytesMax = fits ? regionBytes : SLAB_BYTES_USUAL;
        this.hasRegionsToSpare = fits && bounds.dataBytesMax() / CANDIDATES >= regionBytes;
        this.sharingBytesMax = Math.min(slabBytesMax / 4, VALUE_LENGTH);
        this.offsetBits = Integer.numberOfTrailingZeros(slabBytesMax / UNIT_BYTES);
    }

    /** Returns the slab of a position, or null. Any thread. */
    byte[] slabOf(long position) {
        return slabOf(slabs, position);
    }

    /** Looks the slab up in the given array, which may be an image's copy. */
    byte[] slabOf(byte[][] imageSlabs, long position) {
        int number = numberOf(position);
        return number < imageSlabs.length ? (byte[]) SLABS.getAcquire(imageSlabs, number) : null;
    }

    /**
     * Loads a record, which may be gone, into the CPU cache. The result only keeps the loads from being optimized away.
     * Any thread.
     */
    int prefetch(long position) {
        byte[] slab = slabOf(position);
        if (slab == null) {
            return 0;
        }
        int offset = Math.min(offsetOf(position), slab.length - 1);
        return slab[offset] + slab[Math.min(offset + 2 * CACHE_LINE_BYTES - 1, slab.length - 1)];
    }

    int offsetOf(long position) {
        return (int) (position & ((1L << offsetBits) - 1)) * UNIT_BYTES;
    }

    private int numberOf(long position) {
        return (int) (position >>> offsetBits);
    }

    private long positionOf(int number, int offset) {
        return ((long) number << offsetBits) | (offset / UNIT_BYTES);
    }

    static int keyLength(byte[] slab, int offset) {
        return (header(slab, offset) >>> KEY_SHIFT) & KEY_LENGTH;
    }

    /** Returns the length of the record's value, including the numbers that follow it. */
    static int valueLength(byte[] slab, int offset) {
        int length = header(slab, offset) & VALUE_LENGTH;
        return length < VALUE_LENGTH ? length : slab.length - HEADER_BYTES - keyLength(slab, offset);
    }

    /** Returns the length of the record's value, without the numbers that follow it. */
    static int ownValueLength(byte[] slab, int offset) {
        return valueLength(slab, offset) - RecordNumbers.bytes(slab, offset);
    }

    /** Like {@link #valueLength}, but without the creation revision and the version, which every key is charged for. */
    static int chargedLength(byte[] slab, int offset) {
        return valueLength(slab, offset) - RecordNumbers.countsBytes(slab, offset);
    }

    private static int header(byte[] slab, int offset) {
        return (int) INTS.get(slab, offset);
    }

    /** Whether the record's key equals {@code bytes} from {@code from} (inclusive) to {@code to} (exclusive). */
    static boolean hasKey(byte[] slab, int offset, byte[] bytes, int from, int to) {
        int start = offset + HEADER_BYTES;
        return keyLength(slab, offset) == to - from && Arrays.equals(slab, start, start + to - from, bytes, from, to);
    }

    /** Returns a copy of the record's key, encoded in the {@link KeyValue} byte layout with an empty value. */
    static byte[] key(byte[] slab, int offset) {
        return KeyValue.copyOf(slab, offset + HEADER_BYTES, keyLength(slab, offset), 0);
    }

    /** Returns a copy of the record, encoded in the {@link KeyValue} byte layout. */
    static byte[] keyValue(byte[] slab, int offset) {
        return RecordNumbers.copyOut(slab, offset, Integer.MAX_VALUE);
    }

    /** Returns a copy of the record without its value. */
    static byte[] stampedKey(byte[] slab, int offset) {
        return RecordNumbers.copyOut(slab, offset, 0);
    }

    static int recordBytes(int keyLength, int valueLength) {
        return (HEADER_BYTES + keyLength + valueLength + UNIT_BYTES - 1) & -UNIT_BYTES;
    }

    /** Returns the record's size plus its garbage allowance, which is independent of the slab size. */
    static long bytesWithGarbage(int keyLength, int valueLength) {
        int record = recordBytes(keyLength, valueLength);
        return record > LARGE_BYTES ? record : record + record / GARBAGE_SHARE;
    }

    /** Copies a live record to the newest slab, and returns its new position. */
    long copy(long position) {
        byte[] slab = slabOf(position);
        int offset = offsetOf(position);
        int keyLength = keyLength(slab, offset);
        int valueLength = valueLength(slab, offset);
        long copy = reserve(keyLength, valueLength);
        System.arraycopy(slab, offset, slabOf(copy), offsetOf(copy), HEADER_BYTES + keyLength + valueLength);
        return copy;
    }

    /** Appends a record whose key and value are ranges of {@code bytes}, and returns its position. */
    long append(byte[] bytes, int keyStart, int keyLength, int valueStart, int valueLength, RecordNumbers numbers) {
        int storedLength = valueLength + numbers.bytes();
        long position = reserve(keyLength, storedLength);
        byte[] slab = slabOf(position);
        int offset = offsetOf(position);
        INTS.set(slab, offset, (keyLength << KEY_SHIFT) | Math.min(storedLength, VALUE_LENGTH));
        System.arraycopy(bytes, keyStart, slab, offset + HEADER_BYTES, keyLength);
        putValue(position, bytes, valueStart, valueLength, numbers);
        return position;
    }

    /** Whether the record is short enough to be overwritten in place. That never changes. Any thread. */
    static boolean isShort(byte[] slab, int offset) {
        return valueLength(slab, offset) <= OVERWRITTEN_BYTES_MAX;
    }

    /** Whether a value of this length, with its numbers, may take the place of the record's value. */
    boolean canOverwrite(long position, int storedLength) {
        byte[] slab = slabOf(position);
        int offset = offsetOf(position);
        return valueLength(slab, offset) == storedLength && isShort(slab, offset) && !isInImage(numberOf(position));
    }

    /** Writes all of a record but its lengths and its key. */
    void putValue(long position, byte[] bytes, int valueStart, int valueLength, RecordNumbers numbers) {
        byte[] slab = slabOf(position);
        int offset = offsetOf(position);
        int valueAt = offset + HEADER_BYTES + keyLength(slab, offset);
        System.arraycopy(bytes, valueStart, slab, valueAt, valueLength);
        numbers.put(slab, offset, valueAt + valueLength);
    }

    private long reserve(int keyLength, int valueLength) {
        int length = recordBytes(keyLength, valueLength);
        int number = length > sharingBytesMax ? open(HEADER_BYTES + keyLength + valueLength) : headWithRoom(length);
        int offset = used[number];
        used[number] += length;
        live[number] += length;
        liveBytes += length;
        return positionOf(number, offset);
    }

    private int headWithRoom(int length) {
        if (head == 0 || slabs[head].length - used[head] < length) {
            // The slab size is proportional to the live data, so that a small table also has slabs to compact.
            long wanted = Math.max(liveBytes / CANDIDATES, 4L * length);
            long size = Math.max(SLAB_BYTES_MIN, Math.min(Long.highestOneBit(wanted) * 2, slabBytesMax));
            // G1 would copy a smaller slab twice, and then keep it until the old generation is collected.
            boolean fillsRegion = hasRegionsToSpare && liveBytes >= regionBytes;
            closeHead();
            head = open((fillsRegion ? regionBytes : (int) size) - ARRAY_HEADER_BYTES);
        }
        return head;
    }

    private void closeHead() {
        int closed = head;
        head = 0;
        if (closed > 0 && live[closed] == 0) {
            release(closed);
        }
    }

    private int open(int length) {
        int number = freeNumbers.isEmpty() ? numbersGiven++ : freeNumbers.poll();
        if (number == 1 << (POSITION_BITS - offsetBits)) {
            throw new IllegalStateException("more than " + (heldBytes >> 20) + " MiB of keys and values");
        }
        if (number == slabs.length) {
            byte[][] more = Arrays.copyOf(slabs, 2 * number);
            used = Arrays.copyOf(used, 2 * number);
            live = Arrays.copyOf(live, 2 * number);
            imagesBefore = Arrays.copyOf(imagesBefore, 2 * number);
            slabs = more;
        }
        used[number] = 0;
        live[number] = 0;
        imagesBefore[number] = imagesTaken;
        heldBytes += heapBytes(length);
        unusableBytes += heapBytes(length) - arrayBytes(length);
        SLABS.setRelease(slabs, number, new byte[length]);
        return number;
    }

    /**
     * Marks a record as dead. Its slot must have been changed first, so that a concurrent reader that rechecks its slot
     * starts over.
     */
    void drop(long position) {
        int number = numberOf(position);
        byte[] slab = slabs[number];
        int offset = offsetOf(position);
        int length = recordBytes(keyLength(slab, offset), valueLength(slab, offset));
        INTS.set(slab, offset, header(slab, offset) | DEAD_BIT);
        live[number] -= length;
        liveBytes -= length;
        if (live[number] == 0 && number != head) {
            release(number);
        }
    }

    /** Releases a slab that has no live records. */
    private void release(int number) {
        long bytes = heapBytes(slabs[number].length);
        heldBytes -= bytes;
        unusableBytes -= bytes - arrayBytes(slabs[number].length);
        if (isInImage(number)) {
            retainedBytes += bytes;
            retainedByImage.merge(newestImage, bytes, Long::sum);
        }
        SLABS.setRelease(slabs, number, null);
        freeNumbers.add(number);
        compacting = compacting == number ? 0 : compacting;
    }

    private boolean isInImage(int number) {
        return imagesBefore[number] < newestImage;
    }

    /**
     * Whether there is more garbage than allowed.
     *
     * @param spareBytes unused memory that may also hold garbage, which saves compaction work
     */
    boolean hasTooMuchGarbage(long spareBytes) {
        long allowed = Math.max(allowedGarbageBytes(), Math.min(liveBytes, spareBytes)) + FREE_SLABS * headBytes();
        return heldBytes - liveBytes > allowed;
    }

    /** Returns how much garbage is always allowed. */
    long allowedGarbageBytes() {
        return liveBytes / GARBAGE_SHARE;
    }

    int slabBytesMax() {
        return slabBytesMax;
    }

    int headBytes() {
        return head == 0 ? SLAB_BYTES_MIN : slabs[head].length;
    }

    /**
     * Finds live records in a sparse slab, for the table to copy, repoint and drop. The slab is released with its last
     * record. Slabs that an image references are skipped, because compacting them would free nothing.
     *
     * @param positions receives up to {@link #GROUP} positions
     * @return the number of records, or 0 if no slab is worth compacting
     */
    int findToMove(long[] positions) {
        int count = 0;
        while (count == 0) {
            if (compacting == 0) {
                compacting = chooseForCompaction();
                compactedTo = 0;
            }
            if (compacting == 0) {
                return 0;
            }
            byte[] slab = slabs[compacting];
            while (count < GROUP && compactedTo < used[compacting]) {
                if (header(slab, compactedTo) >= 0) {
                    positions[count++] = positionOf(compacting, compactedTo);
                }
                compactedTo += recordBytes(keyLength(slab, compactedTo), valueLength(slab, compactedTo));
            }
            if (compactedTo == used[compacting]) {
                compacting = 0;
            }
        }
        return count;
    }

    private int chooseForCompaction() {
        int best = 0;
        for (int i = Math.min(CANDIDATES, numbersGiven); i > 0; i--) {
            hand = hand + 1 >= numbersGiven ? 1 : hand + 1;
            boolean isCandidate = hand != head && slabs[hand] != null && !isInImage(hand);
            if (isCandidate && (best == 0 || fill(hand) < fill(best))) {
                best = hand;
            }
        }
        return best == 0 || fill(best) > FULL_ENOUGH ? 0 : best;
    }

    /**
     * Returns the live fraction of a slab. A short unused tail, where the next record did not fit, does not count as
     * garbage.
     */
    private double fill(int number) {
        boolean isClosedEarly = used[number] < slabs[number].length / 4 * 3;
        return (double) live[number] / (isClosedEarly ? slabs[number].length : used[number]);
    }

    /** Returns the current slabs for an image, whose numbers must rise. They are not compacted until it ends. */
    byte[][] beginImage(long image) {
        imagesTaken = image;
        newestImage = image;
        retainedByImage.put(image, 0L);
        // What is appended from now on goes to a slab that no image references.
        closeHead();
        compacting = 0;
        return slabs.clone();
    }

    /** Stops counting what an image has retained, unless an older one may reference the same slabs. */
    void endImage(long image) {
        long bytes = retainedByImage.remove(image);
        Long older = retainedByImage.lowerKey(image);
        if (older == null) {
            retainedBytes -= bytes;
        } else {
            retainedByImage.merge(older, bytes, Long::sum);
        }
        newestImage = retainedByImage.isEmpty() ? 0 : retainedByImage.lastKey();
    }

    /** Returns the memory of all slabs, including those that only images retain. */
    long heldBytes() {
        return heldBytes + retainedBytes;
    }

    long unusableBytes() {
        return unusableBytes;
    }

    private static long arrayBytes(int length) {
        return (length + ARRAY_HEADER_BYTES + ALIGNMENT - 1) & -ALIGNMENT;
    }

    private long heapBytes(int length) {
        long bytes = arrayBytes(length);
        long last = regionBytes == 0 || bytes <= regionBytes / 2 ? 0 : bytes % regionBytes;
        return last == 0 ? bytes : bytes - last + regionBytes;
    }
}
