package io.tenure.raft;

/** What a disk that is not full has left, against the room that it keeps for deletions and the snapshot that frees its log. */
public enum DiskRoom {
    PLENTY,
    /** Little more than that. */
    TIGHT,
    /** No more than that. */
    SCARCE
}
