package io.tenure.replica;

import io.tenure.raft.Configuration;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.EntryList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongUnaryOperator;

/**
 * Decides when this node takes its next snapshot: after a set amount of committed log, but at least the last snapshot's
 * size, so that snapshots write about as much as the log at most. A node's first snapshot, and its first after
 * installing a leader's, is delayed by a different amount on each member. Otherwise, all members would write snapshots
 * at once, which would slow down every majority.
 *
 * <p>Snapshots exist to shorten a restart, and a log of few large entries replays quickly. Such a log may therefore
 * grow further, as far as {@link #allowExtraLog} permits.
 *
 * <p>Only one snapshot is in progress at a time, because it owns {@code snapshot.tmp} until the log stage reports the
 * outcome. Confined to the Raft agent's thread.
 */
final class SnapshotSchedule {
    /** When disk space is low, a snapshot must free at least the size of the data divided by this. */
    private static final int GAIN_DIVISOR = 64;

    /** Besides its text, each entry costs a replay about as much time as this many bytes of a large value. */
    private static final int REPLAY_BYTES_PER_ENTRY = 256;

    /** The log may grow by the interval divided by this before a snapshot has to keep up with it. */
    private static final int HEAD_START_DIVISOR = 4;

    private final long everyLogBytes;
    private LongUnaryOperator extraLogBytesMax = bytes -> 0;
    private BooleanSupplier isAllowed = () -> true;

    private double delayFraction;

    /** The log that was committed since the last snapshot began. */
    private volatile long committedBytes;

    /** Whether this node's schedule is already offset from those of the other members. */
    private boolean isStaggered;

    private long snapshotBytes;
    /** The last entry of the snapshot that is in progress, or null. */
    private EntryId inProgress;
    /** The last index of the newest complete snapshot. */
    private long lastIndex;

    private long wantedIndex;

    /** The peak size of the data since low disk space last triggered a snapshot. */
    private long scarceDataBytes;

    private boolean wasAbandoned;

    /**
     * Continues from the state that recovery found.
     *
     * @param everyLogBytes the amount of committed log between two snapshots
     * @param delayFraction the fraction of that amount by which this node delays its first snapshot
     * @param last the last entry of the existing snapshot, or {@link EntryId#NONE}
     * @param lastBytes the size of that snapshot
     * @param committedBytes the amount of log committed after it
     */
    SnapshotSchedule(long everyLogBytes, double delayFraction, EntryId last, long lastBytes, long committedBytes) {
        this.snapshotBytes = lastBytes;
        this.everyLogBytes = everyLogBytes;
        this.delayFraction = delayFraction;
        this.isStaggered = !last.equals(EntryId.NONE);
        this.lastIndex = last.index();
        this.committedBytes = committedBytes;
    }

    /**
     * Returns a member's snapshot delay as a fraction of the snapshot interval. The delays are spread evenly, and none
     * is zero.
     */
    static double delayFraction(int position, int members) {
        return (position + 0.5) / members;
    }

    /** Sets how much log may follow the usual interval at present, given the size of the last snapshot. */
    void allowExtraLog(LongUnaryOperator bytesMax) {
        extraLogBytesMax = bytesMax;
    }

    /** Postpones every snapshot that is due or wanted until {@code allowed} is true. */
    void onlyIf(BooleanSupplier allowed) {
        isAllowed = allowed;
    }

    /** Derives this node's snapshot delay from its position among the members. */
    void follow(Configuration members, int self) {
        delayFraction = delayFraction(
                Math.max(0, members.slotOf(self)), members.members().size());
    }

    /** Requests a snapshot that includes this index, for a peer's repair, for a backup, or to free disk space. */
    void onWanted(long index) {
        wantedIndex = Math.max(wantedIndex, index);
    }

    /** When disk space is low, requests a snapshot if it would free enough log or enough deleted keys. */
    void onDiskScarce(long logEnd, long dataBytes) {
        boolean hasShrunk = dataBytes < scarceDataBytes - scarceDataBytes / GAIN_DIVISOR;
        scarceDataBytes = Math.max(scarceDataBytes, dataBytes);
        // If the last snapshot did not fit on the disk, a longer log is no reason to try again.
        boolean freesLog = !wasAbandoned && committedBytes > dataBytes / GAIN_DIVISOR;
        if (inProgress == null && wantedIndex <= lastIndex && (freesLog || hasShrunk)) {
            scarceDataBytes = dataBytes;
            onWanted(logEnd);
        }
    }

    /**
     * Requests a snapshot for a follower, unless the last snapshot was abandoned. The follower then waits for the next
     * scheduled snapshot.
     */
    void onWantedByFollower(long index) {
        if (!wasAbandoned) {
            onWanted(index);
        }
    }

    /** Whether a requested snapshot can start now. */
    boolean isWanted(long commitIndex) {
        return inProgress == null && lastIndex < wantedIndex && wantedIndex <= commitIndex && isAllowed.getAsBoolean();
    }

    /**
     * Counts newly committed entries, and returns whether a snapshot is due after them.
     *
     * @param isCostly whether a snapshot would need much memory now; that delays it by at most one interval
     */
    boolean isDue(List<Entry> committed, long commitIndex, boolean isCostly) {
        long bytes = committedBytes + EntryList.from(committed).textBytes();
        committedBytes = bytes;
        long overdueBytes = bytes - (isCostly ? 2 : 1) * dueBytes();
        boolean enough = !committed.isEmpty() && overdueBytes >= 0 && overdueBytes >= extraLogBytes(commitIndex);
        return inProgress == null && ((enough && isAllowed.getAsBoolean()) || isWanted(commitIndex));
    }

    private long extraLogBytes(long commitIndex) {
        return extraLogBytesMax.applyAsLong(snapshotBytes) - (commitIndex - lastIndex) * REPLAY_BYTES_PER_ENTRY;
    }

    private long dueBytes() {
        long usual = Math.max(everyLogBytes, snapshotBytes);
        return isStaggered ? usual : usual + Math.round(usual * delayFraction);
    }

    /**
     * Whether the snapshot in progress, of which so much is written, has fallen behind the log. After a head start, it
     * must grow twice as fast as the log, so that it ends well before the next is due. Any thread may call it.
     */
    boolean isBehind(long writtenBytes) {
        return committedBytes > everyLogBytes / HEAD_START_DIVISOR + writtenBytes / 2;
    }

    void onStarted(EntryId last) {
        inProgress = last;
        isStaggered = true;
        committedBytes = 0;
    }

    /** Ends the snapshot in progress. {@code bytes} is 0 if it was abandoned. */
    void onWritten(EntryId last, long bytes) {
        if (last.equals(inProgress)) {
            inProgress = null;
            wasAbandoned = bytes == 0;
            snapshotBytes = bytes > 0 ? bytes : snapshotBytes;
            lastIndex = bytes > 0 ? Math.max(lastIndex, last.index()) : lastIndex;
            // Clear all requests, so that an abandoned snapshot is not retried until it is requested or due again.
            wantedIndex = 0;
        }
    }

    /**
     * Restarts the schedule after a leader's snapshot was installed. A snapshot in progress still ends with
     * {@link #onWritten}.
     */
    void onInstalled(EntryId last, long bytes) {
        snapshotBytes = bytes;
        lastIndex = Math.max(lastIndex, last.index());
        committedBytes = 0;
        isStaggered = false;
    }
}
