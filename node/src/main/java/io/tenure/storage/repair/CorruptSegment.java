package io.tenure.storage.repair;

import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.entry.IndexRecord;
import io.tenure.storage.format.FormatUpgrades;
import io.tenure.storage.format.RecordReader;
import io.tenure.storage.format.Segment;
import io.tenure.storage.format.SegmentFiles;
import io.tenure.storage.format.SegmentScan;
import io.tenure.storage.format.StorageException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The state of one log segment as a repair found it. Confined to one thread. */
final class CorruptSegment implements SegmentScan.Findings {
    private static final int PROBLEMS_MAX = 10;

    final String text;
    final String index;
    final boolean rolled;
    final Segment start;

    /** Damaged entries. */
    final EntryRanges damage = new EntryRanges();

    /** What is wrong with the first {@value #PROBLEMS_MAX} of them. */
    final List<String> problems = new ArrayList<>();

    /** How many are damaged. */
    long damaged;

    /** The format upgrades in this segment. */
    FormatUpgrades upgrades = FormatUpgrades.NONE;

    /** How the reading of it has ended. */
    SegmentScan.Result result;

    private final Disk disk;
    private final SegmentFiles pair;
    private long tagsLostUpTo;

    CorruptSegment(Disk disk, SegmentFiles pair) {
        this.disk = disk;
        this.pair = pair;
        this.text = pair.text();
        this.index = pair.index();
        this.rolled = pair.isRolled();
        this.start = pair.start();
    }

    /** Reads the pair again and tells what it finds; the same as the first time, if nothing was changed. */
    SegmentScan.Result readAgain(SegmentScan.Findings findings, long termBefore) throws IOException {
        return pair.read(termBefore, findings);
    }

    /** What is there, damaged entries included. */
    Segment whole() {
        return result.good();
    }

    /** Last entry that is there or must be. */
    long end() {
        return Math.max(pair.last(), whole().lastIndex());
    }

    /** Last entry whose tag is lost, 0 if none is. */
    long tagsLostUpTo() {
        return tagsLostUpTo;
    }

    boolean holds(long entryIndex) {
        return entryIndex >= start.firstIndex() && entryIndex <= whole().lastIndex();
    }

    /** Reads a record; false if there is none. */
    boolean readRecord(long entryIndex, IndexRecord record) throws IOException {
        try (DiskFile records = disk.openIfThere(index)) {
            return RecordReader.readOne(records, entryIndex - start.firstIndex(), record);
        }
    }

    /** Reads the line of a record of this pair; null if it can't be of one that is there. */
    byte[] readLine(IndexRecord record) throws IOException {
        try (DiskFile lines = disk.openIfThere(text)) {
            return RecordReader.readLine(lines, start.baseOffset(), record);
        }
    }

    /** Term of an entry, even of one whose record is lost; {@link EntryId#NONE}'s if it is damaged. */
    long termAt(long entryIndex) throws IOException {
        long[] term = {EntryId.NONE.term()};
        SegmentScan.Findings finder = new SegmentScan.Findings() {
            @Override
            public void entry(long each, Entry entry, boolean recordLost) {
                term[0] = each == entryIndex ? entry.term() : term[0];
            }

            @Override
            public void damage(long line, long each, String problem) {}

            @Override
            public void missing(long line, long first, long last) {}
        };
        readAgain(finder, EntryId.NONE.term());
        return term[0];
    }

    @Override
    public void entry(long entryIndex, Entry entry, boolean recordLost) {
        upgrades = upgrades.and(FormatUpgrades.of(entryIndex, entry));
        if (recordLost && entry.kind() == Entry.Kind.WRITE) {
            tagsLostUpTo = entryIndex;
        }
    }

    @Override
    public void damage(long line, long entryIndex, String problem) {
        damage.add(entryIndex);
        damaged++;
        if (problems.size() < PROBLEMS_MAX) {
            problems.add(text + ", line " + line + " (entry " + entryIndex + "): " + problem);
        }
    }

    @Override
    public void missing(long line, long first, long last) {
        long listed = Math.min(last, first + PROBLEMS_MAX - 1);
        for (long each = first; each <= listed; each++) {
            damage(line + each - first, each, SegmentScan.MISSING);
        }
        if (listed < last) {
            damage.append(listed + 1, last);
            damaged += last - listed;
        }
    }

    /** A rolled pair must tell which entries it holds. */
    @Override
    public void end(SegmentScan.Result found) {
        result = found;
        long last = pair.last();
        if (rolled && last > 0 && whole().lastIndex() != last) {
            throw new StorageException("Corrupt data: " + text + " contains entries up to " + whole().lastIndex()
                    + ", though the next file begins with entry " + (last + 1) + ". Nothing was changed. "
                    + StorageException.WAY_OUT);
        }
        if (rolled && last == 0 && result.isEndLost()) {
            throw new StorageException("Corrupt data: the disk can't read all of " + text
                    + ", and its number of entries is unknown. Nothing was changed. " + StorageException.WAY_OUT);
        }
    }
}
