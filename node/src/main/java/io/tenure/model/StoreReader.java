package io.tenure.model;

import io.tenure.model.request.KeyInterval;
import io.tenure.model.snapshot.StorageFormat;
import io.tenure.protocol.ClusterIdentity;

/** The read-only view of the store. Any thread may use it. */
public interface StoreReader {
    /** All entries up to here are visible to {@link #find}. */
    long appliedIndex();

    /**
     * Returns the key and value in the {@code KeyValue} layout, or null if the key is absent. Do not modify the array.
     */
    byte[] find(byte[] key);

    /**
     * Whether the key belongs to a range or a lease that is partly deleted, so that nobody may see it. Ask before and
     * after {@link #find}, because a deletion can begin or end meanwhile.
     */
    default boolean isBeingDeleted(byte[] key) {
        return false;
    }

    /** Returns the range that is partly deleted, or null. */
    default KeyInterval rangeBeingDeleted() {
        return null;
    }

    /** Returns a key's hash for {@link #prefetchForReads}. */
    default long hashOf(byte[] bytes, int from, int length) {
        return 0;
    }

    /** A hint that the keys of these hashes are about to be read; overwrites the array. */
    default void prefetchForReads(long[] keyHashes, int count) {}

    /**
     * Returns a counter that rises before and after each transaction. Read it before {@link #find}, and pass it to
     * {@link #isWhole}.
     */
    default long transactionMark() {
        return 0;
    }

    /**
     * Whether no transaction was half applied since {@code mark}. Else a reader might see one of its keys new, and then
     * another one old.
     */
    default boolean isWhole(long mark) {
        return mark % 2 == 0 && transactionMark() == mark;
    }

    /** Returns an upper bound on the log index that earlier results of {@link #find} reflect. */
    default long reflectedIndex() {
        return appliedIndex();
    }

    /**
     * Reads a key, or returns null if {@code leastIndex} is not applied or a snapshot is loading. The default assumes
     * that the store does not change during the call.
     */
    default Found read(byte[] key, long leastIndex) {
        long applied = appliedIndex();
        return applied < leastIndex ? null : new Found(find(key), applied, reflectedIndex());
    }

    /** The result of reading one key. */
    final class Found {
        private final byte[] keyValue;
        private final long appliedIndex;
        private final long reflectedIndex;

        public Found(byte[] keyValue, long appliedIndex, long reflectedIndex) {
            this.keyValue = keyValue;
            this.appliedIndex = appliedIndex;
            this.reflectedIndex = reflectedIndex;
        }

        /** Returns the record in the layout of {@link StoreReader#find}, or null if the key is absent. */
        public byte[] keyValue() {
            return keyValue;
        }

        /** The result reflects all entries up to this index. */
        public long appliedIndex() {
            return appliedIndex;
        }

        /** The result reflects no entry after this index. */
        public long reflectedIndex() {
            return reflectedIndex;
        }
    }

    /**
     * The index at which the cluster was restored or recovered, or 0 if it never was. It is unknown while the store has
     * no data.
     */
    default long restoredAt() {
        return ClusterIdentity.UNKNOWN;
    }

    /** The storage format, as of the applied index or later. */
    default StorageFormat format() {
        return StorageFormat.FROM_START;
    }

    /**
     * Whether the applied state has the latest format. That is false only before the first entry, during a snapshot
     * load, and until an old cluster is converted.
     */
    default boolean hasLatestFormat() {
        long index = appliedIndex();
        return format().isLatestAt(index);
    }

    /** Whether the keys of the etcd port are hidden. In an old cluster that is not converted, they are a client's. */
    default boolean hidesKeys() {
        return format().isLatest();
    }
}
