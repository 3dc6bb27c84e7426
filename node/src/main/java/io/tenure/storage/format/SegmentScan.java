package io.tenure.storage.format;

import io.tenure.model.snapshot.StorageFormat;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.IndexRecord;
import io.tenure.storage.entry.KeyHash;
import io.tenure.storage.entry.LineFormat;
import io.tenure.storage.entry.LineParser;
import io.tenure.storage.entry.MalformedLineException;
import io.tenure.storage.entry.TaggedLines;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Validates every line of one log segment by the recovery rules (docs/internals/storage.md), without changing it.
 *
 * <p>An index record is trusted only if its checksum matches the previous stored checksum and its line. Its last synced
 * index is also trusted as far as an adjacent record confirms it. So one corrupt line or record invalidates only itself
 * and its successor, and later records still count as evidence that both were synced.
 *
 * <p>Only the text is synced before an acknowledgement, so an acknowledged line may have a missing or torn record. Such
 * a line is kept, without its request ID. A complete record that does not match its line means that the line is
 * corrupt. An unreadable record counts as lost.
 */
public final class SegmentScan {
    /** The problem text for an entry that is reported to {@link Findings#missing}. */
    public static final String MISSING = "the file ends before this line";

    /** Receives what a scan finds. */
    public interface Findings {
        /** Reports a valid entry. If its index record was lost, the entry has no request ID. */
        void entry(long index, Entry entry, boolean recordLost) throws IOException;

        /** Reports a corrupt entry. Unless this throws, the scan continues at the next entry that it can verify. */
        void corruption(long line, long index, String problem) throws IOException;

        /**
         * Reports entries that are missing because the text file ends too early; {@code line} is that of the first. In
         * a restored cluster the range can have 10^15 entries, so an implementation whose {@link #corruption} does not
         * throw must override this.
         */
        default void missing(long line, long first, long last) throws IOException {
            for (long index = first; index <= last; index++) {
                corruption(line + index - first, index, MISSING);
            }
        }

        /**
         * Reports entries that are missing between this segment and the next; {@code line} is where the first would be.
         */
        default void gap(long line, long first, long last) throws IOException {
            missing(line, first, last);
        }

        /** Called after the whole segment has been read. */
        default void end(Result result) {}
    }

    /**
     * The result of a scan.
     *
     * @param good the extent of the segment without a torn write at its end; it includes corrupt and missing entries
     * @param lastTerm the term of the last valid entry
     * @param firstLost the position, counted from 0, of the first entry without a valid record; {@code good.count()} if
     *     there is none
     * @param provenBytes the size of the entries up to the last synced index
     * @param torn what is wrong with the text after {@code good}, or null if there is no such text
     * @param readable if the end of the file is lost, the entries before the loss, and otherwise null; an unknown
     *     number of acknowledged entries may have followed
     * @param isTruncated whether the end is lost because the file is too short, rather than unreadable
     * @param lastCorrupt the last corrupt entry, or 0
     */
    public record Result(
            Segment good,
            long lastTerm,
            long firstLost,
            long provenBytes,
            String torn,
            Segment readable,
            boolean isTruncated,
            long lastCorrupt) {
        /** Whether an unknown number of entries may be missing at the end. */
        public boolean isEndLost() {
            return readable != null;
        }

        public boolean isCorrupt() {
            return lastCorrupt > 0;
        }

        /**
         * Whether the last entry is corrupt. If so, the checksum that the next segment's chain starts from is unknown.
         */
        public boolean endsCorrupt() {
            return isCorrupt() && lastCorrupt == good.lastIndex();
        }
    }

    private final Segment start;
    private final StorageFormat format;
    private final DiskFile text;
    private final LineReader lines;
    private final RecordReader records;
    private final LineParser parser = new LineParser();
    private final IndexRecord record = new IndexRecord();

    private byte[] proofLine = new byte[1 << 12];
    private long keyHash;
    private boolean chainKnown = true;
    private boolean nothingProven;
    private long recordsSyncedUpTo;
    private long lastCorrupt;

    /**
     * Only the starting position of {@code start} is used, not its counts. {@code format} is the one in the metadata.
     */
    public SegmentScan(Segment start, StorageFormat format, DiskFile text, DiskFile index) throws IOException {
        this.start = start;
        this.format = format;
        this.text = text;
        this.lines = new LineReader(text);
        this.records = new RecordReader(index);
    }

