package io.tenure.kv.store;

import io.tenure.storage.entry.KeyValue;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.Arrays;

/**
 * Stores key-value records in large append-only arrays, called slabs, so the GC has few objects to trace.
 * {@link KeyTable} compacts a mostly dead slab into the newest one, and the GC frees it once no reader holds it. A
 * large record has its own slab. One thread writes; any thread may read by the protocol that the table describes.
 *
 * <p>A record begins with four bytes: a dead flag (1 bit, for the writer only), the key length (13 bits) and the value
 * length (18 bits). Eight more hold the revision; their top bit says whether the record has an expiry time. Then come
 * the key, the value and that expiry time.
 */
final class Slabs {
    /** Bits of a place: the number of its slab, then where in it the record begins, in units of four bytes. */
    static final int PLACE_BITS = 37;

    /** Records that are moved together. */
    static final int GROUP = 32;

    static final int HEADER_BYTES = 12;

    private static final int UNIT_BYTES = 4;
    private static final int CACHE_LINE_BYTES = 64;
    private static final long DEADLINE_BIT = 1L << 63;

    /** What is not living of all that is held may always come to such a share of what is. */
    static final int SLACK_SHARE = 5;

    /** Of slabs where the collector has no regions that fit. */
    private static final int SLAB_BYTES_USUAL = 256 << 10;

    private static final int SLAB_BYTES_MIN = 4 << 10;
    /** With larger slabs there would be too few numbers for all that have a slab of their own. */
    private static final int REGION_BYTES_MAX = 2 << 20;

    /** Larger records lie without slack, at the latest from here on. */
    private static final int LARGE_BYTES = 64 << 10;

    /** Slabs of which the emptiest is cleaned. */
    private static final int CANDIDATES = 64;

    /** That much is never too much to hold. */
    static final long FREE_SLABS = 2;

    private static final double FULL_ENOUGH = 0.9;

    private static final int DEAD_BIT = 1 << 31;
    private static final int KEY_SHIFT = 18;
    private static final int KEY_LENGTH = (1 << 13) - 1;
    /** So long a value reaches to the end of the slab, which is its own. */
    private static final int VALUE_LENGTH = (1 << KEY_SHIFT) - 1;

    private static final int ARRAY_HEADER_BYTES = 16;
    private static final long ALIGNMENT = 8;

    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle SLABS = MethodHandles.arrayElementVarHandle(byte[][].class);

    private final int regionBytes;
    /** With the header of the array: a whole region of G1, which neither copies such an array nor waits long to free it. */
    private final int slabBytesMax;

    private final int offsetBits;
    /** Larger records have slabs of their own. */
    private final int sharingBytesMax;

    /** By number, of which 0 is never given; null where there is none. */
    private volatile byte[][] slabs = new byte[16][];

    private int[] used = new int[16];
    private int[] living = new int[16];
    /** Images that were taken before it was made. */
    private long[] imagesBefore = new long[16];

    private final ArrayDeque<Integer> freeNumbers = new ArrayDeque<>();
    private int numbersGiven = 1;
    /** The slab that is appended to; 0 if there is none. */
    private int head;

    /** Where the search for a slab to clean goes on, round and round. */
    private int hand;

    /** The slab whose living records are being moved, 0 if there is none; and how far they are. */
    private int cleaned;

    private int cleanedTo;
    private long heldBytes;
    /** Of regions that the collector gives whole. */
    private long unusableBytes;

    private long livingBytes;
    private long imagesTaken;
    /** Of slabs that were let go, but that an image shows. */
    private long retainedBytes;

    private boolean isImageHeld;

    /** Makes none yet; {@code regionBytes} as {@link MemoryBounds} has it. */
    Slabs(int regionBytes) {
        this.regionBytes = regionBytes;
        boolean fits = regionBytes > 0 && regionBytes <= REGION_BYTES_MAX;
        this.slabBytesMax = fits ? regionBytes : SLAB_BYTES_USUAL;
        this.sharingBytesMax = Math.min(slabBytesMax / 4, VALUE_LENGTH);
        this.offsetBits = Integer.numberOfTrailingZeros(slabBytesMax / UNIT_BYTES);
    }

