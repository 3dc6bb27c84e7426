package io.tenure.kv.store;

import io.tenure.storage.entry.KeyHash;
import io.tenure.storage.entry.KeyValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Reads keys as they were at an applied revision, while the applier goes on. It reads the store first, and then undoes
 * the later changes in {@link Versions}. In the other order, it would miss a change that is made in between.
 *
 * <p>Results are {@link KeyValue}s, whose expiry times may be newer. Every method throws {@link Versions.GoneException}
 * if the changes that it needs have left the ring. Any thread may read, but an instance is confined to one.
 */
public final class RangeAt {
    /** Hides the entry after the revision from all keys. */
    public static final Predicate<byte[]> EXACT = key -> false;

    /** A page ends with the record that reaches this size. */
    private static final int PAGE_BYTES = 1 << 20;

    /** The memory of an entry of {@link #undone}, apart from the bytes of its key and record. */
    private static final int UNDONE_BYTES = 80;

    private static final Comparator<byte[]> ASCENDING = Arrays::compareUnsigned;

    private final StateMachine store;
    private final Versions versions;
    private final long revision;
    private final Predicate<byte[]> seesNext;
    private final boolean isDescending;

    /** The unread keys that have changed since the revision, in the order of reading. Null means "was absent". */
    private final NavigableMap<byte[], byte[]> undone;

    private final long count;

    /** The bounds of the part of the range that is still unread. */
    private byte[] start;

    private byte[] end;
    private long position;
    private long undoneBytes;
    private boolean hasReadPage;

    /**
     * Begins to read the keys from {@code start} to {@code end} (exclusive).
     *
     * @param seesNext the keys to read at the following revision instead, which must then be applied too. A transaction
     *     passes those that its earlier steps have written.
     */
    public RangeAt(
            StateMachine store,
            byte[] start,
            byte[] end,
            long revision,
            Predicate<byte[]> seesNext,
            boolean isDescending) {
        this.store = store;
        this.start = start;
        this.end = end;
        this.revision = revision;
        this.seesNext = seesNext;
        this.isDescending = isDescending;
        versions = store.versions();
        undone = new TreeMap<>(isDescending ? ASCENDING.reversed() : ASCENDING);
        long present;
        long countedAt;
        synchronized (versions) {
            position = versions.positionAfter(revision);
            present = store.keys().count(start, end);
            countedAt = versions.end();
        }
        count = present - keysAddedBefore(countedAt);
    }

    /** Returns by how many keys the range has grown between the revision and this position of the ring. */
    private long keysAddedBefore(long countedAt) {
        long added = 0;
        for (long next = position; next < countedAt; ) {
            for (Versions.Change change : versions.from(next)) {
                int growth = (change.before() == null ? 1 : 0) - (change.after() == null ? 1 : 0);
                if (next++ < countedAt && growth != 0 && mustUndo(change, start, end)) {
                    added += growth;
                }
            }
        }
        return added;
    }

    /** Returns one key, or null if it was absent. Without {@code withValue}, the record may lack its value. */
    public static byte[] find(
            StateMachine store, byte[] key, long revision, Predicate<byte[]> seesNext, boolean withValue) {
        byte[] present = withValue ? store.find(key) : store.findStamped(key);
        Versions versions = store.versions();
        long position = versions.positionAfter(revision);
        if (present != null && KeyValue.revision(present) <= revision && !seesNext.test(key)) {
            return present;
        }
        for (long last = versions.end(); position < last; ) {
            for (Versions.Change change : versions.from(position)) {
                if (KeyValue.hasKey(change.record(), key, 0, key.length) && isLater(change, revision, seesNext)) {
                    return change.before();
                }
                position++;
            }
        }
        return present;
    }

    /** Returns the keys of a lease in ascending order, or null if they have more than about {@code bytesMax}. */
    public static List<byte[]> keysOfLease(StateMachine store, long lease, long revision, long bytesMax) {
        TreeSet<byte[]> keys = new TreeSet<>(ASCENDING);
        long bytes = 0;
        List<byte[]> page = store.keys().pageOfLease(lease, new byte[0], Integer.MAX_VALUE);
        while (!page.isEmpty()) {
            keys.addAll(page);
            bytes += page.stream().mapToLong(key -> UNDONE_BYTES + key.length).sum();
            if (bytes > bytesMax) {
                return null;
            }
            page = store.keys().pageOfLease(lease, behind(keys.last()), Integer.MAX_VALUE);
        }
        Versions versions = store.versions();
        // The first change that involves the lease tells whether the key had that lease before all changes.
        Map<byte[], Boolean> wasAttached = new TreeMap<>(ASCENDING);
        for (long position = versions.positionAfter(revision), last = versions.end(); position < last; ) {
            for (Versions.Change change : versions.from(position)) {
                if (hasLease(change.before(), lease) || hasLease(change.after(), lease)) {
                    wasAttached.putIfAbsent(change.key(), hasLease(change.before(), lease));
                }
                position++;
            }
        }
        wasAttached.forEach((key, was) -> {
            if (was) {
                keys.add(key);
            } else {
                keys.remove(key);
            }
        });
        return List.copyOf(keys);
    }

    private static boolean hasLease(byte[] record, long lease) {
        return record != null && KeyValue.lease(record) == lease;
    }

