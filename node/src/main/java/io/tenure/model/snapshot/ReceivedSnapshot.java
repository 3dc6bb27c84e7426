package io.tenure.model.snapshot;

import java.util.List;

/** What the raft agent needs of a snapshot that was received and verified; {@code bytes} is its size. */
public record ReceivedSnapshot(SnapshotHeader header, List<SessionRecord> sessions, long bytes) {
    public ReceivedSnapshot {
        sessions = List.copyOf(sessions);
    }
}
