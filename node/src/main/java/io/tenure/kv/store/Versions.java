package io.tenure.kv.store;

import io.tenure.storage.entry.KeyValue;
import java.util.ArrayList;
import java.util.List;

/**
 * The ring of recent changes, from which the etcd port serves past revisions and watches. It has every SET and DEL
 * after one revision, its base, and may have some that are not fully applied yet. The oldest leave when its memory is
 * full. Each change has a position, and positions are never reused.
 *
 * <p>The store's writer adds the changes, and any thread may read them. The writer holds this object's lock while it
 * changes a key and adds that change, so a reader that has seen the new key also finds the change.
 */
public final class Versions {
    /** The most changes that {@link #from} returns, because the applier waits meanwhile. */
    private static final int PAGE_CHANGES_MAX = 1000;

    /** The memory of a change apart from its records' bytes: its object, two array headers and its slots. */
    private static final int CHANGE_BYTES = 96;

    private static final int SLOTS_MIN = 16;

    /** The changes that a reader needs have left the ring. */
    public static final class GoneException extends RuntimeException {
        private static final long serialVersionUID = 1;

        GoneException() {
            super("the revision is older than the ring of recent changes", null, false, false);
        }
    }

    /** One SET or DEL. Its records are {@link KeyValue}s, which nobody may modify. */
    public static final class Change {
        private final long index;
        private final long keyHash;
        private final byte[] before;
        private final byte[] after;

        private Change(long index, long keyHash, byte[] before, byte[] after) {
            this.index = index;
            this.keyHash = keyHash;
            this.before = before;
            this.after = after;
        }

        /** The index of the log entry, which is the revision of the change. */
        public long index() {
            return index;
        }

        public long keyHash() {
            return keyHash;
        }

        /** The record before the change, or null if the change has created the key. */
        public byte[] before() {
            return before;
        }

        /** The record after the change, or null if the change has deleted the key. */
        public byte[] after() {
            return after;
        }

        /** One of the two records, to read the key without copying it. */
        public byte[] record() {
            return after == null ? before : after;
        }

        /** Returns a copy of the key. */
        public byte[] key() {
            return KeyValue.keyBytes(record());
        }

        long bytes() {
            return (long) CHANGE_BYTES + (before == null ? 0 : before.length) + (after == null ? 0 : after.length);
        }
    }

    private final long bytesMax;
    private Change[] slots = new Change[SLOTS_MIN];
    private long first;
    private long end;
    private long bytes;

    /** Nothing can be read before keys have versions, or while a snapshot is loaded. */
    private volatile long base = Long.MAX_VALUE;

    /** What the base would be without the limit on memory. */
    private volatile long unlimitedBase = Long.MAX_VALUE;

    Versions(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Whether this node records changes at all. */
    boolean isOn() {
        return bytesMax > 0;
    }

    /** Returns the oldest revision that can be read, or {@link Long#MAX_VALUE} if none can. */
    public long base() {
        return base;
    }

    /** Whether only the limit on memory keeps this revision from being read. */
    public boolean hasPushedOut(long revision) {
        return revision >= unlimitedBase && revision < base;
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
            if (at(middle).index <= revision) {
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
    public synchronized List<Change> from(long position) {
        if (position < first) {
            throw new GoneException();
        }
        int count = (int) Math.min(end - position, PAGE_CHANGES_MAX);
        List<Change> changes = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            changes.add(at(position + i));
        }
        return changes;
    }

    /** Drops the changes up to an applied revision, so that no earlier state can be read. */
    public void forgetUpTo(long revision) {
        for (boolean hasMore = true; hasMore; ) {
            synchronized (this) {
                unlimitedBase = Math.max(unlimitedBase, revision);
                base = Math.max(base, revision);
                for (int i = 0; i < PAGE_CHANGES_MAX && hasMore; i++) {
                    hasMore = first < end && at(first).index <= revision;
                    if (hasMore) {
                        dropOldest();
                    }
                }
            }
        }
    }

    /** Adds a change, and returns its memory. The caller holds the lock, under which it has also changed the store. */
    long add(long index, long keyHash, byte[] before, byte[] after) {
        if (end - first == slots.length) {
            Change[] more = new Change[2 * slots.length];
            for (long position = first; position < end; position++) {
                more[(int) position & (more.length - 1)] = at(position);
            }
            slots = more;
        }
        Change change = new Change(index, keyHash, before, after);
        slots[slotOf(end++)] = change;
        bytes += change.bytes();
        while (bytes > bytesMax) {
            dropOldest();
        }
        return change.bytes();
    }

    private void dropOldest() {
        Change oldest = at(first);
        slots[slotOf(first++)] = null;
        bytes -= oldest.bytes();
        base = Math.max(base, oldest.index);
    }

    /** Drops all changes, and begins again after this revision. All positions that readers hold become invalid. */
    synchronized void restartAt(long revision) {
        slots = new Change[SLOTS_MIN];
        first = ++end;
        bytes = 0;
        base = isOn() ? revision : Long.MAX_VALUE;
        unlimitedBase = base;
    }

    private Change at(long position) {
        return slots[slotOf(position)];
    }

    private int slotOf(long position) {
        return (int) position & (slots.length - 1);
    }
}
