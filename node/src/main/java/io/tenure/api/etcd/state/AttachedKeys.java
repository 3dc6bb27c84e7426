package io.tenure.api.etcd.state;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenure.kv.store.RangeAt;
import io.tenure.kv.store.StateMachine;
import io.tenure.kv.store.Versions;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Finds single keys of a lease at an applied revision, without reading all of them. */
public record AttachedKeys(StateMachine store, long lease, long revision) {
    /**
     * Returns the first key that is not below {@code start}, or null.
     *
     * @throws Versions.GoneException if the ring no longer reaches the revision
     */
    public ByteString firstFrom(ByteString start) {
        NavigableMap<byte[], Boolean> wasAttached = new TreeMap<>(Arrays::compareUnsigned);
        long position = store.versions().positionAfter(revision);
        byte[] stored = null;
        for (byte[] from = start.toByteArray(); from != null; ) {
            // The store is read first, so the ring has every change that it shows.
            List<byte[]> next = store.keys().pageOfLease(lease, from, 1);
            stored = next.isEmpty() ? null : next.get(0);
            position = RangeAt.readLeaseChanges(store.versions(), lease, position, wasAttached);
            boolean isLater = stored != null && !wasAttached.getOrDefault(stored, true);
            from = isLater ? Arrays.copyOf(stored, stored.length + 1) : null;
        }
        if (stored != null) {
            wasAttached.put(stored, true);
        }
        return wasAttached.tailMap(start.toByteArray()).entrySet().stream()
                .filter(Map.Entry::getValue)
                .findFirst()
                .map(first -> UnsafeByteOperations.unsafeWrap(first.getKey()))
                .orElse(null);
    }
}
