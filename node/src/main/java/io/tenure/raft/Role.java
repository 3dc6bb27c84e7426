package io.tenure.raft;

public enum Role {
    FOLLOWER,
    /** Runs an election or a pre-vote. */
    CANDIDATE,
    LEADER
}
