package io.tenure.model;

import io.tenure.protocol.ClusterIdentity;

/** The read-only view of the store. Any thread may use it. */
public interface StoreReader {
    /** All entries up to here are visible to {@link #find}. */
    long appliedIndex();

    /**
     * The key and its value in one array as {@code io.tenure.storage.entry.KeyValue} says, which nobody may write to;
     * null if it is absent.
     */
    byte[] find(byte[] key);

    /** A hint that the keys of these hashes are about to be read; overwrites the array. */
    default void prefetchForReads(long[] keyHashes, int count) {}

    /** Goes up before the first change of a transaction and after its last; to be noted before {@link #find}, for {@link #isWhole}. */
    default long transactionMark() {
        return 0;
    }

    /** Whether no transaction was half applied since {@code mark}. Else a reader might see one of its keys new, and then another one old. */
    default boolean isWhole(long mark) {
        return mark % 2 == 0 && transactionMark() == mark;
    }

    /** Nothing after this index is in what {@link #find} has returned before; entries up to it may be missing. */
    default long reflectedIndex() {
        return appliedIndex();
    }

    /**
     * Reads a key of a state that holds all entries up to {@code leastIndex} and no half-loaded snapshot; null if there is none now. Here
     * for a store that does not change meanwhile.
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

        /** Read from a state in which all up to {@code appliedIndex} is, and nothing after {@code reflectedIndex}. */
        public Found(byte[] keyValue, long appliedIndex, long reflectedIndex) {
            this.keyValue = keyValue;
            this.appliedIndex = appliedIndex;
            this.reflectedIndex = reflectedIndex;
        }

        /** As {@link StoreReader#find} has it; null if the key is absent. */
        public byte[] keyValue() {
            return keyValue;
        }

        /** All entries up to here are in it. */
        public long appliedIndex() {
            return appliedIndex;
        }

        /** No later entry is in it. */
        public long reflectedIndex() {
            return reflectedIndex;
        }
    }

    /** The index at which the cluster was restored or recovered, or 0 if it never was. It is unknown while the store has no data. */
    default long restoredAt() {
        return ClusterIdentity.UNKNOWN;
    }
}
