package io.tenure.kv.store;

import io.tenure.model.request.KeyInterval;
import io.tenure.protocol.Limits;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/**
 * The applied keys in byte order, and the keys of each etcd lease. The store's writer updates them, and any thread may
 * read them. The lock is that of {@link Versions}, so a reader knows which changes it has seen.
 */
public final class SortedKeys {
    /** The most keys that a reader copies at once, because the applier waits meanwhile. */
    public static final int PAGE_KEYS_MAX = Limits.orShrunk(1000, 4);

    private final Object lock;
    private KeyTree all = new KeyTree();

    /** Holds each attached key prefixed with the ID of its lease. */
    private KeyTree byLease = new KeyTree();

    SortedKeys(Object lock) {
        this.lock = lock;
    }

    /** Counts the keys from {@code start} to {@code end} (exclusive). A null end means that there is none. */
    public int count(byte[] start, byte[] end) {
        synchronized (lock) {
            return Math.max(0, endRank(end) - all.rank(start));
        }
    }

    /** Returns the first keys of such a range or, in descending order, its last ones. */
    public List<byte[]> page(byte[] start, byte[] end, int countMax, boolean isDescending) {
        List<byte[]> keys;
        synchronized (lock) {
            int from = all.rank(start);
            int to = Math.max(from, endRank(end));
            int count = Math.min(to - from, Math.min(countMax, PAGE_KEYS_MAX));
            keys = isDescending ? all.keys(to - count, to) : all.keys(from, from + count);
        }
        if (isDescending) {
            Collections.reverse(keys);
        }
        return keys;
    }

    private int endRank(byte[] end) {
        return end == null ? all.size() : all.rank(end);
    }

    /** Returns the first keys of a lease from {@code start} on, in ascending order. */
    public List<byte[]> pageOfLease(long lease, byte[] start, int countMax) {
        List<byte[]> keys;
        synchronized (lock) {
            int from = byLease.rank(withLease(lease, start));
            keys = byLease.keys(from, from + Math.min(endRankOfLease(lease) - from, Math.min(countMax, PAGE_KEYS_MAX)));
        }
        keys.replaceAll(stored -> Arrays.copyOfRange(stored, Long.BYTES, stored.length));
        return keys;
    }

    /** Returns the range from the first to the last key of a lease, or null if it has none. Writer's thread. */
    KeyInterval spanOfLease(long lease) {
        List<byte[]> first = pageOfLease(lease, new byte[0], 1);
        if (first.isEmpty()) {
            return null;
        }
        int to = endRankOfLease(lease);
        byte[] last = byLease.keys(to - 1, to).getFirst();
        return new KeyInterval(first.getFirst(), KeyInterval.behind(Arrays.copyOfRange(last, Long.BYTES, last.length)));
    }

    private int endRankOfLease(long lease) {
        return lease == -1 ? byLease.size() : byLease.rank(withLease(lease + 1, new byte[0]));
    }

    /** Counts the keys that are attached to a lease. */
    public int attachedCount() {
        synchronized (lock) {
            return byLease.size();
        }
    }

    /** Returns the tree of all keys, which only the writer's thread may read without the lock. */
    KeyTree tree() {
        return all;
    }

    void add(byte[] bytes, int from, int to) {
        synchronized (lock) {
            all.add(bytes, from, to);
        }
    }

    void addKeysOf(byte[][] keyValues, int count) {
        synchronized (lock) {
            all.addKeysOf(keyValues, count);
        }
    }

    void remove(byte[] key) {
        synchronized (lock) {
            all.remove(key);
        }
    }

    /** Moves a key to another lease. Either ID may be 0, for none. */
    void move(byte[] key, long fromLease, long toLease) {
        synchronized (lock) {
            if (fromLease != 0) {
                byLease.remove(withLease(fromLease, key));
            }
            if (toLease != 0) {
                byLease.add(withLease(toLease, key), 0, Long.BYTES + key.length);
            }
        }
    }

    void clear() {
        synchronized (lock) {
            all = new KeyTree();
            byLease = new KeyTree();
        }
    }

    /** Returns the memory that counts toward the data limit. Call it on the writer's thread. */
    long dataBytes() {
        return all.dataBytes() + byLease.dataBytes();
    }

    /** Returns the memory actually in use. Call it on the writer's thread. */
    long heldBytes() {
        return all.heldBytes() + byLease.heldBytes();
    }

    private static byte[] withLease(long lease, byte[] key) {
        return ByteBuffer.allocate(Long.BYTES + key.length)
                .putLong(lease)
                .put(key)
                .array();
    }
}
