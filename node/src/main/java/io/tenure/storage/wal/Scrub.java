package io.tenure.storage.wal;

import io.tenure.raft.EntryId;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.format.CorruptionException;
import io.tenure.storage.format.LogDirectory;
import io.tenure.storage.format.LogStart;
import io.tenure.storage.format.Metadata;
import io.tenure.storage.format.MetadataFiles;
import io.tenure.storage.format.Segment;
import io.tenure.storage.format.StorageException;
import io.tenure.storage.snapshot.CorruptSnapshotException;
import io.tenure.storage.snapshot.SnapshotReader;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/**
 * Verifies a running node's files in small steps, to find corruption before the data is needed. It reads both metadata
 * copies, the snapshot, the rolled segments, and the active segment up to the commit index in the metadata.
 *
 * <p>It changes nothing, and shares only the files with the {@link Journal}, which may roll, truncate, delete or
 * replace them meanwhile. Committed entries never change in place, and corruption is reported only if it is seen twice
 * with no rename in between. Confined to any one thread.
 */
public final class Scrub implements AutoCloseable {
    /** What a step counts for at least, so that many small ones are paced, too. */
    private static final int STEP_BYTES_MIN = 4096;

    /** Entries verified one by one after a doubt, to tell exactly where the damage is; no fewer than are read at once. */
    private static final int CAREFUL_ENTRIES = 1024;

    /** How the files lie. */
    private record Layout(LogStart logStart, EntryId install, List<Long> rolled) {}

    private final Disk disk;
    private final LogDirectory folder;
    private final Consumer<String> onBadMetadata;

    private boolean underway;
    private boolean judgedAll;
    private long bytes;
    private SnapshotReader snapshot;
    private long snapshotNeeded;

    /** Where the pair that is read starts. */
    private Segment start;

    /** Whether it starts there for good: above the mark an earlier pair may still be cut, and end elsewhere. */
    private boolean startIsSure;

    private SegmentScrub pair;
    private Layout layout;
    private long mark;
    private long next;
    private long carefulUpTo;
    private long suspect;

    /**
     * Makes a scrub.
     *
     * @param onBadMetadata takes what is wrong with a copy of the metadata; the node has it in memory and should have it
     *     written again
     */
    public Scrub(Disk disk, String folder, Consumer<String> onBadMetadata) {
        this.disk = disk;
        this.folder = new LogDirectory(disk, folder);
        this.onBadMetadata = onBadMetadata;
    }

    /**
     * Verifies the next piece.
     *
     * @param bytesMax about how much to read
     * @return whether this was the last piece of a pass over everything; the next call begins a new one
     * @throws CorruptionException if something is not what was written
     * @throws JournalFailure if it can't be read
     */
    public boolean step(int bytesMax) {
        try {
            bytes = underway ? bytes + STEP_BYTES_MIN : STEP_BYTES_MIN;
            if (!underway) {
                underway = begin();
            } else if (snapshot != null) {
                stepSnapshot(bytesMax);
            } else if (stepLog(bytesMax)) {
                endPass();
            }
            return !underway;
        } catch (IOException e) {
            throw new JournalFailure(
                    "Can't read in " + folder.path() + ": " + StorageException.describe(e) + ". This node stops", e);
        }
    }

    /**
     * Whether the last pass came by everything: not if no copy of the metadata could be read, or a snapshot was being installed, as
     * then nothing tells where the log begins.
     */
    public boolean judgedAll() {
        return judgedAll;
    }

    /** About how much was read in this pass, or the last one. */
    public long bytes() {
        return bytes;
    }

    @Override
    public void close() {
        try {
            endPass();
        } catch (IOException e) {
            throw new JournalFailure("Can't close files in " + folder.path() + ": " + e.getMessage(), e);
        }
    }

    /** False if nothing can be judged now. */
    private boolean begin() throws IOException {
        judgedAll = false;
        MetadataFiles files = new MetadataFiles(disk, folder.path());
        String problems = files.problemsOfBoth();
        if (!problems.isEmpty()) {
            onBadMetadata.accept(problems);
        }
        Metadata metadata = files.readIfValid();
        if (metadata == null || metadata.install() != null) {
            return false;
        }
        judgedAll = true;
        start = metadata.logStart().segment();
        startIsSure = true;
        next = start.firstIndex();
        snapshotNeeded = metadata.snapshotNeeded();
        if (snapshotNeeded > 0 || disk.exists(folder.snapshot())) {
            snapshot = new SnapshotReader(disk, folder.snapshot());
        }
        return true;
    }

