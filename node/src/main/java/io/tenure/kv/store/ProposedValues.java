package io.tenure.kv.store;

import io.tenure.raft.Entry;
import io.tenure.stage.HeapBytes;
import io.tenure.storage.entry.Change;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.Operation;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Passes the large values that a leader has proposed to its applier, which then need not decode their lines. The
 * applier decodes any entry that is not found here. One thread adds, and one thread takes.
 */
public final class ProposedValues {
    private static final long BYTES_MAX = 8 << 20;

    /** The cached values and their log lines may use at most the data memory limit divided by this number. */
    private static final int MEMORY_SHARE = 32;

    private record Proposed(long index, Entry entry, Change set) {
        long bytes() {
            return entry.memoryBytes() + HeapBytes.ofArray(set.keyValue().length);
        }
    }

    private final Queue<Proposed> queue = new ConcurrentLinkedQueue<>();
    private final AtomicLong heldBytes = new AtomicLong();
    private final long bytesMax;

    ProposedValues(MemoryBounds bounds) {
        bytesMax = Math.min(BYTES_MAX, bounds.dataBytesMax() / MEMORY_SHARE);
    }

    /** Remembers the only change of an entry that has a batch to itself, if that is a SET and memory allows. */
    public void offer(long index, Entry entry, Change change) {
        Proposed proposed = new Proposed(index, entry, change);
        if (change.operation() == Operation.SET && heldBytes.get() + proposed.bytes() <= bytesMax) {
            heldBytes.addAndGet(proposed.bytes());
            queue.add(proposed);
        }
    }

    /** Returns the {@link KeyValue} that a committed entry sets, or null. */
    @SuppressWarnings("ReferenceEquality") // Only the same buffer is known to hold the same entry.
    byte[] find(long index, Entry committed) {
        forgetUpTo(index - 1);
        Proposed next = queue.peek();
        // Compare the bytes as well as the index, because another leader may have replaced the proposed entry.
        return next != null && next.entry.bytes() == committed.bytes() ? next.set.keyValue() : null;
    }

    void forgetUpTo(long index) {
        for (Proposed next = queue.peek(); next != null && next.index <= index; next = queue.peek()) {
            heldBytes.addAndGet(-queue.remove().bytes());
        }
    }

    long heldBytes() {
        return heldBytes.get();
    }
}
