package io.tenure.kv.store;

import io.tenure.stage.HeapBytes;
import io.tenure.storage.entry.KeyValue;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * The ring of recent changes, from which the etcd port serves past revisions and watches. It has every SET and DEL
 * after one revision, its base, and may have some that are not fully applied yet. The oldest leave when its memory is
 * full. Each change has a position, and positions are never reused.
 *
 * <p>The positions form blocks. A block that {@link RingSearch} has scanned a few times gets a {@link ChangeOrder}, so
 * writes cost no sorting while nobody reads the past.
 *
 * <p>The store's writer adds the changes, and any thread may read them. The writer holds this object's lock while it
 * changes a key and adds that change, so a reader that has seen the new key also finds the change.
 */
public final class Versions {
    /** The most changes that {@link #from} returns, because the applier waits meanwhile. */
    private static final int PAGE_CHANGES_MAX = 1000;

    /**
     * The memory of a change apart from its records: its object, two array headers, its slots and its place in an
     * order.
     */
    private static final int CHANGE_BYTES = 96;

    private static final int SLOTS_MIN = 16;

    /** A smaller ring has smaller blocks, because a block loses its order with its first change. */
    private static final int BLOCK_CHANGES_MAX = 4096;

    private static final int BLOCK_CHANGES_MIN = 4;
    private static final int RING_BYTES_PER_BLOCK_CHANGE = 4096;

    /** A single reader scans a block once for its count, and once or twice for its keys. */
    private static final int SCANS_BEFORE_SORTING = 4;

    /** The changes that a reader needs have left the ring. */
    public static final class GoneException extends RuntimeException {
        private static final long serialVersionUID = 1;

        GoneException() {
            super("the revision is older than the ring of recent changes", null, false, false);
        }
    }

    /**
     * Some consecutive changes of one block, which can be searched without the lock.
     *
     * @param order that of the block so far, in which these changes begin at {@code offset}; null if it has none
     * @param unsorted the changes, if there is no order
     * @param nextRevision that of the change behind them, if there is one
     */
    record Block(ChangeOrder order, int offset, int size, List<KeyChange> unsorted, long nextRevision) {}

    /** For each hash bucket of keys, the last entry that has changed only the expiry time of one of them. */
    private final long[] expiryChanges = new long[1024];

    private final long bytesMax;
    private final int blockChanges;

    private KeyChange[] slots = new KeyChange[SLOTS_MIN];
    private long first;
    private long end;
    private long bytes;

    // These name a block by its first position. It leaves them with its first change. An order lacks later changes.
    private final Map<Long, ChangeOrder> orders = new HashMap<>();
    private final Map<Long, Integer> scanCounts = new HashMap<>();
    private final TreeSet<Long> toSort = new TreeSet<>();

    /** The newest entry, and the size of the old values that the ring has for it. */
    private long entryIndex;

    private long entryOldBytes;

    /** The newest entry of which an old value was left out. */
    private volatile long incompleteIndex;

    /** Nothing can be read before keys have versions, or while a snapshot is loaded. */
    private volatile long base = Long.MAX_VALUE;

    /** What the base would be without the limit on memory. */
    private volatile long unlimitedBase = Long.MAX_VALUE;

    Versions(long bytesMax) {
        this.bytesMax = bytesMax;
        long wanted = Long.highestOneBit(bytesMax / RING_BYTES_PER_BLOCK_CHANGE);
        blockChanges = (int) Math.max(BLOCK_CHANGES_MIN, Math.min(wanted, BLOCK_CHANGES_MAX));
    }

    /** Returns a sorted ring with no limit on its memory, which has these changes after a revision. */
    public static Versions of(long revision, List<KeyChange> changes) {
        Versions ring = new Versions(Long.MAX_VALUE);
        ring.restartAt(revision);
        changes.forEach(ring::add);
        for (long start = ring.first; start < ring.end; start += ring.blockChanges) {
            ring.sort(start);
        }
        return ring;
    }

    /** Whether this node records changes at all. */
    boolean isOn() {
        return bytesMax > 0;
    }

    /** Returns the oldest revision that can be read, or {@link Long#MAX_VALUE} if none can. */
    public long base() {
        return base;
    }

    /** Returns the oldest revision above which the ring also has all old values. */
    public long baseOfValues() {
        return Math.max(base, incompleteIndex);
    }

    /** Whether only the limit on memory keeps this revision from being read. */
    public boolean hasPushedOut(long revision) {
        return revision >= unlimitedBase && revision < baseOfValues();
    }

    /** Whether the key may have got another expiry time since a revision, which the ring does not record. */
    public synchronized boolean mayHaveNewExpiry(byte[] record, long revision) {
        return expiryChanges[expiryBucket(record)] > revision;
    }

    /** The writer calls this before it changes the expiry time in the store. */
    synchronized void onNewExpiry(byte[] record, long index) {
        expiryChanges[expiryBucket(record)] = index;
    }

    private int expiryBucket(byte[] record) {
        return (int) KeyValue.keyHash(record) & (expiryChanges.length - 1);
    }

    /** Returns the position of the next change to be added. */
    public synchronized long end() {
        return end;
    }

    public synchronized long heldBytes() {
        return bytes;
    }

