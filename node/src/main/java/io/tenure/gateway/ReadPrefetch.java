package io.tenure.gateway;

import io.tenure.model.StoreReader;
import io.tenure.protocol.GetsAhead;
import io.tenure.protocol.Limits;
import org.agrona.DirectBuffer;

/**
 * Prefetches the store's memory for several keys into the CPU cache at once, so that their cache misses overlap. See
 * {@link GetsAhead} for the speedup. Confined to the network thread.
 */
final class ReadPrefetch implements GetsAhead.Listener {
    private final StoreReader store;
    private final long[] keyHashes = new long[GetsAhead.COUNT_MAX];
    private final byte[] copy = new byte[Limits.KEY_BYTES_MAX];
    private int count;

    ReadPrefetch(StoreReader store) {
        this.store = store;
    }

    @Override
    public void onKey(byte[] bytes, int start, int length) {
        keyHashes[count++] = store.hashOf(bytes, start, length);
    }

    /** Adds a key that will be looked up soon. Do not mix this with {@link #onKey} on one instance. */
    void add(DirectBuffer key) {
        key.getBytes(0, copy, 0, key.capacity());
        onKey(copy, 0, key.capacity());
        if (count == keyHashes.length) {
            onEnd();
        }
    }

    @Override
    public void onEnd() {
        if (count > 1) {
            store.prefetchForReads(keyHashes, count);
        }
        count = 0;
    }
}