    /** Declares that the entry before this segment is corrupt, so the first record's checksum cannot be verified. */
    SegmentScan afterCorruption() {
        chainKnown = false;
        return this;
    }

    /** Returns the number of index records, which equals the number of entries if the index file is complete. */
    long slots() {
        return records.slots();
    }

    /**
     * Returns the highest index that the records prove to have been synced, or 0. A record with a valid checksum proves
     * its own {@link IndexRecord#syncedUpTo}. Two adjacent records with contiguous offsets prove the lower of their two
     * values, even if their lines are lost or corrupt: the value was true when it was written, and a torn part reads as
     * zeros, which claim nothing. So neither a crash nor a single corrupt record can make the result too high.
     */
    long provenSyncedUpTo() throws IOException {
        long textSize = text.size();
        long proven = 0;
        long base = start.baseOffset();
        int previous = start.baseChecksum();
        long syncedBefore = 0;
        long endBefore = 0;
        for (long slot = 0; records.read(slot, record); slot++) {
            if (slot == 0 && record.length() > 0) {
                // Use the first record's own offset, so that the proof works even if an older segment is lost.
                base = record.offset();
            }
            boolean continues = slot > 0 && record.offset() == endBefore;
            long claimed = claimedSyncedUpTo(start.firstIndex() + slot);
            if (record.syncedUpTo() > proven && checksumMatches(previous, record.offset() - base, textSize)) {
                proven = record.syncedUpTo();
            } else if (continues) {
                proven = Math.max(proven, Math.min(syncedBefore, claimed));
            }
            previous = record.checksum();
            syncedBefore = claimed;
            endBefore = record.offset() + record.length();
        }
        return proven;
    }

    /** Returns the last synced index that {@link #record} claims, or 0 if the record is implausible for this entry. */
    private long claimedSyncedUpTo(long entryIndex) {
        boolean canBe = record.length() > 0
                && record.length() <= LineFormat.LINE_BYTES_MAX
                && record.offset() >= start.baseOffset()
                && record.syncedUpTo() <= entryIndex;
        return canBe ? record.syncedUpTo() : 0;
    }

    /**
     * Reads a rolled segment, which must reach {@code last}. Both files were synced, so any defect is corruption, not a
     * torn write.
     */
    Result readRolled(long last, long termBefore, Findings findings) throws IOException {
        recordsSyncedUpTo = Long.MAX_VALUE;
        return read(last, true, termBefore, findings);
    }

    /**
     * Reads the active segment.
     *
     * @param syncedUpTo the index up to which the text was synced
     * @param indexSynced the index up to which the index records were synced too
     * @param termBefore the term of the entry before the first
     */
    public Result readActive(long syncedUpTo, long indexSynced, long termBefore, Findings findings) throws IOException {
        recordsSyncedUpTo = indexSynced;
        return read(syncedUpTo, false, termBefore, findings);
    }

