package io.tenure.raft.lease;

import java.util.Arrays;

/**
 * The right of a leader, or of a follower with a {@link ReadLease}, to serve reads locally (docs/internals/lease.md,
 * 8.1).
 *
 * @param term term of the leader
 * @param epoch numbers the leader's leases within the term; 0 on a follower
 * @param startNanos on this node's monotonic clock: no promise or grant on which the lease rests was requested earlier
 * @param endNanos on this node's monotonic clock: the lease is invalid from then on
 * @param readIndexFloor the index that must be applied before a read may use this lease
 * @param limbo keys that the lease does not cover, as hashes (docs/internals/lease.md, 5.2)
 * @param offered the entries that followers may commit before this leader; it is the only part that changes, and it
 *     only grows
 * @param prefixes the keys that the lease covers at all; only a read lease can have fewer than all
 */
public record Lease(
        long term,
        long epoch,
        long startNanos,
        long endNanos,
        long readIndexFloor,
        Limbo limbo,
        OfferedKeys offered,
        KeyPrefixes prefixes) {
    /** Creates a lease for all keys, with no entries offered for early commit. */
    public Lease(long term, long epoch, long startNanos, long endNanos, long readIndexFloor, Limbo limbo) {
        this(term, epoch, startNanos, endNanos, readIndexFloor, limbo, OfferedKeys.NONE, KeyPrefixes.ALL);
    }

    /**
     * Whether {@code other} has the same term and epoch, so that a read may start under one lease and finish under the
     * other.
     */
    public boolean sameHolderAs(Lease other) {
        return other != null && term == other.term && epoch == other.epoch;
    }

    /**
     * The hashes of the keys that a lease does not cover, because a write to them may be committed without this node
     * knowing it.
     */
    public static final class Limbo {
        public static final Limbo NONE = new Limbo(new long[0], false);
        public static final Limbo ALL = new Limbo(new long[0], true);

        private final long[] sortedHashes;
        private final boolean all;

        private Limbo(long[] sortedHashes, boolean all) {
            this.sortedHashes = sortedHashes;
            this.all = all;
        }

        /** The set of these hashes; the array is copied. */
        public static Limbo of(long[] keyHashes) {
            long[] sorted = keyHashes.clone();
            Arrays.sort(sorted);
            return sorted.length == 0 ? NONE : new Limbo(sorted, false);
        }

        /** Whether a read of a key with this hash must not use the lease. */
        public boolean contains(long keyHash) {
            return all || Arrays.binarySearch(sortedHashes, keyHash) >= 0;
        }

        /** Returns the number of hashes, including duplicates; {@link Integer#MAX_VALUE} if the lease covers no key. */
        public int size() {
            return all ? Integer.MAX_VALUE : sortedHashes.length;
        }

        public boolean isEmpty() {
            return !all && sortedHashes.length == 0;
        }
    }
}
