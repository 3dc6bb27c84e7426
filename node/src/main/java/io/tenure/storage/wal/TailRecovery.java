package io.tenure.storage.wal;

import io.tenure.model.snapshot.StorageFormat;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.entry.IndexRecord;
import io.tenure.storage.format.LogDirectory;
import io.tenure.storage.format.Segment;
import io.tenure.storage.format.SegmentScan;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Recovers the end of the active segment: it truncates a torn write and rewrites what may not be synced. Reading a line
 * back does not prove that it is on disk, because a failed fsync leaves pages that look clean.
 */
final class TailRecovery {
    private static final int CHUNK_BYTES = 1 << 20;
    private static final int RECORDS_PER_WRITE = 1024;

    /** Truncates a torn write, and rewrites the text after the last synced index. */
    static void recoverText(SegmentScan.Result result, DiskFile text) throws IOException {
        long end = result.good().textBytes();
        text.truncate(end);
        rewrite(text, result.provenBytes(), end);
        text.sync();
    }

    /**
     * Truncates the index file and rewrites its end. Its records are known to be synced only up to the stored commit
     * index.
     */
    static void recoverIndex(Segment active, long storedCommit, DiskFile index) throws IOException {
        long end = active.count() * IndexRecord.LENGTH;
        long syncedCount = Math.max(0, storedCommit - active.firstIndex() + 1);
        index.truncate(end);
        rewrite(index, Math.min(end, syncedCount * IndexRecord.LENGTH), end);
        index.sync();
    }

    private static void rewrite(DiskFile file, long from, long end) throws IOException {
        ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(CHUNK_BYTES, end - from));
        for (long at = from; at < end; at += chunk.limit()) {
            chunk.clear().limit((int) Math.min(chunk.capacity(), end - at));
            file.readFully(at, chunk);
            if (file.isUnreadable(at, at + chunk.limit())) {
                throw new IOException("the file was readable a moment ago, but no longer is");
            }
            file.write(at, chunk.flip());
        }
    }

    /**
     * Rebuilds the index file with a record for every entry, keeping the surviving request IDs. Returns the last
     * checksum.
     */
    static int rebuildIndex(Disk disk, LogDirectory directory, Segment active, StorageFormat format, DiskFile text)
            throws IOException {
        try (DiskFile old = disk.open(directory.index());
                DiskFile target = directory.newIndex()) {
            Rebuilding rebuilding = new Rebuilding(active, target);
            // The torn write is already truncated, so this scan sees only entries that the first scan accepted.
            new SegmentScan(active, format, text, old)
                    .readActive(active.lastIndex(), 0, EntryId.NONE.term(), rebuilding);
            rebuilding.flush();
            target.sync();
            directory.replaceIndex();
            return rebuilding.checksum;
        }
    }

    /**
     * Writes one record per entry. All text is synced by now, so each record can give its own index as the last synced
     * one.
     */
    private static final class Rebuilding implements SegmentScan.Findings {
        private final IndexRecord record = new IndexRecord();
        private final ByteBuffer buffer = ByteBuffer.allocate(RECORDS_PER_WRITE * IndexRecord.LENGTH);
        private final DiskFile target;
        private final long firstIndex;
        private long offset;
        private long written;
        private int checksum;

        Rebuilding(Segment start, DiskFile target) {
            this.target = target;
            this.firstIndex = start.firstIndex();
            this.offset = start.baseOffset();
            this.checksum = start.baseChecksum();
        }

        @Override
        public void entry(long index, Entry entry, boolean recordLost) throws IOException {
            if (!buffer.hasRemaining()) {
                flush();
            }
            // DirectoryScan needs the first record's syncedUpTo to be the index of the entry before the segment.
            long syncedUpTo = index == firstIndex ? index - 1 : index;
            record.set(offset, entry.length(), entry.session(), entry.number(), entry.keyHash(), syncedUpTo);
            checksum = record.seal(checksum, entry.bytes(), entry.offset());
            record.writeTo(buffer);
            offset += entry.length();
        }

        @Override
        public void corruption(long line, long index, String problem) {
            throw new IllegalStateException("line " + line + " was good a moment ago, now: " + problem);
        }

        void flush() throws IOException {
            target.write(written, buffer.flip());
            written += buffer.limit();
            buffer.clear();
        }
    }
}