    private Result read(long syncedUpTo, boolean rolled, long termBefore, Findings findings) throws IOException {
        Segment good = start.truncatedTo(0, 0, start.baseChecksum());
        long term = termBefore;
        long firstLost = Long.MAX_VALUE;
        long provenBytes = 0;
        boolean chained = chainKnown;
        long syncedBefore = start.firstIndex() - 1;
        String problem = null;
        Segment readable = null;
        boolean isEndLost = false;
        boolean isTruncated = false;
        LineReader.Found found = lines.next();
        while (found != LineReader.Found.END) {
            long slot = good.count();
            long index = start.firstIndex() + slot;
            String malformed = found == LineReader.Found.LINE ? parse(term) : null;
            found = malformed == null ? found : lines.checkForPadding();
            boolean isUnreadable = isUnreadable(found);
            boolean isLine = !isUnreadable && found == LineReader.Found.LINE;
            readable = isLine ? null : readable != null ? readable : start.truncatedTo(slot, lines.position(), 0);
            problem = isUnreadable ? "the disk can't read it" : isLine ? malformed : lines.problem();
            Fit fit = problem == null ? fit(slot, index, chained, good.checksum(), syncedBefore) : Fit.CONTRADICTS;
            problem = problem != null ? problem : problemOf(fit, index <= recordsSyncedUpTo);
            if (problem != null && index > syncedUpTo && !rolled) {
                isEndLost = isUnreadable;
                break;
            }
            if (problem == null) {
                term = parser.term();
                findings.entry(index, entry(index, fit), fit == Fit.LOST);
            } else {
                corruption(slot, problem, findings);
                problem = null;
                long proven = nextProven(slot + 1);
                firstLost = Math.min(firstLost, slot);
                if (proven > 0) {
                    good = skipTo(proven, good, findings);
                    syncedBefore = record.syncedUpTo();
                } else {
                    boolean isEndKnown = hasPlausibleRecord(slot);
                    isTruncated = !isEndKnown && !isUnreadable && found == LineReader.Found.BROKEN && !rolled;
                    isEndLost = isTruncated || (isUnreadable && !isEndKnown);
                    long end = isEndLost ? text.size() : endOfCorrupt(isEndKnown, found);
                    good = start.truncatedTo(slot + 1, end, checksumOf(slot));
                    lines.seek(good.textBytes());
                }
                chained = proven > 0;
                found = lines.next();
                continue;
            }
            chained = records.read(slot, record) && record.length() != 0 && !records.isUnreadable(slot);
            if (fit == Fit.GOOD) {
                syncedBefore = record.syncedUpTo();
            } else {
                firstLost = Math.min(firstLost, slot);
            }
            good = good.grownBy(1, lines.length(), chained ? record.checksum() : 0);
            provenBytes = index <= syncedUpTo ? good.textBytes() : provenBytes;
            found = lines.next();
        }
        if (!rolled && !isEndLost && good.lastIndex() < syncedUpTo) {
            isTruncated = true;
            readable = good;
        }
        good = reportMissing(rolled ? start.firstIndex() + slots() - 1 : syncedUpTo, good, findings);
        good = rolled ? reportGap(syncedUpTo, good, findings) : good;
        readable = isEndLost || isTruncated ? readable : null;
        firstLost = Math.min(firstLost, good.count());
        return new Result(good, term, firstLost, provenBytes, problem, readable, isTruncated, lastCorrupt);
    }

    /** Whether the current line overlaps a bad block. For a broken line, the whole rest of the file is checked. */
    private boolean isUnreadable(LineReader.Found found) throws IOException {
        long end = found == LineReader.Found.LINE ? lines.position() + lines.length() : text.size();
        return text.isUnreadable(lines.position(), end);
    }

    /**
     * Returns the number of the first index record from {@code slot} on whose checksum matches its line, or 0 if there
     * is none.
     */
    private long nextProven(long slot) throws IOException {
        long textSize = text.size();
        for (long at = slot; !nothingProven && records.read(at - 1, record); at++) {
            int previous = record.checksum();
            if (records.read(at, record) && checksumMatches(previous, record.offset() - start.baseOffset(), textSize)) {
                return at;
            }
        }
        nothingProven = true;
        return 0;
    }

    /** Whether the index record of a corrupt line is plausible enough to give that line's length. */
    private boolean hasPlausibleRecord(long slot) throws IOException {
        return records.read(slot, record)
                && !records.isUnreadable(slot)
                && record.offset() == start.baseOffset() + lines.position()
                && record.length() > 0
                && record.length() <= text.size() - lines.position();
    }

    /**
     * Finds the end of a corrupt entry when no later record is valid. Acknowledged lines without records may follow,
     * and must be kept. A line that parses ends at its line feed; otherwise a plausible record gives the length.
     */
    private long endOfCorrupt(boolean hasPlausibleRecord, LineReader.Found found) throws IOException {
        boolean isLine = found == LineReader.Found.LINE;
        if (hasPlausibleRecord && !(isLine && parse(EntryId.NONE.term()) == null)) {
            return lines.position() + record.length();
        }
        return isLine ? lines.position() + lines.length() : text.size();
    }

    private int checksumOf(long slot) throws IOException {
        return records.read(slot, record) ? record.checksum() : 0;
    }

    /**
     * Skips to the valid entry at {@code slot}, and reports those in between as corrupt. It loads the preceding index
     * record.
     */
    private Segment skipTo(long slot, Segment good, Findings findings) throws IOException {
        for (long between = good.count() + 1; between < slot; between++) {
            corruption(between, "it is in the same corrupt range as the previous line", findings);
        }
        records.read(slot, record);
        long position = record.offset() - start.baseOffset();
        lines.seek(position);
        records.read(slot - 1, record);
        return start.truncatedTo(slot, position, record.checksum());
    }

    /** At the end of the text file, reports the remaining entries up to {@code last} as missing. */
    private Segment reportMissing(long last, Segment good, Findings findings) throws IOException {
        if (good.lastIndex() >= last) {
            return good;
        }
        findings.missing(good.count() + 1, good.lastIndex() + 1, last);
        lastCorrupt = last;
        long count = last - good.firstIndex() + 1;
        return good.truncatedTo(count, good.textBytes(), checksumOf(count - 1));
    }

