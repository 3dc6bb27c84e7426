package io.tenure.model.request;

import io.tenure.raft.lease.KeyPrefixes;
import java.util.List;
import java.util.function.UnaryOperator;

/** A read that the applier runs between two batches, so that it sees one consistent state. */
public sealed interface Query extends PendingRequest {
    /** The memory overhead of one key. */
    int BESIDE_KEY_BYTES = 24;

    /** Returns the memory that the query uses while it is queued. */
    long bytes();

    /** Whether it reads only keys under these prefixes. It is false for a read of no keys. */
    boolean isWithin(KeyPrefixes prefixes);

    /** A read of specific keys. */
    record Keys(List<byte[]> keys) implements Query {
        @Override
        public boolean isWithin(KeyPrefixes prefixes) {
            return !keys.isEmpty() && keys.stream().allMatch(prefixes::covers);
        }

        @Override
        public long bytes() {
            long bytes = 0;
            for (byte[] key : keys) {
                bytes += key.length + BESIDE_KEY_BYTES;
            }
            return bytes;
        }
    }

    /**
     * As {@code ScanRequest} in {@code client.proto}. {@code folderOf} returns a key's folder or null, and is null
     * without a grouping.
     */
    record Scan(
            KeyInterval span,
            int limit,
            boolean reverse,
            boolean keysOnly,
            UnaryOperator<byte[]> folderOf,
            boolean isBarrier)
            implements Query {

        @Override
        public boolean isWithin(KeyPrefixes prefixes) {
            return prefixes.coversRange(span.start(), span.end());
        }

        @Override
        public long bytes() {
            return span.bytes() + 2L * BESIDE_KEY_BYTES;
        }
    }
}
