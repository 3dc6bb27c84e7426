package io.tenure.model.snapshot;

import java.util.List;

/** Asks the applier to start a snapshot after a batch. It carries the sessions as of that index. */
public record SnapshotRequest(SnapshotHeader header, List<SessionRecord> sessions) {}
