package io.tenure.model.snapshot;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Asks the applier to start a snapshot after a batch. It carries the sessions as of that index.
 *
 * @param backup receives the task in place of the snapshot stage; null for the node's own snapshot
 */
public record SnapshotRequest(
        SnapshotHeader header, List<SessionRecord> sessions, CompletableFuture<SnapshotTask> backup) {}
