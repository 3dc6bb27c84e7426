package io.tenure.storage.history;

import io.tenure.storage.entry.IndexRecord;
import io.tenure.storage.format.Segment;
import java.util.Comparator;
import java.util.List;

/**
 * A snapshot or a log segment from which the past can be read.
 *
 * @param segment null for a snapshot
 * @param lastIndex the last entry that it includes; {@link #GROWING} for the segment that is being written
 * @param path the snapshot, or the segment's text file
 * @param bytes the size on disk, for a segment with its index file
 */
public record HistoryFile(Segment segment, long lastIndex, String path, long bytes) {
    static final long GROWING = Long.MAX_VALUE - 1;

    /**
     * Orders files by age. A segment comes before a snapshot that ends at the same entry, because that snapshot makes
     * it unnecessary.
     */
    static final Comparator<HistoryFile> OLDEST_FIRST =
            Comparator.comparingLong(HistoryFile::lastIndex).thenComparing(HistoryFile::isSnapshot);

    /** Identifies a file while it grows, is rolled and moves into the history. */
    public record Id(boolean isSnapshot, long index) {}

    static HistoryFile ofSegment(Segment segment, long lastIndex, String path) {
        return new HistoryFile(segment, lastIndex, path, segment.textBytes() + segment.count() * IndexRecord.LENGTH);
    }

    public boolean isSnapshot() {
        return segment == null;
    }

    public Id id() {
        return new Id(isSnapshot(), isSnapshot() ? lastIndex : segment.firstIndex());
    }

    String indexPath() {
        return path.substring(0, path.lastIndexOf('.')) + ".idx";
    }

    List<String> paths() {
        return isSnapshot() ? List.of(path) : List.of(path, indexPath());
    }
}
