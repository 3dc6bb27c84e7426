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
 * <p>It writes nothing, and shares only the files with the {@link Journal}, which may roll, truncate, delete or replace
 * them meanwhile. Committed entries never change in place, and corruption in the log is reported only if it is seen
 * twice with no rename in between. Confined to any one thread.
 */
public final class Scrub implements AutoCloseable {
    /** Each step counts as at least this many bytes, so that the rate limit also applies to many small steps. */
    private static final int STEP_BYTES_MIN = 4096;

    /**
     * After a failed check, this many entries are verified one by one to locate the corruption. No step covers more
     * entries.
     */
    private static final int CAREFUL_ENTRIES = 1024;

    /** Identifies the current set of log files, to detect a roll, compaction or installation during a check. */
    private record Layout(LogStart logStart, EntryId install, List<Long> rolled) {}

    private final Disk disk;
    private final LogDirectory directory;
    private final Consumer<String> onBadMetadata;

    private boolean inProgress;
    private boolean hasVerifiedAll;
    private long bytes;
    private SnapshotReader snapshot;
    private long snapshotNeeded;

    /** The start of the segment that is being verified. */
    private Segment start;

    /** Whether {@link #start} is final. An earlier segment that ends above the commit index may still be truncated. */
    private boolean startIsSure;

    private SegmentScrub segment;
    private Layout layout;
    private long commitIndex;
    private long next;
    private long carefulUpTo;
    private long suspect;

    /**
     * {@code onBadMetadata} receives the problems with the metadata files, which the node should then rewrite from
     * memory.
     */
    public Scrub(Disk disk, String directory, Consumer<String> onBadMetadata) {
        this.disk = disk;
        this.directory = new LogDirectory(disk, directory);
        this.onBadMetadata = onBadMetadata;
    }

    /**
     * Verifies about {@code bytesMax} more bytes.
     *
     * @return whether this step ended a pass over all files; the next call then begins a new pass
     * @throws CorruptionException if a file is corrupt
     * @throws JournalFailure if the disk failed
     */
    public boolean step(int bytesMax) {
        try {
            bytes = inProgress ? bytes + STEP_BYTES_MIN : STEP_BYTES_MIN;
            if (!inProgress) {
                inProgress = begin();
            } else if (snapshot != null) {
                stepSnapshot(bytesMax);
            } else if (stepLog(bytesMax)) {
                endPass();
            }
            return !inProgress;
        } catch (IOException e) {
            throw new JournalFailure(
                    "Can't read in " + directory.path() + ": " + StorageException.describe(e) + ". This node stops", e);
        }
    }