    /**
     * Returns the position of the first change after an applied revision, or {@link #end} if there is none.
     *
     * @throws GoneException if the revision is below the base
     */
    public synchronized long positionAfter(long revision) {
        if (revision < base) {
            throw new GoneException();
        }
        long low = first;
        long high = end;
        // Try the newest change first, because most readers want the present.
        for (long middle = high - 1; low < high; middle = (low + high) >>> 1) {
            if (at(middle).index() <= revision) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /**
     * Returns up to 1,000 changes from this position on, in the order of the log.
     *
     * @throws GoneException if a change at or after the position has left the ring, or a snapshot was loaded since
     */
    public synchronized List<KeyChange> from(long position) {
        requirePresent(position);
        return copy(position, (int) Math.min(end - position, PAGE_CHANGES_MAX));
    }

    /** Returns the changes from a position to the end of its block, but not those from {@code limit} on. */
    synchronized Block blockFrom(long position, long limit) {
        requirePresent(position);
        int offset = (int) (position % blockChanges);
        long start = position - offset;
        ChangeOrder known = orders.get(start);
        ChangeOrder order = known != null && offset < known.size() ? known : null;
        int size = (int) Math.min((order == null ? blockChanges : order.size()) - offset, limit - position);
        boolean isWorthSorting = order == null && size > blockChanges / 8 && start >= first;
        if (isWorthSorting && scanCounts.merge(start, 1, Integer::sum) == SCANS_BEFORE_SORTING) {
            toSort.add(start);
        }
        long nextRevision = position + size < end ? at(position + size).index() : Long.MAX_VALUE;
        return new Block(order, offset, size, order == null ? copy(position, size) : List.of(), nextRevision);
    }

    /** Sorts one block that searches need, and returns whether there was one. It takes about a millisecond. */
    public boolean sortNextBlock() {
        Long start;
        synchronized (this) {
            start = toSort.pollLast();
        }
        if (start != null) {
            sort(start);
        }
        return start != null;
    }

    private void sort(long start) {
        List<KeyChange> changes;
        synchronized (this) {
            changes = start >= first ? copy(start, (int) Math.min(blockChanges, end - start)) : List.of();
        }
        ChangeOrder order = new ChangeOrder(changes);
        synchronized (this) {
            if (start >= first) {
                orders.put(start, order);
                scanCounts.remove(start);
            }
        }
    }

    private void requirePresent(long position) {
        if (position < first) {
            throw new GoneException();
        }
    }

    private List<KeyChange> copy(long position, int count) {
        KeyChange[] changes = new KeyChange[count];
        int untilWrap = Math.min(count, slots.length - slotOf(position));
        System.arraycopy(slots, slotOf(position), changes, 0, untilWrap);
        System.arraycopy(slots, 0, changes, untilWrap, count - untilWrap);
        return Arrays.asList(changes);
    }

    /** Drops the changes up to an applied revision, so that no earlier state can be read. */
    public void forgetUpTo(long revision) {
        for (boolean hasMore = true; hasMore; ) {
            synchronized (this) {
                unlimitedBase = Math.max(unlimitedBase, revision);
                base = Math.max(base, revision);
                for (int i = 0; i < PAGE_CHANGES_MAX && hasMore; i++) {
                    hasMore = first < end && at(first).index() <= revision;
                    if (hasMore) {
                        dropOldest();
                    }
                }
            }
        }
    }

    /** Returns the record that an earlier entry has written, if the ring has that entry and it has no other change. */
    synchronized byte[] onlyResultOf(long index) {
        if (index <= base) {
            return null;
        }
        long position = positionAfter(index - 1);
        boolean isOnly = position < end
                && at(position).index() == index
                && (position + 1 == end || at(position + 1).index() > index);
        return isOnly ? at(position).after() : null;
    }

    /** Adds a change. The caller holds the lock, under which it has also changed the store. */
    void add(long index, byte[] before, byte[] after) {
        entryOldBytes = index == entryIndex ? entryOldBytes : 0;
        entryIndex = index;
        int oldBytes = before == null || KeyValue.isInHiddenRange(before) ? 0 : KeyValue.valueLength(before);
        // Otherwise, a large deletion would push its own events out of the ring.
        if (oldBytes > 0 && entryOldBytes > bytesMax / 4 * 3) {
            incompleteIndex = index;
            add(new KeyChange(index, KeyValue.withoutValue(before), after, KeyChange.Known.ALL_BUT_OLD_VALUE));
        } else {
            entryOldBytes += HeapBytes.ofArray(oldBytes);
            add(new KeyChange(index, before, after, KeyChange.Known.ALL));
        }
    }

    private void add(KeyChange change) {
        if (end - first == slots.length) {
            KeyChange[] more = new KeyChange[2 * slots.length];
            for (long position = first; position < end; position++) {
                more[(int) position & (more.length - 1)] = at(position);
            }
            slots = more;
        }
        slots[slotOf(end++)] = change;
        bytes += CHANGE_BYTES + change.bytes();
        while (bytes > bytesMax) {
            dropOldest();
        }
    }

    private void dropOldest() {
        if ((first & (blockChanges - 1)) == 0) {
            orders.remove(first);
            scanCounts.remove(first);
            toSort.remove(first);
        }
        KeyChange oldest = at(first);
        slots[slotOf(first++)] = null;
        bytes -= CHANGE_BYTES + oldest.bytes();
        base = Math.max(base, oldest.index());
    }

    /** Drops all changes, and begins again after this revision. All positions that readers hold become invalid. */
    synchronized void restartAt(long revision) {
        slots = new KeyChange[SLOTS_MIN];
        orders.clear();
        scanCounts.clear();
        toSort.clear();
        end += blockChanges - end % blockChanges;
        first = end;
        bytes = 0;
        base = isOn() ? revision : Long.MAX_VALUE;
        unlimitedBase = base;
    }

    private KeyChange at(long position) {
        return slots[slotOf(position)];
    }

    private int slotOf(long position) {
        return (int) position & (slots.length - 1);
    }
}
