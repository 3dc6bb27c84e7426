package io.tenure.raft;

/**
 * What must be durable besides the log (paper, figure 2; docs/internals/lease.md, 7.1).
 *
 * @param term latest term seen; -1 before the first election
 * @param votedFor candidate voted for in {@code term}, {@link #NO_VOTE} or {@link #FORGOTTEN_VOTE}
 * @param leasePromisedMillisMax an upper bound of the remaining time of every lease promise, including any that a
 *     rejoining node made before it lost its state
 * @param rejoining whether this node has lost its votes, promises or acknowledged entries; see {@link Rejoining}
 */
public record HardState(long term, int votedFor, long leasePromisedMillisMax, boolean rejoining) {
    /** No vote given in this term. */
    public static final int NO_VOTE = -1;

    /** The node may have voted in this term before it lost its state, so it must not vote in it again. */
    public static final int FORGOTTEN_VOTE = -2;

    /** State of a node that never ran. */
    public static final HardState INITIAL = new HardState(-1, NO_VOTE, 0);

    /** Creates the state of a node that is not rejoining. */
    public HardState(long term, int votedFor, long leasePromisedMillisMax) {
        this(term, votedFor, leasePromisedMillisMax, false);
    }

    /**
     * Returns the initial state of a node that has lost its data directory.
     *
     * @param leaseMillisMax the longest lease that any member may ever have asked it to promise
     */
    public static HardState forgotten(long leaseMillisMax) {
        return new HardState(-1, NO_VOTE, leaseMillisMax, true);
    }

    /** Returns a copy for a node that has lost entries that it had acknowledged. */
    public HardState asRejoining() {
        return new HardState(term, votedFor, leasePromisedMillisMax, true);
    }

    public HardState inTerm(long newTerm) {
        return new HardState(newTerm, NO_VOTE, leasePromisedMillisMax, rejoining);
    }
}
