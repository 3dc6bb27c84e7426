package io.tenure.storage.repair;

import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.model.snapshot.StorageFormat;
import io.tenure.raft.EntryId;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.format.DirectoryScan;
import io.tenure.storage.format.LogDirectory;
import io.tenure.storage.format.LogStart;
import io.tenure.storage.format.Metadata;
import io.tenure.storage.format.MetadataFiles;
import io.tenure.storage.format.Segment;
import io.tenure.storage.snapshot.CorruptSnapshotException;
import io.tenure.storage.snapshot.SnapshotReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The corruption found in a data directory. The log is examined only once there is metadata, or a substitute for it,
 * and not while a snapshot is being installed.
 */
final class CorruptDirectory {
    final Disk disk;
    final LogDirectory directory;
    private final DirectoryScan walk;
    private final long lastKnown;

    /** The newer valid copy of the metadata, or the substitute given to {@link #readLog}; null if there is neither. */
    Metadata metadata;

    /**
     * Whether a used directory has lost both copies of its metadata. {@link #metadata} is then an in-memory substitute.
     */
    final boolean metadataLost;

    /** The snapshot's header; null if the snapshot is missing or corrupt. */
    SnapshotHeader snapshot;

    String snapshotProblem;

    /** The segments in log order, ending with the active one. Empty if the log was not examined. */
    final List<CorruptSegment> segments = new ArrayList<>();

    /**
     * Scans the directory. Interrupted renames must have been completed first.
     *
     * @param metadata null if no copy is valid; then only the snapshot is read
     * @param metadataLost whether the directory once had metadata, but has no valid copy left
     * @param lastKnown the last index that the log is known to have had, or 0 if unknown
     */
    CorruptDirectory(Disk disk, LogDirectory directory, Metadata metadata, boolean metadataLost, long lastKnown)
            throws IOException {
        this.disk = disk;
        this.directory = directory;
        this.walk = new DirectoryScan(disk, directory);
        this.lastKnown = lastKnown;
        this.metadataLost = metadataLost;
        try {
            snapshot = walk.readSnapshot(metadata == null ? null : metadata.install(), new SnapshotReader.Ignoring());
        } catch (CorruptSnapshotException e) {
            snapshotProblem = e.getMessage();
        }
        if (metadata != null) {
            readLog(metadata);
        }
    }

    /** Scans the log using this metadata, which may be an unwritten substitute for lost metadata. */
    void readLog(Metadata found) throws IOException {
        metadata = found.withFormatOf(snapshot);
        walk.readLog(metadata, Math.max(committed(), lastKnown), segment -> {
            segments.add(new CorruptSegment(disk, segment));
            return segments.get(segments.size() - 1);
        });
        if (metadataLost) {
            metadata = metadata.withFormat(segments.stream()
                    .map(segment -> segment.format)
                    .reduce(metadata.storageFormat(), StorageFormat::and));
        }
        if (snapshotProblem == null && snapshotNeeded() > 0 && snapshot == null) {
            snapshotProblem =
                    directory.snapshot() + ": the file is missing; the log begins after entry " + snapshotNeeded();
        }
    }

    /** Whether the log begins with an entry 1 of which nothing shows whether it is a birth entry. */
    boolean isFormatUnknown() {
        return snapshot == null
                && segments.stream().anyMatch(segment -> segment.lacksFirstRecord)
                && metadata.storageFormat().equals(StorageFormat.OLDEST);
    }

    /** Returns one line for the operator about each problem. */
    List<String> problems() {
        List<String> problems = new ArrayList<>();
        if (metadataLost) {
            problems.add(directory.path() + '/' + MetadataFiles.NAME + ": no intact copy is left");
        }
        if (snapshotProblem != null) {
            problems.add(snapshotProblem);
        }
        segments.forEach(segment -> problems.addAll(segment.problems));
        return problems;
    }

    /** Returns the segment of this entry if the entry is corrupt, and otherwise null. */
    CorruptSegment corruptSegment(long index) {
        for (CorruptSegment segment : segments) {
            if (segment.corruptEntries.contains(index)) {
                return segment;
            }
        }
        return null;
    }

