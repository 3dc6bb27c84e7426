package io.tenure.kv.txn;

import io.tenure.raft.Entry;
import io.tenure.stage.TurnBudget;
import io.tenure.storage.entry.KeyHash;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.LineParser;
import io.tenure.storage.entry.Operation;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/**
 * The changes that unapplied log entries make to keys. Most are applied before their key is needed, so a SET or DEL is
 * indexed by {@link Entry#keyHash} and parsed only when that hash is looked up. Confined to one thread.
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

    private final LineParser parser = new LineParser();
    private final Map<Long, Pending> newestByHash = new HashMap<>();
    private final ArrayDeque<Pending> inLogOrder = new ArrayDeque<>();
    private long unparsedBytes;

    int size() {
        return inLogOrder.size();
    }

    /** The size of the entries that {@link #newest} may have to parse. */
    long unparsedBytes() {
        return unparsedBytes;
    }

    /** Records an entry that is a single SET or DEL, without parsing it. */
    void addEntry(long index, Entry entry) {
        Pending added = new Pending(index, entry.keyHash());
        added.entry = entry;
        unparsedBytes += entry.length();
        add(added);
    }

    /** Records a SET, DEL or EXPIRE of an entry that is parsed already. */
    void addChange(long index, Operation operation, byte[] keyValue) {
        Pending added = new Pending(index, KeyValue.keyHash(keyValue));
        added.describe(operation, keyValue);
        add(added);
    }

    private void add(Pending added) {
        added.older = newestByHash.put(added.keyHash, added);
        inLogOrder.add(added);
    }

    /** Parses what {@link #newest} needs for this key. Returns false if the budget ran out first. */
    boolean prepare(byte[] key, TurnBudget budget) {
        for (Pending each = newestByHash.get(KeyHash.of(key)); each != null; each = each.older()) {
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

    /** The newest change of the key; null if there is none. */
    Pending newest(byte[] key) {
        Pending newest = firstOf(key, newestByHash.get(KeyHash.of(key)));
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
            dropEntry(oldest);
            oldest.isApplied = true;
            oldest.older = null;
            newestByHash.remove(oldest.keyHash, oldest);
        }
    }
}
