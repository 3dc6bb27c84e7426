package io.tenure.raft;

import io.tenure.raft.lease.OldLease;
import io.tenure.raft.lease.Release;
import java.util.List;

/** What cores tell each other. Durations and opaque sequence numbers only, never a time of day (docs/internals/lease.md, 1.2). */
public sealed interface Message extends PeerMessage {
    /** The sender's current term; in a pre-vote request the term that the sender would stand for. */
    long term();

    /**
     * Asks for a vote (paper, 5.2), or with {@code preVote} whether one would be given (thesis, 9.6).
     *
     * <p>A vote is given however short a time ago a leader was heard of: only pre-votes are sticky (docs/internals/lease.md, 10).
     * So a successor that was asked to stand needs no more than to leave the pre-vote out.
     *
     * @param last the candidate's last entry
     * @param release of the leader that asked the candidate to stand; null if none did
     */
    record RequestVote(long term, boolean preVote, EntryId last, Release release) implements Message {
        /** Asks in a candidate's own name. */
        public RequestVote(long term, boolean preVote, EntryId last) {
            this(term, preVote, last, null);
        }
    }

    /**
     * Answers {@link RequestVote}.
     *
     * @param requestTerm term of the request that this answers; replies to older requests are recognised by it
     * @param oldLeases every promise of the voter that has not run out, whether the vote is granted or not (docs/internals/lease.md, 2)
     * @param time cluster time as the voter knows it
     * @param configurations for a node that may be rejoining: those in force at the voter, the newest last; empty before the first change
     */
    record RequestVoteReply(
            long term,
            boolean preVote,
            boolean granted,
            long requestTerm,
            List<OldLease> oldLeases,
            TimeReading time,
            List<Configuration> configurations)
            implements Message {
        /** Says nothing of the members. */
        public RequestVoteReply(
                long term,
                boolean preVote,
                boolean granted,
                long requestTerm,
                List<OldLease> oldLeases,
                TimeReading time) {
            this(term, preVote, granted, requestTerm, oldLeases, time, List.of());
        }

        /** Says nothing of cluster time. */
        public RequestVoteReply(
                long term, boolean preVote, boolean granted, long requestTerm, List<OldLease> oldLeases) {
            this(term, preVote, granted, requestTerm, oldLeases, TimeReading.ZERO);
        }
    }

    /**
     * Replicates entries; without any it is a heartbeat. Asks for a lease promise of {@code leaseMillis} from its receipt.
     *
     * @param prev the entry before the first of {@code entries}
     * @param leaderCommit the leader's commit index as followers may know it: no further than what the leader has applied
     * @param leaseMillis promise asked for; 0 asks for none
     * @param leaseEpoch the leader's lease epoch within its term
     * @param seq the leader's number for this message, echoed in the reply; by it the leader finds the send time
     * @param echo how new the follower's data can be; null if the leader can't vouch for it
     * @param timeMillis cluster time
     * @param usesDiskReserve whether a follower with a full disk should store the entries in its reserve
     */
    record AppendEntry(
            long term,
            EntryId prev,
            List<Entry> entries,
            long leaderCommit,
            long leaseMillis,
            long leaseEpoch,
            long seq,
            Echo echo,
            long timeMillis,
            boolean usesDiskReserve)
            implements Message {
        /** For a follower that has free space. */
        public AppendEntry(
                long term,
                EntryId prev,
                List<Entry> entries,
                long leaderCommit,
                long leaseMillis,
                long leaseEpoch,
                long seq,
                Echo echo,
                long timeMillis) {
            this(term, prev, entries, leaderCommit, leaseMillis, leaseEpoch, seq, echo, timeMillis, false);
        }

        /** Before cluster time has begun. */
        public AppendEntry(
                long term,
                EntryId prev,
                List<Entry> entries,
                long leaderCommit,
                long leaseMillis,
                long leaseEpoch,
                long seq,
                Echo echo) {
            this(term, prev, entries, leaderCommit, leaseMillis, leaseEpoch, seq, echo, 0);
        }

        /** Says nothing of how new the data are. */
        public AppendEntry(
                long term,
                EntryId prev,
                List<Entry> entries,
                long leaderCommit,
                long leaseMillis,
                long leaseEpoch,
                long seq) {
            this(term, prev, entries, leaderCommit, leaseMillis, leaseEpoch, seq, null);
        }
    }

    /**
     * A leader with a lease, that has committed in its term, has seen that number of the follower (docs/internals/lease.md, 8.4).
     *
     * @param stamp the follower's number
     * @param commitIndex the leader's commit index since; it may be beyond {@code leaderCommit}
     * @param grantsReadLease whether the follower gets a read lease from the time of that number, if it takes the whole message
     */
    record Echo(long stamp, long commitIndex, boolean grantsReadLease) {
        /** Grants nothing. */
        public Echo(long stamp, long commitIndex) {
            this(stamp, commitIndex, false);
        }
    }

