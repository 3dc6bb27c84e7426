package io.tenure.raft;

import io.tenure.raft.lease.OldLease;
import io.tenure.raft.lease.Release;
import java.util.List;

/**
 * The Raft messages. The core uses only their durations and opaque sequence numbers, never a wall-clock time
 * (docs/internals/lease.md, 1.2).
 */
public sealed interface Message extends PeerMessage {
    /** The sender's current term; in a pre-vote request the term that the sender would campaign in. */
    long term();

    /**
     * Requests a vote (paper, 5.2) or a pre-vote (thesis, 9.6). Recent contact with a leader blocks only pre-votes
     * (docs/internals/lease.md, 10), so the target of a leadership transfer simply skips the pre-vote.
     *
     * @param last the candidate's last entry
     * @param release from the leader that is transferring leadership to the candidate, or null
     */
    record RequestVote(long term, boolean preVote, EntryId last, Release release) implements Message {
        public RequestVote(long term, boolean preVote, EntryId last) {
            this(term, preVote, last, null);
        }
    }

    /**
     * Answers {@link RequestVote}.
     *
     * @param requestTerm term of the request that this answers; replies to older requests are recognised by it
     * @param oldLeases every promise of the voter that has not run out, whether the vote is granted or not
     *     (docs/internals/lease.md, 2)
     * @param time cluster time as the voter knows it
     * @param configurations for a node that may be rejoining: the voter's current configurations, newest last; empty
     *     before any change
     * @param dataBytesMax the voter's memory limit for keys and values, or 0 if it reports none
     */
    record RequestVoteReply(
            long term,
            boolean preVote,
            boolean granted,
            long requestTerm,
            List<OldLease> oldLeases,
            TimeReading time,
            List<Configuration> configurations,
            long dataBytesMax)
            implements Message {
        public RequestVoteReply(
                long term, boolean preVote, boolean granted, long requestTerm, List<OldLease> oldLeases) {
            this(term, preVote, granted, requestTerm, oldLeases, TimeReading.ZERO, List.of(), 0);
        }
    }

    /**
     * Replicates entries; without any it is a heartbeat. Asks for a lease promise of {@code leaseMillis} from its
     * receipt.
     *
     * @param prev the entry before the first of {@code entries}
     * @param leaderCommit the leader's commit index capped at its applied index
     * @param leaseMillis promise asked for; 0 asks for none
     * @param leaseEpoch numbers the leader's leases within its term
     * @param seq a sequence number that the reply echoes, so that the leader can look up the send time
     * @param echo bounds the follower's staleness; null if there is no stamp to echo, or the leader's commit index may
     *     be outdated
     * @param timeMillis cluster time
     * @param usesDiskReserve whether a follower with a full disk should store the entries in its reserve
     * @param founding added after the message has left the core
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
            boolean usesDiskReserve,
            FoundingClaim founding)
            implements Message {
        public AppendEntry(
                long term,
                EntryId prev,
                List<Entry> entries,
                long leaderCommit,
                long leaseMillis,
                long leaseEpoch,
                long seq,
                Echo echo,
                long timeMillis,
                boolean usesDiskReserve) {
            this(
                    term,
                    prev,
                    entries,
                    leaderCommit,
                    leaseMillis,
                    leaseEpoch,
                    seq,
                    echo,
                    timeMillis,
                    usesDiskReserve,
                    FoundingClaim.NONE);
        }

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

        public AppendEntry with(FoundingClaim claim) {
            return new AppendEntry(
                    term,
                    prev,
                    entries,
                    leaderCommit,
                    leaseMillis,
                    leaseEpoch,
                    seq,
                    echo,
                    timeMillis,
                    usesDiskReserve,
                    claim);
        }
    }

    /**
     * Repeats the stamp (see {@link Stamps}) that identifies a follower's latest reply. Only a leader that holds its
     * lease and has committed in its term sends it.
     *
     * @param commitIndex the higher of the leader's commit index and offered index after it received the stamp; it may
     *     be uncommitted
     * @param grantsReadLease whether the follower gets a read lease, counted from the stamp, if it appends all entries
     *     of the message
     */
    record Echo(long stamp, long commitIndex, boolean grantsReadLease) {
        public Echo(long stamp, long commitIndex) {
            this(stamp, commitIndex, false);
        }
    }

    /**
     * The reply to {@link AppendEntry}. It is sent on receipt, and again when the entries are durable.
     *
     * @param seq the request's sequence number; 0 in the second reply and in a reply to an earlier term, which must not
     *     renew a lease
     * @param leaseGranted whether the promise was made; a log mismatch still grants it
     * @param success whether {@code prev} was found
     * @param matchIndex on success, the last index that matches the leader's log and is durable
     * @param receivedIndex on success, the last index that matches the leader's log, durable or not
     * @param hint on failure, where the leader should back up to: the last entry up to {@code prev} that may match the
     *     leader's log
     * @param stamp identifies the send time (see {@link Stamps}); 0 for none
     * @param sentMillis as in {@link ReadIndex}
     */
    record AppendEntryReply(
            long term,
            long seq,
            boolean leaseGranted,
            boolean success,
            long matchIndex,
            long receivedIndex,
            EntryId hint,
            long stamp,
            Capacity capacity,
            long sentMillis)
            implements Message {
        /** Creates a reply without a time, as the core does. */
        public AppendEntryReply(
                long term,
                long seq,
                boolean leaseGranted,
                boolean success,
                long matchIndex,
                long receivedIndex,
                EntryId hint,
                long stamp,
                Capacity capacity) {
            this(term, seq, leaseGranted, success, matchIndex, receivedIndex, hint, stamp, capacity, 0);
        }

        public AppendEntryReply withSentMillis(long millis) {
            return new AppendEntryReply(
                    term, seq, leaseGranted, success, matchIndex, receivedIndex, hint, stamp, capacity, millis);
        }

        /** Creates a reply without a stamp, which reports only whether the follower is full. */
        public AppendEntryReply(
                long term,
                long seq,
                boolean leaseGranted,
                boolean success,
                long matchIndex,
                long receivedIndex,
                EntryId hint,
                boolean full) {
            this(term, seq, leaseGranted, success, matchIndex, receivedIndex, hint, 0, new Capacity(full, false));
        }
    }

