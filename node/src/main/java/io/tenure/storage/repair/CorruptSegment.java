package io.tenure.storage.repair;

import io.tenure.model.snapshot.StorageFormat;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.IndexRecord;
import io.tenure.storage.format.RecordReader;
import io.tenure.storage.format.Segment;
import io.tenure.storage.format.SegmentFiles;
import io.tenure.storage.format.SegmentScan;
import io.tenure.storage.format.StorageException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The state of one log segment as a repair found it. Confined to one thread. */
final class CorruptSegment implements SegmentScan.Findings {
    private static final int PROBLEMS_MAX = 10;

    final String text;
    final String index;
    final boolean rolled;
    final Segment start;

    final EntryRanges corruptEntries = new EntryRanges();

    /** Descriptions of the first {@value #PROBLEMS_MAX} corrupt entries. */
    final List<String> problems = new ArrayList<>();

    long corruptCount;

    /** The storage format that the intact entries show. */
    StorageFormat format = StorageFormat.OLDEST;

    /** Whether the segment has an intact entry 1 whose index record is lost. */
    boolean lacksFirstRecord;

    SegmentScan.Result result;

    private final Disk disk;
    private final SegmentFiles files;
    private long tagsLostUpTo;

    CorruptSegment(Disk disk, SegmentFiles files) {
        this.disk = disk;
        this.files = files;
        this.text = files.text();
        this.index = files.index();
        this.rolled = files.isRolled();
        this.start = files.start();
    }

    /** Scans the segment again. The findings are the same unless the files have changed. */
    SegmentScan.Result readAgain(SegmentScan.Findings findings, long termBefore) throws IOException {
        return files.read(termBefore, findings);
    }

    /** Returns the extent of the segment, including its corrupt entries. */
    Segment whole() {
        return result.good();
    }

    /** Returns the last index that the segment has, or should have. */
    long end() {
        return Math.max(files.last(), whole().lastIndex());
    }

    /** Returns the last index whose request ID is lost, or 0. */
    long tagsLostUpTo() {
        return tagsLostUpTo;
    }

    boolean holds(long entryIndex) {
        return entryIndex >= start.firstIndex() && entryIndex <= whole().lastIndex();
    }

    /** Reads an entry's index record. Returns false if there is none. */
    boolean readRecord(long entryIndex, IndexRecord record) throws IOException {
        try (DiskFile records = disk.openIfThere(index)) {
            return RecordReader.readOne(records, entryIndex - start.firstIndex(), record);
        }
    }

    /** Reads the line that the record points to. Returns null if its offset or length is impossible. */
    byte[] readLine(IndexRecord record) throws IOException {
        try (DiskFile lines = disk.openIfThere(text)) {
            return RecordReader.readLine(lines, start.baseOffset(), record);
        }
    }

    /**
     * Returns the entry's term, even if its index record is lost, or that of {@link EntryId#NONE} if the entry is
     * corrupt.
     */
    long termAt(long entryIndex) throws IOException {
        long[] term = {EntryId.NONE.term()};
        SegmentScan.Findings finder = new SegmentScan.Findings() {
            @Override
            public void entry(long each, Entry entry, boolean recordLost) {
                term[0] = each == entryIndex ? entry.term() : term[0];
            }

            @Override
            public void corruption(long line, long each, String problem) {}

            @Override
            public void missing(long line, long first, long last) {}
        };
        readAgain(finder, EntryId.NONE.term());
        return term[0];
    }

    @Override
    public void entry(long entryIndex, Entry entry, boolean recordLost) {
        format = Format.after(format, entryIndex, entry);
        lacksFirstRecord |= entryIndex == 1 && recordLost;
        // A NO-OP has a request ID too, if it stands for a request that changed nothing.
        if (recordLost && (entry.kind() == Entry.Kind.WRITE || entry.kind() == Entry.Kind.NO_OP)) {
            tagsLostUpTo = entryIndex;
        }
    }

    @Override
    public void corruption(long line, long entryIndex, String problem) {
        corruptEntries.add(entryIndex);
        corruptCount++;
        if (problems.size() < PROBLEMS_MAX) {
            problems.add(text + ", line " + line + " (entry " + entryIndex + "): " + problem);
        }
    }

    @Override
    public void missing(long line, long first, long last) {
        long listed = Math.min(last, first + PROBLEMS_MAX - 1);
        for (long each = first; each <= listed; each++) {
            corruption(line + each - first, each, SegmentScan.MISSING);
        }
        if (listed < last) {
            corruptEntries.append(listed + 1, last);
            corruptCount += last - listed;
        }
    }

    /**
     * Stores the scan's result. It throws if a rolled segment's range of indexes is uncertain, because it cannot be
     * repaired then.
     */
    @Override
    public void end(SegmentScan.Result found) {
        result = found;
        long last = files.last();
        if (rolled && last > 0 && whole().lastIndex() != last) {
            throw new StorageException("Corrupt data: " + text + " contains entries up to " + whole().lastIndex()
                    + ", though the next file begins with entry " + (last + 1) + ". Nothing was changed. "
                    + StorageException.HOW_TO_RECOVER);
        }
        if (rolled && last == 0 && result.isEndLost()) {
            throw new StorageException("Corrupt data: the disk can't read all of " + text
                    + ", and its number of entries is unknown. Nothing was changed. "
                    + StorageException.HOW_TO_RECOVER);
        }
    }
}
