package io.tenure.raft;

import java.util.List;

/** Everything that can happen to the core. */
public sealed interface Input {
    /** Nobody waits for an answer. */
    long NO_TICKET = -1;

    /** A message of a peer arrived. */
    record Receive(int from, Message message) implements Input {}

    /**
     * A client's write, already encoded for the current term. Answered by {@link Output.Ready} once committed, or by
     * {@link Output.Refused}.
     */
    record Propose(long ticket, Entry entry) implements Input {}

    /** A leader appends this configuration, unless {@code Raft.obstacleTo} names an obstacle. Nobody gets a response. */
    record Reconfigure(Configuration next) implements Input {}

    /** A leader appends this small entry of its own, even if disks are full, unless it is handing over. Nobody gets a response. */
    record Administer(Entry entry) implements Input {}

    /** A leader is to end its term. It may be elected again. */
    record Resign() implements Input {}

    /** A peer says that a committed configuration has removed this node. */
    record Removed() implements Input {}

    /** A client repeats a write that the log holds at {@code index}: waits for that one. */
    record Await(long ticket, long index) implements Input {}

    /**
     * A linearizable read that was not answered on the spot: by ReadIndex (thesis, 6.4), or by a new leader's
     * first lease. Answered by {@link Output.Ready}.
     *
     * @param keyHash of its key, if a new leader's first lease may answer it; {@link Entry#NO_KEY} if only a majority may
     */
    record Read(long ticket, long keyHash) implements Input {}

    /**
     * An answer that rests on the leader's log up to {@code index}, and has no entry of its own (docs/internals/lease.md, 8.6). Answered by
     * {@link Output.Ready} once that is committed, and nobody else can have committed more before this was asked.
     */
    record Confirm(long ticket, long index) implements Input {}

    /**
     * A read that any node may answer (docs/internals/lease.md, 8). Answered by {@link Output.Ready}, or by {@link Output.Refused} after
     * an election timeout at the latest.
     *
     * @param index what must be committed before, or {@link #NEWEST}
     * @param keyHash of its key, which counts for the newest data at a leader
     */
    record ReadHere(long ticket, long index, long keyHash) implements Input {
        /** All that is committed when the read is asked: a linearizable read. */
        public static final long NEWEST = -1;
    }

    /**
     * This node's readers see everything up to {@code index}, its applied index, which they soon may go beyond. Until told for the
     * first time the core takes it that nobody reads here but by what is committed.
     *
     * @param dataBytes memory that keys and values take then
     * @param dataBytesMax what they may come to on this node; {@link Long#MAX_VALUE} if nobody looks
     */
    record Applied(long index, long dataBytes, long dataBytesMax) implements Input {
        /** On a node whose memory nobody looks at. */
        public Applied(long index) {
            this(index, 0, Long.MAX_VALUE);
        }
    }

    /**
     * Leadership is to move. Answered by {@link Output.Ready} once the target leads, or by {@link Output.Refused}.
     *
     * @param ticket who asks, or {@link #NO_TICKET}
     * @param target node that is to lead, or {@link #ANY}
     * @param patienceNanos after so long it is given up, or after an election timeout if that is shorter
     */
    record Transfer(long ticket, int target, long patienceNanos) implements Input {
        /** Whichever follower has most of the log. */
        public static final int ANY = -1;
    }

    /**
     * This node is about to stop: it leads no longer than it must, and never again. See {@code Raft.hasResigned}.
     *
     * @param patienceNanos what handing over may take
     */
    record Stop(long patienceNanos) implements Input {}

    /** All writes with a sequence number up to {@code seq} are forced to disk. */
    record Persisted(long seq) implements Input {}

    /** Entries read from disk for {@link Output.Fetch}; empty if they could not be had. */
    record Fetched(int peer, long firstIndex, List<Entry> entries) implements Input {}

    /** A piece of this node's snapshot, read for {@link Output.SnapshotFetch}; null if there is no snapshot. */
    record SnapshotFetched(int peer, SnapshotChunk chunk) implements Input {}

    /**
     * A piece of a leader's snapshot was written, or was not what was wanted.
     *
     * @param last the snapshot it is of
     * @param wantedOffset where the next piece must begin; -1 if nobody looked at it
     * @param verified whether all of it is here, forced, and what the leader wrote
     * @param configuration that of a verified snapshot; null if it has none
     */
    record ChunkStored(EntryId last, long wantedOffset, boolean verified, Configuration configuration)
            implements Input {
        /** Without a configuration. */
        public ChunkStored(EntryId last, long wantedOffset, boolean verified) {
            this(last, wantedOffset, verified, null);
        }
    }

    /**
     * A snapshot of this node's own is on disk, or was given up.
     *
     * @param last the last entry that it includes
     * @param bytes its size, 0 if it was given up
     * @param base what the log files begin after by now
     */
    record SnapshotWritten(EntryId last, long bytes, EntryId base) implements Input {}

    /**
     * Whether this node's disk has less left than its reserve; false until told otherwise. Told again and again while it has.
     *
     * @param lookedNanos when that was seen, on the node's clock
     * @param spareBytes how much of the reserve may be used for writes that hold up a NO-OP or an administrative entry
     */
    record DiskSpace(boolean full, long lookedNanos, long spareBytes) implements Input {
        /** With nothing to spare. */
        public DiskSpace(boolean full, long lookedNanos) {
            this(full, lookedNanos, 0);
        }
    }

    /** What this node's disk has left; plenty until told otherwise. */
    record DiskLeft(DiskRoom room) implements Input {}

    /** Whether any key has a deadline, so that a leader has to count cluster time; none until told otherwise. */
    record Deadlines(boolean any) implements Input {}

    /** The link to a peer closed: what was in flight may be lost. */
    record LinkLost(int peer) implements Input {}

    /** Nobody listens at a peer whose link closed: its process is gone, most likely. A hint, no proof. */
    record PeerGone(int peer) implements Input {}

    /** The operator says that a peer has never held anything: the first leader of a cluster need not hear it. */
    record KnownEmpty(int peer) implements Input {}

    /** A link to a peer stands, for the first time or again. */
    record LinkUp(int peer) implements Input {}

    /** Time passed. Needed at {@code Raft.wakeAtNanos}; harmless at any time. */
    record Tick() implements Input {}
}
