package io.tenure.kv.store;

import io.tenure.storage.entry.KeyHash;
import io.tenure.storage.entry.KeyValue;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The hash table of keys and values. A directory maps a hash prefix to a {@link Bucket}, whose slots point to records
 * in {@link Slabs}. It has one writer at a time and any number of concurrent readers. Keys are always compared in full.
 *
 * <p>Maintenance is incremental: growing or splitting a bucket, or compacting a slab, takes less than a millisecond.
 * {@link #image} copies only the directory; until it has been read, the writer copies a bucket before changing it.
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
 *   <li>It looks up the slot again, <em>starting from the directory</em>, and checks that the number still maps to that
 *       slab. If so, it has the right record, whose bytes never change. Otherwise it starts over.
 * </ol>
 *
 * <p>Without step 3, a reader could read other data under a reused slab number. Without the directory in step 3, it
 * could trust a bucket that has been replaced and no longer shows that the record has moved. The reader's steps are
 * acquire loads and the writer's are release stores. The volatile applied index is raised afterwards, so a thread that
 * loads it and then calls {@link #get} sees all earlier writes.
 */
final class KeyTable {
    /** In the place of the deadline of a key that was not there. */
    static final long ABSENT = -1;

    /** More living keys make two buckets of one. */
    private static final int SPLIT_KEYS = 1 << 10;
    /** Of the memory, for each key that is expected: a number that is wrong by damage must not fill it with empty slots. */
    private static final int EXPECTED_KEY_BYTES_MIN = 100;

    /** Of the keys of a bucket: fewer in one half, and to split it gains nothing. */
    private static final int HALF_SHARE_MIN = 8;

    /** Keys for each place of the directory, at least: hashes that begin alike by somebody's design must not blow it up. */
    private static final int KEYS_A_PLACE = 128;

    /** Records that are moved for each one that is written, at most. */
    private static final int MOVED_A_WRITE = 4;

    /** Memory that slabs may take for nothing as long as nobody needs it. */
    private static final long SPARE_BYTES_MAX = 128 << 20;

    /** What a key takes beside its record: slots are two thirds full at least, and a snapshot lists its place. */
    private static final int BESIDE_RECORD_BYTES = 22;

    private static final VarHandle BUCKETS = MethodHandles.arrayElementVarHandle(Bucket[].class);
    private static final VarHandle KEPT = MethodHandles.arrayElementVarHandle(long[][].class);

    @FunctionalInterface
    interface Hashing {
        /** Hash of the key that lies there. */
        long of(byte[] bytes, int from, int length);
    }

    private final Hashing hashing;
    private final MemoryBounds bounds;
    /** A power of two of them; neighbours may be the same one. */
    private volatile Bucket[] directory;

    private volatile Slabs slabs;
    private int size;
    private long imagesTaken;
    /** Images whose buckets somebody may still read. */
    private final List<Image> unread = new ArrayList<>();
    /** Images whose records somebody still reads, though perhaps no bucket any more. */
    private final AtomicInteger recordsRead = new AtomicInteger();

    private boolean slabsAreShown;

    private boolean cleaningWaits;
    private int movesDue;
    private final long[] places = new long[Slabs.GROUP];
    private final long[] hashes = new long[Slabs.GROUP];
    /** Of no meaning: to use what {@link #prefetch} loads keeps the compiler from leaving it out. */
    private int unusedLoads;

    private long slotCount;
    private long dataBytes;
    private long sharedBytes;

    /** Makes an empty table for as much as anybody wants. */
    KeyTable() {
        this(MemoryBounds.NONE, KeyHash::of);
    }

    /** Makes an empty table, which takes more than {@code bounds} have if it is given that. */
    KeyTable(MemoryBounds bounds, Hashing hashing) {
        this.bounds = bounds;
        this.hashing = hashing;
        clear();
    }

    /** So much of the memory for data is taken by others. */
    void share(long bytes) {
        sharedBytes = bytes;
    }

    /** Whether cleaning waits for as long as there is memory. */
    void putOffCleaning(boolean waits) {
        cleaningWaits = waits;
    }

    /** Makes the buckets for about so many keys at once, so that none has to grow while they come. Only for an empty table. */
    void expect(long keys) {
        int count = (int) Math.min(Integer.MAX_VALUE, Math.min(keys, bounds.dataBytesMax() / EXPECTED_KEY_BYTES_MIN));
        int depth = Integer.SIZE - Integer.numberOfLeadingZeros(count / SPLIT_KEYS);
        Bucket[] all = new Bucket[1 << depth];
        Arrays.setAll(all, place -> Bucket.withRoom(depth, imagesTaken, count >> depth));
        slotCount = (long) all.length * all[0].size();
        directory = all;
    }

    /** Forgets all keys; images keep what they hold. */
    void clear() {
        Bucket first = new Bucket(0, imagesTaken);
        // In this order: a reader that takes an old place to the new slabs looks at the directory after that.
        directory = new Bucket[] {first};
        // What they show does not change any more.
        unread.clear();
        slabs = new Slabs(bounds.regionBytes());
        slabsAreShown = false;
        size = 0;
        slotCount = first.size();
        dataBytes = 0;
        movesDue = 0;
    }

    int size() {
        return size;
    }

    /** What keys and values take with the slack that is allowed: the same wherever the same is held. Writer's thread. */
    long dataBytes() {
        return dataBytes;
    }

    /** What {@link #dataBytes} counts for a key and its value. */
    static long dataBytesOf(int keyLength, int valueLength) {
        return BESIDE_RECORD_BYTES + Slabs.bytesWithSlack(keyLength, valueLength);
    }

    /** What is really taken, also by what images alone show. Writer's thread. */
    long heldBytes() {
        noteImages();
        return slabs.heldBytes() + slotCount * Long.BYTES;
    }

    /**
     * What is taken beyond {@link #dataBytes}. What is held for nothing counts only while somebody reads an image, which keeps it: else it is
     * soon cleaned. Writer's thread.
     */
    long besideBytes() {
        noteImages();
        long kept = heldBytes() - dataBytes - Slabs.FREE_SLABS * slabs.headBytes() - Bucket.EMPTY_BYTES;
        return Math.max(slabs.unusableBytes(), slabsAreShown ? kept : 0);
    }

    private void noteImages() {
        if (slabsAreShown && recordsRead.get() == 0) {
            slabsAreShown = false;
            slabs.endImages();
        }
    }

    /** The key and its value, in an array of their own as {@link KeyValue} says; null if it is absent. */
    byte[] get(long hash, byte[] key) {
        return read(hash, key, Slabs::keyValue);
    }

    /** The same without its value. */
    byte[] getStamped(long hash, byte[] key) {
        return read(hash, key, Slabs::stampedKey);
    }

    /** Length of the key's value, -1 if it is absent. */
    int valueLength(long hash, byte[] key) {
        Integer length = read(hash, key, Slabs::valueLength);
        return length == null ? -1 : length;
    }

    /** The same without the bytes of a deadline. */
    int ownValueLength(long hash, byte[] key) {
        Integer length = read(hash, key, Slabs::ownValueLength);
        return length == null ? -1 : length;
    }

    /** What is wanted of a record. */
    private interface Part<T> {
        T of(byte[] slab, int offset);
    }

    private <T> T read(long hash, byte[] key, Part<T> part) {
        while (true) {
            Bucket bucket = bucketOf(hash);
            int at = bucket.home(hash);
            long slot = bucket.slot(at);
            while (slot != Bucket.EMPTY) {
                if (Bucket.mayHold(slot, hash)) {
                    long place = Bucket.placeIn(slot);
                    byte[] slab = slabs.slabOf(place);
                    if (slab == null || !isStill(bucket, hash, at, slot) || slabs.slabOf(place) != slab) {
                        break;
                    }
                    int offset = slabs.offsetOf(place);
                    if (Slabs.hasKey(slab, offset, key, 0, key.length)) {
                        return part.of(slab, offset);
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
     * Loads what {@link #set} of these hashes, {@link Slabs#GROUP} at most, will look at. Buckets, slots and records lie anywhere in memory,
     * and a processor waits for many of them together about as long as for one: but only if no load or branch needs what
     * another load brings. Hence a short loop for each link of the chain.
     */
    void prefetch(long[] keyHashes, int count) {
        prefetchSlots(keyHashes, count);
        int found = 0;
        for (int i = 0; i < count; i++) {
            places[found] = bucketOf(keyHashes[i]).likelyPlace(keyHashes[i]);
            found += places[found] == Bucket.EMPTY ? 0 : 1;
        }
        for (int i = 0; i < found; i++) {
            unusedLoads += slabs.slabOf(places[i])[slabs.offsetOf(places[i])];
        }
    }

    /** The same for {@link #get}, on any thread; overwrites the hashes. What it finds may be out of date, and is only touched. */
    void prefetchForReads(long[] keyHashes, int count) {
        prefetchSlots(keyHashes, count);
        for (int i = 0; i < count; i++) {
            keyHashes[i] = bucketOf(keyHashes[i]).likelyPlace(keyHashes[i]);
        }
        Slabs all = slabs;
        int loaded = 0;
        for (int i = 0; i < count; i++) {
            loaded += all.prefetch(keyHashes[i]);
        }
        unusedLoads += loaded;
    }

    private void prefetchSlots(long[] keyHashes, int count) {
        int loaded = 0;
        for (int i = 0; i < count; i++) {
            loaded += bucketOf(keyHashes[i]).size();
        }
        for (int i = 0; i < count; i++) {
            loaded += bucketOf(keyHashes[i]).prefetch(keyHashes[i]);
        }
        unusedLoads += loaded;
    }

    /** Sets the key of a {@link KeyValue}, whose hash is {@code hash}; returns as the other {@code set}. */
    long set(long hash, byte[] keyValue) {
        int keyEnd = KeyValue.valueStart(keyValue);
        return set(
                hash,
                keyValue,
                KeyValue.keyStart(),
                keyEnd,
                keyEnd,
                keyValue.length,
                KeyValue.revision(keyValue),
                KeyValue.deadlineMillis(keyValue));
    }

    /** Sets a key, whose hash is {@code hash}; it and its value lie in {@code bytes}. Returns its deadline before, or {@link #ABSENT}. */
    long set(
            long hash,
            byte[] bytes,
            int keyStart,
            int keyEnd,
            int valueStart,
            int valueEnd,
            long revision,
            long deadlineMillis) {
        Bucket bucket = bucketOf(hash);
        int free = -1;
        int at = bucket.home(hash);
        long slot = bucket.slot(at);
        while (slot != Bucket.EMPTY && !isKey(slot, hash, bytes, keyStart, keyEnd)) {
            free = free < 0 && slot == Bucket.DEAD ? at : free;
            at = bucket.next(at);
            slot = bucket.slot(at);
        }
        long place = slabs.append(
                bytes, keyStart, keyEnd - keyStart, valueStart, valueEnd - valueStart, revision, deadlineMillis);
        dataBytes += dataBytesOf(keyEnd - keyStart, valueEnd - valueStart + Slabs.deadlineBytes(deadlineMillis));
        long deadlineBefore = ABSENT;
        if (slot != Bucket.EMPTY) {
            long old = Bucket.placeIn(slot);
            deadlineBefore = Slabs.deadlineMillis(slabs.slabOf(old), slabs.offsetOf(old));
            keepForImages(bucket, hash);
            bucket.replace(at, place);
            drop(old);
        } else {
            if (free < 0 && !bucket.hasRoom()) {
                bucket = withRoom(bucket, hash);
                free = freeSlot(bucket, hash);
            }
            keepForImages(bucket, hash);
            bucket.add(free < 0 ? at : free, hash, place);
            size++;
        }
        cleanForWrite();
        return deadlineBefore;
    }

    private void cleanForWrite() {
        movesDue += MOVED_A_WRITE;
        if (movesDue >= Slabs.GROUP) {
            movesDue = 0;
            cleanSome();
        }
    }

    /** Deletes a key; whether it was there. */
    boolean delete(long hash, byte[] key) {
        Bucket bucket = bucketOf(hash);
        int at = bucket.home(hash);
        for (long slot = bucket.slot(at); slot != Bucket.EMPTY; slot = bucket.slot(at)) {
            if (isKey(slot, hash, key, 0, key.length)) {
                keepForImages(bucket, hash);
                bucket.kill(at);
                drop(Bucket.placeIn(slot));
                size--;
                if (bucket.isSparse()) {
                    Bucket smaller = bucket.resized(imagesTaken);
                    slotCount += smaller.size() - bucket.size();
                    publish(smaller, hash);
                }
                cleanForWrite();
                return true;
            }
            at = bucket.next(at);
        }
        return false;
    }

    private boolean isKey(long slot, long hash, byte[] bytes, int from, int to) {
        long place = Bucket.placeIn(slot);
        return Bucket.mayHold(slot, hash) && Slabs.hasKey(slabs.slabOf(place), slabs.offsetOf(place), bytes, from, to);
    }

    /** No slot leads there any more. */
    private void drop(long place) {
        byte[] slab = slabs.slabOf(place);
        int offset = slabs.offsetOf(place);
        dataBytes -= dataBytesOf(Slabs.keyLength(slab, offset), Slabs.valueLength(slab, offset));
        slabs.drop(place);
    }

    /**
     * Moves some records out of a slab that is mostly dead, if too much is held for nothing; whether it did. Not while an image is
     * open: each bucket would be kept for it.
     */
    boolean cleanSome() {
        noteImages();
        long leftBytes = bounds.dataBytesMax() - dataBytes - sharedBytes;
        // What is counted as data has the usual slack in it.
        long spareBytes = cleaningWaits
                ? leftBytes + Math.min(leftBytes, slabs.usualSlackBytes())
                : Math.min(SPARE_BYTES_MAX, leftBytes / 2);
        if (!slabs.hasTooMuchSlack(spareBytes) || isAnyUnread()) {
            return false;
        }
        int count = slabs.findToMove(places);
        for (int i = 0; i < count; i++) {
            byte[] slab = slabs.slabOf(places[i]);
            int offset = slabs.offsetOf(places[i]);
            hashes[i] = hashing.of(slab, offset + Slabs.HEADER_BYTES, Slabs.keyLength(slab, offset));
        }
        prefetchSlots(hashes, count);
        for (int i = 0; i < count; i++) {
            move(places[i], hashes[i]);
        }
        return count > 0;
    }

    private void move(long place, long hash) {
        Bucket bucket = bucketOf(hash);
        int at = bucket.home(hash);
        while (Bucket.placeIn(bucket.slot(at)) != place) {
            at = bucket.next(at);
        }
        bucket.replace(at, slabs.copy(place));
        slabs.drop(place);
    }

    private Bucket bucketOf(long hash) {
        Bucket[] all = directory;
        return (Bucket) BUCKETS.getAcquire(all, placeOf(all, hash));
    }

    /** The first bits of the hash, as many as number the places. */
    private static int placeOf(Bucket[] all, long hash) {
        return (int) ((hash >>> 1) >>> Long.numberOfLeadingZeros(all.length));
    }

    private boolean isAnyUnread() {
        unread.removeIf(Image::isTaken);
        return !unread.isEmpty();
    }

    /** Before a bucket changes: what images show of it is kept for them. A copy lives for a short time, unlike the bucket. */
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

    /** The bucket for this hash, with the same keys and room for one more. */
    private Bucket withRoom(Bucket full, long hash) {
        int upper = full.living() < SPLIT_KEYS ? 0 : full.countOfUpperHalf();
        boolean isSplit = Math.min(upper, full.living() - upper) > full.living() / HALF_SHARE_MIN;
        if (isSplit && (1 << full.depth) == directory.length) {
            isSplit = (long) directory.length * KEYS_A_PLACE < size;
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

        Bucket lowerHalf = full.half(false, full.living() - upper, imagesTaken);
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

    /** Has all places lead to the bucket whose hashes begin as this one. */
    private void publish(Bucket bucket, long hash) {
        Bucket[] all = directory;
        int count = all.length >>> bucket.depth;
        int first = placeOf(all, hash) & -count;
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

    /** What is held now, whatever is set later; to be closed. Called by the writer. */
    Image image() {
        imagesTaken++;
        recordsRead.incrementAndGet();
        slabsAreShown = true;
        Image image = new Image(imagesTaken, directory.clone(), slabs.beginImage(), size);
        unread.add(image);
        return image;
    }

    /** The directory of an image and, by the first place of a bucket, its slots if it has changed since. */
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
        /** Null once all buckets were taken. Written by the reader. */
        private volatile Untaken untaken;

        private final Slabs shown = slabs;
        private byte[][] records;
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

        /** The places of all records in the next bucket, in no order; null after the last one. */
        long[] takeBucket() {
            Untaken shared = untaken;
            if (shared == null) {
                return null;
            }
            Bucket bucket = shared.buckets[next];
            long[] slots = bucket.copySlots();
            // If one of them is newer than the image, then what stood there was kept before.
            VarHandle.acquireFence();
            long[] before = (long[]) KEPT.getAcquire(shared.kept, next);
            next += shared.buckets.length >>> bucket.depth;
            if (next == shared.buckets.length) {
                untaken = null;
            }
            return Bucket.placesIn(before == null ? slots : before);
        }

        private boolean isTaken() {
            return untaken == null;
        }

        /** Has the slots of a bucket that is about to change for the first time since. Writer's thread. */
        private void keep(Bucket bucket, long hash, long[] slots) {
            Untaken shared = untaken;
            if (shared != null) {
                int first = placeOf(shared.buckets, hash) & -(shared.buckets.length >>> bucket.depth);
                KEPT.setRelease(shared.kept, first, slots);
            }
        }

        /** For a long for each key. */
        LongList newList() {
            return new LongList(count, shown.slabBytesMax());
        }

        /** The slab of a place. */
        byte[] slabOf(long place) {
            return shown.slabOf(records, place);
        }

        /** The key there, as a {@link KeyValue} without a value. */
        byte[] key(long place) {
            return Slabs.key(slabOf(place), offsetOf(place));
        }

        /** The key and the value there, as a {@link KeyValue}. */
        byte[] keyValue(long place) {
            return Slabs.keyValue(slabOf(place), offsetOf(place));
        }

        int offsetOf(long place) {
            return shown.offsetOf(place);
        }

        /** Nobody needs the buckets, nor the records. */
        @Override
        public void close() {
            untaken = null;
            if (records != null) {
                records = null;
                recordsRead.decrementAndGet();
            }
        }
    }
}
