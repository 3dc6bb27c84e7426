package io.tenure.storage.format;

import io.tenure.raft.Entry;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.entry.IndexRecord;
import io.tenure.storage.entry.LineFormat;
import io.tenure.storage.entry.LineParser;
import io.tenure.storage.entry.MalformedLineException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** Reads the entries of one log segment by index, and verifies each against its index record. */
public final class SegmentReader {
    private static final int RECORDS_PER_READ = 1024;
    private static final byte[] NO_LINES = {};

    private final Segment segment;
    private final String file;
    private final DiskFile text;
    private final DiskFile index;
    private final IndexRecord record = new IndexRecord();
    private final LineParser parser = new LineParser();
    private ByteBuffer records = ByteBuffer.allocate(0);
    private byte[] lines = NO_LINES;
    private long lineBytes;

    public SegmentReader(Segment segment, String file, DiskFile text, DiskFile index) {
        this.segment = segment;
        this.file = file;
        this.text = text;
        this.index = index;
    }

    /**
     * Appends entries from {@code firstIndex} on while the total stays within {@code bytesMax}, and at least one to an
     * empty list. It may stop before the limit, so call it again for more.
     *
     * @param bytesBefore the size of the entries that are already in the list
     * @return the size of all entries in the list
     * @throws CorruptionException if an entry is corrupt
     */
    public long read(long firstIndex, int bytesMax, long bytesBefore, List<Entry> entries) throws IOException {
        try {
            return readSome(firstIndex, bytesMax, bytesBefore, entries);
        } catch (EOFException e) {
            throw corrupt(firstIndex, e.getMessage());
        }
    }

    /**
     * Verifies up to {@code bytesMax} of entries from {@code firstIndex} on, and at least one. It reuses its buffers.
     * It parses no line, because a line that matches its checksum is the one that was written.
     *
     * @return the number of entries verified
     * @throws CorruptionException if an entry is corrupt
     */
    public int verify(long firstIndex, int bytesMax) throws IOException {
        return visit(firstIndex, segment.lastIndex(), bytesMax, null);
    }

    /** Receives verified entries. The parser describes the entry only during the call. */
    public interface Visitor {
        void visit(long index, long session, LineParser line);
    }

    /**
     * Like {@link #verify}, but stops after {@code lastIndex}, and parses each entry for the visitor, unless that is
     * null.
     */
    public int visit(long firstIndex, long lastIndex, int bytesMax, Visitor visitor) throws IOException {
        try {
            int count = (int) Math.min(load(firstIndex, bytesMax, true), lastIndex - firstIndex + 1);
            int previous = checksumBefore(firstIndex - segment.firstIndex());
            int start = 0;
            for (int i = 0; i < count; i++) {
                if (visitor == null) {
                    previous = verifiedAfter(previous, firstIndex, i, start);
                } else {
                    previous = parsedAfter(previous, firstIndex, i, start);
                    visitor.visit(firstIndex + i, record.session(), parser);
                }
                start += record.length();
            }
            return count;
        } catch (EOFException e) {
            throw corrupt(firstIndex, e.getMessage());
        }
    }

    /** Returns the request number of the entry that a {@link Visitor} is receiving. */
    public long visitedNumber() {
        return record.number();
    }

    /** Returns the size of the lines that the last {@link #verify} checked. */
    public long verifiedBytes() {
        return lineBytes;
    }

    private long readSome(long firstIndex, int bytesMax, long bytesBefore, List<Entry> entries) throws IOException {
        lines = NO_LINES;
        int count = load(firstIndex, bytesMax - bytesBefore, entries.isEmpty());
        if (count > 0) {
            parse(firstIndex, count, entries);
        }
        lines = NO_LINES; // The entries now own the array, so it must not be reused.
        return bytesBefore + lineBytes;
    }

    /** Reads records, and the lines of as many of them as stay within {@code bytesMax}; returns how many. */
    private int load(long firstIndex, long bytesMax, boolean oneAtLeast) throws IOException {
        long slot = firstIndex - segment.firstIndex();
        int slots = (int) Math.min(RECORDS_PER_READ, segment.count() - slot);
        if (records.capacity() < slots * IndexRecord.LENGTH) {
            records = ByteBuffer.allocate(slots * IndexRecord.LENGTH);
        }
        index.readFully(slot * IndexRecord.LENGTH, records.clear().limit(slots * IndexRecord.LENGTH));
        int count = 0;
        lineBytes = 0;
        while (count < slots) {
            record.readFrom(records, count * IndexRecord.LENGTH);
            boolean fits = lineBytes + record.length() <= bytesMax || (oneAtLeast && count == 0);
            if (!fits) {
                break;
            }
            if (record.length() <= 0 || record.length() > LineFormat.LINE_BYTES_MAX) {
                throw corrupt(firstIndex + count, "its record in the index says it has " + record.length() + " bytes");
            }
            lineBytes += record.length();
            count++;
        }
        if (count > 0) {
            loadLines(firstIndex);
        }
        return count;
    }

    private void loadLines(long firstIndex) throws IOException {
        record.readFrom(records, 0);
        long position = record.offset() - segment.baseOffset();
        if (position < 0 || position > text.size()) {
            throw corrupt(firstIndex, "its record in the index points to byte " + position);
        }
        if (lines.length < lineBytes) {
            lines = new byte[Math.toIntExact(lineBytes)];
        }
        text.readFully(position, ByteBuffer.wrap(lines, 0, (int) lineBytes));
    }

    private void parse(long firstIndex, int count, List<Entry> entries) throws IOException {
        int previous = checksumBefore(firstIndex - segment.firstIndex());
        int start = 0;
        for (int i = 0; i < count; i++) {
            previous = parsedAfter(previous, firstIndex, i, start);
            entries.add(parser.entry(record.session(), record.number()));
            start += record.length();
        }
    }

    /**
     * Verifies the i-th loaded line and returns its checksum. {@link #record} and {@link #parser} then describe that
     * line.
     */
    private int parsedAfter(int previous, long firstIndex, int i, int start) throws CorruptionException {
        int checksum = verifiedAfter(previous, firstIndex, i, start);
        try {
            parser.parse(lines, start, record.length());
        } catch (MalformedLineException e) {
            throw corrupt(firstIndex + i, e.getMessage());
        }
        return checksum;
    }

    private int verifiedAfter(int previous, long firstIndex, int i, int start) throws CorruptionException {
        record.readFrom(records, i * IndexRecord.LENGTH);
        if (!record.checksumMatches(previous, lines, start)) {
            throw corrupt(firstIndex + i, "the line does not match its record in the index");
        }
        return record.checksum();
    }

    private int checksumBefore(long slot) throws IOException {
        if (slot == 0) {
            return segment.baseChecksum();
        }
        ByteBuffer before = ByteBuffer.allocate(IndexRecord.LENGTH);
        index.readFully((slot - 1) * IndexRecord.LENGTH, before);
        IndexRecord last = new IndexRecord();
        last.readFrom(before, 0);
        return last.checksum();
    }

    private CorruptionException corrupt(long entryIndex, String problem) {
        return CorruptionException.found(file, entryIndex - segment.firstIndex() + 1, entryIndex, problem);
    }
}
