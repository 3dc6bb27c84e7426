package io.tenure.model.snapshot;

/**
 * The storage format that a log has reached, and from which entries its keys have revisions and versions. Old entries
 * keep their old meaning, and old snapshots lack these numbers, so only the two indexes give all replicas the same
 * result. Immutable.
 *
 * @param number 1 to {@link #LATEST}
 * @param revisionsIndex the index of {@code FORMAT 2}, which is also the revision of all older keys; 0 in format 1
 * @param sinceIndex the index at which the log reached {@code number}; 0 in format 1
 */
public record StorageFormat(int number, long revisionsIndex, long sinceIndex) {
    /** The only format that this version writes. */
    public static final int LATEST = 6;

    /** An empty log, or one that began in format 1 and has no {@code FORMAT} entry. */
    public static final StorageFormat OLDEST = new StorageFormat(1, 0, 0);

    /** A log whose first entry has given it the latest format. */
    public static final StorageFormat FROM_START = new StorageFormat(LATEST, 1, 1);

    /** Why a node whose cluster is not converted yet refuses work that needs a new snapshot. */
    public static final String WRITES_NO_SNAPSHOT =
            "it writes no snapshot until the leader has converted the cluster's old data; try again then";

    /** Returns the format after the entry {@code FORMAT next} at this index. */
    public StorageFormat upgradedTo(int next, long index) {
        return and(new StorageFormat(next, next == 2 ? index : 0, index));
    }

    /** Merges what two parts of one log show, in either order. */
    public StorageFormat and(StorageFormat other) {
        StorageFormat newer = other.number > number ? other : this;
        return new StorageFormat(
                newer.number, revisionsIndex > 0 ? revisionsIndex : other.revisionsIndex, newer.sinceIndex);
    }

    /** Returns the format of a copy of this data that is written in the latest format, and ends at this index. */
    public StorageFormat rewrittenAt(long index) {
        return new StorageFormat(LATEST, revisionsIndex > 0 ? revisionsIndex : index, index);
    }

    /**
     * Returns the format after the log is truncated from this index on. The number may stay too high, because the
     * indexes of the upgrades in between are not kept.
     */
    public StorageFormat truncatedFrom(long index) {
        return index <= revisionsIndex ? OLDEST : this;
    }

    /** Whether keys have versions, and the keys of the etcd port are hidden. */
    public boolean isLatest() {
        return number == LATEST;
    }

    /** Whether the entry at this index was written in the latest format. */
    public boolean isLatestAt(long index) {
        return isLatest() && index >= sinceIndex;
    }

    /** Returns the revision that a key has at {@code index}, if it was last set at {@code setIndex}; 0 for none. */
    public long revisionAt(long index, long setIndex) {
        return revisionsIndex == 0 || index < revisionsIndex ? 0 : Math.max(revisionsIndex, setIndex);
    }
}
