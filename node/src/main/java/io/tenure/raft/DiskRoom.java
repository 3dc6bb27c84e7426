package io.tenure.raft;

/**
 * The free space of a disk that is not full, compared with the space reserved for deletions and a snapshot that
 * compacts the log.
 */
public enum DiskRoom {
    PLENTY,
    /** Little more than the reserved space is free. */
    TIGHT,
    /** At most the reserved space is free. */
    SCARCE
}
