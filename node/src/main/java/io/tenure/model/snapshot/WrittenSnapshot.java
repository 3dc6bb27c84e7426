package io.tenure.model.snapshot;

import io.tenure.raft.EntryId;

/** Reports a snapshot that the journal may now adopt. {@code bytes} is its size, or 0 if it was abandoned. */
public record WrittenSnapshot(EntryId last, long bytes) {}
