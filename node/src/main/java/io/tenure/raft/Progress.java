package io.tenure.raft;

import io.tenure.raft.lease.LeaderLease;
import java.util.ArrayDeque;

/**
 * The leader's replication state for one follower (paper, figure 2: nextIndex, matchIndex). It sends one message at a
 * time until it finds where the logs match (probing), and then pipelines messages.
 */
final class Progress {
    private static final int INFLIGHT_MESSAGES_MAX = 256;

    /** A partly received frame counts as replication progress each time this many more of its bytes arrive. */
    private static final int PROGRESS_BYTES_MIN = 64 << 10;

    private record Inflight(long lastIndex, long bytes) {}

    final int peer;

    /** The follower's position in the leader's newest configuration. */
    int slot;

    /** Until when the follower counts as just restarted, because its link has come up under this leader. */
    long coldUntilNanos = Long.MIN_VALUE;

    /** When the newest message that the follower has answered was sent, or {@link LeaderLease#NEVER}. */
    long lastAnsweredSendNanos = LeaderLease.NEVER;

    /** When this leader began to replicate to the follower. */
    long addedNanos;

    /** The highest index that the follower was allowed to commit early (see {@link Offers}). */
    long offeredIndex;

    private final long inflightBytesMax;
    private final ArrayDeque<Inflight> inflight = new ArrayDeque<>();
    private long inflightBytes;
    private long matchIndex;
    /**
     * The leader's latest sequence number when it learned of {@link #matchIndex}. Higher numbers were sent afterwards.
     */
    private long matchSeq;

    private long nextIndex;
    /** The commit index that the follower was last sent. */
    private long sentCommitIndex;

    private boolean probing = true;
    private boolean probeSent;
    /** First index of the entries that are being read from disk, 0 if none are. */
    private long fetchIndex;

    private boolean fetchFailed;
    private boolean diskFull;

    private DiskRoom diskRoom = DiskRoom.PLENTY;
    private boolean lagging;
    private boolean unreachable;
    /** The snapshot transfer, or null. A follower needs one if it lacks compacted entries or is out of memory. */
    private SnapshotSending sending;

    final ReceivedStamps receivedStamps = new ReceivedStamps();

    /** The index that a learner must reach next: the leader's last index at {@link #goalNanos}. */
    private long goalIndex;

    private long goalNanos = LeaderLease.NEVER;

    /** The latest time at which the leader's log had only entries that this learner now has. */
    private long caughtUpNanos = LeaderLease.NEVER;

    /**
     * The send time of the newest AppendEntry or snapshot chunk that the follower has answered. Pulses do not count.
     */
    private long answeredNanos = LeaderLease.NEVER;

    /** The sequence number of the last AppendEntry until the follower has answered it, and 0 afterwards. */
    private long unansweredSeq;

    /** When the follower last reported whether it is full or lagging. */
    private long reportedNanos = LeaderLease.NEVER;

    /** The part of an unfinished frame that has counted as progress since the match index last rose. */
    private long arrivedBytes;

    private boolean hasAdvanced;

    Progress(int peer, long nextIndex, long inflightBytesMax) {
        this.peer = peer;
        this.nextIndex = nextIndex;
        this.inflightBytesMax = inflightBytesMax;
    }

    /** Returns the last index that matches the leader's log and is durable on the follower. */
    long matchIndex() {
        return matchIndex;
    }

    long nextIndex() {
        return nextIndex;
    }

    boolean isProbing() {
        return probing;
    }

    /** Whether the follower last reported a full disk or full memory, in which case it drops new writes. */
    boolean isDiskFull() {
        return diskFull;
    }

    DiskRoom diskRoom() {
        return diskRoom;
    }

    /** False from the loss of the connection until it is restored or the follower replies. */
    boolean isReachable() {
        return !unreachable;
    }

    void onReachable() {
        unreachable = false;
    }

    /**
     * Whether the follower last reported that it cannot lead, because it is stopping, rejoining or far behind in
     * applying entries.
     */
    boolean isLagging() {
        return lagging;
    }