    /** At the end of both files, reports any gap before the next segment, which begins after {@code last}. */
    private Segment reportGap(long last, Segment good, Findings findings) throws IOException {
        if (good.lastIndex() >= last) {
            return good;
        }
        findings.gap(good.count() + 1, good.lastIndex() + 1, last);
        lastCorrupt = last;
        return good.truncatedTo(last - good.firstIndex() + 1, good.textBytes(), 0);
    }

    private void corruption(long slot, String problem, Findings findings) throws IOException {
        lastCorrupt = start.firstIndex() + slot;
        findings.corruption(slot + 1, lastCorrupt, problem);
    }

    private static String problemOf(Fit fit, boolean recordSynced) {
        return switch (fit) {
            case GOOD -> null;
            case LOST -> recordSynced ? "its record in the index is missing" : null;
            case CONTRADICTS -> "the line does not match its record in the index";
        };
    }

    /** Whether a line matches its index record. */
    private enum Fit {
        GOOD,
        /** The record is missing or torn, or cannot be verified. */
        LOST,
        CONTRADICTS
    }

    /**
     * Parses the current line into {@link #parser} and {@link #keyHash}. Returns the problem, or null if the line is
     * valid.
     */
    private String parse(long termBefore) {
        try {
            parser.parse(lines.bytes(), lines.start(), lines.length());
        } catch (MalformedLineException e) {
            return e.getMessage();
        }
        keyHash = parser.kind() == Entry.Kind.WRITE ? parser.keyHash() : KeyHash.NONE;
        return parser.term() < termBefore
                ? "its term " + parser.term() + " is below the previous entry's term " + termBefore
                : null;
    }

    /**
     * Returns the last parsed line as an entry. It gets the request ID of {@link #record} only if that record is valid.
     * A birth entry that has lost its record gets its number back from the metadata.
     */
    private Entry entry(long index, Fit fit) {
        if (fit == Fit.LOST && index == 1 && keyHash == KeyHash.NONE && format.equals(StorageFormat.FROM_START)) {
            return Format.birth(parser.term());
        }
        long session = fit == Fit.GOOD ? record.session() : Entry.NO_SESSION;
        long number = fit == Fit.GOOD ? record.number() : 0;
        return TaggedLines.one(parser.term(), keyHash, session, number, lines.bytes(), lines.start(), lines.length());
    }

    private Fit fit(long slot, long index, boolean chained, int previous, long syncedBefore) throws IOException {
        if (!records.read(slot, record) || records.isUnreadable(slot)) {
            return Fit.LOST;
        }
        boolean fits = record.offset() == start.baseOffset() + lines.position()
                && record.length() == lines.length()
                && record.keyHash() == keyHash
                && record.syncedUpTo() <= index;
        if (fits && chained && record.checksumMatches(previous, lines.bytes(), lines.start())) {
            return Fit.GOOD;
        }
        if (fits && !chained) {
            return Fit.LOST;
        }
        boolean isWrite = parser.kind() == Entry.Kind.WRITE;
        boolean sameLine = record.length() == lines.length();
        boolean torn = record.length() == 0
                || (sameLine && record.isTorn(previous, syncedBefore, lines.bytes(), lines.start(), isWrite, index));
        return torn || (sameLine && endsInLostSector(slot)) ? Fit.LOST : Fit.CONTRADICTS;
    }

    /**
     * Whether zeros run from a sector's start within {@link #record} into the next record. They may have replaced the
     * request ID of a NO-OP, which nothing else can tell from a NO-OP without one.
     */
    private boolean endsInLostSector(long slot) throws IOException {
        IndexRecord next = new IndexRecord();
        return record.isZeroFromSectorStart(slot * IndexRecord.LENGTH)
                && (!records.read(slot + 1, next) || next.length() == 0);
    }

    /** Whether the checksum of {@link #record} matches the line at {@code position}. */
    private boolean checksumMatches(int previous, long position, long textSize) throws IOException {
        int length = record.length();
        if (length <= 0 || length > LineFormat.LINE_BYTES_MAX || position < 0 || position > textSize - length) {
            return false;
        }
        if (proofLine.length < length) {
            proofLine = new byte[length * 2];
        }
        text.readFully(position, ByteBuffer.wrap(proofLine, 0, length));
        return record.checksumMatches(previous, proofLine, 0);
    }
}
