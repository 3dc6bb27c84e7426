package io.tenure.kv.store;

import io.tenure.storage.entry.KeyHash;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.KeyValueView;
import io.tenure.storage.entry.TableHash;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The hash table of keys and values. A directory maps a hash prefix to a {@link Bucket}, whose slots point to records
 * in {@link Slabs}. It has one writer at a time and any number of concurrent readers. Keys are always compared in full.
 *
 * <p>Maintenance is incremental: growing or splitting a bucket, or compacting a slab, takes less than a millisecond.
 * {@link #image} copies only the directory; until the image has read all buckets, the writer copies each before
 * changing it.
 *
 * <p>Readers need no lock. To set a key, the writer does this:
 *
 * <ol>
 *   <li>It appends the record.
 *   <li>It points the slot to the record.
 *   <li>It drops the old record. When a slab has no records left, its number is cleared and can be reused.
 * </ol>
 *
 * <p>A reader does this:
 *
 * <ol>
 *   <li>It follows the directory to the bucket and the slot, which gives a position.
 *   <li>It loads the slab of that position.
 *   <li>It looks up the slot again, <em>starting from the directory</em>, and checks that the slab number still maps to
 *       that slab. If so, it has the right record, whose key and length never change. Otherwise it starts over.
 * </ol>
 *
 * <p>Without step 3, a reader could read other data under a reused slab number. Without the directory in step 3, it
 * could trust a bucket that has been replaced and no longer shows that the record has moved. The reader's steps are
 * acquire loads and the writer's are release stores. The volatile applied index is raised afterwards, so a thread that
 * loads it and then calls {@link #get} sees all earlier writes.
 *
 * <p>A short value of unchanged length is instead overwritten in place, unless an image includes it. That leaves
 * nothing to compact or to collect. A reader on another thread starts over if {@link OverwriteMarks} shows that its
 * copy may be torn.
 */
final class KeyTable {
    /**
     * A full bucket with at least this many keys is split instead of grown, if the two limits on splitting below allow
     * it.
     */
    private static final int SPLIT_KEYS = 1 << 10;
    /**
     * Limits {@link #expect} to one key per this much memory, so that a corrupt count cannot fill the heap with empty
     * slots.
     */
    private static final int EXPECTED_KEY_BYTES_MIN = 100;

    /** A split is pointless unless each half gets more than 1/8 of the keys. */
    private static final int HALF_SHARE_MIN = 8;

    /** The directory doubles only with this many keys per slot, so that crafted hash prefixes cannot inflate it. */
    private static final int KEYS_PER_DIRECTORY_SLOT = 128;

    /**
     * Each write lets compaction move this many records. The moves are saved up until they fill a {@link Slabs#GROUP}.
     */
    private static final int MOVES_PER_WRITE = 4;

    /** While memory is plentiful, the garbage allowance of a small table is raised to at most this many bytes. */
    private static final long SPARE_BYTES_MAX = 128 << 20;

    /** A key's overhead besides its record: its share of the slots, and its position in a snapshot's list. */
    private static final int RECORD_OVERHEAD_BYTES = 22;

    /** What every key is charged for its creation revision and version, with their garbage allowance. */
    static final int COUNTS_CHARGE_BYTES = RecordNumbers.COUNTS_BYTES + 4;

    private static final VarHandle BUCKETS = MethodHandles.arrayElementVarHandle(Bucket[].class);
    private static final VarHandle KEPT = MethodHandles.arrayElementVarHandle(long[][].class);

    /** Sees the record that a write is about to replace. */
    @FunctionalInterface
    interface Overwrite {
        /** It may still change {@code next}. The slab is valid only during the call. */
        void before(byte[] slab, int offset, RecordNumbers next);
    }

    private final TableHash hashing;
    private final MemoryBounds bounds;
    private final OverwriteMarks marks = new OverwriteMarks();
    private final KeyValueView given = new KeyValueView();
    private final RecordNumbers givenNumbers = new RecordNumbers();
    /** Maps hash prefixes to buckets. Its length is a power of two, and adjacent slots may point to the same bucket. */
    private volatile Bucket[] directory;

    private volatile Slabs slabs;
    private int size;
    private long imagesTaken;
    /** The images that have not yet read all their buckets. */
    private final List<Image> unread = new ArrayList<>();
    /** The images that retain slabs. An image still reads records after it has read all buckets. */
    private final List<Image> open = new ArrayList<>();

    private boolean isCompactionDeferred;
    private int movesDue;
    private final long[] positions = new long[Slabs.GROUP];
    private final long[] hashes = new long[Slabs.GROUP];
    /** Accumulates what {@link #prefetch} loads, only so that the compiler cannot remove the loads. */
    private int unusedLoads;

    private long slotCount;
    private long dataBytes;
    private long sharedBytes;
    private boolean chargesCounts;
    /** The number of records that have counts, because their version is above 1. */
    private int countedKeys;

    KeyTable() {
        this(MemoryBounds.NONE, KeyHash::of);
    }

    /** Creates an empty table. {@code bounds} guide compaction, but the table does not enforce them. */
    KeyTable(MemoryBounds bounds, TableHash hashing) {
        this.bounds = bounds;
        this.hashing = hashing;
        clear();
    }

    /** Sets how much of the limit for data is used outside this table, by the trees of keys and expiry times. */
    void share(long bytes) {
        sharedBytes = bytes;
    }

    /** Sets whether every key is charged for counts. Otherwise, overwrites on a full node would exceed the limit. */
    void chargeCounts(boolean charges) {
        chargesCounts = charges;
    }

    /** Sets whether compaction is deferred for as long as memory allows. */
    void deferCompaction(boolean waits) {
        isCompactionDeferred = waits;
    }

    /** Presizes an empty table for about this many keys. */
    void expect(long keys) {
        int count = (int) Math.min(Integer.MAX_VALUE, Math.min(keys, bounds.dataBytesMax() / EXPECTED_KEY_BYTES_MIN));
        int depth = Integer.SIZE - Integer.numberOfLeadingZeros(count / SPLIT_KEYS);
        Bucket[] all = new Bucket[1 << depth];
        Arrays.setAll(all, position -> Bucket.withRoom(depth, imagesTaken, count >> depth));
        slotCount = (long) all.length * all[0].size();
        directory = all;
    }

    /** Removes all keys. Open images are not affected. */
    void clear() {
        Bucket first = new Bucket(0, imagesTaken);
        // Replace the directory first: a reader that looks up an old position in the new slabs rechecks the directory.
        directory = new Bucket[] {first};
        // The old buckets never change again, so images need no copies of them.
        unread.clear();
        slabs = new Slabs(bounds);
        open.clear();
        size = 0;
        countedKeys = 0;
        slotCount = first.size();
        dataBytes = 0;
        movesDue = 0;
    }

    int size() {
        return size;
    }

    /**
     * Returns the memory of keys and values, including the garbage allowance. It depends only on the data. Call it on
     * the writer's thread.
     */
    long dataBytes() {
        return dataBytes + (chargesCounts ? (long) size * COUNTS_CHARGE_BYTES : 0);
    }

    /** Returns the part of {@link #dataBytes} that is charged for counts which keys do not have yet. */
    long unusedChargeBytes() {
        return chargesCounts ? (long) (size - countedKeys) * COUNTS_CHARGE_BYTES : 0;
    }

    /** Returns the memory that a key and its value add to {@link #dataBytes}. */
    static long dataBytesOf(int keyLength, int valueLength) {
        return RECORD_OVERHEAD_BYTES + Slabs.bytesWithGarbage(keyLength, valueLength);
    }

    /** Returns the memory actually in use, including slabs that only images retain. Call it on the writer's thread. */
    long heldBytes() {
        releaseClosedImages();
        return slabs.heldBytes() + slotCount * Long.BYTES;
    }

    /**
     * Returns the overhead beyond {@link #dataBytes}. Garbage counts only while an image retains it, because otherwise
     * it is soon compacted. Call it on the writer's thread.
     */
    long overheadBytes() {
        releaseClosedImages();
        long kept = heldBytes() - dataBytes() - Slabs.FREE_SLABS * slabs.headBytes() - Bucket.EMPTY_BYTES;
        return Math.max(slabs.unusableBytes(), open.isEmpty() ? 0 : kept);
    }

    /** Returns the part of {@link #overheadBytes} that remains without images. */
    long unusableBytes() {
        return slabs.unusableBytes();
    }

    private void releaseClosedImages() {
        for (int i = open.size() - 1; i >= 0; i--) {
            if (open.get(i).isClosed) {
                slabs.endImage(open.remove(i).number);
            }
        }
    }

    /** Returns a copy of the key and its value as a {@link KeyValue}, or null if the key is absent. */
    byte[] get(long hash, byte[] key) {
        return read(hash, key, Slabs::keyValue);
    }

    /** Like {@link #get}, but copies only the key and its numbers. */
    byte[] getStamped(long hash, byte[] key) {
        return read(hash, key, Slabs::stampedKey);
    }

    /** Like {@link #get}, but copies at most so many bytes of the value. */
    byte[] getStart(long hash, byte[] key, int valueBytesMax) {
        return read(hash, key, (slab, offset) -> RecordNumbers.copyOut(slab, offset, valueBytesMax));
    }

    /** Returns the stored length of the key's value, with any expiry time and lease, or -1 if the key is absent. */
    int valueLength(long hash, byte[] key) {
        Integer length = read(hash, key, Slabs::chargedLength);
        return length == null ? -1 : length;
    }

    /** Like {@link #valueLength}, but of the value alone. */
    int ownValueLength(long hash, byte[] key) {
        Integer length = read(hash, key, Slabs::ownValueLength);
        return length == null ? -1 : length;
    }

    private interface Part<T> {
        T of(byte[] slab, int offset);
    }

    @SuppressWarnings("ReferenceEquality") // Only the same array shows that the record has not moved.
    private <T> T read(long hash, byte[] key, Part<T> part) {
        while (true) {
            Bucket bucket = bucketOf(hash);
            int at = bucket.home(hash);
            long slot = bucket.slot(at);
            while (slot != Bucket.EMPTY) {
                if (Bucket.mayHold(slot, hash)) {
                    long position = Bucket.positionIn(slot);
                    byte[] slab = slabs.slabOf(position);
                    if (slab == null || !isStill(bucket, hash, at, slot) || slabs.slabOf(position) != slab) {
                        break;
                    }
                    int offset = slabs.offsetOf(position);
                    if (Slabs.hasKey(slab, offset, key, 0, key.length)) {
                        long mark = marks.beginRead(hash);
                        T found = part.of(slab, offset);
                        if (marks.isIntact(hash, mark) || !Slabs.isShort(slab, offset)) {
                            return found;
                        }
                        break;
                    }
                }
                at = bucket.next(at);
                slot = bucket.slot(at);
            }
            if (slot == Bucket.EMPTY) {
                return null;
            }
        }
    }

    private boolean isStill(Bucket bucket, long hash, int at, long slot) {
        return bucketOf(hash) == bucket && bucket.slot(at) == slot;
    }

    /**
     * Loads into the CPU cache what {@link #set} needs for up to {@link Slabs#GROUP} hashes. A CPU overlaps cache
     * misses only if the loads are independent, so buckets, slots and records each get their own loop.
     */
    void prefetch(long[] keyHashes, int count) {
        prefetchSlots(keyHashes, count);
        int found = 0;
        for (int i = 0; i < count; i++) {
            positions[found] = bucketOf(keyHashes[i]).likelyPosition(keyHashes[i]);
            found += positions[found] == Bucket.EMPTY ? 0 : 1;
        }
        for (int i = 0; i < found; i++) {
            unusedLoads += slabs.prefetch(positions[i]);
        }
    }

    /**
     * Like {@link #prefetch}, but for {@link #get} on any thread. It overwrites the hashes. Stale positions are
     * harmless here.
     */
    void prefetchForReads(long[] keyHashes, int count) {
        prefetchSlots(keyHashes, count);
        for (int i = 0; i < count; i++) {
            keyHashes[i] = bucketOf(keyHashes[i]).likelyPosition(keyHashes[i]);
        }
        Slabs all = slabs;
        int loaded = 0;
        for (int i = 0; i < count; i++) {
            loaded += all.prefetch(keyHashes[i]);
        }
        unusedLoads += loaded;
    }

    /** Like {@link #prefetch}, for keys that have no records yet. */
    void prefetchSlots(long[] keyHashes, int count) {
        int loaded = 0;
        for (int i = 0; i < count; i++) {
            loaded += bucketOf(keyHashes[i]).size();
        }
        for (int i = 0; i < count; i++) {
            loaded += bucketOf(keyHashes[i]).prefetch(keyHashes[i]);
        }
        unusedLoads += loaded;
    }

    /** Stores a {@link KeyValue} with the numbers that it has. */
    void set(long hash, byte[] keyValue) {
        set(hash, given.of(keyValue), givenNumbers.of(keyValue), (slab, offset, next) -> {});
    }

    /** Stores a key and its value, and returns whether the key existed. */
    boolean set(long hash, KeyValueView view, RecordNumbers numbers, Overwrite overwrite) {
        Bucket bucket = bucketOf(hash);
        int free = -1;
        int at = bucket.home(hash);
        long slot = bucket.slot(at);
        while (slot != Bucket.EMPTY && !isKey(slot, hash, view.bytes, view.keyStart, view.keyEnd)) {
            free = free < 0 && slot == Bucket.TOMBSTONE ? at : free;
            at = bucket.next(at);
            slot = bucket.slot(at);
        }
        boolean exists = slot != Bucket.EMPTY;
        long old = Bucket.positionIn(slot);
        if (exists) {
            overwrite.before(slabs.slabOf(old), slabs.offsetOf(old), numbers);
        }
        int keyLength = view.keyEnd - view.keyStart;
        int valueLength = view.valueEnd - view.valueStart;
        int storedLength = valueLength + numbers.bytes();
        if (exists
                && slabs.canOverwrite(old, storedLength)
                && RecordNumbers.countsBytes(slabs.slabOf(old), slabs.offsetOf(old)) == numbers.countsBytes()) {
            marks.beginOverwrite(hash);
            slabs.putValue(old, view.bytes, view.valueStart, valueLength, numbers);
            marks.endOverwrite(hash);
            compactForWrite();
            return true;
        }
        long position = slabs.append(view.bytes, view.keyStart, keyLength, view.valueStart, valueLength, numbers);
        dataBytes += dataBytesOf(keyLength, storedLength - numbers.countsBytes());
        countedKeys += numbers.countsBytes() > 0 ? 1 : 0;
        if (exists) {
            keepForImages(bucket, hash);
            bucket.replace(at, position);
            drop(old);
        } else {
            if (free < 0 && !bucket.hasRoom()) {
                bucket = withRoom(bucket, hash);
                free = freeSlot(bucket, hash);
            }
            keepForImages(bucket, hash);
            bucket.add(free < 0 ? at : free, hash, position);
            size++;
        }
        compactForWrite();
        return exists;
    }

    private void compactForWrite() {
        movesDue += MOVES_PER_WRITE;
        if (movesDue >= Slabs.GROUP) {
            movesDue = 0;
            compactSome();
        }
    }

    /** Deletes a key, and returns whether it existed. */
    boolean delete(long hash, byte[] key) {
        Bucket bucket = bucketOf(hash);
        int at = bucket.home(hash);
        for (long slot = bucket.slot(at); slot != Bucket.EMPTY; slot = bucket.slot(at)) {
            if (isKey(slot, hash, key, 0, key.length)) {
                keepForImages(bucket, hash);
                bucket.kill(at);
                drop(Bucket.positionIn(slot));
                size--;
                if (bucket.isSparse()) {
                    Bucket smaller = bucket.resized(imagesTaken);
                    slotCount += smaller.size() - bucket.size();
                    publish(smaller, hash);
                }
                compactForWrite();
                return true;
            }
            at = bucket.next(at);
        }
        return false;
    }

    private boolean isKey(long slot, long hash, byte[] bytes, int from, int to) {
        long position = Bucket.positionIn(slot);
        return Bucket.mayHold(slot, hash)
                && Slabs.hasKey(slabs.slabOf(position), slabs.offsetOf(position), bytes, from, to);
    }

    /** Frees a record that no slot points to any more. */
    private void drop(long position) {
        byte[] slab = slabs.slabOf(position);
        int offset = slabs.offsetOf(position);
        dataBytes -= dataBytesOf(Slabs.keyLength(slab, offset), Slabs.chargedLength(slab, offset));
        countedKeys -= RecordNumbers.countsBytes(slab, offset) > 0 ? 1 : 0;
        slabs.drop(position);
    }

    /**
     * Moves some live records out of a sparse slab if there is too much garbage, and returns whether it did. It waits
     * while an image is reading buckets, because each changed bucket would have to be copied.
     */
    boolean compactSome() {
        releaseClosedImages();
        long leftBytes = bounds.dataBytesMax() - dataBytes() - sharedBytes;
        // dataBytes already includes the usual garbage allowance.
        long spareBytes = isCompactionDeferred
                ? leftBytes + Math.min(leftBytes, slabs.allowedGarbageBytes())
                : Math.min(SPARE_BYTES_MAX, leftBytes / 2);
        if (!slabs.hasTooMuchGarbage(spareBytes) || isAnyUnread()) {
            return false;
        }
        int count = slabs.findToMove(positions);
        for (int i = 0; i < count; i++) {
            byte[] slab = slabs.slabOf(positions[i]);
            int offset = slabs.offsetOf(positions[i]);
            hashes[i] = hashing.of(slab, offset + Slabs.HEADER_BYTES, Slabs.keyLength(slab, offset));
        }
        prefetchSlots(hashes, count);
        for (int i = 0; i < count; i++) {
            move(positions[i], hashes[i]);
        }
        return count > 0;
    }

    private void move(long position, long hash) {
        Bucket bucket = bucketOf(hash);
        int at = bucket.home(hash);
        while (Bucket.positionIn(bucket.slot(at)) != position) {
            at = bucket.next(at);
        }
        bucket.replace(at, slabs.copy(position));
        slabs.drop(position);
    }

    private Bucket bucketOf(long hash) {
        Bucket[] all = directory;
        return (Bucket) BUCKETS.getAcquire(all, positionOf(all, hash));
    }

    /** Returns the directory index, which is the leading bits of the hash. */
    private static int positionOf(Bucket[] all, long hash) {
        return (int) ((hash >>> 1) >>> Long.numberOfLeadingZeros(all.length));
    }

    private boolean isAnyUnread() {
        unread.removeIf(Image::isTaken);
        return !unread.isEmpty();
    }

    /**
     * Copies a bucket's slots for open images before it changes. The images get the copy, so that the new array is
     * short-lived.
     */
    private void keepForImages(Bucket bucket, long hash) {
        if (bucket.imagesBefore == imagesTaken) {
            return;
        }
        if (isAnyUnread()) {
            long[] slots = bucket.copySlots();
            for (Image image : unread) {
                if (image.number > bucket.imagesBefore) {
                    image.keep(bucket, hash, slots);
                }
            }
        }
        bucket.imagesBefore = imagesTaken;
    }

    /** Grows or splits a full bucket, and returns the bucket to insert this hash into. */
    private Bucket withRoom(Bucket full, long hash) {
        int upper = full.live() < SPLIT_KEYS ? 0 : full.countOfUpperHalf();
        boolean isSplit = Math.min(upper, full.live() - upper) > full.live() / HALF_SHARE_MIN;
        if (isSplit && (1 << full.depth) == directory.length) {
            isSplit = (long) directory.length * KEYS_PER_DIRECTORY_SLOT < size;
            if (isSplit) {
                directory = doubled(directory);
            }
        }
        slotCount -= full.size();
        if (!isSplit) {
            Bucket larger = full.resized(imagesTaken);
            slotCount += larger.size();
            publish(larger, hash);
            return larger;
        }

        Bucket lowerHalf = full.half(false, full.live() - upper, imagesTaken);
        Bucket upperHalf = full.half(true, upper, imagesTaken);
        slotCount += lowerHalf.size() + upperHalf.size();
        long bit = Long.MIN_VALUE >>> full.depth;
        publish(lowerHalf, hash & ~bit);
        publish(upperHalf, hash | bit);
        return (hash & bit) == 0 ? lowerHalf : upperHalf;
    }

    private static Bucket[] doubled(Bucket[] all) {
        Bucket[] more = new Bucket[2 * all.length];
        for (int i = 0; i < more.length; i++) {
            more[i] = all[i / 2];
        }
        return more;
    }

    /** Stores the bucket in all directory slots that have its hash prefix. */
    private void publish(Bucket bucket, long hash) {
        Bucket[] all = directory;
        int count = all.length >>> bucket.depth;
        int first = positionOf(all, hash) & -count;
        for (int i = first; i < first + count; i++) {
            BUCKETS.setRelease(all, i, bucket);
        }
    }

    private static int freeSlot(Bucket bucket, long hash) {
        int at = bucket.home(hash);
        while (bucket.slot(at) != Bucket.EMPTY) {
            at = bucket.next(at);
        }
        return at;
    }

    /** Returns a point-in-time view, which the caller must close. Call it on the writer's thread. */
    Image image() {
        imagesTaken++;
        Image image = new Image(imagesTaken, directory.clone(), slabs.beginImage(imagesTaken), size);
        unread.add(image);
        open.add(image);
        return image;
    }

    /**
     * An image's directory, and the saved slots of each bucket that has changed since, at that bucket's first directory
     * index.
     */
    private static final class Untaken {
        private final Bucket[] buckets;
        private final long[][] kept;

        private Untaken(Bucket[] buckets, long[][] kept) {
            this.buckets = buckets;
            this.kept = kept;
        }
    }

    /** A point-in-time view of all records. Confined to the thread that reads it. */
    final class Image implements AutoCloseable {
        private final long number;
        /** The buckets that this image still has to read. The reader sets it to null after the last one. */
        private volatile Untaken untaken;

        private final Slabs imageSlabs = slabs;
        private byte[][] records;
        private volatile boolean isClosed;
        private final int count;
        private int next;

        private Image(long number, Bucket[] buckets, byte[][] records, int count) {
            this.number = number;
            this.untaken = new Untaken(buckets, new long[buckets.length][]);
            this.records = records;
            this.count = count;
        }

        int count() {
            return count;
        }

        /** The positions of all records in the next bucket, in no order; null if no bucket is left. */
        long[] takeBucket() {
            Untaken shared = untaken;
            if (shared == null) {
                return null;
            }
            Bucket bucket = shared.buckets[next];
            long[] slots = bucket.copySlots();
            // If the copy saw a write made after the image, the writer had saved the old slots before that write.
            VarHandle.acquireFence();
            long[] before = (long[]) KEPT.getAcquire(shared.kept, next);
            next += shared.buckets.length >>> bucket.depth;
            if (next == shared.buckets.length) {
                untaken = null;
            }
            return Bucket.positionsIn(before == null ? slots : before);
        }

        private boolean isTaken() {
            return untaken == null;
        }

        /**
         * Saves the slots of a bucket before its first change since this image was taken. Call it on the writer's
         * thread.
         */
        private void keep(Bucket bucket, long hash, long[] slots) {
            Untaken shared = untaken;
            if (shared != null) {
                int first = positionOf(shared.buckets, hash) & -(shared.buckets.length >>> bucket.depth);
                KEPT.setRelease(shared.kept, first, slots);
            }
        }

        /** Creates a list with one element per key. */
        LongList newList() {
            return new LongList(count, imageSlabs.slabBytesMax());
        }

        byte[] slabOf(long position) {
            return imageSlabs.slabOf(records, position);
        }

        /**
         * Returns a copy of the key at this position, encoded in the {@link KeyValue} byte layout with an empty value.
         */
        byte[] key(long position) {
            return Slabs.key(slabOf(position), offsetOf(position));
        }

        /** Returns a copy of the key and value at this position, encoded in the {@link KeyValue} byte layout. */
        byte[] keyValue(long position) {
            return Slabs.keyValue(slabOf(position), offsetOf(position));
        }

        int offsetOf(long position) {
            return imageSlabs.offsetOf(position);
        }

        /** Lets the table free the buckets and records that only this image retains. */
        @Override
        public void close() {
            untaken = null;
            records = null;
            isClosed = true;
        }
    }
}
