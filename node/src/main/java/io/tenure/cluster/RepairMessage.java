package io.tenure.cluster;

import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.PeerMessage;
import io.tenure.raft.SnapshotChunk;
import java.util.List;

/** How a node whose files are damaged gets back what they lack, before it takes part. Proves nothing of any lease. */
public sealed interface RepairMessage extends PeerMessage {
    /**
     * Asks for entries, or else for a piece of a snapshot.
     *
     * @param firstIndex index of the first entry that is wanted; 0 to ask for a snapshot
     * @param snapshot which snapshot the piece is of, {@link EntryId#NONE} for the peer's present one
     * @param offset where the piece begins
     * @param lowestIndex a snapshot that does not reach this index is no help: the peer makes one that does, once it can
     */
    record Request(long firstIndex, EntryId snapshot, long offset, long lowestIndex) implements RepairMessage {
        /** Asks for entries. */
        public static Request entries(long firstIndex) {
            return new Request(firstIndex, EntryId.NONE, 0, 0);
        }
    }

    /**
     * Answers {@link Request}.
     *
     * @param term that of the sender's metadata, which may lag behind its log after a crash
     * @param commitIndex up to here the entries are committed, as the sender knew before it read them
     * @param log {@link Entries#NONE} if a snapshot was asked for
     * @param chunk a piece of a snapshot, or null
     * @param copy what the sender can be expected to have
     */
    record Reply(long term, long commitIndex, Entries log, SnapshotChunk chunk, Copy copy) implements RepairMessage {}

    /**
     * A stretch of the log of a node that answers.
     *
     * @param firstIndex index of the first of {@code entries}
     * @param previousTerm term of the entry before the first; {@link EntryId#NONE}'s if the node can't tell
     * @param entries maybe none
     */
    record Entries(long firstIndex, long previousTerm, List<Entry> entries) {
        /** Nothing of the log. */
        public static final Entries NONE = new Entries(0, EntryId.NONE.term(), List.of());

        /** Null if it is not among these. */
        public Entry at(long index) {
            long place = index - firstIndex;
            return place >= 0 && place < entries.size() ? entries.get((int) place) : null;
        }

        /** Term of the entry before this one, which is among these; {@link EntryId#NONE}'s if it is not known. */
        public long termBefore(long index) {
            return index == firstIndex ? previousTerm : at(index - 1).term();
        }
    }

    /**
     * How the files of a node stand that answers.
     *
     * @param repairing whether it repairs them itself, so that it takes no part, and makes no snapshot
     * @param damaged whether its own copy of what was asked for is damaged, too; of a node that takes part, whether it rejoins
     * @param snapshotIndex last index that its snapshot includes; 0 if it has no good one
     */
    record Copy(boolean repairing, boolean damaged, long snapshotIndex) {}
}
