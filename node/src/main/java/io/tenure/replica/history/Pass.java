package io.tenure.replica.history;

import io.tenure.kv.store.EndedLease;
import io.tenure.model.request.KeyInterval;
import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.LineParser;
import io.tenure.storage.history.OpenedFile;
import io.tenure.storage.snapshot.SnapshotReader;
import java.io.IOException;

/** One replay of a snapshot and the entries after it into a target, in short steps. */
final class Pass<T extends Pass.Target> extends SnapshotReader.Ignoring {
    /** What a replay rebuilds. Its range and its last revision may shrink meanwhile. */
    interface Target {
        /** The replay may leave out the snapshot's other keys. */
        KeyInterval range();

        long lastRevision();

        /** Takes a {@link KeyValue} of the snapshot. */
        void load(byte[] keyValue);

        /** Applies the entry that {@code line} has just parsed. */
        void apply(long index, LineParser line);
    }

    final T target;
    final FileCursor cursor;
    final long base;
    private final boolean needsDeletion;

    private SnapshotReader snapshot;
    private SnapshotHeader header;
    private byte[] lastLoaded;
    private boolean isLoaded;
    private boolean hasDeletion;
    private double loadedShare;
    private long replayedIndex;

    /**
     * Starts a replay from the snapshot at {@code base}. The log on disk must continue from there to the target's last
     * revision, which must be committed. With {@code needsDeletion}, the target also gets the snapshot's record of an
     * unfinished deletion, which follows all keys.
     */
    Pass(ReadableFiles files, long base, T target, boolean needsDeletion) {
        this.target = target;
        this.cursor = new FileCursor(files);
        this.base = base;
        this.needsDeletion = needsDeletion;
        this.isLoaded = base == 0;
        this.replayedIndex = base;
    }

    boolean isComplete() {
        return isLoaded && replayedIndex >= target.lastRevision() && !cursor.isBroken();
    }

    /** Returns the progress in percent. Loading the snapshot is the first half, and replaying the log the second. */
    int percent() {
        return (int) (50
                * (isLoaded
                        ? 1 + (replayedIndex - base) / (target.lastRevision() - base + 1.0)
                        : Math.min(1, loadedShare)));
    }

    /** Whether this replay has found that its snapshot has no record of a deletion. */
    boolean hasRuledOutDeletion() {
        return needsDeletion && isLoaded && !hasDeletion && !cursor.isBroken();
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
            snapshot.skipPartsBefore(target.range().start());
        }
        isLoaded = snapshot.step(this, FileCursor.STEP_BYTES);
        if (!isLoaded && hasPassedRange()) {
            snapshot.skipPartsBefore(Slice.DELETION_KEY.start());
            isLoaded = !needsDeletion;
        }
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
        byte[] end = target.range().end();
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
        hasDeletion |= KeyValue.isIn(keyValue, Slice.DELETION_KEY) || EndedLease.isMarkedBy(keyValue);
        target.load(keyValue);
    }

    private void replay(OpenedFile file) throws IOException {
        replayedIndex += file.entries()
                .visit(
                        replayedIndex + 1,
                        target.lastRevision(),
                        FileCursor.STEP_BYTES,
                        (index, session, line) -> target.apply(index, line));
    }
}
