package io.tenure.kv.txn;

import io.tenure.raft.Entry;
import io.tenure.stage.TurnBudget;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.LineKeys;
import io.tenure.storage.entry.LineParser;
import io.tenure.storage.entry.Operation;
import io.tenure.storage.entry.TableHash;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * The changes that unapplied log entries make to keys. Most are applied before their key is needed, so a SET or DEL is
 * indexed by its key's hash and parsed only when that hash is looked up. Only a search for a range or a lease has all
 * entries parsed and sorted. Confined to one thread.
 */
final class PendingKeys {
    /** One entry's change to one key. */
    static final class Pending {
        private final long index;
        private final long keyHash;
        /** The previous change with the same hash, possibly of another key, or null. */
        private Pending older;
        /** The log entry, or null once it has been parsed. */
        private Entry entry;

        private Operation operation;
        private byte[] keyValue;

        /**
         * The SET or DEL that decides the value: this change, or an earlier change if this is an EXPIRE. Null if the
         * store decides.
         */
        private Pending source;

        private boolean isSourceKnown;
        private boolean isApplied;
        private boolean isSorted;

        /** The key's counts after this SET, or null until they are needed. */
        private Counts counts;

        private Pending(long index, long keyHash) {
            this.index = index;
            this.keyHash = keyHash;
        }

        long index() {
            return index;
        }

        /** Whether this change only sets the expiry time of a key whose value is in the store. */
        boolean renewsStoredKey() {
            return source == null;
        }

        /**
         * Returns the key and its value after this change, in the {@link KeyValue} byte layout, whose expiry time may
         * be outdated. Returns null if the key is deleted, or if only its expiry time has changed and the value is in
         * the store.
         */
        byte[] keyValue() {
            return source != null && source.operation == Operation.SET ? source.keyValue : null;
        }

        /** Returns the expiry time in cluster time, or 0 if the key does not expire. */
        long deadlineMillis() {
            return KeyValue.deadlineMillis(keyValue);
        }

        /**
         * Returns the previous change with the same hash, or null if there is none or the store has already applied it.
         */
        private Pending older() {
            return older == null || older.isApplied ? null : older;
        }

        private void describe(Operation what, byte[] changed) {
            operation = what;
            keyValue = changed;
            isSourceKnown = what != Operation.EXPIRE;
            source = isSourceKnown ? this : null;
        }

        private boolean isOf(byte[] key) {
            return KeyValue.hasKey(keyValue, key, 0, key.length);
        }
    }

    /** A key's creation revision and version. */
    record Counts(long createRevision, long version) {}

    private static final Comparator<Pending> BY_KEY = Comparator.<Pending, byte[]>comparing(
                    each -> each.keyValue, KeyValue::compareKeys)
            .thenComparingLong(Pending::index);

    private final LineParser parser = new LineParser();
    private final Map<Long, Pending> newestByHash = new HashMap<>();
    private final ArrayDeque<Pending> inLogOrder = new ArrayDeque<>();
    private final ArrayDeque<Pending> unsorted = new ArrayDeque<>();

    /** The SETs that are sorted so far, and those among them that attach their key to a lease. */
    private final TreeSet<Pending> byKey = new TreeSet<>(BY_KEY);

    private final TreeSet<Pending> byLease =
            new TreeSet<>(Comparator.<Pending>comparingLong(each -> KeyValue.lease(each.keyValue))
                    .thenComparing(BY_KEY));

    private final TableHash hash;
    private final LineKeys lineKeys;
    private long unparsedBytes;

    PendingKeys(TableHash hash) {
        this.hash = hash;
        lineKeys = new LineKeys(hash);
    }

    int size() {
        return inLogOrder.size();
    }

    /** The size of the entries that {@link #newest} may have to parse. */
    long unparsedBytes() {
        return unparsedBytes;
    }

    /** Records an entry that is a single SET or DEL, without parsing it. */
    void addEntry(long index, Entry entry) {
        Pending added = new Pending(index, lineKeys.hashOf(entry.bytes(), entry.offset(), entry.length()));
        added.entry = entry;
        unparsedBytes += entry.length();
        add(added);
    }

    /** Records a SET, DEL or EXPIRE of an entry that is parsed already. */
    void addChange(long index, Operation operation, byte[] keyValue) {
        Pending added = new Pending(index, hash.ofKeyIn(keyValue));
        added.describe(operation, keyValue);
        add(added);
    }

    private void add(Pending added) {
        added.older = newestByHash.put(added.keyHash, added);
        inLogOrder.add(added);
        unsorted.add(added);
    }

    /** Parses what {@link #newest} needs for this key. Returns false if the budget ran out first. */
    boolean prepare(byte[] key, TurnBudget budget) {
        for (Pending each = newestByHash.get(hash.of(key)); each != null; each = each.older()) {
            Entry entry = each.entry;
            if (entry != null) {
                if (budget.isSpent() || !budget.finish(() -> parser.decodeSome(entry))) {
                    return false;
                }
                parse(each);
                budget.spend(entry.length());
            }
            if (each.isSourceKnown && each.isOf(key)) {
                break;
            }
        }
        return true;
    }

