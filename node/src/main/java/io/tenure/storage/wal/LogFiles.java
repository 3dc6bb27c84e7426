package io.tenure.storage.wal;

import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.Parameters;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.disk.DiskFullException;
import io.tenure.storage.entry.IndexRecord;
import io.tenure.storage.format.CorruptionException;
import io.tenure.storage.format.LogDirectory;
import io.tenure.storage.format.LogStart;
import io.tenure.storage.format.Segment;
import io.tenure.storage.format.SegmentReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The log segments of an open journal, of which the last is written to. It locates entries, and appends, truncates,
 * rolls and drops segments. It retries nothing, and its state is undefined after any error but a full disk.
 */
public final class LogFiles implements AutoCloseable {
    private final Disk disk;
    private final LogDirectory directory;
    private final List<Segment> rolled;
    private final LogPadding padding;
    private final IndexRecord record = new IndexRecord();
    private final ByteBuffer recordBuffer = ByteBuffer.allocate(IndexRecord.LENGTH);

    private Segment active;
    private DiskFile text;
    private DiskFile index;
    private long syncedIndex;
    private boolean indexUnsynced;

    /** Takes ownership of the open files, which must be fully synced and have no padding. */
    LogFiles(
            Disk disk,
            LogDirectory directory,
            JournalLimits limits,
            List<Segment> rolled,
            Segment active,
            DiskFile text,
            DiskFile index) {
        this.disk = disk;
        this.directory = directory;
        this.rolled = rolled;
        this.padding = new LogPadding(directory, limits);
        this.active = active;
        this.text = text;
        this.index = index;
        this.syncedIndex = active.lastIndex();
    }

    /**
     * Truncates a corrupt log from {@code from} on.
     *
     * @param segments the segments as they were scanned, ending with the active one
     * @param base the last index before the first segment
     * @return false, without truncating, if the entry before {@code from} is corrupt
     */
    public static boolean truncateCorruptLog(
            Disk disk, LogDirectory directory, List<Segment> segments, long base, long from) throws IOException {
        List<Segment> rolled = new ArrayList<>(segments);
        Segment active = rolled.remove(rolled.size() - 1);
        directory.createFiles();
        try (LogFiles log = new LogFiles(
                disk,
                directory,
                JournalLimits.DEFAULT,
                rolled,
                active,
                disk.open(directory.text()),
                disk.open(directory.index()))) {
            if (from - 1 > base) {
                log.verify(from - 1);
            }
            log.truncateCorrupt(from);
            return true;
        } catch (CorruptionException e) {
            return false;
        }
    }

    Segment active() {
        return active;
    }

    /** Returns the rolled segments, and then the active one. */
    List<Segment> segments() {
        return Stream.concat(rolled.stream(), Stream.of(active)).toList();
    }

    /** Returns the index of the last written entry, which may not be synced yet. */
    long lastIndex() {
        return active.lastIndex();
    }

    /** Returns the index of the last entry whose line is synced. */
    long syncedIndex() {
        return syncedIndex;
    }

    /** Whether the log has synced an entry with this index and term. The index must not have been compacted. */
    boolean hasSynced(EntryId id) throws IOException {
        return id.index() <= syncedIndex && read(id.index(), 1).get(0).term() == id.term();
    }

    boolean hasUnsyncedIndex() {
        return indexUnsynced;
    }

    /**
     * Appends a batch, without an fsync.
     *
     * @throws DiskFullException if the disk is full; the entries in the files and the batch are then unchanged
     */
    void write(WriteBatch batch) throws IOException {
        indexUnsynced = true;
        long start = active.textBytes();
        try {
            active = batch.write(active, text, index);
        } catch (DiskFullException e) {
            // Truncate the text first, so that a kill in between never leaves lines without their request IDs.
            text.truncate(active.textBytes());
            index.truncate(active.count() * IndexRecord.LENGTH);
            padding.remove(text, start);
            throw e;
        }
        padding.afterBatch(text, active.textBytes(), active.textBytes() - start);
    }