    /**
     * A follower's ability to accept more work.
     *
     * @param full whether its disk or memory is full, in which case it has dropped the request's new writes
     * @param lagging whether it could not lead, because it is rejoining or far behind in applying
     * @param dataBytesMax its memory limit for keys and values, or 0 if it reports none
     * @param outOfMemory whether it is full only because its data exceeds its memory
     */
    record Capacity(boolean full, boolean lagging, long dataBytesMax, boolean outOfMemory, DiskRoom diskRoom) {
        public Capacity(boolean full, boolean lagging) {
            this(full, lagging, 0, false, DiskRoom.PLENTY);
        }
    }

    /**
     * A heartbeat that says nothing about the log, and so may overtake entries on a congested link. It requests a lease
     * promise as {@link AppendEntry} does (docs/internals/lease.md, 3.1).
     *
     * @param arrivedBytes how much of the leader's unfinished frame on the main connection had arrived before this
     *     pulse. The receiver's transport fills it in.
     */
    record Pulse(long term, long leaseMillis, long leaseEpoch, long seq, long arrivedBytes) implements Message {
        public Pulse withArrivedBytes(long bytes) {
            return new Pulse(term, leaseMillis, leaseEpoch, seq, bytes);
        }
    }

    /**
     * The reply to {@link Pulse}.
     *
     * @param seq the pulse's sequence number; 0 in a reply to an earlier term, which must not renew a lease
     * @param arrivedBytes repeats {@link Pulse#arrivedBytes}, so that the leader can tell a slow link from a stalled
     *     one
     */
    record PulseReply(long term, long seq, boolean leaseGranted, long arrivedBytes) implements Message {}

    /**
     * A follower requests the leader's commit index, to serve linearizable reads (docs/internals/lease.md, 8.3).
     *
     * @param number identifies the request, and is unique across the follower's restarts
     * @param needsMajority whether the response must not rely on the leader's lease
     * @param sentMillis the sender's time, or 0; the core neither sets nor reads it
     */
    record ReadIndex(long term, long number, boolean needsMajority, long sentMillis) implements Message {
        public ReadIndex(long term, long number) {
            this(term, number, false, 0);
        }
    }

    /**
     * The reply to {@link ReadIndex}.
     *
     * @param index the commit index of a confirmed leader, or -1 for a refusal
     * @param offeredIndex how far other followers may have committed, if that is beyond {@code index}; otherwise 0
     */
    record ReadIndexReply(long term, long number, long index, long offeredIndex) implements Message {
        public ReadIndexReply(long term, long number, long index) {
            this(term, number, index, 0);
        }

        /**
         * Creates the reply of a node that does not lead the request's term, is overloaded, or lacks the lease that
         * strictLease needs.
         */
        public static ReadIndexReply refusal(long term, long number) {
            return new ReadIndexReply(term, number, -1);
        }

        public boolean isRefusal() {
            return index < 0;
        }
    }

    /**
     * Sends a snapshot chunk to a follower that needs compacted entries (paper, figure 13). It requests a lease promise
     * as {@link AppendEntry} does, so that the lease survives a long transfer.
     */
    record InstallSnapshot(long term, SnapshotChunk chunk, long leaseMillis, long leaseEpoch, long seq, long timeMillis)
            implements Message {
        public InstallSnapshot(long term, SnapshotChunk chunk, long leaseMillis, long leaseEpoch, long seq) {
            this(term, chunk, leaseMillis, leaseEpoch, seq, 0);
        }
    }

    /**
     * Answers {@link InstallSnapshot}: on receipt, again when the chunk is on disk, and finally when the whole snapshot
     * is installed.
     *
     * @param seq the request's sequence number; 0 in later replies and in a reply to an earlier term
     * @param leaseGranted whether the promise was made
     * @param last the snapshot's last entry, which identifies the snapshot
     * @param wantedOffset where the next chunk must begin; -1 if this reply does not say
     * @param installed whether the follower's log holds {@code last} now
     */
    record InstallSnapshotReply(
            long term, long seq, boolean leaseGranted, EntryId last, long wantedOffset, boolean installed)
            implements Message {
        /** What {@link #wantedOffset} is if the reply does not say. */
        public static final long NO_OFFSET = -1;
    }

    /**
     * Makes the target of a leadership transfer campaign at once (thesis, 3.10).
     *
     * @param release ends the sender's lease; the target forwards it to the voters
     */
    record TimeoutNow(long term, Release release, TransferCause cause) implements Message {}

    /**
     * Announces that the sender's leases have ended, because it stepped down or restarted (docs/internals/lease.md,
     * 6.1). The receiver does not adopt the term, because a restarted node may be in a term that no other node has
     * reached.
     *
     * @param isUrgent whether the sender's transport should let it overtake queued entries; it is not transmitted
     */
    record LeaseRelease(long term, Release release, boolean isUrgent) implements Message {
        public LeaseRelease(long term, Release release) {
            this(term, release, false);
        }
    }

    /**
     * States that the sender has synced the log of this term's leader up to {@code index}
     * (docs/internals/early-commit.md). A node in another term ignores it.
     *
     * @param isOffer whether this is the leader's offer, which allows an early commit, rather than a follower's report
     */
    record Synced(long term, long index, boolean isOffer) implements Message {}
}
