package io.tenure.kv.store;

import io.tenure.storage.entry.KeyValue;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * An index of the applied keys that have a TTL, earliest expiry first. The leader must still check each expiry time
 * against its pending entries. The thread that writes the store updates it; any thread may read it.
 */
public final class ExpiryIndex {
    /** The expiry time of a key without a TTL, and the result of {@link #firstMillis} if no key has one. */
    public static final long NONE = 0;

    /** Holds each key prefixed with its big-endian expiry time, so that keys sort by expiry. */
    private KeyTree tree = new KeyTree();

    private volatile long firstMillis = NONE;

    /** Returns the earliest expiry time, in cluster time. */
    public long firstMillis() {
        return firstMillis;
    }

    public synchronized int size() {
        return tree.size();
    }

    /**
     * Returns expired keys, as {@link KeyValue}s without values.
     *
     * @param after a key from an earlier call to continue after, or null to start with the earliest
     */
    public synchronized List<byte[]> due(long nowMillis, byte[] after, int countMax) {
        int from = 0;
        if (after != null) {
            byte[] last = withExpiryPrefix(KeyValue.deadlineMillis(after), KeyValue.keyBytes(after));
            from = tree.rank(Arrays.copyOf(last, last.length + 1));
        }
        List<byte[]> due =
                tree.keys(from, Math.min(from + countMax, tree.rank(withExpiryPrefix(nowMillis + 1, new byte[0]))));
        due.replaceAll(each ->
                KeyValue.stamp(KeyValue.copyOf(each, Long.BYTES, each.length - Long.BYTES, 0), 0, deadlineOf(each)));
        return due;
    }

    /** Changes a key's expiry time. Either time may be {@link #NONE}. */
    synchronized void move(byte[] key, long fromMillis, long toMillis) {
        if (fromMillis != NONE) {
            tree.remove(withExpiryPrefix(fromMillis, key));
        }
        if (toMillis != NONE) {
            tree.add(withExpiryPrefix(toMillis, key), 0, Long.BYTES + key.length);
        }
        firstMillis = tree.size() == 0 ? NONE : deadlineOf(tree.keys(0, 1).get(0));
    }

    synchronized void clear() {
        tree = new KeyTree();
        firstMillis = NONE;
    }

    /** Returns the memory that this index counts toward the data limit. Call it on the writer's thread. */
    long dataBytes() {
        return tree.dataBytes();
    }

    /** Returns the memory that this index actually uses. Call it on the writer's thread. */
    long heldBytes() {
        return tree.heldBytes();
    }

    private static byte[] withExpiryPrefix(long deadlineMillis, byte[] key) {
        return ByteBuffer.allocate(Long.BYTES + key.length)
                .putLong(deadlineMillis)
                .put(key)
                .array();
    }

    private static long deadlineOf(byte[] stored) {
        return ByteBuffer.wrap(stored).getLong();
    }
}
