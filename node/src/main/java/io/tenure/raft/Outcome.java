package io.tenure.raft;

/** What became of a client's request, whoever finds out: the core, who asks it, or who applies the log. */
public enum Outcome {
    DONE,
    /** Certainly not done: this node does not lead. */
    NOT_LEADER,
    /** Certainly not done: strictLease is on and the leader has no lease. */
    NO_LEASE,
    /** Certainly not done: too much is under way. */
    BUSY,
    /** The write was appended, then leadership was lost: it may still be committed by a later leader. */
    UNKNOWN,
    /** The session is not known any more: whether the write was done before is unknown. */
    SESSION_EXPIRED,
    /** The number is below the session's window: whether the write was done before is unknown. */
    NUMBER_TOO_OLD,
    /** Certainly not done: the disk of this node is full, or those of so many that no majority could store the write. */
    DISK_FULL,
    /** Certainly not done: the memory of this node, or of a member, has no room for the write. */
    MEMORY_FULL,
    /** Certainly not done: this node does not lead, and no leader is known, or it does not answer. */
    LEADER_SILENT,
    /** Certainly not done: the index that the read is to reflect is not committed here yet. */
    BEHIND,
    /** Certainly not done: the node that was to lead is not a member. */
    TARGET_UNKNOWN,
    /** Certainly not done: the node that was to lead is a learner, or is being removed. */
    TARGET_NOT_VOTER,
    /** Certainly not done: the node that was to lead, or every follower, has not answered of late. */
    TARGET_SILENT,
    /** Certainly not done: the node that was to lead lacks more than it can be sent at once. */
    TARGET_BEHIND,
    /** Certainly not done: the disk of the node that was to lead is full, so that it could take no writes. */
    TARGET_FULL,
    /** Certainly not done: leadership is on its way already. */
    TRANSFER_UNDER_WAY,
    /** Certainly not done: the node that was to lead did not take over in time, and this one leads on. */
    TRANSFER_ABORTED,
    /** This node leads no longer, and the node that was to lead does not, as far as is known. */
    TRANSFER_ASTRAY
}
