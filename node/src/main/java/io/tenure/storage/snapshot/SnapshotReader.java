package io.tenure.storage.snapshot;

import io.tenure.model.request.Receipt;
import io.tenure.model.request.Receipts;
import io.tenure.model.snapshot.ClusterState;
import io.tenure.model.snapshot.SessionRecord;
import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.model.snapshot.SnapshotVisitor;
import io.tenure.model.snapshot.StorageFormat;
import io.tenure.raft.EntryId;
import io.tenure.raft.TimeReading;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.KeptTtl;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.LineFormat;
import io.tenure.storage.entry.LineParser;
import io.tenure.storage.entry.MalformedLineException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.agrona.collections.IntArrayList;

/**
 * Reads a snapshot file one part (a run of lines with one checksum) at a time, and verifies each part before passing on
 * its contents. {@link SnapshotWriter} defines the format. Confined to one thread.
 */
public final class SnapshotReader implements AutoCloseable {
    /** The problem of a file that goes on after a complete snapshot. */
    public static final String DATA_AFTER_END = "there is data after the end line";

    private static final int READ_BYTES = 32 << 10;

    /**
     * The size limit of one checksummed part. A part ends with the first line that passes 64 KiB, which may be as long
     * as a log line.
     */
    private static final int PART_BYTES_MAX = (128 << 10) + LineFormat.LINE_BYTES_MAX;

    private static final int END_LINE_BYTES_MAX = 64;
    private static final int VALUE_LINE_BYTES_MIN = "SET k v\n".length();
    private static final Pattern END_LINE = Pattern.compile(SnapshotWriter.END + "(\\d{1,18}) ");

    /** A visitor that ignores everything, for subclasses that need only some of the contents. */
    public static class Ignoring implements SnapshotVisitor {
        @Override
        public void begin(SnapshotHeader header) {}

        @Override
        public void session(SessionRecord session) {}

        @Override
        public void value(byte[] keyValue) {}
    }

    /** What comes next in the file. */
    private enum Next {
        PART,
        END,
        NOTHING_YET
    }

    private final Disk disk;
    private final String path;
    private final CRC32C partCrc = new CRC32C();
    private final CRC32C wholeCrc = new CRC32C();
    private final LineParser parser = new LineParser();

    private DiskFile file;
    private byte[] bytes = {};
    private int limit;
    private long fileAt;
    private long fileSize;

    /** The end positions in {@link #bytes} of the current part's lines that were found so far. */
    private final IntArrayList lineEnds = new IntArrayList();
    /** The position up to which {@link #bytes} has been searched for line feeds. */
    private int searched;
    /** The end of the checksum line that closes the current part, or 0 until it is found. */
    private int partLineEnd;
    /** Whether more may yet be written to the file. */
    private boolean isGrowing;

    /** The current line number, for error messages. */
    private long line;

    private int format;
    private int headerLines;
    private long[] header = new long[5];
    private long switchIndex;
    private long timeMillis;

    /** The header lines that format 3 adds; null for a snapshot of an older format. */
    private ClusterHeader cluster;

    private EntryId last = EntryId.NONE;
    private long values;
    private long claimedValues;
    private byte[] lastValue;
    /** The smallest key that the visitor needs, or null if it needs all keys. */
    private byte[] firstNeededKey;

    /** A reader can read the file only once. */
    public SnapshotReader(Disk disk, String path) {
        this.disk = disk;
        this.path = path;
    }

    /**
     * Lets the reader verify only the checksum of a part whose keys all precede this one. The visitor may still get
     * smaller keys.
     */
    public void skipPartsBefore(byte[] key) {
        firstNeededKey = key;
    }

    /**
     * Reads the whole file, validates its checksums, counts, key order and syntax, and returns the header.
     *
     * @param visitor receives the contents during the read, but only from parts whose checksum is valid
     * @throws CorruptSnapshotException if the file is incomplete or corrupt
     */
    public SnapshotHeader read(SnapshotVisitor visitor) throws IOException {
        try (this) {
            if (file == null) {
                open();
                claimedValues = fileSize > READ_BYTES ? claimedValues() : 0;
            }
            boolean done = false;
            while (!done) {
                done = step(visitor, Integer.MAX_VALUE);
            }
            return header();
        }
    }