    /** Parses and sorts all changes, so that {@link #keysFrom} is quick. Returns false if the budget ran out first. */
    boolean sortAll(TurnBudget budget) {
        while (!unsorted.isEmpty()) {
            Entry entry = unsorted.getFirst().entry;
            if (budget.isSpent() || (entry != null && !budget.finish(() -> parser.decodeSome(entry)))) {
                return false;
            }
            sortNext();
            budget.spend(2 * TurnBudget.ITEM_BYTES + (entry == null ? 0 : entry.length()));
        }
        return true;
    }

    private void sortNext() {
        Pending next = unsorted.remove();
        if (next.entry != null) {
            parse(next);
        }
        next.isSorted = next.operation == Operation.SET;
        if (next.isSorted) {
            byKey.add(next);
        }
        if (next.isSorted && KeyValue.lease(next.keyValue) != 0) {
            byLease.add(next);
        }
    }

    /**
     * Returns the first keys from {@code start} on that an unapplied entry sets, in ascending order. With a lease other
     * than 0, it returns only those that such an entry attaches to it.
     */
    List<byte[]> keysFrom(long lease, byte[] start, int countMax) {
        // Entries may have been added since sortAll, because the reading of the log waits for an applier that lags.
        while (!unsorted.isEmpty()) {
            sortNext();
        }
        List<byte[]> keys = new ArrayList<>();
        TreeSet<Pending> sorted = lease == 0 ? byKey : byLease;
        Pending next = sorted.ceiling(bound(lease, start, 0));
        while (next != null && keys.size() < countMax && (lease == 0 || KeyValue.lease(next.keyValue) == lease)) {
            byte[] key = KeyValue.keyBytes(next.keyValue);
            keys.add(key);
            next = sorted.ceiling(bound(lease, key, Long.MAX_VALUE));
        }
        return keys;
    }

    private static Pending bound(long lease, byte[] key, long index) {
        Pending bound = new Pending(index, 0);
        bound.keyValue = KeyValue.attach(KeyValue.copyOf(key, 0, key.length, 0), lease);
        return bound;
    }

    /**
     * Returns the counts of a key that exists after its last change.
     *
     * @param stored the key's record in the store, or null. The applier runs concurrently, so that record may already
     *     include some of the changes here.
     */
    Counts counts(byte[] key, byte[] stored) {
        Counts counts = stored == null ? null : new Counts(KeyValue.createRevision(stored), KeyValue.version(stored));
        long storedRevision = stored == null ? 0 : KeyValue.revision(stored);
        ArrayDeque<Pending> uncounted = new ArrayDeque<>();
        Pending each = firstOf(key, newestByHash.get(hash.of(key)));
        for (; each != null && each.index > storedRevision; each = firstOf(key, each.older())) {
            if (each.counts != null || each.operation == Operation.DEL) {
                counts = each.counts;
                break;
            }
            if (each.operation == Operation.SET) {
                uncounted.push(each);
            }
        }
        for (Pending set : uncounted) {
            counts = counts == null ? new Counts(set.index, 1) : new Counts(counts.createRevision, counts.version + 1);
            set.counts = counts;
        }
        return counts;
    }

    /** The newest change of the key; null if there is none. */
    Pending newest(byte[] key) {
        Pending newest = firstOf(key, newestByHash.get(hash.of(key)));
        if (newest != null && !newest.isSourceKnown) {
            Pending before = newest;
            while (before != null && !before.isSourceKnown) {
                before = firstOf(key, before.older());
            }
            newest.source = before == null ? null : before.source;
            newest.isSourceKnown = true;
        }
        return newest;
    }

    private Pending firstOf(byte[] key, Pending from) {
        for (Pending each = from; each != null; each = each.older()) {
            if (each.entry != null) {
                parse(each);
            }
            if (each.isOf(key)) {
                return each;
            }
        }
        return null;
    }

    private void parse(Pending pending) {
        parser.parse(pending.entry);
        pending.describe(parser.change(), KeyValue.stamp(parser.keyValue(), pending.index, parser.deadlineMillis()));
        parser.release();
        dropEntry(pending);
    }

    private void dropEntry(Pending pending) {
        unparsedBytes -= pending.entry == null ? 0 : pending.entry.length();
        pending.entry = null;
    }

    /** Drops the changes of the entries up to {@code index}. */
    void forgetUpTo(long index) {
        while (!inLogOrder.isEmpty() && inLogOrder.getFirst().index <= index) {
            Pending oldest = inLogOrder.remove();
            if (unsorted.size() > inLogOrder.size()) {
                unsorted.remove();
            } else if (oldest.isSorted) {
                byKey.remove(oldest);
                byLease.remove(oldest);
            }
            dropEntry(oldest);
            oldest.isApplied = true;
            oldest.older = null;
            newestByHash.remove(oldest.keyHash, oldest);
        }
    }
}