    /**
     * Whether the follower is rejoining, or busy applying entries or installing a snapshot, so that acknowledgements
     * may be late.
     */
    boolean isLoading() {
        return lagging || (sending != null && sending.isSent());
    }

    void onAppendSent(long seq) {
        unansweredSeq = seq;
    }

    /** Whether the follower owes a reply, and has answered nothing that was sent at or after that time. */
    boolean isOverdueSince(long sinceNanos) {
        return unansweredSeq > 0 && sinceNanos - addedNanos > 0 && !hasAnsweredSince(sinceNanos);
    }

    /** Records a reply to the AppendEntry or snapshot chunk with that sequence number and send time. */
    void onAnswered(long now, long seq, long sentNanos) {
        answeredNanos = Math.max(answeredNanos, sentNanos);
        if (seq >= unansweredSeq) {
            unansweredSeq = 0;
        }
        if (sending != null) {
            sending.onAnswered(now, seq);
        }
    }

    /** Whether the follower has answered an AppendEntry or snapshot chunk that was sent at or after that time. */
    boolean hasAnsweredSince(long sinceNanos) {
        return answeredNanos != LeaderLease.NEVER && answeredNanos - sinceNanos >= 0;
    }

    /** Whether {@link #isLoading} and {@link #isDiskFull} rest on a reply that arrived at or after that time. */
    boolean hasReportedSince(long sinceNanos) {
        return reportedNanos != LeaderLease.NEVER && reportedNanos - sinceNanos >= 0;
    }

    /**
     * Records how much of an unfinished frame had arrived before the pulse {@code seq}. A frame that is sent again must
     * get further than before. A late reply may describe a frame that has been acknowledged since, and is ignored.
     */
    void onBytesArrived(long seq, long bytes) {
        if (seq > matchSeq && bytes - arrivedBytes >= PROGRESS_BYTES_MIN) {
            arrivedBytes = bytes;
            hasAdvanced = true;
        }
    }

    /** Returns whether the follower has stored entries, or received more of a large one, since the last call. */
    boolean takeAdvance() {
        boolean result = hasAdvanced;
        hasAdvanced = false;
        return result;
    }

    /** Records the follower's status. Call it before {@link #onSuccess}, which depends on it. */
    void onState(long now, Message.AppendEntryReply reply) {
        reportedNanos = now;
        diskFull = reply.capacity().full();
        diskRoom = reply.capacity().diskRoom();
        lagging = reply.capacity().lagging();
    }

    SnapshotSending sending() {
        return sending;
    }

    /** Whether snapshot chunks may be sent. A full follower accepts only a snapshot that reduces its memory use. */
    boolean takesSnapshot() {
        return sending != null && (!diskFull || sending.freesMemory());
    }

    /** Switches from sending entries to sending a snapshot. */
    void sendSnapshot(SnapshotSending snapshot) {
        probeFrom(matchIndex + 1);
        fetchIndex = 0;
        sending = snapshot;
    }

    /** Resumes sending entries, after {@code index}. */
    void onInstalled(long index) {
        sending = null;
        probeFrom(index + 1);
    }

    /** Probes the follower again if its next entry has been compacted. */
    void onCompacted(long base) {
        if (sending == null && nextIndex <= base) {
            probeFrom(base + 1);
        }
    }

    void onCommitIndexSent(long index) {
        sentCommitIndex = index;
    }

    /** Whether the follower is replicating normally but has not been sent this commit index. */
    boolean lacksCommit(long index) {
        return sentCommitIndex < index && !probing && !unreachable && sending == null;
    }

    /** Whether entries may be sent now. */
    boolean maySend() {
        if (sending != null) {
            return false;
        }
        if (fetchIndex > 0 || fetchFailed || (probing && probeSent)) {
            return false;
        }
        return inflight.size() < INFLIGHT_MESSAGES_MAX && inflightBytes < inflightBytesMax;
    }

    void onSent(long lastIndex, long bytes) {
        if (probing) {
            probeSent = true;
            return;
        }
        nextIndex = lastIndex + 1;
        inflight.add(new Inflight(lastIndex, bytes));
        inflightBytes += bytes;
    }

