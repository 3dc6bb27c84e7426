package io.tenure.storage.repair;

import io.tenure.raft.Entry;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.entry.IndexRecord;
import io.tenure.storage.format.LogDirectory;
import io.tenure.storage.format.RecordReader;
import io.tenure.storage.format.Segment;
import io.tenure.storage.format.SegmentScan;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Rewrites a log segment with its corrupt entries replaced and an unbroken checksum chain. The new files are synced and
 * then wait for {@link LogDirectory#commitRewrite}. The checksums of later segments may change too, so all rewritten
 * segments must take effect together.
 */
final class SegmentRewrite implements SegmentScan.Findings {
    private static final int TEXT_BYTES = 1 << 20;

    private final Disk disk;
    private final LogDirectory directory;
    private final CorruptSegment segment;
    private final Replacements replacements;
    private final IndexRecord record = new IndexRecord();
    private final IndexRecord old = new IndexRecord();
    private final ByteBuffer records = ByteBuffer.allocate(1024 * IndexRecord.LENGTH);

    private ByteBuffer lines = ByteBuffer.allocate(TEXT_BYTES);
    private RecordReader oldRecords;
    private DiskFile text;
    private DiskFile index;
    private Segment written;
    private long textAt;
    private long indexAt;
    private long syncedUpTo;

    /** {@code start} gives the offset and the checksum at which the rewritten segment begins. */
    SegmentRewrite(
            Disk disk, LogDirectory directory, CorruptSegment segment, Segment start, Replacements replacements) {
        this.disk = disk;
        this.directory = directory;
        this.segment = segment;
        this.replacements = replacements;
        this.written = start;
        this.syncedUpTo = start.firstIndex() - 1;
    }

    /** Writes and syncs the new files, and returns the extent of the rewritten segment. */
    Segment run(long termBefore) throws IOException {
        try (DiskFile source = disk.openIfThere(segment.index);
                DiskFile newText = directory.newRewritten(segment.text);
                DiskFile newIndex = directory.newRewritten(segment.index)) {
            oldRecords = new RecordReader(source);
            text = newText;
            index = newIndex;
            long last = segment.readAgain(this, termBefore).good().lastIndex();
            if (last != segment.whole().lastIndex()) {
                throw new IOException(segment.text + " ends with entry " + last + " now, and ended with entry "
                        + segment.whole().lastIndex() + " before");
            }
            flushText();
            flushIndex();
            text.sync();
            index.sync();
        }
        return written;
    }

    @Override
    public void entry(long entryIndex, Entry entry, boolean recordLost) throws IOException {
        if (!recordLost && oldRecords.read(entryIndex - segment.start.firstIndex(), old)) {
            syncedUpTo = old.syncedUpTo();
        }
        append(entry);
    }

    @Override
    public void corruption(long line, long entryIndex, String problem) throws IOException {
        Replacement replacement = replacements.get(entryIndex);
        if (replacement == null) {
            throw new IOException(problem + ": found during the repair");
        }
        syncedUpTo = replacement.syncedUpTo();
        append(replacement.entry());
    }

    private void append(Entry entry) throws IOException {
        if (lines.remaining() < entry.length()) {
            flushText();
            if (lines.capacity() < entry.length()) {
                lines = ByteBuffer.allocate(entry.length());
            }
        }
        if (!records.hasRemaining()) {
            flushIndex();
        }
        record.set(written.endOffset(), entry.length(), entry.session(), entry.number(), entry.keyHash(), syncedUpTo);
        int checksum = record.seal(written.checksum(), entry.bytes(), entry.offset());
        record.writeTo(records);
        lines.put(entry.bytes(), entry.offset(), entry.length());
        written = written.grownBy(1, entry.length(), checksum);
    }

    private void flushText() throws IOException {
        int bytes = lines.position();
        text.write(textAt, lines.flip());
        textAt += bytes;
        lines.clear();
    }

    private void flushIndex() throws IOException {
        int bytes = records.position();
        index.write(indexAt, records.flip());
        indexAt += bytes;
        records.clear();
    }
}
