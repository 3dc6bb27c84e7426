package io.tenure.raft;

import io.tenure.raft.lease.Lease;

/** What the parts of a {@link Leader} may ask it. */
interface LeaderState {
    /** The lease as readers may use it from now on; null if there is none. With quorum reads, it covers no key. */
    Lease currentLease();

    /** Returns the keys that the lease does not cover. */
    Lease.Limbo uncovered();

    boolean hasCommittedOwnEntry();

    /**
     * Whether the commit index and the early-commit offers are known to cover every write that any client has seen
     * (docs/internals/lease.md, 8.4).
     */
    boolean isCommitIndexCurrent();

    /** Why a client can't be served now; null if it can. */
    Outcome refusal();
}