    void keepFreeOfPadding(LongSupplier bytes) {
        padding.keepFree(bytes);
    }

    void removePadding() throws IOException {
        padding.remove(text, active.textBytes());
    }

    void syncText() throws IOException {
        if (active.lastIndex() != syncedIndex) {
            text.sync();
            syncedIndex = active.lastIndex();
        }
    }

    void syncIndex() throws IOException {
        if (indexUnsynced) {
            index.sync();
            indexUnsynced = false;
        }
    }

    /**
     * Verifies an entry if it is still in the log. A truncation after it relies on the offset in its index record.
     *
     * @throws CorruptionException if the entry is corrupt
     */
    void verify(long entryIndex) throws IOException {
        read(entryIndex, 1);
    }

    /**
     * Truncates and syncs the index file before the text, so that no record survives to claim that a removed entry was
     * synced.
     */
    void truncate(long from) throws IOException {
        while (from < active.firstIndex()) {
            truncateActive(0);
            unroll();
        }
        truncateActive(from - active.firstIndex());
        syncedIndex = active.lastIndex();
    }

    /**
     * Truncates from a corrupt entry whose predecessor is intact. Its line is invalidated first: if the power failed
     * between truncating the two files, recovery would otherwise accept the entry as a valid line that has only lost
     * its record.
     */
    void truncateCorrupt(long from) throws IOException {
        Segment segment = segmentOf(from);
        if (from >= active.firstIndex()) {
            invalidateLine(segment, from, text, index);
        } else {
            try (DiskFile lines = disk.open(directory.rolledText(segment.firstIndex()));
                    DiskFile records = disk.openForReading(directory.rolledIndex(segment.firstIndex()))) {
                invalidateLine(segment, from, lines, records);
            }
        }
        truncate(from);
    }

    private void invalidateLine(Segment segment, long from, DiskFile lines, DiskFile records) throws IOException {
        long position = 0;
        if (from > segment.firstIndex()) {
            recordAt(records, from - segment.firstIndex() - 1);
            position = record.offset() + record.length() - segment.baseOffset();
        }
        if (position < lines.size()) {
            lines.write(position, ByteBuffer.wrap(new byte[1]));
            lines.sync();
        }
    }

    /**
     * Starts a new segment. All text must be synced.
     *
     * @throws DiskFullException if the disk is full; nothing has changed then
     */
    void roll() throws IOException {
        directory.prepareRoll();
        removePadding();
        index.sync();
        indexUnsynced = false;
        close();
        directory.roll(active.firstIndex());
        rolled.add(active);
        active = active.next();
        open();
    }

    /** Reads from {@code firstIndex} on; see {@link Journal#read} for the limits. */
    List<Entry> read(long firstIndex, int bytesMax) throws IOException {
        List<Entry> entries = new ArrayList<>();
        long bytes = 0;
        long next = firstIndex;
        int before = -1;
        while (next >= firstIndex()
                && next <= active.lastIndex()
                && entries.size() > before
                && entries.size() < Parameters.BATCH_ENTRIES_MAX) {
            before = entries.size();
            bytes = readFrom(segmentOf(next), next, bytesMax, bytes, entries);
            next = firstIndex + entries.size();
        }
        return entries;
    }

    /**
     * Returns where the log would begin without the rolled segments that end at or before {@code index}; null if there
     * are none.
     */
    LogStart startAfterDrop(long index) throws IOException {
        Segment last = null;
        for (Segment segment : rolled) {
            last = segment.lastIndex() <= index ? segment : last;
        }
        if (last == null) {
            return null;
        }
        long term = read(last.lastIndex(), 1).get(0).term();
        return new LogStart(new EntryId(last.lastIndex(), term), last.endOffset(), last.checksum());
    }

