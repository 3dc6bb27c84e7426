package io.tenure.journal;

import io.tenure.disk.Disk;
import io.tenure.folder.SnapshotDamagedException;
import io.tenure.folder.SnapshotReader;
import io.tenure.handoff.ReceivedSnapshot;
import io.tenure.handoff.SessionRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Verifies a peer's snapshot while it arrives. To read all of it after the last piece would keep the log stage from votes and
 * promises for seconds. Damage is no rot of this disk: the bytes came like that. Confined to one thread.
 */
final class IncomingCheck extends SnapshotReader.Ignoring implements AutoCloseable {
    /** Less hardly holds a whole part. */
    private static final int STEP_BYTES = 64 << 10;

    private final SnapshotReader reader;
    private final List<SessionRecord> sessions = new ArrayList<>();
    private long readBytes;
    private boolean isDamaged;

    IncomingCheck(Disk disk, String path) {
        reader = new SnapshotReader(disk, path);
    }

    /** The file has so many bytes, and more are to come. */
    void onGrown(long bytes) throws IOException {
        if (isDamaged || bytes - readBytes < STEP_BYTES) {
            return;
        }
        readBytes = bytes;
        try {
            reader.readArrived(this);
        } catch (SnapshotDamagedException e) {
            isDamaged = true;
        }
    }

    /** Reads the rest of the complete file; returns what it holds besides values, null if it is not good. */
    ReceivedSnapshot finish() throws IOException {
        try {
            return isDamaged ? null : new ReceivedSnapshot(reader.read(this), sessions, reader.bytes());
        } catch (SnapshotDamagedException e) {
            return null;
        }
    }

    @Override
    public void session(SessionRecord session) {
        sessions.add(session);
    }

    @Override
    public void close() throws IOException {
        reader.close();
    }
}
