package io.tenure.replica;

import io.tenure.raft.Configuration;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import java.util.List;

/**
 * Decides when this node takes its next snapshot: after a set amount of committed log, but at least the last snapshot's
 * size, so that snapshots cost no more than the log. The very first one, and the first after an installed snapshot, is
 * delayed by a share that differs per member. Otherwise all members would write at once, and no majority would be
 * unaffected.
 *
 * <p>Only one snapshot is in progress at a time, because it owns {@code snapshot.tmp} until the log stage reports the
 * outcome. Confined to the Raft agent's thread.
 */
final class SnapshotSchedule {
    /** Of the data: so much is worth a snapshot on a disk that is scarce. */
    private static final int WORTH_SHARE = 64;

    private final long everyLogBytes;
    private double lateShare;
    private long committedBytes;
    /** Whether it is out of step with the other members' already. */
    private boolean inTurn;

    private long snapshotBytes;
    /** The one that is being written, or waits to be adopted; null if none is. */
    private EntryId ordered;
    /** Last index of a snapshot that is there. */
    private long lastIndex;

    private long wantedIndex;

    /** The most that the data came to on a scarce disk, since a snapshot was wanted for that. */
    private long scarceDataBytes;
    /** Whether the last one was given up. */
    private boolean gaveUp;

    /**
     * Begins to count.
     *
     * @param everyLogBytes bytes of log committed between two snapshots
     * @param lateShare of what is between two snapshots, by which this node is later than its log alone would have it
     * @param last the snapshot that recovery found, {@link EntryId#NONE} if there is none
     * @param lastBytes its size
     * @param committedBytes bytes of log committed since that one, as recovery found them
     */
    SnapshotSchedule(long everyLogBytes, double lateShare, EntryId last, long lastBytes, long committedBytes) {
        this.snapshotBytes = lastBytes;
        this.everyLogBytes = everyLogBytes;
        this.lateShare = lateShare;
        this.inTurn = !last.equals(EntryId.NONE);
        this.lastIndex = last.index();
        this.committedBytes = committedBytes;
    }

    /** The share for one of {@code members}: they are spread evenly, and never in step with one that has no share. */
    static double lateShare(int place, int members) {
        return (place + 0.5) / members;
    }

    /** Takes this node's share from its position among the members. */
    void follow(Configuration members, int self) {
        lateShare =
                lateShare(Math.max(0, members.slotOf(self)), members.members().size());
    }

    /** A snapshot that reaches this index is needed: by a damaged peer, or to make room on a full disk. */
    void onWanted(long index) {
        wantedIndex = Math.max(wantedIndex, index);
    }

    /** The disk has just room for one. It is written if that frees something worth while: log, or keys that were deleted since the last. */
    void onDiskScarce(long logEnd, long dataBytes) {
        boolean hasShrunk = dataBytes < scarceDataBytes - scarceDataBytes / WORTH_SHARE;
        scarceDataBytes = Math.max(scarceDataBytes, dataBytes);
        // After one that found no room, more log is no reason to try again.
        boolean freesLog = !gaveUp && committedBytes > dataBytes / WORTH_SHARE;
        if (ordered == null && wantedIndex <= lastIndex && (freesLog || hasShrunk)) {
            scarceDataBytes = dataBytes;
            onWanted(logEnd);
        }
    }

    /** A follower needs one that reaches this index. After one that was given up, the next in the usual time will have to do. */
    void onWantedByFollower(long index) {
        if (!gaveUp) {
            onWanted(index);
        }
    }

    /** Whether one that is needed can be made now. */
    boolean isWanted(long commitIndex) {
        return ordered == null && lastIndex < wantedIndex && wantedIndex <= commitIndex;
    }

    /** Counts entries that are committed now, up to {@code commitIndex}; whether a snapshot is due after them.
     *
     * @param isUntimely whether one would cost much memory just now: then it waits, for as much log again at most
     */
    boolean isDue(List<Entry> committed, long commitIndex, boolean isUntimely) {
        for (Entry entry : committed) {
            committedBytes += entry.length();
        }
        boolean enough = !committed.isEmpty() && committedBytes >= (isUntimely ? 2 : 1) * dueBytes();
        return ordered == null && (enough || isWanted(commitIndex));
    }

    private long dueBytes() {
        long usual = Math.max(everyLogBytes, snapshotBytes);
        return inTurn ? usual : usual + Math.round(usual * lateShare);
    }

    /** One is being written. */
    void onOrdered(EntryId last) {
        ordered = last;
        inTurn = true;
        committedBytes = 0;
    }

    /** One was written, or given up ({@code bytes} 0): then the next is due after the usual time. */
    void onWritten(EntryId last, long bytes) {
        if (last.equals(ordered)) {
            ordered = null;
            gaveUp = bytes == 0;
            snapshotBytes = bytes > 0 ? bytes : snapshotBytes;
            lastIndex = bytes > 0 ? Math.max(lastIndex, last.index()) : lastIndex;
            // One that was given up is not tried again before it is asked for again.
            wantedIndex = 0;
        }
    }

    /** A leader's snapshot has replaced everything. One that is being written is given up, but that is yet to be told. */
    void onInstalled(EntryId last, long bytes) {
        snapshotBytes = bytes;
        lastIndex = Math.max(lastIndex, last.index());
        committedBytes = 0;
        inTurn = false;
    }
}