    /** The slab of a place, or null; any thread. */
    byte[] slabOf(long place) {
        return slabOf(slabs, place);
    }

    /** The same as an image has it. */
    byte[] slabOf(byte[][] shown, long place) {
        int number = numberOf(place);
        return number < shown.length ? (byte[]) SLABS.getAcquire(shown, number) : null;
    }

    /** Loads the beginning of what may be a record, if there is a slab at all; what is returned means nothing. Any thread. */
    int prefetch(long place) {
        byte[] slab = slabOf(place);
        if (slab == null) {
            return 0;
        }
        int offset = Math.min(offsetOf(place), slab.length - 1);
        return slab[offset] + slab[Math.min(offset + 2 * CACHE_LINE_BYTES - 1, slab.length - 1)];
    }

    /** Where a record begins in its slab. */
    int offsetOf(long place) {
        return (int) (place & ((1L << offsetBits) - 1)) * UNIT_BYTES;
    }

    private int numberOf(long place) {
        return (int) (place >>> offsetBits);
    }

    private long placeOf(int number, int offset) {
        return ((long) number << offsetBits) | (offset / UNIT_BYTES);
    }

    static int keyLength(byte[] slab, int offset) {
        return (header(slab, offset) >>> KEY_SHIFT) & KEY_LENGTH;
    }

    /** With the deadline, if there is one. */
    static int valueLength(byte[] slab, int offset) {
        int length = header(slab, offset) & VALUE_LENGTH;
        return length < VALUE_LENGTH ? length : slab.length - HEADER_BYTES - keyLength(slab, offset);
    }

    /** Without the deadline. */
    static int ownValueLength(byte[] slab, int offset) {
        return valueLength(slab, offset) - deadlineBytes(deadlineMillis(slab, offset));
    }

    private static int header(byte[] slab, int offset) {
        return (int) INTS.get(slab, offset);
    }

    /** Whether the record is that of the key in {@code bytes} from {@code from} to {@code to}. */
    static boolean hasKey(byte[] slab, int offset, byte[] bytes, int from, int to) {
        int start = offset + HEADER_BYTES;
        return keyLength(slab, offset) == to - from && Arrays.equals(slab, start, start + to - from, bytes, from, to);
    }

    /** The key alone, as a {@link KeyValue} without a value. */
    static byte[] key(byte[] slab, int offset) {
        return KeyValue.copyOf(slab, offset + HEADER_BYTES, keyLength(slab, offset), 0);
    }

    /** A copy of the record as a {@link KeyValue}. */
    static byte[] keyValue(byte[] slab, int offset) {
        return copyOut(slab, offset, true);
    }

    /** The same without its value. */
    static byte[] stampedKey(byte[] slab, int offset) {
        return copyOut(slab, offset, false);
    }

    static long revision(byte[] slab, int offset) {
        return (long) LONGS.get(slab, offset + UNIT_BYTES) & ~DEADLINE_BIT;
    }

    /** Of the record; 0 if it has none. */
    static long deadlineMillis(byte[] slab, int offset) {
        if (((long) LONGS.get(slab, offset + UNIT_BYTES) & DEADLINE_BIT) == 0) {
            return 0;
        }
        return (long) LONGS.get(
                slab, offset + HEADER_BYTES + keyLength(slab, offset) + valueLength(slab, offset) - Long.BYTES);
    }

    private static byte[] copyOut(byte[] slab, int offset, boolean withValue) {
        long deadlineMillis = deadlineMillis(slab, offset);
        int keyLength = keyLength(slab, offset);
        int valueLength = valueLength(slab, offset) - deadlineBytes(deadlineMillis);
        return KeyValue.stamp(
                KeyValue.copyOf(slab, offset + HEADER_BYTES, keyLength, withValue ? valueLength : 0),
                revision(slab, offset),
                deadlineMillis);
    }

    /** What a record takes. */
    static int recordBytes(int keyLength, int valueLength) {
        return (HEADER_BYTES + keyLength + valueLength + UNIT_BYTES - 1) & -UNIT_BYTES;
    }