    /**
     * Whether the last pass covered everything. Without valid metadata, or during a snapshot installation, it cannot
     * locate the log.
     */
    public boolean hasVerifiedAll() {
        return hasVerifiedAll;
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
            throw new JournalFailure("Can't close files in " + directory.path() + ": " + e.getMessage(), e);
        }
    }

    /** Starts a pass. Returns false if the start of the log is unknown, so that nothing can be verified now. */
    private boolean begin() throws IOException {
        hasVerifiedAll = false;
        MetadataFiles files = new MetadataFiles(disk, directory.path());
        String problems = files.problemsOfBoth();
        if (!problems.isEmpty()) {
            onBadMetadata.accept(problems);
        }
        Metadata metadata = files.readIfValid();
        if (metadata == null || metadata.install() != null) {
            return false;
        }
        hasVerifiedAll = true;
        start = metadata.logStart().segment();
        startIsSure = true;
        next = start.firstIndex();
        snapshotNeeded = metadata.snapshotNeeded();
        if (snapshotNeeded > 0 || disk.exists(directory.snapshot())) {
            snapshot = new SnapshotReader(disk, directory.snapshot());
        }
        return true;
    }

    private void stepSnapshot(int bytesMax) throws IOException {
        if (!disk.exists(directory.snapshot())) {
            throw CorruptionException.found(directory.snapshot(), 0, 0, "it is missing");
        }
        try {
            boolean whole = snapshot.step(new SnapshotReader.Ignoring(), bytesMax);
            bytes += bytesMax;
            if (!whole) {
                return;
            }
            if (snapshot.last().index() < snapshotNeeded) {
                throw CorruptionException.found(
                        directory.snapshot(),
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
            snapshot = new SnapshotReader(disk, directory.snapshot());
        }
    }

    /** Verifies the next part of the log, and returns whether the pass is over. */
    private boolean stepLog(int bytesMax) throws IOException {
        if (segment == null && !open()) {
            return start == null;
        }
        try {
            if (!segment.isDone()) {
                bytes += segment.step(next <= carefulUpTo ? 1 : bytesMax);
                next = segment.next();
                return false;
            }
            start = segment.after();
            startIsSure = start == null || start.firstIndex() - 1 <= commitIndex;
        } catch (CorruptionException e) {
            confirmOrRecheck(e);
            return false;
        }
        closeSegment();
        return start == null;
    }

    /**
     * Opens the segment that holds {@link #next}. Returns false if it cannot, and also clears {@link #start} if the
     * pass is over.
     */
    private boolean open() throws IOException {
        Metadata metadata = new MetadataFiles(disk, directory.path()).readIfValid();
        if (metadata == null || metadata.install() != null) {
            hasVerifiedAll = false;
            start = null;
            return false;
        }
        if (start.firstIndex() <= metadata.logStart().base().index()) {
            start = metadata.logStart().segment();
            startIsSure = true;
        }
        next = Math.max(next, start.firstIndex());
        commitIndex = metadata.committed();
        long first = start.firstIndex();
        layout = layout(metadata);
        if (directory.isHalfRolled(first)) {
            return false;
        }
        LogDirectory.SegmentPaths files = directory.segmentsFrom(first).get(0);
        if (!files.isRolled() && next > commitIndex) {
            start = null;
            return false;
        }
        if (!disk.exists(files.text()) || !disk.exists(files.index())) {
            String missing = disk.exists(files.text()) ? files.index() : files.text();
            confirmOrRecheck(CorruptionException.found(missing, 0, first, "it is missing"));
        } else {
            open(files);
        }
        return segment != null;
    }

    private void open(LogDirectory.SegmentPaths files) throws IOException {
        try {
            segment = new SegmentScrub(disk, files, start, next, commitIndex);
        } catch (IOException e) {
            // The journal may just have renamed the file.
            confirmOrRecheck(CorruptionException.found(
                    files.text(), 0, start.firstIndex(), "can't be opened: " + StorageException.describe(e)));
        }
    }

    /**
     * Throws if the same entry has failed twice with no rename in between, and otherwise arranges a second check. That
     * check starts from the beginning of the log if uncommitted entries were involved: a truncation may have moved this
     * segment's start, even if the commit index has since passed that start.
     */
    private void confirmOrRecheck(CorruptionException corruption) throws IOException {
        boolean exact = segment == null || segment.isDone() || next <= carefulUpTo;
        Metadata metadata = new MetadataFiles(disk, directory.path()).readIfValid();
        boolean same = metadata != null && layout(metadata).equals(layout);
        if (same && exact && suspect == next) {
            throw corruption;
        }
        closeSegment();
        carefulUpTo = next + CAREFUL_ENTRIES;
        if (same && exact) {
            suspect = next;
            if (next > commitIndex || !startIsSure) {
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
        return new Layout(metadata.logStart(), metadata.install(), directory.rolled());
    }

    private void endPass() throws IOException {
        inProgress = false;
        suspect = 0;
        carefulUpTo = 0;
        try {
            if (snapshot != null) {
                snapshot.close();
            }
        } finally {
            snapshot = null;
            closeSegment();
        }
    }

    private void closeSegment() throws IOException {
        SegmentScrub open = segment;
        segment = null;
        if (open != null) {
            open.close();
        }
    }
}