    private static boolean isLater(Versions.Change change, long revision, Predicate<byte[]> seesNext) {
        return change.index() > revision + 1 || !seesNext.test(change.key());
    }

    /** Returns the number of keys in the whole range. */
    public long count() {
        return count;
    }

    /** Returns the memory that this reader holds for keys that have changed since its revision. */
    public long undoneBytes() {
        return undoneBytes;
    }

    /**
     * Returns the next records, or null at the end of the range. A page has at most {@code keysMax} and at most 1,000
     * records, about 1 MiB, and may be empty. Without {@code withValues}, records may lack their values.
     */
    public List<byte[]> next(int keysMax, boolean withValues) {
        if (ASCENDING.compare(start, end) >= 0) {
            return null;
        }
        int wanted = Math.min(keysMax, SortedKeys.PAGE_KEYS_MAX);
        List<byte[]> keys = store.keys().page(start, end, wanted, isDescending);
        List<byte[]> records = readRecords(keys, withValues);
        boolean reachesEnd = records.size() == keys.size() && keys.size() < wanted;
        boolean isFirstPage = !hasReadPage;
        hasReadPage = true;
        if (!isFirstPage || reachesEnd) {
            position = undoChanges(start, end);
            return merge(keys, records, wanted, reachesEnd);
        }
        // A list in pages reads only one page with each reader, so the changes behind it are not sorted yet.
        // A second page reads them again from the ring.
        byte[] lastKey = keys.get(records.size() - 1);
        undoChanges(isDescending ? lastKey : start, isDescending ? end : behind(lastKey));
        List<byte[]> page = merge(keys, records, wanted, false);
        undone.clear();
        undoneBytes = 0;
        return page;
    }

    /** Returns the present records of as many of these keys as fill a page, with null for a key that is gone. */
    private List<byte[]> readRecords(List<byte[]> keys, boolean withValues) {
        List<byte[]> records = new ArrayList<>(keys.size());
        long[] hashes = new long[Slabs.GROUP];
        for (long bytes = 0; records.size() < keys.size() && bytes < PAGE_BYTES; ) {
            int at = records.size();
            if (at % hashes.length == 0) {
                // Neighbors in key order lie all over the hash table, so their cache misses should overlap.
                int groupSize = Math.min(keys.size() - at, hashes.length);
                for (int i = 0; i < groupSize; i++) {
                    hashes[i] = KeyHash.of(keys.get(at + i));
                }
                store.prefetchForReads(hashes.clone(), groupSize);
            }
            byte[] record = store.find(hashes[at % hashes.length], keys.get(at), withValues);
            records.add(record);
            bytes += record == null ? 0 : record.length;
        }
        return records;
    }

    /** Merges what was read from the store with what was undone, and moves past the result. */
    private List<byte[]> merge(List<byte[]> keys, List<byte[]> records, int wanted, boolean reachesEnd) {
        List<byte[]> page = new ArrayList<>(records.size());
        byte[] lastKey = null;
        int taken = 0;
        for (long bytes = 0; page.size() < wanted && bytes < PAGE_BYTES; ) {
            boolean hasStored = taken < records.size();
            if (!hasStored && (!reachesEnd || undone.isEmpty())) {
                break;
            }
            int order = undone.isEmpty()
                    ? -1
                    : hasStored ? undone.comparator().compare(keys.get(taken), undone.firstKey()) : 1;
            lastKey = order < 0 ? keys.get(taken) : undone.firstKey();
            byte[] record = order < 0 ? records.get(taken) : takeFirstUndone();
            taken += order <= 0 ? 1 : 0;
            if (record != null) {
                page.add(record);
                bytes += record.length;
            }
        }
        if (reachesEnd && taken == records.size() && undone.isEmpty()) {
            start = end;
        } else if (isDescending) {
            end = lastKey;
        } else {
            start = behind(lastKey);
        }
        return page;
    }

    private byte[] takeFirstUndone() {
        Map.Entry<byte[], byte[]> first = undone.pollFirstEntry();
        undoneBytes -= bytesOf(first.getKey(), first.getValue());
        return first.getValue();
    }

    /** Undoes the changes of these keys from {@link #position} on, and returns the position after the last. */
    private long undoChanges(byte[] from, byte[] to) {
        long next = position;
        for (long last = versions.end(); next < last; ) {
            for (Versions.Change change : versions.from(next)) {
                if (mustUndo(change, from, to)) {
                    undo(change);
                }
                next++;
            }
        }
        return next;
    }

    private void undo(Versions.Change change) {
        byte[] key = change.key();
        if (!undone.containsKey(key)) {
            undone.put(key, change.before());
            undoneBytes += bytesOf(key, change.before());
        }
    }

    private boolean mustUndo(Versions.Change change, byte[] from, byte[] to) {
        byte[] record = change.record();
        int keyEnd = KeyValue.valueStart(record);
        return Arrays.compareUnsigned(record, KeyValue.keyStart(), keyEnd, from, 0, from.length) >= 0
                && Arrays.compareUnsigned(record, KeyValue.keyStart(), keyEnd, to, 0, to.length) < 0
                && isLater(change, revision, seesNext);
    }

    private static long bytesOf(byte[] key, byte[] record) {
        return (long) UNDONE_BYTES + key.length + (record == null ? 0 : record.length);
    }

    private static byte[] behind(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }
}
