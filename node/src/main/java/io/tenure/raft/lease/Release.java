package io.tenure.raft.lease;

/**
 * A leader's statement that it no longer uses any lease up to this term and epoch (docs/internals/lease.md, 6.1). It stays true forever, so
 * it may be forwarded or delayed.
 *
 * @param holder the node ID of that leader
 * @param epochUpTo the last released epoch of {@code term}, or {@link #ALL_EPOCHS}
 */
public record Release(int holder, long term, long epochUpTo) {
    /** Releases the whole term, in which the holder will never lead again. */
    public static final long ALL_EPOCHS = Long.MAX_VALUE;

    /** Whether what was promised in that epoch is released. */
    public boolean covers(long promisedTerm, long promisedEpoch) {
        return promisedTerm < term || (promisedTerm == term && promisedEpoch <= epochUpTo);
    }
}
