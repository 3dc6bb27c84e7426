package io.tenure.storage.format;

import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import java.io.IOException;

/**
 * A pair of log files in its place in the log, to be read as often as need be.
 *
 * @param missing one of the files that should be there and is not, null if there is none
 * @param start where it starts; its counts are not looked at
 * @param afterDamage whether the entry before it is damaged, so that nothing tells what its first record chains over
 * @param last last entry that must be there: of the current pair the mark, up to which the text was forced; of a rolled one where
 *     the next one begins, 0 if there is none
 * @param recordsForced index up to which the records of the current pair were forced, too
 */
public record SegmentFiles(
        Disk disk,
        String text,
        String index,
        boolean isRolled,
        String missing,
        Segment start,
        boolean afterDamage,
        long last,
        long recordsForced) {
    /** Reads all of it; a file that is missing counts as an empty one. */
    public SegmentScan.Result read(long termBefore, SegmentScan.Findings findings) throws IOException {
        try (DiskFile lines = disk.openIfThere(text);
                DiskFile records = disk.openIfThere(index)) {
            SegmentScan scan = new SegmentScan(start, lines, records);
            if (afterDamage) {
                scan.afterDamage();
            }
            return isRolled
                    ? scan.readRolled(last, termBefore, findings)
                    : scan.readCurrent(last, recordsForced, termBefore, findings);
        }
    }
}
