package io.tenure.storage.wal;

import io.tenure.model.snapshot.SessionRecord;
import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.model.snapshot.SnapshotVisitor;
import io.tenure.raft.Entry;

/**
 * Receives a journal's contents while it is opened: the snapshot if there is one, then the later entries in order. A
 * visitor may ignore the snapshot only if it knows that there is none.
 */
@FunctionalInterface
public interface JournalVisitor extends SnapshotVisitor {
    /**
     * Receives one entry.
     *
     * @param committed whether it is known to be committed; committed entries come first
     * @param tagLost whether the request ID of this write was lost in a power failure
     */
    void visit(long index, Entry entry, boolean committed, boolean tagLost);

    @Override
    default void begin(SnapshotHeader header) {}

    @Override
    default void session(SessionRecord session) {}

    @Override
    default void value(byte[] keyValue) {}
}