    private void stepSnapshot(int bytesMax) throws IOException {
        if (!disk.exists(folder.snapshot())) {
            throw CorruptionException.found(folder.snapshot(), 0, 0, "it is missing");
        }
        try {
            boolean whole = snapshot.step(new SnapshotReader.Ignoring(), bytesMax);
            bytes += bytesMax;
            if (!whole) {
                return;
            }
            if (snapshot.last().index() < snapshotNeeded) {
                throw CorruptionException.found(
                        folder.snapshot(),
                        0,
                        0,
                        "it ends at entry " + snapshot.last().index() + ", though the log begins after entry "
                                + snapshotNeeded);
            }
            snapshot.close();
            snapshot = null;
        } catch (CorruptSnapshotException e) {
            if (snapshot.isCurrent()) {
                throw CorruptionException.found(e);
            }
            snapshot.close();
            snapshot = new SnapshotReader(disk, folder.snapshot());
        }
    }

    /** Whether the pass is over. */
    private boolean stepLog(int bytesMax) throws IOException {
        if (pair == null && !open()) {
            return start == null;
        }
        try {
            if (!pair.isDone()) {
                bytes += pair.step(next <= carefulUpTo ? 1 : bytesMax);
                next = pair.next();
                return false;
            }
            start = pair.after();
            startIsSure = start == null || start.firstIndex() - 1 <= mark;
        } catch (CorruptionException e) {
            doubt(e);
            return false;
        }
        closePair();
        return start == null;
    }

    /** Opens the pair that goes on with {@link #next}; false if there is none now, with no {@link #start} if never. */
    private boolean open() throws IOException {
        Metadata metadata = new MetadataFiles(disk, folder.path()).readIfValid();
        if (metadata == null || metadata.install() != null) {
            judgedAll = false;
            start = null;
            return false;
        }
        if (start.firstIndex() <= metadata.logStart().base().index()) {
            start = metadata.logStart().segment();
            startIsSure = true;
        }
        next = Math.max(next, start.firstIndex());
        mark = metadata.committed();
        long first = start.firstIndex();
        layout = layout(metadata);
        if (folder.isHalfRolled(first)) {
            return false;
        }
        LogDirectory.Pair files = folder.pairsFrom(first).get(0);
        if (!files.isRolled() && next > mark) {
            start = null;
            return false;
        }
        if (!disk.exists(files.text()) || !disk.exists(files.index())) {
            String missing = disk.exists(files.text()) ? files.index() : files.text();
            doubt(CorruptionException.found(missing, 0, first, "it is missing"));
        } else {
            open(files);
        }
        return pair != null;
    }

    private void open(LogDirectory.Pair files) throws IOException {
        try {
            pair = new SegmentScrub(disk, files, start, next, mark);
        } catch (IOException e) {
            // Perhaps just renamed.
            doubt(CorruptionException.found(
                    files.text(), 0, start.firstIndex(), "can't be opened: " + StorageException.describe(e)));
        }
    }

    /**
     * Damage if it is the second time, and nothing was renamed since; otherwise a reason to look again. Above the mark, where
     * this pair starts may have changed, too, and the mark have gone on since: then again from where the log starts.
     */
    private void doubt(CorruptionException damage) throws IOException {
        boolean exact = pair == null || pair.isDone() || next <= carefulUpTo;
        Metadata metadata = new MetadataFiles(disk, folder.path()).readIfValid();
        boolean same = metadata != null && layout(metadata).equals(layout);
        if (same && exact && suspect == next) {
            throw damage;
        }
        closePair();
        carefulUpTo = next + CAREFUL_ENTRIES;
        if (same && exact) {
            suspect = next;
            if (next > mark || !startIsSure) {
                start = metadata.logStart().segment();
                startIsSure = true;
                next = start.firstIndex();
                carefulUpTo = 0;
            }
        } else if (!same) {
            suspect = 0;
        }
    }

    private Layout layout(Metadata metadata) throws IOException {
        return new Layout(metadata.logStart(), metadata.install(), folder.rolled());
    }

    private void endPass() throws IOException {
        underway = false;
        suspect = 0;
        carefulUpTo = 0;
        try {
            if (snapshot != null) {
                snapshot.close();
            }
        } finally {
            snapshot = null;
            closePair();
        }
    }

    private void closePair() throws IOException {
        SegmentScrub open = pair;
        pair = null;
        if (open != null) {
            open.close();
        }
    }
}