    /** Reads about {@code bytesMax} more bytes. Returns true once the whole file has been read and verified. */
    public boolean step(SnapshotVisitor visitor, int bytesMax) throws IOException {
        if (file == null || isGrowing) {
            open();
            isGrowing = false;
        }
        for (long read = 0; read < bytesMax; read += partLineEnd) {
            if (readPart() == Next.END) {
                checkEnd();
                return true;
            }
            if (!skipPart()) {
                visitPart(visitor);
            }
        }
        return false;
    }

    /**
     * Skips the current part if all its keys precede the needed keys, and returns whether it did. It never skips before
     * the first value, where a part may hold sessions, or in storage format 1, which sorts keys differently.
     */
    private boolean skipPart() {
        if (firstNeededKey == null || lastValue == null || switchIndex == 0) {
            return false;
        }
        int lines = lineEnds.size();
        byte[] lastOfPart = value(lines == 1 ? 0 : lineEnds.getInt(lines - 2), lineEnds.getInt(lines - 1));
        if (KeyValue.compareKey(lastOfPart, firstNeededKey, 0, firstNeededKey.length) >= 0) {
            return false;
        }
        lastValue = lastOfPart;
        values += lines;
        line += lines + 1;
        return true;
    }

    /**
     * Reads the complete parts of a file that is still being received. Call {@link #read} for the rest.
     *
     * @throws CorruptSnapshotException if a part is corrupt, or the end line comes too early
     */
    public void readArrived(SnapshotVisitor visitor) throws IOException {
        open();
        isGrowing = true;
        for (Next next = readPart(); next != Next.NOTHING_YET; next = readPart()) {
            if (next == Next.END) {
                throw corrupt(DATA_AFTER_END);
            }
            visitPart(visitor);
        }
    }

    private void open() throws IOException {
        if (file == null) {
            file = disk.openForReading(path);
        }
        fileSize = file.size();
    }

    /**
     * Returns false only if the path now names another snapshot with a valid header. Snapshots are replaced, but never
     * modified.
     */
    public boolean isCurrent() throws IOException {
        if (file == null || !disk.exists(path)) {
            return true;
        }
        SnapshotReader now = new SnapshotReader(disk, path);
        try {
            return now.readHeader().last().equals(last) && now.fileSize == fileSize;
        } catch (CorruptSnapshotException e) {
            return true;
        }
    }

    /** Position of the last entry that the snapshot includes, once its first part was read. */
    public EntryId last() {
        return last;
    }

