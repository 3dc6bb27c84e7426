package io.tenure.kv.store;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Arrays;

/**
 * An open-addressing hash table, at most three quarters full, for the keys that share a hash prefix. A slot is one
 * atomic long: the hash's first 27 bits, then the record's position in {@link Slabs}. A deleted key leaves a tombstone,
 * because an empty slot would hide the keys after it.
 */
final class Bucket {
    static final long EMPTY = 0;
    /** A tombstone. No record has this position. */
    static final long TOMBSTONE = 1;

    private static final long POSITION_MASK = (1L << Slabs.POSITION_BITS) - 1;
    private static final int SLOTS_PER_CACHE_LINE = 8;
    private static final int SLOTS_MIN = 16;
    /** The size of an empty bucket. */
    static final long EMPTY_BYTES = SLOTS_MIN * Long.BYTES;

    private static final VarHandle SLOTS = MethodHandles.arrayElementVarHandle(long[].class);

    /** The number of leading bits that all hashes in this bucket share. */
    final int depth;
    /**
     * How many point-in-time images the table had taken when this bucket was created or last changed. Only the writer
     * uses it.
     */
    long imagesBefore;

    private final long[] slots;
    /** The number of slots that hold a key or a tombstone. */
    private int used;

    private int live;

    Bucket(int depth, long imagesBefore) {
        this(depth, imagesBefore, new long[SLOTS_MIN]);
    }

    private Bucket(int depth, long imagesBefore, long[] slots) {
        this.depth = depth;
        this.imagesBefore = imagesBefore;
        this.slots = slots;
    }

    /** Whether the slot holds a key whose hash has the same leading bits. The keys must still be compared. */
    static boolean mayHold(long slot, long hash) {
        return (slot ^ hash) >>> Slabs.POSITION_BITS == 0 && positionIn(slot) > TOMBSTONE;
    }

    static long positionIn(long slot) {
        return slot & POSITION_MASK;
    }

    /** Returns the first slot to probe for a hash. Probing continues with {@link #next} until a slot is empty. */
    int home(long hash) {
        // Use the hash bits that a slot stores, without the prefix that the whole bucket shares.
        long own = ((hash & ~POSITION_MASK) << depth) >>> Integer.SIZE;
        return (int) ((own * slots.length) >>> Integer.SIZE);
    }

    int next(int at) {
        return at + 1 == slots.length ? 0 : at + 1;
    }

    /** Reads a slot with acquire semantics, so that its record is visible. Any thread. */
    long slot(int at) {
        return (long) SLOTS.getAcquire(slots, at);
    }

    /**
     * Loads the hash's likely slots into the CPU cache. The result only keeps the loads from being optimized away. Any
     * thread.
     */
    int prefetch(long hash) {
        int at = home(hash);
        return (int) (slots[at] + slots[Math.min(at + SLOTS_PER_CACHE_LINE, slots.length - 1)]);
    }

    /**
     * Returns the position of the first record that may match the hash, or {@link #EMPTY}. A reader may get a stale
     * position.
     */
    long likelyPosition(long hash) {
        int at = home(hash);
        while (slots[at] != EMPTY && !mayHold(slots[at], hash)) {
            at = next(at);
        }
        return positionIn(slots[at]);
    }

    int size() {
        return slots.length;
    }

    int live() {
        return live;
    }

    boolean hasRoom() {
        return 4 * (used + 1) <= 3 * slots.length;
    }

    /** Whether so many keys were deleted that the bucket should shrink. */
    boolean isSparse() {
        return slots.length > SLOTS_MIN && 5 * live < 2 * slots.length;
    }

    void replace(int at, long position) {
        SLOTS.setRelease(slots, at, (slots[at] & ~POSITION_MASK) | position);
    }

    void kill(int at) {
        SLOTS.setRelease(slots, at, TOMBSTONE);
        live--;
    }

    /** Fills a slot that is empty or holds a tombstone. */
    void add(int at, long hash, long position) {
        used += slots[at] == EMPTY ? 1 : 0;
        live++;
        SLOTS.setRelease(slots, at, (hash & ~POSITION_MASK) | position);
    }

    /** Returns a copy of the slots. Any thread may call it, but the copy is not atomic. */
    long[] copySlots() {
        return slots.clone();
    }

    /** Returns the positions of all records that {@code slots} point to, unordered. */
    static long[] positionsIn(long[] slots) {
        long[] positions = new long[slots.length];
        int count = 0;
        for (long slot : slots) {
            if (positionIn(slot) > TOMBSTONE) {
                positions[count++] = positionIn(slot);
            }
        }
        return Arrays.copyOf(positions, count);
    }

    /** Returns a copy without tombstones, sized for the current keys with some spare slots. */
    Bucket resized(long imagesTaken) {
        Bucket resized = withRoom(depth, imagesTaken, live);
        for (long slot : slots) {
            resized.take(slot);
        }
        return resized;
    }

    /** Counts the keys that a split would move to the upper bucket. */
    int countOfUpperHalf() {
        int count = 0;
        for (long slot : slots) {
            count += isOfUpperHalf(slot) ? 1 : 0;
        }
        return count;
    }

    /** Returns one of the two buckets of a split, sized for {@code count} keys. */
    Bucket half(boolean upper, int count, long imagesTaken) {
        Bucket half = withRoom(depth + 1, imagesTaken, count);
        for (long slot : slots) {
            if (isOfUpperHalf(slot) == upper) {
                half.take(slot);
            }
        }
        return half;
    }

    private boolean isOfUpperHalf(long slot) {
        return slot << depth < 0;
    }

    /** Creates a bucket that {@code count} keys fill to two thirds. */
    static Bucket withRoom(int depth, long imagesTaken, int count) {
        return new Bucket(depth, imagesTaken, new long[Math.max(SLOTS_MIN, count + count / 2 + 1)]);
    }

    private void take(long slot) {
        if (slot == EMPTY || slot == TOMBSTONE) {
            return;
        }
        int at = home(slot);
        while (slots[at] != EMPTY) {
            at = next(at);
        }
        slots[at] = slot;
        used++;
        live++;
    }
}
