package io.tenure.kv.store;

import org.agrona.collections.LongHashSet;

/**
 * The keys that were kept until a new leader gave them an expiry time, and that have not changed since. Their holders
 * have not returned yet, so a later leader that has just started may give them more time. This is only a hint: it is
 * not in snapshots, and a key that it misses expires at its logged time. The applier writes it; any thread may read it.
 */
public final class SettledKeys {
    /** That many hashes take 2 MiB. A cold leader could not serve more holders in time anyway. */
    private static final int KEYS_MAX = 100_000;

    private LongHashSet keyHashes = new LongHashSet();
    private volatile int size;

    public int size() {
        return size;
    }

    public synchronized boolean contains(long keyHash) {
        return keyHashes.contains(keyHash);
    }

    synchronized void add(long keyHash) {
        if (size < KEYS_MAX && keyHashes.add(keyHash)) {
            size++;
        }
    }

    void remove(long keyHash) {
        if (size > 0) {
            synchronized (this) {
                if (keyHashes.remove(keyHash) && --size == 0) {
                    clear(); // A hash set never shrinks by itself.
                }
            }
        }
    }

    synchronized void clear() {
        keyHashes = new LongHashSet();
        size = 0;
    }
}
