package io.tenure.transaction;

import io.tenure.entry.KeyHash;
import io.tenure.entry.KeyValue;
import io.tenure.entry.LineParser;
import io.tenure.entry.Operation;
import io.tenure.raft.Entry;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/**
 * What lines that are not applied yet do to keys. Most are applied before anybody asks for their key, so a line that sets or deletes one
 * is noted by the hash in its tag, and parsed only when a key of that hash is looked for. One thread.
 */
final class PendingKeys {
    /** What one line leaves of one key. */
    static final class Pending {
        private final long index;
        private final long keyHash;
        /** The one before with this hash, of whichever key; null if there is none. */
        private Pending older;
        /** Null once it is parsed. */
        private Entry line;

        private byte[] keyValue;
        private boolean isPresent;
        private int copiedBytes;

        private Pending(long index, long keyHash) {
            this.index = index;
            this.keyHash = keyHash;
        }

        long index() {
            return index;
        }

        /** As a {@link KeyValue}; null if the key is absent. */
        byte[] keyValue() {
            return isPresent ? keyValue : null;
        }
    }

    private final LineParser parser = new LineParser();
    private final Map<Long, Pending> newestByHash = new HashMap<>();
    private final ArrayDeque<Pending> inLogOrder = new ArrayDeque<>();
    private long copiedBytes;

    /** Changes that are noted. */
    int size() {
        return inLogOrder.size();
    }

    /** Of values that are kept here though no line has them. */
    long copiedBytes() {
        return copiedBytes;
    }

    /** Notes a line that is one SET or one DEL. */
    void addLine(long index, Entry line) {
        Pending added = new Pending(index, line.keyHash());
        added.line = line;
        add(added);
    }

    /** Notes a key with its value, or without as it is absent. */
    void addChange(long index, byte[] keyValue, boolean isPresent) {
        Pending added = new Pending(index, KeyValue.keyHash(keyValue));
        added.keyValue = keyValue;
        added.isPresent = isPresent;
        add(added);
    }

    /** Notes a key whose value is a copy, which is kept until the key changes again. */
    void addCopy(long index, byte[] keyValue) {
        addChange(index, keyValue, true);
        inLogOrder.getLast().copiedBytes = keyValue.length;
        copiedBytes += keyValue.length;
    }

    private void add(Pending added) {
        added.older = newestByHash.put(added.keyHash, added);
        inLogOrder.add(added);
        if (added.older != null && added.older.copiedBytes > 0) {
            letGoIfReplaced(added.older);
        }
    }

    private void letGoIfReplaced(Pending copy) {
        byte[] key = KeyValue.keyBytes(copy.keyValue);
        if (newest(key) != copy) {
            copiedBytes -= copy.copiedBytes;
            copy.copiedBytes = 0;
            copy.keyValue = KeyValue.copyOf(key, 0, key.length, 0);
        }
    }

    /** The newest change of the key; null if there is none. */
    Pending newest(byte[] key) {
        for (Pending each = newestByHash.get(KeyHash.of(key)); each != null; each = each.older) {
            if (each.line != null) {
                parser.parse(each.line.bytes(), each.line.offset(), each.line.length());
                each.keyValue = KeyValue.stamp(parser.keyValue(), each.index, parser.deadlineMillis());
                each.isPresent = parser.change() == Operation.SET;
                each.line = null;
            }
            if (KeyValue.hasKey(each.keyValue, key, 0, key.length)) {
                return each;
            }
        }
        return null;
    }

    /** Forgets what lines up to this one do. */
    void forgetUpTo(long index) {
        while (!inLogOrder.isEmpty() && inLogOrder.getFirst().index <= index) {
            Pending oldest = inLogOrder.remove();
            copiedBytes -= oldest.copiedBytes;
            // A newer one may still lead here. What it finds is true, and not counted any more.
            oldest.copiedBytes = 0;
            oldest.older = null;
            newestByHash.remove(oldest.keyHash, oldest);
        }
    }
}
