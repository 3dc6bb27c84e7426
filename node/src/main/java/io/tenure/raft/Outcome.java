package io.tenure.raft;

/** The outcome of a client's request, as determined by the core, its caller or the applier. */
public enum Outcome {
    DONE,
    /** Certainly not done: this node does not lead. */
    NOT_LEADER,
    /** Certainly not done: strictLease is on and the leader has no lease. */
    NO_LEASE,
    /** Certainly not done: too many requests or uncommitted bytes are pending, or leadership is being transferred. */
    BUSY,
    /**
     * The write was appended and may still be committed, but this node has lost leadership or cannot wait for the
     * commit.
     */
    UNKNOWN,
    /** The session is not known any more: whether the write was done before is unknown. */
    SESSION_EXPIRED,
    /**
     * The request is too old for the session's deduplication window, so it is unknown whether it was applied before.
     */
    NUMBER_TOO_OLD,
    /** Certainly not done: this node's disk is full, or so many disks are that no majority could store the write. */
    DISK_FULL,
    /** Certainly not done: the write does not fit into the memory of this node or another member. */
    MEMORY_FULL,
    /** Certainly not done: this node does not lead, and no leader is known, or it does not answer. */
    LEADER_SILENT,
    /** Certainly not done: the index that the read must see is not committed here yet. */
    BEHIND,
    /** Certainly not done: the read has waited too long for an entry that a follower may have committed early. */
    OFFER_UNCOMMITTED,
    /** Certainly not done: the transfer's target is not a member. */
    TARGET_UNKNOWN,
    /** Certainly not done: the transfer's target is a learner, or is being removed. */
    TARGET_NOT_VOTER,
    /** Certainly not done: the transfer's target, or every follower, has not responded recently. */
    TARGET_SILENT,
    /** Certainly not done: the transfer's target is too far behind. */
    TARGET_BEHIND,
    /**
     * Certainly not done: the disk or memory of the transfer's target is full, so the target could not accept writes.
     */
    TARGET_FULL,
    /** Certainly not done: another leadership transfer is in progress. */
    TRANSFER_IN_PROGRESS,
    /**
     * The transfer's target did not take over in time or lost its connection, and this node was still the leader when
     * it gave up.
     */
    TRANSFER_ABORTED,
    /** This node has stepped down, but the transfer's target is not known to have become the leader. */
    TRANSFER_UNCONFIRMED
}
