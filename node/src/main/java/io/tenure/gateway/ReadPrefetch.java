package io.tenure.gateway;

import io.tenure.model.StoreReader;
import io.tenure.protocol.GetsAhead;
import io.tenure.storage.entry.KeyHash;
import org.agrona.DirectBuffer;

/** Has the store load what reads that have come together will look at; one by one, that wait is a third of each. Network thread. */
final class ReadPrefetch implements GetsAhead.Listener {
    private final StoreReader store;
    private final long[] keyHashes = new long[GetsAhead.COUNT_MAX];
    private int count;

    ReadPrefetch(StoreReader store) {
        this.store = store;
    }

    @Override
    public void onKey(byte[] bytes, int start, int length) {
        keyHashes[count++] = KeyHash.of(bytes, start, length);
    }

    /** Of a key that is looked up later, with others. One instance takes these or {@link #onKey}, never both. */
    void add(DirectBuffer key) {
        keyHashes[count++] = KeyHash.of(key, 0, key.capacity());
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