    /** What a record takes with the slack that is allowed for it, wherever it lies. */
    static long bytesWithSlack(int keyLength, int valueLength) {
        int record = recordBytes(keyLength, valueLength);
        return record > LARGE_BYTES ? record : record + record / SLACK_SHARE;
    }

    /** Copies a living record to the newest slab; returns its place there. */
    long copy(long place) {
        byte[] slab = slabOf(place);
        int offset = offsetOf(place);
        int keyLength = keyLength(slab, offset);
        int valueLength = valueLength(slab, offset);
        long copy = reserve(keyLength, valueLength);
        System.arraycopy(slab, offset, slabOf(copy), offsetOf(copy), HEADER_BYTES + keyLength + valueLength);
        return copy;
    }

    /** What a deadline adds to the length of a value. */
    static int deadlineBytes(long deadlineMillis) {
        return deadlineMillis == 0 ? 0 : Long.BYTES;
    }

    /** Appends a record of a key and a value, which lie in {@code bytes}; returns its place. */
    long append(
            byte[] bytes,
            int keyStart,
            int keyLength,
            int valueStart,
            int valueLength,
            long revision,
            long deadlineMillis) {
        int storedLength = valueLength + deadlineBytes(deadlineMillis);
        long place = reserve(keyLength, storedLength);
        byte[] slab = slabOf(place);
        int offset = offsetOf(place);
        INTS.set(slab, offset, (keyLength << KEY_SHIFT) | Math.min(storedLength, VALUE_LENGTH));
        LONGS.set(slab, offset + UNIT_BYTES, revision | (deadlineMillis == 0 ? 0 : DEADLINE_BIT));
        System.arraycopy(bytes, keyStart, slab, offset + HEADER_BYTES, keyLength);
        System.arraycopy(bytes, valueStart, slab, offset + HEADER_BYTES + keyLength, valueLength);
        if (deadlineMillis != 0) {
            LONGS.set(slab, offset + HEADER_BYTES + keyLength + valueLength, deadlineMillis);
        }
        return place;
    }

    private long reserve(int keyLength, int valueLength) {
        int length = recordBytes(keyLength, valueLength);
        int number = length > sharingBytesMax ? open(HEADER_BYTES + keyLength + valueLength) : headWithRoom(length);
        int offset = used[number];
        used[number] += length;
        living[number] += length;
        livingBytes += length;
        return placeOf(number, offset);
    }

    private int headWithRoom(int length) {
        if (head == 0 || slabs[head].length - used[head] < length) {
            // In proportion to what is held, so that a small table is cleaned, too.
            long wanted = Math.max(livingBytes / CANDIDATES, 4L * length);
            long size = Math.max(SLAB_BYTES_MIN, Math.min(Long.highestOneBit(wanted) * 2, slabBytesMax));
            closeHead();
            head = open((int) size - ARRAY_HEADER_BYTES);
        }
        return head;
    }

    private void closeHead() {
        int closed = head;
        head = 0;
        if (closed > 0 && living[closed] == 0) {
            letGo(closed);
        }
    }

    private int open(int length) {
        int number = freeNumbers.isEmpty() ? numbersGiven++ : freeNumbers.poll();
        if (number == 1 << (PLACE_BITS - offsetBits)) {
            throw new IllegalStateException("more than " + (heldBytes >> 20) + " MiB of keys and values");
        }
        if (number == slabs.length) {
            byte[][] more = Arrays.copyOf(slabs, 2 * number);
            used = Arrays.copyOf(used, 2 * number);
            living = Arrays.copyOf(living, 2 * number);
            imagesBefore = Arrays.copyOf(imagesBefore, 2 * number);
            slabs = more;
        }
        used[number] = 0;
        living[number] = 0;
        imagesBefore[number] = imagesTaken;
        heldBytes += heapBytes(length);
        unusableBytes += heapBytes(length) - arrayBytes(length);
        SLABS.setRelease(slabs, number, new byte[length]);
        return number;
    }

