package io.tenure.storage.wal;

import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.entry.IndexRecord;
import io.tenure.storage.format.CorruptionException;
import io.tenure.storage.format.LogDirectory;
import io.tenure.storage.format.RecordReader;
import io.tenure.storage.format.Segment;
import io.tenure.storage.format.SegmentReader;
import io.tenure.storage.format.StorageException;
import java.io.IOException;

/**
 * Verifies the checksums of one log segment in small steps; in the active segment, only up to a given index. The
 * journal may append to the files or rename them meanwhile. Confined to one thread.
 */
final class SegmentScrub implements AutoCloseable {
    private final String name;
    private final boolean rolled;
    private final DiskFile text;
    private final DiskFile index;
    private final Segment segment;
    private final long slots;
    private final SegmentReader reader;

    private long next;

    /**
     * Opens both files of a segment for reading. Entries that are appended later are not verified.
     *
     * @param start gives the segment's first index, log-wide offset and preceding checksum; its other fields are
     *     ignored
     * @param next the log index of the first entry to verify
     * @param commitIndex the last index to verify in the active segment; a rolled segment is verified to its end
     */
    SegmentScrub(Disk disk, LogDirectory.SegmentPaths files, Segment start, long next, long commitIndex)
            throws IOException {
        this.name = files.text();
        this.rolled = files.isRolled();
        this.next = next;
        this.text = disk.openForReading(name);
        try {
            this.index = disk.openForReading(files.index());
        } catch (IOException e) {
            StorageException.closeAfter(e, text);
            throw e;
        }
        this.slots = index.size() / IndexRecord.LENGTH;
        this.segment = start.truncatedTo(rolled ? slots : commitIndex - start.firstIndex() + 1, 0, 0);
        this.reader = new SegmentReader(segment, name, text, index);
    }

    /** First entry that was not verified yet. */
    long next() {
        return next;
    }

    boolean isDone() {
        return next > segment.lastIndex();
    }

    /**
     * Verifies some entries, at least one.
     *
     * @return bytes read
     * @throws CorruptionException if an entry is corrupt
     */
    long step(int bytesMax) throws IOException {
        int count = reader.verify(next, bytesMax);
        next += count;
        return reader.verifiedBytes() + (long) count * IndexRecord.LENGTH;
    }

    /**
     * Returns the start of the next segment, or null after the active one. Call it once this segment is verified.
     *
     * @throws CorruptionException if the text does not end with its last entry
     */
    Segment after() throws IOException {
        if (!rolled) {
            return null;
        }
        if (slots == 0) {
            throw CorruptionException.found(name, 1, segment.firstIndex(), "its record in the index is missing");
        }
        IndexRecord last = new IndexRecord();
        new RecordReader(index).read(slots - 1, last);
        long end = last.offset() + last.length();
        if (text.size() != end - segment.baseOffset()) {
            throw CorruptionException.found(
                    name, slots + 1, segment.lastIndex() + 1, "its record in the index is missing");
        }
        return new Segment(segment.lastIndex() + 1, end, last.checksum(), 0, 0, last.checksum());
    }

    @Override
    public void close() throws IOException {
        try {
            text.close();
        } finally {
            index.close();
        }
    }
}