    /** Size of the file, once it was read. */
    public long bytes() {
        return fileSize;
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
        }
    }

    /**
     * Reads only the first part, and checks that the end line exists.
     *
     * @throws CorruptSnapshotException if either is missing, or the part is corrupt
     */
    public SnapshotHeader readHeader() throws IOException {
        try (DiskFile opened = disk.openForReading(path)) {
            file = opened;
            fileSize = file.size();
            String text = lastLine();
            if (!text.endsWith("\n") || !text.startsWith(SnapshotWriter.END)) {
                throw corrupt("the end line is missing");
            }
            if (readPart() != Next.PART) {
                throw corrupt("the first part is missing");
            }
            visitPart(new Ignoring());
            return header();
        }
    }

    private String lastLine() throws IOException {
        long tailAt = Math.max(0, fileSize - END_LINE_BYTES_MAX);
        byte[] tail = new byte[(int) (fileSize - tailAt)];
        file.readFully(tailAt, ByteBuffer.wrap(tail));
        String text = new String(tail, StandardCharsets.ISO_8859_1);
        return text.substring(text.lastIndexOf('\n', text.length() - 2) + 1);
    }

    /** Returns the number of values according to the end line, or 0 if the file is too small for that many. */
    private long claimedValues() throws IOException {
        Matcher end = END_LINE.matcher(lastLine());
        long claimed = end.lookingAt() ? Long.parseLong(end.group(1)) : 0;
        return claimed <= fileSize / VALUE_LINE_BYTES_MIN ? claimed : 0;
    }

    /** Loads and verifies the next part at the start of {@link #bytes}, or loads the end line. */
    private Next readPart() throws IOException {
        if (partLineEnd > 0) {
            consumePart();
        }
        int start = lineEnds.isEmpty() ? 0 : lineEnds.getInt(lineEnds.size() - 1);
        while (findLineEnd()) {
            int end = searched;
            int lines = lineEnds.size() + 1;
            if (start > 0 && startsWith(start, SnapshotWriter.PART)) {
                partCrc.reset();
                partCrc.update(bytes, 0, start);
                if (!textOf(start, end).equals(SnapshotWriter.PART + hex(partCrc))) {
                    line += lines;
                    throw corrupt("the checksum of the preceding " + (lines - 1) + " lines is wrong");
                }
                partLineEnd = end;
                return Next.PART;
            }
            if (startsWith(start, SnapshotWriter.END)) {
                line++;
                if (start > 0) {
                    line += lines - 1;
                    throw corrupt("the preceding lines belong to no part");
                }
                partLineEnd = end;
                return Next.END;
            }
            lineEnds.addInt(end);
            start = end;
        }
        return Next.NOTHING_YET;
    }

    private void checkEnd() {
        if (limit != partLineEnd || fileAt != fileSize) {
            line++;
            throw corrupt(DATA_AFTER_END);
        }
        String expected = SnapshotWriter.END + values + ' ' + hex(wholeCrc);
        if (!textOf(0, partLineEnd).equals(expected)) {
            throw corrupt("the checksum of the whole file, or the number of values, is wrong");
        }
    }

    /** Advances past the next line feed. Returns false if it has not been received yet. */
    private boolean findLineEnd() throws IOException {
        while (true) {
            searched = LineFormat.endOfLine(bytes, searched, limit);
            if (searched < limit) {
                searched++;
                return true;
            }
            if (isGrowing && fileAt == fileSize) {
                return false;
            }
            if (fileAt == fileSize || limit > PART_BYTES_MAX) {
                line += lineEnds.size() + 1;
                throw corrupt(fileAt == fileSize ? "the end line is missing" : "the part is incomplete");
            }
            if (limit == bytes.length) {
                long left = isGrowing ? Long.MAX_VALUE : fileSize - fileAt;
                long more = Math.min(Math.max(READ_BYTES, bytes.length), left);
                bytes = Arrays.copyOf(bytes, Math.toIntExact(bytes.length + more));
            }
            // Keep reads small, because bytes beyond the end of the part must be moved later.
            int count = (int) Math.min(Math.min(bytes.length - limit, READ_BYTES), fileSize - fileAt);
            file.readFully(fileAt, ByteBuffer.wrap(bytes, limit, count));
            fileAt += count;
            limit += count;
        }
    }

    private void consumePart() {
        wholeCrc.update(bytes, 0, partLineEnd);
        System.arraycopy(bytes, partLineEnd, bytes, 0, limit - partLineEnd);
        limit -= partLineEnd;
        lineEnds.clear();
        searched = 0;
        partLineEnd = 0;
    }

    private void visitPart(SnapshotVisitor visitor) {
        int start = 0;
        for (int i = 0; i < lineEnds.size(); i++) {
            int end = lineEnds.getInt(i);
            line++;
            visitLine(start, end, visitor);
            start = end;
        }
        line++;
    }

    private void visitLine(int start, int end, SnapshotVisitor visitor) {
        if (headerLines < header.length) {
            readHeaderLine(textOf(start, end));
            beginIfComplete(visitor);
        } else if (!isHeaderComplete()) {
            try {
                cluster.read(bytes, start, end, last.index());
            } catch (IllegalArgumentException | MalformedLineException e) {
                throw corrupt(e.getMessage());
            }
            beginIfComplete(visitor);
        } else if (startsWith(start, SnapshotWriter.SET)) {
            byte[] keyValue = value(start, end);
            if (lastValue != null && compareKeys(lastValue, keyValue) >= 0) {
                throw corrupt("the key is not greater than the previous key");
            }
            lastValue = keyValue;
            values++;
            visitor.value(keyValue);
        } else if (startsWith(start, SnapshotWriter.SESSION) && lastValue == null) {
            visitor.session(session(textOf(start, end)));
        } else {
            throw corrupt("expected \"SET <key> <value>\", or a session line before the first SET");
        }
    }

    private byte[] value(int start, int end) {
        try {
            if (switchIndex == 0) {
                parser.parseValue(bytes, start, end - start);
                return parser.keyValue();
            }
            parser.parseVersion(bytes, start, end - start);
        } catch (MalformedLineException e) {
            throw corrupt(e.getMessage());
        }
        // A snapshot line has the revision where a log line has the term.
        long revision = parser.term();
        if (revision < switchIndex || revision > last.index()) {
            throw corrupt("a revision outside of " + switchIndex + ".." + last.index());
        }
        byte[] keyValue = KeyValue.stamp(parser.keyValue(), revision, parser.deadlineMillis());
        if (format < Format.LATEST && (KeyValue.lease(keyValue) != 0 || KeyValue.version(keyValue) > 1)) {
            throw corrupt("a lease or a version needs format " + Format.LATEST);
        }
        if (format < 5 && KeptTtl.in(parser.deadlineMillis()) > 0) {
            throw corrupt("a kept key needs format 5");
        }
        long created = KeyValue.createRevision(keyValue);
        if (created < switchIndex || KeyValue.version(keyValue) - 1 > revision - created) {
            throw corrupt("a key that was created at " + created + " cannot have this version at revision " + revision);
        }
        return keyValue;
    }

    private void readHeaderLine(String text) {
        switch (headerLines++) {
            case 0 -> readFormat(text);
            case 1 -> {
                long[] numbers = numbers(text, SnapshotWriter.LAST);
                if (numbers.length != 2 || numbers[0] < 1 || numbers[1] < 0) {
                    throw corrupt("\"last <index> <term>\" expected, not \"" + text + '"');
                }
                last = new EntryId(numbers[0], numbers[1]);
            }
            case 2 -> header[2] = boundedNumber(text, SnapshotWriter.LEASE, Long.MAX_VALUE);
            case 3 -> header[3] = boundedNumber(text, SnapshotWriter.EVICTED, last.index());
            case 4 -> header[4] = boundedNumber(text, SnapshotWriter.TAGS_LOST, last.index());
            default -> readUpgradeAndTime(text);
        }
    }

    /** The keys of format 1 are text, and are sorted as Java sorts strings. */
    private int compareKeys(byte[] a, byte[] b) {
        return switchIndex > 0 ? KeyValue.compareKeys(a, b) : KeyValue.key(a).compareTo(KeyValue.key(b));
    }

    private void readFormat(String text) {
        format = IntStream.rangeClosed(1, Format.LATEST)
                .filter(each -> text.equals(Format.SNAPSHOT + each))
                .findFirst()
                .orElseThrow(() -> corrupt(
                        '"' + Format.SNAPSHOT + "1\" expected, or up to " + Format.LATEST + ", not \"" + text + '"'));
        header = format >= 2 ? new long[header.length + 1] : header;
        cluster = format >= 3 ? new ClusterHeader(format) : null;
    }

    private boolean isHeaderComplete() {
        return headerLines == header.length && (cluster == null || cluster.isComplete());
    }

    private void beginIfComplete(SnapshotVisitor visitor) {
        if (isHeaderComplete()) {
            visitor.begin(header());
            if (claimedValues > 0) {
                visitor.expect(claimedValues);
            }
        }
    }

    private void readUpgradeAndTime(String text) {
        int timeAt = text.indexOf(SnapshotWriter.TIME);
        switchIndex = boundedNumber(timeAt < 0 ? text : text.substring(0, timeAt), SnapshotWriter.SWITCH, last.index());
        if (switchIndex == 0) {
            throw corrupt("no entry has index 0");
        }
        if (timeAt >= 0) {
            timeMillis = boundedNumber(text.substring(timeAt), SnapshotWriter.TIME, TimeReading.MILLIS_MAX);
            if (timeMillis == 0) {
                throw corrupt("time 0 is not allowed");
            }
        }
    }

    private SnapshotHeader header() {
        if (!isHeaderComplete()) {
            throw corrupt("the header of the file is incomplete");
        }
        return new SnapshotHeader(
                last,
                header[2],
                header[3],
                header[4],
                timeMillis,
                cluster == null ? 0 : cluster.restoredAt(),
                cluster == null
                        ? ClusterState.NONE.with(new StorageFormat(format, switchIndex, switchIndex))
                        : cluster.cluster(switchIndex));
    }

    private long boundedNumber(String text, String word, long max) {
        long[] numbers = numbers(text, word);
        if (numbers.length != 1 || numbers[0] < 0 || numbers[0] > max) {
            throw corrupt('"' + word + "<n>\" expected, n at most " + max + ", not \"" + text + '"');
        }
        return numbers[0];
    }

    private SessionRecord session(String text) {
        String[] fields = fields(text, SnapshotWriter.SESSION);
        List<Receipt> receipts =
                switchIndex > 0 && text.indexOf(ReceiptText.START) > 0 ? takeReceipts(fields) : List.of();
        long[] numbers = numbers(fields);
        if (numbers.length < 4) {
            throw corrupt("a session line has too few fields");
        }
        for (int i = 1; i < numbers.length; i++) {
            boolean isIndex = i != 2;
            if (numbers[i] < 0 || (isIndex && numbers[i] > last.index())) {
                throw corrupt("a session with an index outside of 0.." + last.index());
            }
        }
        List<Long> indexes = SessionRecord.listOf(numbers.length - 4, below -> numbers[4 + below]);
        return new SessionRecord(numbers[0], numbers[1], numbers[2], numbers[3], indexes, receipts);
    }

    /**
     * Parses the receipts (saved results of writes) in a session's fields, and strips them so that only the log indexes
     * remain.
     */
    private List<Receipt> takeReceipts(String[] fields) {
        int count = Math.max(0, fields.length - 4);
        Receipts receipts = new Receipts(count);
        for (int below = 0; below < count; below++) {
            String field = fields[4 + below];
            int at = field.indexOf(ReceiptText.START);
            if (at >= 0) {
                Receipt receipt = ReceiptText.parse(field.substring(at));
                if (receipt == null) {
                    throw corrupt("not an index with its receipt: \"" + field + '"');
                }
                receipts.set(below, receipt);
                fields[4 + below] = field.substring(0, at);
            }
        }
        return SessionRecord.listOf(count, receipts::get);
    }

    /** Parses the numbers after {@code word}. Each must have the form that {@link Long#toString} produces. */
    private long[] numbers(String text, String word) {
        return numbers(fields(text, word));
    }

    private String[] fields(String text, String word) {
        if (!text.startsWith(word)) {
            throw corrupt('"' + word.strip() + "\" expected, not \"" + text + '"');
        }
        return text.substring(word.length()).split(" ", -1);
    }

    private long[] numbers(String[] fields) {
        long[] numbers = new long[fields.length];
        for (int i = 0; i < fields.length; i++) {
            try {
                numbers[i] = Long.parseLong(fields[i]);
            } catch (NumberFormatException e) {
                throw corrupt("not a number: \"" + fields[i] + '"');
            }
            if (!fields[i].equals(Long.toString(numbers[i]))) {
                throw corrupt("not a number in canonical form: \"" + fields[i] + '"');
            }
        }
        return numbers;
    }

    private boolean startsWith(int start, String word) {
        if (limit - start < word.length()) {
            return false;
        }
        for (int i = 0; i < word.length(); i++) {
            if (bytes[start + i] != word.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    private String textOf(int start, int end) {
        return new String(bytes, start, end - start - 1, StandardCharsets.UTF_8);
    }

    private static String hex(CRC32C crc) {
        return HexFormat.of().toHexDigits((int) crc.getValue());
    }

    private CorruptSnapshotException corrupt(String problem) {
        return new CorruptSnapshotException(path, line, problem);
    }
}
