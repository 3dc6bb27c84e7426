package io.tenure.model.snapshot;

import io.tenure.raft.EntryId;
import java.util.List;

/** A task that the applier gives to the snapshot stage, or to a backup. */
public sealed interface SnapshotTask {
    /** Writes a snapshot. {@code values} stays at {@code header.last()} while later entries are applied. */
    record Write(SnapshotHeader header, List<SessionRecord> sessions, SnapshotValues values) implements SnapshotTask {}

    /** Reports that the snapshot at {@code last} was abandoned, because the state at that entry is gone. */
    record Decline(EntryId last) implements SnapshotTask {}

    /** Load the installed snapshot, which ends at {@code last} or later; the applier waits for it. */
    record Load(EntryId last) implements SnapshotTask {}
}
