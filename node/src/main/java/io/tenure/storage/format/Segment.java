package io.tenure.storage.format;

/**
 * The extent of one log segment, which consists of a text file and an index file.
 *
 * @param firstIndex the index of the first entry, or of the next entry if the segment is empty
 * @param baseOffset the log-wide offset of the text file's first byte
 * @param baseChecksum the checksum of the last record before this segment
 * @param count the number of entries
 * @param checksum the checksum of the last record up to the end of this segment
 */
public record Segment(long firstIndex, long baseOffset, int baseChecksum, long count, long textBytes, int checksum) {
    static final Segment FIRST = new Segment(1, 0, 0, 0, 0, 0);

    public long lastIndex() {
        return firstIndex + count - 1;
    }

    public long endOffset() {
        return baseOffset + textBytes;
    }

    public Segment grownBy(long entries, long bytes, int lastChecksum) {
        return new Segment(firstIndex, baseOffset, baseChecksum, count + entries, textBytes + bytes, lastChecksum);
    }

    public Segment truncatedTo(long entries, long bytes, int lastChecksum) {
        return new Segment(firstIndex, baseOffset, baseChecksum, entries, bytes, lastChecksum);
    }

    /** Returns the empty segment that follows this one. */
    public Segment next() {
        return new Segment(lastIndex() + 1, endOffset(), checksum, 0, 0, checksum);
    }
}
