package io.tenure.storage.format;

import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.model.snapshot.SnapshotVisitor;
import io.tenure.model.snapshot.StorageFormat;
import io.tenure.raft.EntryId;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.entry.IndexRecord;
import io.tenure.storage.entry.LineParser;
import io.tenure.storage.entry.MalformedLineException;
import io.tenure.storage.snapshot.SnapshotReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Reads a data directory in order, without changing it: the snapshot, the rolled log segments, then the active one. The
 * visitor decides what corruption means: startup stops, {@code verify} prints it, and repair asks the peers.
 */
public final class DirectoryScan {
    private final Disk disk;
    private final LogDirectory directory;

    public DirectoryScan(Disk disk, LogDirectory directory) {
        this.disk = disk;
        this.directory = directory;
    }

    /**
     * Reads the snapshot, even if its installation is unfinished, and returns its header; null if there is no snapshot.
     *
     * @param install the snapshot that is being installed, or null
     * @throws io.tenure.storage.snapshot.CorruptSnapshotException if it is corrupt
     */
    public SnapshotHeader readSnapshot(EntryId install, SnapshotVisitor visitor) throws IOException {
        String file = directory.snapshotOf(install);
        return disk.exists(file) ? new SnapshotReader(disk, file).read(visitor) : null;
    }

    /** Returns the paths of the {@link StateFiles} that are corrupt. */
    public List<String> corruptStateFiles() throws IOException {
        List<String> corrupt = new ArrayList<>();
        for (String name :
                List.of(LogDirectory.MEMBERS, LogDirectory.CONFIGURATION, LogDirectory.TIME, FoundingFile.NAME)) {
            ChecksummedFile file = new ChecksummedFile(disk, directory.path(), name);
            if (file.isCorrupt()) {
                corrupt.add(file.path());
            }
        }
        return corrupt;
    }

    /**
     * Reads the log, unless a snapshot is being installed to replace it.
     *
     * @param synced the last index known to be synced; the active segment's index records may prove a higher one
     * @param visitor is called for each segment in order, and returns the receiver of its findings, or null to stop
     */
    public void readLog(Metadata metadata, long synced, Function<SegmentFiles, SegmentScan.Findings> visitor)
            throws IOException {
        if (metadata.install() != null) {
            return;
        }
        Segment start = metadata.logStart().segment();
        long term = metadata.logStart().base().term();
        SegmentScan.Result before = null;
        for (LogDirectory.SegmentPaths files : directory.segmentsFrom(start.firstIndex())) {
            if (before != null) {
                start = before.isCorrupt()
                        ? startAfterCorruption(before.good(), files)
                        : before.good().next();
                term = before.lastTerm();
            }
            SegmentFiles segment = new SegmentFiles(
                    disk,
                    files.text(),
                    files.index(),
                    files.isRolled(),
                    missing(files, before == null),
                    start,
                    before != null && before.endsCorrupt(),
                    files.isRolled() ? files.last() : syncedUpTo(files, start, synced),
                    metadata.committed(),
                    metadata.storageFormat());
            SegmentScan.Findings findings = visitor.apply(segment);
            if (findings == null) {
                return;
            }
            before = segment.read(term, findings);
            findings.end(before);
        }
    }

    /**
     * Works out where the log files begin, for a directory that has lost its metadata. A segment's first record gives,
     * as last synced, the entry before the segment. That entry's term is known only if the snapshot ends there.
     * Otherwise the first line's term is used, which is too high if that line began its term.
     *
     * @param snapshot the last entry of the snapshot, or {@link EntryId#NONE}
     * @return null if the first line or its record is corrupt
     */
    public LogStart findLogStart(EntryId snapshot) throws IOException {
        List<Long> rolled = directory.rolled();
        if (rolled.contains(1L)) {
            return LogStart.FIRST;
        }
        try (DiskFile lines =
                        disk.openIfThere(rolled.isEmpty() ? directory.text() : directory.rolledText(rolled.get(0)));
                DiskFile records =
                        disk.openIfThere(rolled.isEmpty() ? directory.index() : directory.rolledIndex(rolled.get(0)))) {
            IndexRecord first = new IndexRecord();
            if (!new RecordReader(records).read(0, first)) {
                return rolled.isEmpty() && new UnpaddedText(lines).size() == 0
                        ? LogStart.after(snapshot)
                        : LogStart.FIRST;
            }
            long base = rolled.isEmpty() ? first.syncedUpTo() : rolled.get(0) - 1;
            if (base == 0 && first.offset() == 0) {
                return LogStart.FIRST;
            }
            byte[] line = RecordReader.readLine(lines, first.offset(), first);
            if (line == null || base <= 0) {
                return null;
            }
            EntryId before = base == snapshot.index() ? snapshot : new EntryId(base, termOf(line));
            return new LogStart(before, first.offset(), ChecksumChain.checksumBefore(first, line));
        } catch (MalformedLineException e) {
            return null;
        }
    }

    private static long termOf(byte[] line) throws MalformedLineException {
        LineParser parser = new LineParser();
        parser.parse(line, 0, line.length);
        return parser.term();
    }

    /** Returns the first required file of the segment that is missing, or null. */
    private String missing(LogDirectory.SegmentPaths files, boolean isFirst) throws IOException {
        boolean hasText = disk.exists(files.text());
        boolean hasIndex = disk.exists(files.index());
        // A crash during a roll may leave one of the active files, or none. If both files of a rolled segment are gone,
        // that shows up as a gap between its neighbours.
        boolean isDue = files.isRolled() ? hasText || hasIndex : isFirst || directory.size(files.text()) > 0;
        return !isDue || (hasText && hasIndex) ? null : hasText ? files.index() : files.text();
    }

    /** Returns the last index of the active segment that is proven to have been synced. */
    private long syncedUpTo(LogDirectory.SegmentPaths files, Segment start, long synced) throws IOException {
        try (DiskFile lines = disk.openIfThere(files.text());
                DiskFile records = disk.openIfThere(files.index())) {
            long proven = new SegmentScan(start, StorageFormat.OLDEST, lines, records).provenSyncedUpTo();
            return Math.max(Math.max(synced, start.firstIndex() - 1), proven);
        }
    }

    /**
     * Returns the start of the segment after a corrupt one, whose size is unreliable. It prefers the offset in the
     * first index record.
     */
    private Segment startAfterCorruption(Segment corrupt, LogDirectory.SegmentPaths files) throws IOException {
        Segment next = corrupt.next();
        try (DiskFile records = disk.openIfThere(files.index())) {
            IndexRecord first = new IndexRecord();
            boolean isPlausible = new RecordReader(records).read(0, first) && first.offset() > corrupt.baseOffset();
            return isPlausible
                    ? new Segment(next.firstIndex(), first.offset(), next.baseChecksum(), 0, 0, next.baseChecksum())
                    : next;
        }
    }
}
