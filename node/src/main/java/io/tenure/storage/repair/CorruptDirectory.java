package io.tenure.storage.repair;

import io.tenure.model.SnapshotHeader;
import io.tenure.raft.EntryId;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.format.DirectoryScan;
import io.tenure.storage.format.FormatUpgrades;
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
 * The corruption found in a data directory. The log is not examined if the metadata is lost, and only the snapshot is
 * examined while one is being installed.
 */
final class CorruptDirectory {
    final Disk disk;
    final LogDirectory folder;
    private final DirectoryScan walk;
    private final long lastKnown;

    /** The newer valid copy of the metadata; null if both are corrupt or were never written. */
    Metadata metadata;

    /** Whether a used directory has lost both copies. {@link #metadata} is then a substitute that exists only in memory. */
    final boolean metadataLost;

    /** The snapshot's header; null if the snapshot is missing or corrupt. */
    SnapshotHeader snapshot;

    String snapshotProblem;

    /** The segments in log order, ending with the active one. Empty if the log was not examined. */
    final List<CorruptSegment> pairs = new ArrayList<>();

    /**
     * Scans the directory. Interrupted renames must have been completed first.
     *
     * @param metadata null if no copy is valid; then only the snapshot is read
     * @param metadataLost whether the directory once had metadata, but has no valid copy left
     * @param lastKnown the last index that the log is known to have had, or 0 if unknown
     */
    CorruptDirectory(Disk disk, LogDirectory folder, Metadata metadata, boolean metadataLost, long lastKnown)
            throws IOException {
        this.disk = disk;
        this.folder = folder;
        this.walk = new DirectoryScan(disk, folder);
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
        metadata = found;
        walk.readLog(metadata, Math.max(committed(), lastKnown), pair -> {
            pairs.add(new CorruptSegment(disk, pair));
            return pairs.get(pairs.size() - 1);
        });
        if (metadataLost) {
            FormatUpgrades inSnapshot = snapshot == null ? FormatUpgrades.NONE : FormatUpgrades.of(snapshot);
            metadata = metadata.withUpgrades(
                    pairs.stream().map(pair -> pair.upgrades).reduce(inSnapshot, FormatUpgrades::and));
        }
        if (snapshotProblem == null && snapshotNeeded() > 0 && snapshot == null) {
            snapshotProblem =
                    folder.snapshot() + ": the file is missing; the log begins after entry " + snapshotNeeded();
        }
    }

    /** Returns one line for the operator about each problem. */
    List<String> problems() {
        List<String> problems = new ArrayList<>();
        if (metadataLost) {
            problems.add(folder.path() + '/' + MetadataFiles.NAME + ": no intact copy is left");
        }
        if (snapshotProblem != null) {
            problems.add(snapshotProblem);
        }
        pairs.forEach(pair -> problems.addAll(pair.problems));
        return problems;
    }

    /** Returns the segment of this entry if the entry is corrupt, and otherwise null. */
    CorruptSegment damagedPair(long index) {
        for (CorruptSegment pair : pairs) {
            if (pair.damage.contains(index)) {
                return pair;
            }
        }
        return null;
    }

    /** Returns the next segment, or null after the last. */
    CorruptSegment after(CorruptSegment pair) {
        int next = pairs.indexOf(pair) + 1;
        return next < pairs.size() ? pairs.get(next) : null;
    }

    /** Lowest index that a snapshot must reach, 0 if none is needed. */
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
        for (CorruptSegment pair : pairs) {
            long next = nextLacking(pair, 0, replaced);
            while (next < Long.MAX_VALUE) {
                long end = Math.min(pair.damage.nextGap(next), replaced.next(next));
                if (first > 0 && next != last + 1) {
                    found.add(new MissingData.Entries(first, last));
                    first = 0;
                }
                first = first > 0 ? first : next;
                last = end - 1;
                next = nextLacking(pair, end, replaced);
            }
        }
        if (first > 0) {
            found.add(new MissingData.Entries(first, last));
        }
        return found;
    }

    private static long nextLacking(CorruptSegment pair, long from, EntryRanges replaced) {
        long next = pair.damage.next(from);
        while (next < Long.MAX_VALUE && replaced.contains(next)) {
            next = pair.damage.next(replaced.nextGap(next));
        }
        return next;
    }

    /** Returns the highest index that is known to be committed. */
    long committed() {
        long noted = metadata == null ? 0 : metadata.committed();
        return Math.max(noted, snapshot == null ? 0 : snapshot.last().index());
    }

    /** Returns the active segment if it has lost an unknown number of entries at its end, and otherwise null. */
    CorruptSegment pairWithLostEnd() {
        CorruptSegment current = pairs.isEmpty() ? null : pairs.get(pairs.size() - 1);
        boolean isKnown = lastKnown > 0 && current != null && current.result.isCutShort();
        return current != null && current.result.isEndLost() && !isKnown ? current : null;
    }

    /** Returns the last known index of the log, including corrupt entries, or 0 if the log was not examined. */
    long lastIndex() {
        return pairs.isEmpty() ? 0 : pairs.get(pairs.size() - 1).end();
    }

    /**
     * Returns where the log would begin after dropping all segments up to the last corrupt one that the snapshot covers. Returns
     * null if there is no such segment, or if its last entry is corrupt, which leaves the position unknown.
     */
    LogStart startAfterCoveredDamage() throws IOException {
        CorruptSegment covered = null;
        for (CorruptSegment pair : pairs) {
            boolean isCovered = pair.rolled
                    && snapshot != null
                    && pair.end() <= snapshot.last().index();
            covered = isCovered && !pair.damage.isEmpty() ? pair : covered;
        }
        if (covered == null || covered.result.endsDamaged()) {
            return null;
        }
        Segment whole = covered.whole();
        EntryId last = new EntryId(whole.lastIndex(), covered.termAt(whole.lastIndex()));
        return new LogStart(last, whole.endOffset(), whole.checksum());
    }

    boolean isLogDamaged() {
        return pairs.stream().anyMatch(pair -> !pair.damage.isEmpty());
    }

    /** Returns the entry's term, or that of {@link EntryId#NONE} if the entry is corrupt or missing. */
    long termAt(long index) throws IOException {
        for (CorruptSegment pair : pairs) {
            if (pair.holds(index)) {
                return pair.termAt(index);
            }
        }
        return EntryId.NONE.term();
    }
}