    /**
     * Allows a retry, at each heartbeat, of an unanswered probe, which may have been lost, and of a failed disk read.
     */
    void onHeartbeat() {
        probeSent = false;
        fetchFailed = false;
    }

    /**
     * Records that entries from {@code index} on are being read from disk. No entries are sent until that read ends.
     */
    void onFetch(long index) {
        fetchIndex = index;
    }

    /**
     * Ends a disk read, and returns whether to send its entries. The follower may need other entries by now. If the
     * read found none, the next heartbeat retries it.
     */
    boolean onFetched(long index, boolean found) {
        if (index != fetchIndex) {
            return false;
        }
        fetchIndex = 0;
        fetchFailed = !found;
        return found && index == nextIndex && !diskFull && maySend();
    }

    /**
     * Resets the match index and returns true if the follower has lost entries that it acknowledged in this term. Only
     * a reply to a message sent after that acknowledgement proves the loss, because other replies may just be late.
     */
    boolean resetIfEntriesLost(Message.AppendEntryReply reply) {
        long held = reply.success() ? reply.matchIndex() : reply.hint().index();
        boolean hasLostEntries = reply.seq() > matchSeq && held < matchIndex;
        if (hasLostEntries) {
            matchIndex = 0;
            probeFrom(nextIndex);
        }
        return hasLostEntries;
    }

    /**
     * Records that the follower's log matches up to {@code received}, and is durable up to {@code match}. A full
     * follower drops the other entries in flight, so they are sent again once it has space.
     *
     * @param lastSeq the latest sequence number that the leader has used
     */
    void onSuccess(long match, long received, long lastSeq) {
        if (match > matchIndex) {
            matchIndex = match;
            matchSeq = lastSeq;
            arrivedBytes = 0;
            hasAdvanced = true;
        }
        while (!inflight.isEmpty() && inflight.peek().lastIndex <= matchIndex) {
            inflightBytes -= inflight.poll().bytes;
        }
        if (probing || received >= nextIndex) {
            nextIndex = Math.max(received, matchIndex) + 1;
        }
        probing = false;
        probeSent = false;
        if (diskFull) {
            probeFrom(received + 1);
        }
    }

    /**
     * Backs up to probe after {@code commonIndex}, but never below the match index. One lost message makes the follower
     * reject all later ones in flight, so rejections that the current probe already accounts for are ignored.
     */
    void onReject(long commonIndex) {
        long index = Math.max(matchIndex, commonIndex) + 1;
        if (!probing || index < nextIndex) {
            probeFrom(Math.min(nextIndex, index));
        }
    }

    /**
     * Updates when a learner was last caught up, which gives its lag as a time (thesis, 4.2.1). Called after each
     * acknowledgement.
     */
    void measureLag(long now, long lastIndex) {
        if (matchIndex >= goalIndex) {
            caughtUpNanos = matchIndex >= lastIndex ? now : goalNanos;
            goalIndex = lastIndex;
            goalNanos = now;
        }
    }

    /** Whether this learner has all that the leader's log had at {@code sinceNanos}. */
    boolean wasCaughtUpSince(long sinceNanos) {
        return caughtUpNanos != LeaderLease.NEVER && caughtUpNanos - sinceNanos >= 0 && sending == null;
    }

    /** Pipelines entries from {@code index} on. The follower rejects them if its log does not match after all. */
    void skipProbe(long index) {
        nextIndex = index;
        probing = false;
    }

    /**
     * Returns to probing, because the messages in flight may be lost. The probe starts at the next index, and a
     * rejection says how far to back up. The match index may still be 0, although the follower has nearly the whole
     * log.
     */
    void onLinkLost() {
        unreachable = true;
        probeFrom(nextIndex);
    }

    private void probeFrom(long index) {
        nextIndex = Math.max(matchIndex + 1, index);
        probing = true;
        probeSent = false;
        inflight.clear();
        inflightBytes = 0;
    }
}
