package io.tenure.model;

/**
 * Whether this member's data only repeat those of a peer, so that it is no witness in a consistency check. The log
 * stage sets and stores the mark, and the Raft agent clears it.
 */
public final class CopyMark {
    private volatile long copiedIndex;
    private volatile long confirmedIndex;

    /** Sets the mark, until a check at this index or a later one finds all members equal. */
    public void onCopied(long index) {
        copiedIndex = index;
    }

    public void onAllEqual(long index) {
        confirmedIndex = index;
    }

    public boolean isSet() {
        return confirmedIndex < copiedIndex;
    }

    /** The index of the last copy, or 0. */
    public long copiedIndex() {
        return copiedIndex;
    }
}
