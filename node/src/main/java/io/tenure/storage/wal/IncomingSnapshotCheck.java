package io.tenure.storage.wal;

import io.tenure.model.snapshot.ReceivedSnapshot;
import io.tenure.model.snapshot.SessionRecord;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.snapshot.CorruptSnapshotException;
import io.tenure.storage.snapshot.SnapshotReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Verifies a peer's snapshot as it arrives, because reading it all at the end would block votes and lease promises for
 * seconds. Corruption is blamed on the transfer, not on this disk. Confined to one thread.
 */
final class IncomingSnapshotCheck extends SnapshotReader.Ignoring implements AutoCloseable {
    /** Verification waits for this many new bytes, because fewer rarely contain a complete checksummed part. */
    private static final int STEP_BYTES = 64 << 10;

    private final SnapshotReader reader;
    private final List<SessionRecord> sessions = new ArrayList<>();
    private long readBytes;
    private boolean isCorrupt;

    IncomingSnapshotCheck(Disk disk, String path) {
        reader = new SnapshotReader(disk, path);
    }

    /** Verifies the new data of an incomplete file that has grown to {@code bytes}. */
    void onGrown(long bytes) throws IOException {
        if (isCorrupt || bytes - readBytes < STEP_BYTES) {
            return;
        }
        readBytes = bytes;
        try {
            reader.readArrived(this);
        } catch (CorruptSnapshotException e) {
            isCorrupt = true;
        }
    }

    /** Verifies the rest of the complete file. Returns its header and sessions, or null if it is corrupt. */
    ReceivedSnapshot finish() throws IOException {
        try {
            return isCorrupt ? null : new ReceivedSnapshot(reader.read(this), sessions, reader.bytes());
        } catch (CorruptSnapshotException e) {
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
