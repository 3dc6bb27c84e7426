package io.tenure.storage.wal;

import io.tenure.raft.EntryRange;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.entry.IndexRecord;
import io.tenure.storage.entry.LineFormat;
import io.tenure.storage.format.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Collects entries for one write, in two reusable direct buffers: one for lines, one for index records. */
final class WriteBatch {
    private static final int TEXT_BYTES_INITIAL = 64 << 10;
    private static final int TEXT_BYTES_MAX = 8 << 20;

    private final IndexRecord record = new IndexRecord();
    private ByteBuffer text = ByteBuffer.allocateDirect(TEXT_BYTES_INITIAL);
    private ByteBuffer records = ByteBuffer.allocateDirect(TEXT_BYTES_INITIAL / 16);
    private int count;
    private int checksum;

    int count() {
        return count;
    }

    /**
     * Adds the entries, or returns false if the batch is too full for them and must be written first.
     *
     * @param end the extent of the active segment before this batch
     * @param syncedUpTo index up to which the text is synced
     */
    boolean add(EntryRange entries, Segment end, long syncedUpTo) {
        if (!tryReserve(entries)) {
            return false;
        }
        checksum = count == 0 ? end.checksum() : checksum;
        long offset = end.endOffset() + text.position();
        for (int i = 0; i < entries.size(); i++) {
            int length = entries.length(i);
            record.set(offset, length, entries.session(i), entries.number(i), entries.keyHash(i), syncedUpTo);
            checksum = record.seal(checksum, entries.bytes(), entries.offset(i));
            record.writeTo(records);
            offset += length;
        }
        text.put(entries.bytes(), entries.offset(0), entries.textBytes());
        count += entries.size();
        return true;
    }

    /**
     * Appends the batch after {@code end} with one write per file and no fsync, and empties it on success. The index
     * file comes first: a kill in between then leaves harmless records without lines, and never lines without their
     * request IDs.
     *
     * @return the new extent of the segment
     */
    Segment write(Segment end, DiskFile textFile, DiskFile indexFile) throws IOException {
        long bytes = text.position();
        indexFile.write(end.count() * IndexRecord.LENGTH, records.duplicate().flip());
        textFile.write(end.textBytes(), text.duplicate().flip());
        Segment grown = end.grownBy(count, bytes, checksum);
        records.clear();
        text.clear();
        count = 0;
        return grown;
    }

    private boolean tryReserve(EntryRange entries) {
        for (int i = 0; i < entries.size(); i++) {
            if (entries.length(i) > LineFormat.LINE_BYTES_MAX) {
                throw new IllegalArgumentException(
                        "a line of " + entries.length(i) + " bytes, " + LineFormat.LINE_BYTES_MAX + " allowed");
            }
        }
        int needed = text.position() + entries.textBytes();
        if (needed > text.capacity()) {
            if (count > 0 && needed > TEXT_BYTES_MAX) {
                return false;
            }
            text = grow(text, needed);
        }
        int recordBytes = entries.size() * IndexRecord.LENGTH;
        if (records.remaining() < recordBytes) {
            records = grow(records, records.position() + recordBytes);
        }
        return true;
    }

    private static ByteBuffer grow(ByteBuffer buffer, int needed) {
        int capacity = Math.max(needed, buffer.capacity() * 2);
        return ByteBuffer.allocateDirect(capacity).put(buffer.flip());
    }
}
