package io.tenure.replica.history;

import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.protocol.proto.PastScanRequest;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.history.OpenedFile;
import io.tenure.storage.snapshot.SnapshotReader;
import java.io.IOException;

/** One replay of a snapshot and the entries after it into a {@link Slice}, in short steps. */
final class Pass extends SnapshotReader.Ignoring {
    final Slice slice;
    final FileCursor cursor;
    private final long base;
    private final long revision;
    private SnapshotReader snapshot;
    private SnapshotHeader header;
    private byte[] lastLoaded;
    private boolean isLoaded;
    private double loadedShare;
    private long replayedIndex;

    /**
     * Starts a replay from the snapshot at {@code base}. The log on disk must continue from there to the requested,
     * committed revision.
     */
    Pass(ReadableFiles files, long base, PastScanRequest request, Slice slice) {
        this.slice = slice;
        this.cursor = new FileCursor(files);
        this.base = base;
        this.revision = request.getRevision();
        this.isLoaded = base == 0;
        this.replayedIndex = base;
    }

    boolean isComplete() {
        return isLoaded && replayedIndex == revision && !cursor.isBroken();
    }

    /** Returns the progress in percent. Loading the snapshot is the first half, and replaying the log the second. */
    int percent() {
        return (int)
                (50 * (isLoaded ? 1 + (replayedIndex - base) / (revision - base + 1.0) : Math.min(1, loadedShare)));
    }

    long baseClusterMillis() {
        return header == null ? 0 : header.timeMillis();
    }

    /** Reads the next part of the snapshot or log. Returns false while waiting for the log stage to open a file. */
    boolean step() {
        boolean hasRead =
                isLoaded ? cursor.readSegment(replayedIndex + 1, this::replay) : cursor.readSnapshot(base, this::load);
        if (isComplete()) {
            cursor.close();
        }
        return hasRead;
    }

    private void load(OpenedFile file) throws IOException {
        if (snapshot == null) {
            snapshot = file.snapshotReader();
            snapshot.skipPartsBefore(slice.range.start());
        }
        isLoaded = snapshot.step(this, FileCursor.STEP_BYTES) || hasPassedRange();
        loadedShare += (double) FileCursor.STEP_BYTES / snapshot.bytes();
        if (snapshot.last().index() != base) {
            throw new IOException(
                    "it is the snapshot of entry " + snapshot.last().index());
        }
        if (isLoaded) {
            snapshot = null;
            lastLoaded = null;
        }
    }

    /**
     * Whether the snapshot has been read past the key range. Each part has its own checksum, so the rest can be
     * skipped, except in a snapshot without revisions, which sorts keys differently from a scan.
     */
    private boolean hasPassedRange() {
        byte[] end = slice.range.end();
        return lastLoaded != null
                && header.format().revisionsIndex() > 0
                && end != null
                && KeyValue.compareKey(lastLoaded, end, 0, end.length) >= 0;
    }

    @Override
    public void begin(SnapshotHeader read) {
        header = read;
    }

    @Override
    public void value(byte[] keyValue) {
        lastLoaded = keyValue;
        slice.load(keyValue);
    }

    private void replay(OpenedFile file) throws IOException {
        replayedIndex += file.entries()
                .visit(
                        replayedIndex + 1,
                        revision,
                        FileCursor.STEP_BYTES,
                        (index, session, line) -> slice.apply(index, line));
    }
}
