package io.tenure.raft.lease;

/**
 * A leader's statement that it no longer uses any lease up to this term and epoch (docs/internals/lease.md, 6.1). It
 * stays true forever, so it may be forwarded or delayed.
 *
 * @param holder the node ID of that leader
 * @param epochUpTo the number (epoch) of the last released lease within {@code term}, or {@link #ALL_EPOCHS}
 */
public record Release(int holder, long term, long epochUpTo) {
    /** Releases all leases of the term, in which that leader will never lead again. */
    public static final long ALL_EPOCHS = Long.MAX_VALUE;

    /** Whether this lease release ends the lease with the given term and number within that term. */
    public boolean covers(long promisedTerm, long promisedEpoch) {
        return promisedTerm < term || (promisedTerm == term && promisedEpoch <= epochUpTo);
    }
}