    /**
     * Answers {@link AppendEntry}: once on receipt, and once more when what it carried is durable.
     *
     * @param seq echo of the request's; 0 in the second reply and in one to an earlier term, which prove nothing about time
     * @param leaseGranted whether the promise was made; a log mismatch still grants it
     * @param success whether {@code prev} was found
     * @param matchIndex if successful: up to here this log is durable and the leader's
     * @param receivedIndex if successful: up to here this log is the leader's, durable or not
     * @param hint if not successful: where to look for the last common entry (largest index at or below
     *     {@code prev.index - 1} whose term is at most {@code prev.term})
     * @param diskFull whether the follower's disk is full, or its memory: then it has taken no writes of the request
     * @param stamp the follower's number for this message, by which it finds the send time; 0 for none
     * @param lagging whether the follower could not serve as a leader: it is far behind in applying, or rejoins
     * @param dataBytesMax what keys and values may come to in the follower's memory; 0 if it does not tell
     * @param outgrown whether it takes no writes only because its data have outgrown its memory
     * @param diskRoom what its disk has left
     */
    record AppendEntryReply(
            long term,
            long seq,
            boolean leaseGranted,
            boolean success,
            long matchIndex,
            long receivedIndex,
            EntryId hint,
            boolean diskFull,
            long stamp,
            boolean lagging,
            long dataBytesMax,
            boolean outgrown,
            DiskRoom diskRoom)
            implements Message {
        /** Of a follower that tells nothing of its memory. */
        public AppendEntryReply(
                long term,
                long seq,
                boolean leaseGranted,
                boolean success,
                long matchIndex,
                long receivedIndex,
                EntryId hint,
                boolean diskFull,
                long stamp,
                boolean lagging) {
            this(
                    term,
                    seq,
                    leaseGranted,
                    success,
                    matchIndex,
                    receivedIndex,
                    hint,
                    diskFull,
                    stamp,
                    lagging,
                    0,
                    false,
                    DiskRoom.PLENTY);
        }

        /** Without a number of the follower's, which does not lag. */
        public AppendEntryReply(
                long term,
                long seq,
                boolean leaseGranted,
                boolean success,
                long matchIndex,
                long receivedIndex,
                EntryId hint,
                boolean diskFull) {
            this(term, seq, leaseGranted, success, matchIndex, receivedIndex, hint, diskFull, 0, false);
        }
    }

    /**
     * A follower asks its leader up to where the log is committed, as clients read at the follower
     * (docs/internals/lease.md, 8.3).
     *
     * @param number never used before by this follower, in no life of it
     */
    record ReadIndex(long term, long number) implements Message {}

    /**
     * Answers {@link ReadIndex}: when this was sent the sender led, and had committed that much.
     *
     * @param index the leader's commit index; -1 if it can't tell
     */
    record ReadIndexReply(long term, long number, long index) implements Message {
        /** The sender does not lead, or has too much under way. */
        public static ReadIndexReply refusal(long term, long number) {
            return new ReadIndexReply(term, number, -1);
        }

        /** Whether there is no index. */
        public boolean isRefusal() {
            return index < 0;
        }
    }

    /**
     * Sends a piece of the leader's snapshot, to a follower that lacks entries which the leader's log has no more (paper,
     * figure 13). Asks for a lease promise as {@link AppendEntry} does, so that a long transfer costs no lease.
     */
    record InstallSnapshot(long term, SnapshotChunk chunk, long leaseMillis, long leaseEpoch, long seq, long timeMillis)
            implements Message {
        /** Before cluster time has begun. */
        public InstallSnapshot(long term, SnapshotChunk chunk, long leaseMillis, long leaseEpoch, long seq) {
            this(term, chunk, leaseMillis, leaseEpoch, seq, 0);
        }
    }

    /**
     * Answers {@link InstallSnapshot}: once on receipt, and once more when the piece is on disk.
     *
     * @param seq echo of the request's; 0 in the second reply
     * @param leaseGranted whether the promise was made
     * @param last the snapshot this is about
     * @param wantedOffset where the next piece must begin; -1 if this reply does not say
     * @param installed whether the follower's log holds {@code last} now
     */
    record InstallSnapshotReply(
            long term, long seq, boolean leaseGranted, EntryId last, long wantedOffset, boolean installed)
            implements Message {
        /** What {@link #wantedOffset} is if the reply does not say. */
        public static final long NO_OFFSET = -1;
    }

    /**
     * A leader has its successor stand at once (thesis, 3.10), and says that it claims no lease any more.
     *
     * @param release to be passed on to the voters
     */
    record TimeoutNow(long term, Release release) implements Message {}

    /**
     * The sender's leases are over, as it leads no more or was restarted (docs/internals/lease.md, 6.1). Ends no term: a node that is back
     * tells of its own, which may be one that nobody else is in.
     */
    record LeaseRelease(long term, Release release) implements Message {}
}
