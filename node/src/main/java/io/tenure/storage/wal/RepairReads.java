package io.tenure.storage.wal;

import io.tenure.cluster.PeerRepairs;
import io.tenure.cluster.RepairMessage;
import io.tenure.raft.HardState;
import io.tenure.raft.SnapshotChunk;
import io.tenure.storage.format.EntryReader;

/** Reads the entries and snapshot chunks that repairing peers request. Confined to the log stage's thread. */
final class RepairReads {
    private static final int BYTES_MAX = 256 << 10;

    private final Journal journal;

    RepairReads(Journal journal) {
        this.journal = journal;
    }

    PeerRepairs.Answer read(PeerRepairs.Question question) {
        RepairMessage.Request wanted = question.request();
        boolean ofLog = wanted.firstIndex() > 0;
        SnapshotChunk chunk =
                ofLog ? null : journal.readSnapshot(question.peer(), wanted.snapshot(), wanted.offset(), BYTES_MAX);
        HardState state = journal.metadata().hardState();
        // A rejoining node depends on others for its data, so peers must not count its copy as intact.
        RepairMessage.Copy copy = new RepairMessage.Copy(
                false, state.rejoining(), journal.snapshot().index());
        EntryReader<RuntimeException> log = journal::read;
        RepairMessage.Entries entries =
                ofLog ? log.readForRepair(journal.base(), wanted.firstIndex(), BYTES_MAX) : RepairMessage.Entries.NONE;
        return new PeerRepairs.Answer(
                question.peer(), new RepairMessage.Reply(state.term(), question.commitIndex(), entries, chunk, copy));
    }
}
