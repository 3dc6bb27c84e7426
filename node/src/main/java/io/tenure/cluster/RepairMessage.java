package io.tenure.cluster;

import io.tenure.raft.Configuration;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.PeerMessage;
import io.tenure.raft.SnapshotChunk;
import java.util.List;

/** Messages with which a node repairs corrupt files before it joins Raft. They have no effect on leases. */
public sealed interface RepairMessage extends PeerMessage {
    /**
     * Asks for log entries or for a chunk of a snapshot.
     *
     * @param firstIndex the index of the first entry wanted; 0 to ask for a snapshot
     * @param snapshot the snapshot to read from, or {@link EntryId#NONE} for the peer's current one
     * @param offset where the chunk begins
     * @param lowestIndex the snapshot must reach this index; otherwise the peer takes a new one as soon as it can
     */
    record Request(long firstIndex, EntryId snapshot, long offset, long lowestIndex) implements RepairMessage {
        /** Asks for entries. */
        public static Request entries(long firstIndex) {
            return new Request(firstIndex, EntryId.NONE, 0, 0);
        }
    }

    /**
     * The response to a {@link Request}.
     *
     * @param term the term in the sender's metadata, which may lag behind its log after a crash
     * @param commitIndex the sender's commit index from before it read the entries
     * @param log {@link Entries#NONE} if a snapshot was requested
     * @param chunk a chunk of a snapshot, or null
     * @param members the newest configuration that the sender knows to be committed; null before the first change
     */
    record Reply(long term, long commitIndex, Entries log, SnapshotChunk chunk, Copy copy, Configuration members)
            implements RepairMessage {
        /** Creates a reply without a configuration. */
        public Reply(long term, long commitIndex, Entries log, SnapshotChunk chunk, Copy copy) {
            this(term, commitIndex, log, chunk, copy, null);
        }

        public Reply with(Configuration committed) {
            return new Reply(term, commitIndex, log, chunk, copy, committed.isFounding() ? null : committed);
        }
    }

    /**
     * A range of the responding node's log, which may be empty.
     *
     * @param previousTerm the term of the entry before the first, or that of {@link EntryId#NONE} if it is unknown
     */
    record Entries(long firstIndex, long previousTerm, List<Entry> entries) {
        /** An empty range. */
        public static final Entries NONE = new Entries(0, EntryId.NONE.term(), List.of());

        /** Returns the entry at this index, or null if it is outside the range. */
        public Entry at(long index) {
            long place = index - firstIndex;
            return place >= 0 && place < entries.size() ? entries.get((int) place) : null;
        }

        /**
         * Returns the term before {@code index}, which must be in the range, or that of {@link EntryId#NONE} if
         * unknown.
         */
        public long termBefore(long index) {
            return index == firstIndex ? previousTerm : at(index - 1).term();
        }
    }

    /**
     * The state of the responding node's files.
     *
     * @param repairing whether it is repairing them itself, and so neither runs Raft nor takes snapshots
     * @param damaged whether its copy of the requested data is corrupt too; for a running node, whether it is rejoining
     * @param snapshotIndex the last index in its snapshot; 0 if it has no valid one
     */
    record Copy(boolean repairing, boolean damaged, long snapshotIndex) {}
}