    /** No slot leads to this place any more; a reader that has found it before looks at the slot again. */
    void drop(long place) {
        int number = numberOf(place);
        byte[] slab = slabs[number];
        int offset = offsetOf(place);
        int length = recordBytes(keyLength(slab, offset), valueLength(slab, offset));
        INTS.set(slab, offset, header(slab, offset) | DEAD_BIT);
        living[number] -= length;
        livingBytes -= length;
        if (living[number] == 0 && number != head) {
            letGo(number);
        }
    }

    /** All of its records have been dropped or copied. */
    private void letGo(int number) {
        long bytes = heapBytes(slabs[number].length);
        heldBytes -= bytes;
        unusableBytes -= bytes - arrayBytes(slabs[number].length);
        retainedBytes += isShown(number) ? bytes : 0;
        SLABS.setRelease(slabs, number, null);
        freeNumbers.add(number);
        cleaned = cleaned == number ? 0 : cleaned;
    }

    private boolean isShown(int number) {
        return isImageHeld && imagesBefore[number] < imagesTaken;
    }

    /**
     * Whether more is held for nothing than is allowed.
     *
     * @param spareBytes of the memory, which may be held as well while nobody needs it: the more, the less there is to clean
     */
    boolean hasTooMuchSlack(long spareBytes) {
        long allowed = Math.max(usualSlackBytes(), Math.min(livingBytes, spareBytes)) + FREE_SLABS * headBytes();
        return heldBytes - livingBytes > allowed;
    }

    /** What may always be held for nothing. */
    long usualSlackBytes() {
        return livingBytes / SLACK_SHARE;
    }

    /** Size of large slabs, with the header of the array. */
    int slabBytesMax() {
        return slabBytesMax;
    }

    /** Size of the slab that is appended to. */
    int headBytes() {
        return head == 0 ? SLAB_BYTES_MIN : slabs[head].length;
    }

    /**
     * Finds living records that are to be moved: to be copied, shown by the table there, and dropped here. They are those of the emptiest
     * of some slabs, which is let go with the last one. What an image shows is left alone: to copy it would free nothing.
     *
     * @param places takes {@link #GROUP} of them at most
     * @return how many; 0 if no slab is worth it
     */
    int findToMove(long[] places) {
        int count = 0;
        while (count == 0) {
            if (cleaned == 0) {
                cleaned = chooseForCleaning();
                cleanedTo = 0;
            }
            if (cleaned == 0) {
                return 0;
            }
            byte[] slab = slabs[cleaned];
            while (count < GROUP && cleanedTo < used[cleaned]) {
                if (header(slab, cleanedTo) >= 0) {
                    places[count++] = placeOf(cleaned, cleanedTo);
                }
                cleanedTo += recordBytes(keyLength(slab, cleanedTo), valueLength(slab, cleanedTo));
            }
            if (cleanedTo == used[cleaned]) {
                cleaned = 0;
            }
        }
        return count;
    }

    private int chooseForCleaning() {
        int best = 0;
        for (int i = Math.min(CANDIDATES, numbersGiven); i > 0; i--) {
            hand = hand + 1 >= numbersGiven ? 1 : hand + 1;
            boolean isCandidate = hand != head && slabs[hand] != null && !isShown(hand);
            if (isCandidate && (best == 0 || fill(hand) < fill(best))) {
                best = hand;
            }
        }
        return best == 0 || fill(best) > FULL_ENOUGH ? 0 : best;
    }

    /** What of it is living. The end of a slab, where the next record had no room, is no reason to clean it. */
    private double fill(int number) {
        boolean isClosedEarly = used[number] < slabs[number].length / 4 * 3;
        return (double) living[number] / (isClosedEarly ? slabs[number].length : used[number]);
    }

    /** All slabs as they are, for an image; until {@link #endImages} they are not cleaned. */
    byte[][] beginImage() {
        isImageHeld = true;
        imagesTaken++;
        // What is appended from now on goes to a slab that no image shows.
        closeHead();
        cleaned = 0;
        return slabs.clone();
    }

    /** Nobody holds an image any more. */
    void endImages() {
        isImageHeld = false;
        retainedBytes = 0;
    }

    /** All that is held, also by images alone. */
    long heldBytes() {
        return heldBytes + retainedBytes;
    }

    /** What the collector gives for large records beyond their length. */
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