    /** Returns the next segment, or null after the last. */
    CorruptSegment after(CorruptSegment segment) {
        int next = segments.indexOf(segment) + 1;
        return next < segments.size() ? segments.get(next) : null;
    }

    /**
     * Returns the index that a peer's snapshot must reach to replace a corrupt, missing or outdated local snapshot, and
     * otherwise 0.
     */
    long snapshotNeeded() {
        if (metadata == null) {
            return 0;
        }
        long needed = metadata.snapshotNeeded();
        boolean isThere = snapshot != null && snapshot.last().index() >= needed;
        return isThere ? 0 : snapshotProblem != null ? Math.max(1, needed) : needed;
    }

    /** Returns the data that is still missing, leaving out the entries that already have a replacement. */
    List<MissingData> needs(EntryRanges replaced) {
        List<MissingData> found = new ArrayList<>();
        if (snapshotNeeded() > 0) {
            found.add(new MissingData.Snapshot(snapshotNeeded()));
        }
        long first = 0;
        long last = 0;
        for (CorruptSegment segment : segments) {
            long next = nextLacking(segment, 0, replaced);
            while (next < Long.MAX_VALUE) {
                long end = Math.min(segment.corruptEntries.nextGap(next), replaced.next(next));
                if (first > 0 && next != last + 1) {
                    found.add(new MissingData.Entries(first, last));
                    first = 0;
                }
                first = first > 0 ? first : next;
                last = end - 1;
                next = nextLacking(segment, end, replaced);
            }
        }
        if (first > 0) {
            found.add(new MissingData.Entries(first, last));
        }
        return found;
    }

    private static long nextLacking(CorruptSegment segment, long from, EntryRanges replaced) {
        long next = segment.corruptEntries.next(from);
        while (next < Long.MAX_VALUE && replaced.contains(next)) {
            next = segment.corruptEntries.next(replaced.nextGap(next));
        }
        return next;
    }

    /** Returns the highest index that is known to be committed. */
    long committed() {
        long stored = metadata == null ? 0 : metadata.committed();
        return Math.max(stored, snapshot == null ? 0 : snapshot.last().index());
    }

    /** Returns the active segment if it has lost an unknown number of entries at its end, and otherwise null. */
    CorruptSegment segmentWithLostEnd() {
        CorruptSegment current = segments.isEmpty() ? null : segments.get(segments.size() - 1);
        boolean isKnown = lastKnown > 0 && current != null && current.result.isTruncated();
        return current != null && current.result.isEndLost() && !isKnown ? current : null;
    }

    /** Returns the last known index of the log, including corrupt entries, or 0 if the log was not examined. */
    long lastIndex() {
        return segments.isEmpty() ? 0 : segments.get(segments.size() - 1).end();
    }

    /**
     * Returns where the log would begin after dropping all segments up to the last corrupt one that the snapshot
     * covers. Returns null if there is no such segment, or if its last entry is corrupt, which leaves the position
     * unknown.
     */
    LogStart startAfterCoveredCorruption() throws IOException {
        CorruptSegment covered = null;
        for (CorruptSegment segment : segments) {
            boolean isCovered = segment.rolled
                    && snapshot != null
                    && segment.end() <= snapshot.last().index();
            covered = isCovered && !segment.corruptEntries.isEmpty() ? segment : covered;
        }
        if (covered == null || covered.result.endsCorrupt()) {
            return null;
        }
        Segment whole = covered.whole();
        EntryId last = new EntryId(whole.lastIndex(), covered.termAt(whole.lastIndex()));
        return new LogStart(last, whole.endOffset(), whole.checksum());
    }

    boolean isTruncated() {
        return !segments.isEmpty() && segments.get(segments.size() - 1).result.isTruncated();
    }

    boolean isLogCorrupt() {
        return segments.stream().anyMatch(segment -> !segment.corruptEntries.isEmpty());
    }

    /** Returns the entry's term, or that of {@link EntryId#NONE} if the entry is corrupt or missing. */
    long termAt(long index) throws IOException {
        for (CorruptSegment segment : segments) {
            if (segment.holds(index)) {
                return segment.termAt(index);
            }
        }
        return EntryId.NONE.term();
    }
}
