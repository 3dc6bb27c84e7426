package io.tenure.raft.lease;

/**
 * A voter's unexpired promise to an earlier leader: for {@code remainingMillis} from the arrival of the vote reply,
 * that leader may rely on its lease (docs/internals/lease.md, 2).
 *
 * @param holder node id of the earlier leader, or {@link #UNKNOWN} for promises that a restart made the voter forget
 * @param term term of the promise
 * @param epoch numbers that leader's leases within the term
 * @param remainingMillis of real time, rounded up
 */
public record OldLease(int holder, long term, long epoch, long remainingMillis) {
    /** Stands for any leader, because a restarted voter does not know which leaders it made promises to. */
    public static final int UNKNOWN = -1;
}
