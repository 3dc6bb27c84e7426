package io.tenure.storage.format;

import io.tenure.raft.EntryId;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.entry.IndexRecord;
import io.tenure.storage.entry.LineParser;
import io.tenure.storage.entry.MalformedLineException;
import java.io.IOException;
import java.util.List;

/**
 * Where the log files begin after compaction.
 *
 * @param base the last entry that was removed from them
 * @param offset the log-wide offset of the first remaining byte
 * @param checksum the checksum of the last removed record, which the first remaining record's checksum covers
 */
public record LogStart(EntryId base, long offset, int checksum) {
    /** Nothing is gone. */
    public static final LogStart FIRST = new LogStart(EntryId.NONE, 0, 0);

    /** A log that begins anew after a snapshot. */
    public static LogStart after(EntryId snapshot) {
        return new LogStart(snapshot, 0, 0);
    }

    /**
     * Works out where the log files begin, for a directory that has lost its metadata. The first record of a segment has the index of the
     * entry before it. That entry's term is known only if the snapshot ends there. Otherwise the first line's term is used, which is too
     * high if that line began its term.
     *
     * @param snapshot the last entry of the snapshot, or {@link EntryId#NONE}
     * @return null if the first line or its record is corrupt
     */
    public static LogStart ofFiles(Disk disk, LogDirectory folder, EntryId snapshot) throws IOException {
        List<Long> rolled = folder.rolled();
        if (rolled.contains(1L)) {
            return FIRST;
        }
        try (DiskFile lines = disk.openIfThere(rolled.isEmpty() ? folder.text() : folder.rolledText(rolled.get(0)));
                DiskFile records =
                        disk.openIfThere(rolled.isEmpty() ? folder.index() : folder.rolledIndex(rolled.get(0)))) {
            IndexRecord first = new IndexRecord();
            if (!new RecordReader(records).read(0, first)) {
                return rolled.isEmpty() && lines.size() == 0 ? after(snapshot) : FIRST;
            }
            long base = rolled.isEmpty() ? first.mark() : rolled.get(0) - 1;
            if (base == 0 && first.offset() == 0) {
                return FIRST;
            }
            byte[] line = RecordReader.readLine(lines, first.offset(), first);
            if (line == null || base <= 0) {
                return null;
            }
            EntryId before = base == snapshot.index() ? snapshot : new EntryId(base, termOf(line));
            return new LogStart(before, first.offset(), ChecksumChain.checksumBefore(first, line));
        } catch (MalformedLineException e) {
            return null;
        }
    }

    private static long termOf(byte[] line) throws MalformedLineException {
        LineParser parser = new LineParser();
        parser.parse(line, 0, line.length);
        return parser.term();
    }

    /** The empty pair that begins here. */
    public Segment segment() {
        return new Segment(base.index() + 1, offset, checksum, 0, 0, checksum);
    }
}
