package io.tenure.storage.wal;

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

    /** Cuts and rewrites the text. */
    static void recoverText(SegmentScan.Result result, DiskFile text) throws IOException {
        long end = result.good().textBytes();
        text.truncate(end);
        rewrite(text, result.provenBytes(), end);
        text.force();
    }

    /**
     * Cuts and rewrites the index. The mark is about the text only; of the index, what the noted commit covers is known
     * to be forced.
     */
    static void recoverIndex(Segment active, long notedCommit, DiskFile index) throws IOException {
        long end = active.count() * IndexRecord.LENGTH;
        long forcedCount = Math.max(0, notedCommit - active.firstIndex() + 1);
        index.truncate(end);
        rewrite(index, Math.min(end, forcedCount * IndexRecord.LENGTH), end);
        index.force();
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

    /** Makes an index in which every entry has a record, with the tags that are left; returns the last checksum. */
    static int rebuildIndex(Disk disk, LogDirectory folder, Segment active, DiskFile text) throws IOException {
        try (DiskFile old = disk.open(folder.index());
                DiskFile target = folder.newIndex()) {
            Rebuilding rebuilding = new Rebuilding(active, target);
            // The torn end is cut, so this pass comes by what the first one accepted; nothing is left to be judged.
            new SegmentScan(active, text, old).readCurrent(active.lastIndex(), 0, EntryId.NONE.term(), rebuilding);
            rebuilding.flush();
            target.force();
            folder.replaceIndex();
            return rebuilding.checksum;
        }
    }

    /** Writes a record per entry. All text is forced by now, so every record may say so of its own line. */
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
            // The first mark of a pair stands for the entry before the pair, whoever wrote it.
            long mark = index == firstIndex ? index - 1 : index;
            record.set(offset, entry.length(), entry.session(), entry.number(), entry.keyHash(), mark);
            checksum = record.seal(checksum, entry.bytes(), entry.offset());
            record.writeTo(buffer);
            offset += entry.length();
        }

        @Override
        public void damage(long line, long index, String problem) {
            throw new IllegalStateException("line " + line + " was good a moment ago, now: " + problem);
        }

        void flush() throws IOException {
            target.write(written, buffer.flip());
            written += buffer.limit();
            buffer.clear();
        }
    }
}
