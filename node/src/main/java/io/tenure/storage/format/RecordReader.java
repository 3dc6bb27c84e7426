package io.tenure.storage.format;

import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.entry.IndexRecord;
import io.tenure.storage.entry.LineFormat;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Reads the records of an index file by position. It is fastest for ascending positions. */
public final class RecordReader {
    private static final int SLOTS_PER_READ = 1024;

    private final DiskFile file;
    private final long slots;
    private final ByteBuffer window =
            ByteBuffer.allocate(SLOTS_PER_READ * IndexRecord.LENGTH).limit(0);
    private long windowSlot;

    public RecordReader(DiskFile file) throws IOException {
        this.file = file;
        this.slots = file.size() / IndexRecord.LENGTH;
    }

    /** Returns the number of complete records in the file. */
    long slots() {
        return slots;
    }

    /** Reads record number {@code slot}, counted from 0. Returns false if the file has no such record. */
    public boolean read(long slot, IndexRecord record) throws IOException {
        if (slot >= slots) {
            return false;
        }
        if (slot < windowSlot || slot >= windowSlot + window.limit() / IndexRecord.LENGTH) {
            window.clear().limit((int) Math.min(SLOTS_PER_READ, slots - slot) * IndexRecord.LENGTH);
            file.readFully(slot * IndexRecord.LENGTH, window);
            windowSlot = slot;
        }
        record.readFrom(window, (int) (slot - windowSlot) * IndexRecord.LENGTH);
        return true;
    }

    /** Reads one record without reading ahead. Returns false if the file has no such record. */
    public static boolean readOne(DiskFile file, long slot, IndexRecord record) throws IOException {
        if (slot < 0 || (slot + 1) * IndexRecord.LENGTH > file.size()) {
            return false;
        }
        ByteBuffer bytes = ByteBuffer.allocate(IndexRecord.LENGTH);
        file.readFully(slot * IndexRecord.LENGTH, bytes);
        record.readFrom(bytes, 0);
        return true;
    }

    /**
     * Reads the record's line from a segment that begins at {@code baseOffset}. Returns null if its offset or length is
     * impossible.
     */
    public static byte[] readLine(DiskFile text, long baseOffset, IndexRecord record) throws IOException {
        long position = record.offset() - baseOffset;
        int length = record.length();
        if (length <= 0 || length > LineFormat.LINE_BYTES_MAX || position < 0 || position > text.size() - length) {
            return null;
        }
        byte[] line = new byte[length];
        text.readFully(position, ByteBuffer.wrap(line));
        return line;
    }

    /** Whether any part of this record was in a bad block when {@link #read} read it. */
    boolean isUnreadable(long slot) {
        return file.isUnreadable(slot * IndexRecord.LENGTH, (slot + 1) * IndexRecord.LENGTH);
    }
}