    /**
     * Returns the first index of the newest segments that together hold at least {@code bytes}, or of all if they hold
     * less.
     */
    long firstIndexKeeping(long bytes) {
        long kept = active.textBytes();
        long firstIndex = active.firstIndex();
        for (int last = rolled.size() - 1; last >= 0 && kept < bytes; last--) {
            kept += rolled.get(last).textBytes();
            firstIndex = rolled.get(last).firstIndex();
        }
        return firstIndex;
    }

    /** Returns the first index that remains after dropping the fewest old segments that add up to {@code bytes}. */
    long firstIndexDropping(long bytes) {
        long dropped = 0;
        for (Segment segment : rolled) {
            if (dropped >= bytes) {
                return segment.firstIndex();
            }
            dropped += segment.textBytes();
        }
        return active.firstIndex();
    }

    /** Deletes the rolled segments before {@code start}, which must already be durable in the metadata. */
    void drop(LogStart start) throws IOException {
        rolled.removeIf(segment -> segment.lastIndex() <= start.base().index());
        directory.deleteRolled(start.base().index());
    }

    /** Deletes the whole log, and continues at {@code start} with an empty segment. */
    void reset(LogStart start) throws IOException {
        // Update the state first, so that no read looks for deleted files if the disk is too full for the new ones.
        rolled.clear();
        active = start.segment();
        padding.forget();
        syncedIndex = active.lastIndex();
        indexUnsynced = false;
        close();
        directory.deleteAll();
        directory.createFiles();
        open();
    }

    @Override
    public void close() throws IOException {
        try {
            text.close();
        } finally {
            index.close();
        }
    }

    private long firstIndex() {
        return rolled.isEmpty() ? active.firstIndex() : rolled.get(0).firstIndex();
    }

    private void truncateActive(long entries) throws IOException {
        if (entries == active.count()) {
            return;
        }
        boolean isEmpty = entries == 0;
        int checksum =
                isEmpty ? active.baseChecksum() : recordAt(index, entries - 1).checksum();
        long bytes = isEmpty ? 0 : record.offset() + record.length() - active.baseOffset();
        index.truncate(entries * IndexRecord.LENGTH);
        index.sync();
        text.truncate(bytes);
        text.sync();
        indexUnsynced = false;
        active = active.truncatedTo(entries, bytes, checksum);
        padding.forget();
    }

    private IndexRecord recordAt(DiskFile records, long slot) throws IOException {
        records.readFully(slot * IndexRecord.LENGTH, recordBuffer.clear());
        record.readFrom(recordBuffer, 0);
        return record;
    }

    /** Makes the last rolled segment active again. The active segment must be empty. */
    private void unroll() throws IOException {
        close();
        active = rolled.remove(rolled.size() - 1);
        directory.unroll(active.firstIndex());
        open();
    }

    private void open() throws IOException {
        text = disk.open(directory.text());
        index = disk.open(directory.index());
    }

    Segment segmentOf(long entryIndex) {
        if (entryIndex >= active.firstIndex()) {
            return active;
        }
        int found = Collections.binarySearch(
                rolled, entryIndex, (segment, wanted) -> Long.compare(((Segment) segment).firstIndex(), (Long) wanted));
        return rolled.get(found >= 0 ? found : -found - 2);
    }

    private long readFrom(Segment segment, long first, int bytesMax, long bytesBefore, List<Entry> entries)
            throws IOException {
        if (segment.firstIndex() == active.firstIndex()) {
            return new SegmentReader(segment, directory.text(), text, index)
                    .read(first, bytesMax, bytesBefore, entries);
        }
        String file = directory.rolledText(segment.firstIndex());
        try (DiskFile lines = disk.openForReading(file);
                DiskFile records = disk.openForReading(directory.rolledIndex(segment.firstIndex()))) {
            return new SegmentReader(segment, file, lines, records).read(first, bytesMax, bytesBefore, entries);
        }
    }
}
