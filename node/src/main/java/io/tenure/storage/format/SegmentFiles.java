package io.tenure.storage.format;

import io.tenure.model.snapshot.StorageFormat;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import java.io.IOException;

/**
 * The two files of a log segment and their position in the log. The segment can be read any number of times.
 *
 * @param missing a file that should exist but does not, or null
 * @param start where the segment starts; its counts are ignored
 * @param afterCorruption whether the preceding entry is corrupt, so that the checksum before the first record is
 *     unknown
 * @param last the last entry that must exist: the last synced index for the active segment; for a rolled one, the entry
 *     before the next rolled segment, or 0 if there is none
 * @param recordsSynced the index up to which the active segment's index records were synced too
 * @param format the storage format according to the metadata
 */
public record SegmentFiles(
        Disk disk,
        String text,
        String index,
        boolean isRolled,
        String missing,
        Segment start,
        boolean afterCorruption,
        long last,
        long recordsSynced,
        StorageFormat format) {
    /** Scans the whole segment. A missing file is treated as empty. */
    public SegmentScan.Result read(long termBefore, SegmentScan.Findings findings) throws IOException {
        try (DiskFile lines = disk.openIfThere(text);
                DiskFile records = disk.openIfThere(index)) {
            SegmentScan scan = new SegmentScan(start, format, isRolled ? lines : new UnpaddedText(lines), records);
            if (afterCorruption) {
                scan.afterCorruption();
            }
            return isRolled
                    ? scan.readRolled(last, termBefore, findings)
                    : scan.readActive(last, recordsSynced, termBefore, findings);
        }
    }
}
