package io.tenure.storage.history;

import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.disk.ForwardingDisk;
import io.tenure.storage.entry.IndexRecord;
import io.tenure.storage.format.CorruptionException;
import io.tenure.storage.format.RecordReader;
import io.tenure.storage.format.Segment;
import io.tenure.storage.format.SegmentReader;
import io.tenure.storage.format.StorageException;
import io.tenure.storage.snapshot.SnapshotReader;
import java.io.Closeable;
import java.io.IOException;

/**
 * A file that the log stage has opened for the history stage. It stays readable when it is rolled, replaced or deleted.
 */
public final class OpenedFile implements Closeable {
    private final Disk disk;
    private final String path;
    private final DiskFile text;
    private final DiskFile index;
    private final Segment segment;
    private final SegmentReader entries;

    /**
     * Opens the file. A segment is read only up to {@code settledIndex}, because later entries may still be replaced.
     */
    OpenedFile(Disk disk, HistoryFile file, long settledIndex) throws IOException {
        this.disk = disk;
        path = file.path();
        text = disk.openForReading(path);
        try {
            index = file.isSnapshot() ? null : disk.openForReading(file.indexPath());
        } catch (IOException e) {
            StorageException.closeAfter(e, text);
            throw e;
        }
        segment = file.isSnapshot() ? null : cut(file.segment(), Math.min(file.lastIndex(), settledIndex));
        entries = file.isSnapshot() ? null : new SegmentReader(segment, path, text, index);
    }

    private static Segment cut(Segment whole, long lastIndex) {
        return whole.truncatedTo(Math.min(whole.lastIndex(), lastIndex) - whole.firstIndex() + 1, whole.textBytes(), 0);
    }

    /** Returns a reader for the snapshot, which need not be closed. */
    public SnapshotReader snapshotReader() {
        Disk ofThisFile = new ForwardingDisk(disk) {
            @Override
            public DiskFile openForReading(String unused) {
                return text;
            }
        };
        return new SnapshotReader(ofThisFile, path);
    }

    /** The last entry that may be read from the segment. */
    public long lastIndex() {
        return segment.lastIndex();
    }

    public SegmentReader entries() {
        return entries;
    }

    /**
     * Returns the first index, at least {@code lowest}, of a range of entries that ends at {@code last} and has at most
     * about {@code bytesMax} bytes.
     */
    public long startOfWindow(long lowest, long last, int bytesMax) throws IOException {
        long first = Math.max(lowest, segment.firstIndex());
        long lastOffset = offsetOf(last);
        while (first < last && lastOffset - offsetOf(first) > bytesMax) {
            first += (last - first + 1) / 2;
        }
        return first;
    }

    private long offsetOf(long entry) throws IOException {
        IndexRecord record = new IndexRecord();
        if (!RecordReader.readOne(index, entry - segment.firstIndex(), record)) {
            throw CorruptionException.found(path, 0, entry, "its record in the index is missing");
        }
        return record.offset();
    }

    @Override
    public void close() throws IOException {
        try (index) {
            text.close();
        }
    }
}
