package io.tenure.kv.store;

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

    /** The keys were counted when the ring ended at this position. */
    private final long countedAt;

    /** The bounds of the part of the range that is still unread. */
    private byte[] start;

    private byte[] end;
    private long position;
    private long count;
    private long undoneBytes;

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
        synchronized (versions) {
            position = versions.positionAfter(revision);
            count = store.keys().count(start, end);
            countedAt = versions.end();
        }
        undoNewChanges();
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
        List<byte[]> records = new ArrayList<>(keys.size());
        for (long bytes = 0; records.size() < keys.size() && bytes < PAGE_BYTES; ) {
            byte[] key = keys.get(records.size());
            byte[] record = withValues ? store.find(key) : store.findStamped(key);
            records.add(record);
            bytes += record == null ? 0 : record.length;
        }
        undoNewChanges();
        boolean reachesEnd = records.size() == keys.size() && keys.size() < wanted;
        return merge(keys, records, wanted, reachesEnd);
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

    /** Looks at the changes that the ring has gained since the last call. */
    private void undoNewChanges() {
        for (long last = versions.end(); position < last; ) {
            for (Versions.Change change : versions.from(position)) {
                if (isUnread(change.record()) && isLater(change, revision, seesNext)) {
                    undo(change);
                }
                position++;
            }
        }
    }

    private void undo(Versions.Change change) {
        if (position < countedAt) {
            count += (change.before() == null ? 0 : 1) - (change.after() == null ? 0 : 1);
        }
        byte[] key = change.key();
        if (!undone.containsKey(key)) {
            undone.put(key, change.before());
            undoneBytes += bytesOf(key, change.before());
        }
    }

    private boolean isUnread(byte[] record) {
        int from = KeyValue.keyStart();
        int to = KeyValue.valueStart(record);
        return Arrays.compareUnsigned(record, from, to, start, 0, start.length) >= 0
                && Arrays.compareUnsigned(record, from, to, end, 0, end.length) < 0;
    }

    private static long bytesOf(byte[] key, byte[] record) {
        return (long) UNDONE_BYTES + key.length + (record == null ? 0 : record.length);
    }

    private static byte[] behind(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }
}
