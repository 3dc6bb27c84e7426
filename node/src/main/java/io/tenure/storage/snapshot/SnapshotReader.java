package io.tenure.storage.snapshot;

import io.tenure.model.ClusterState;
import io.tenure.model.Receipt;
import io.tenure.model.Receipts;
import io.tenure.model.SessionRecord;
import io.tenure.model.SnapshotHeader;
import io.tenure.model.SnapshotVisitor;
import io.tenure.raft.EntryId;
import io.tenure.raft.TimeReading;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.KeyOrder;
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
import java.util.zip.CRC32C;
import org.agrona.collections.IntArrayList;

/**
 * Reads a snapshot file with one part in memory at a time, and verifies each part before passing on its contents. It
 * accepts exactly what {@link SnapshotWriter} writes. Confined to one thread.
 */
public final class SnapshotReader implements AutoCloseable {
    private static final int READ_BYTES = 32 << 10;

    /** A part ends at the first line past 64 KiB; a line is no longer than in a log. */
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

    /** Where in the array the lines of the part end, as far as they were found. */
    private final IntArrayList lineEnds = new IntArrayList();
    /** Up to here the array was searched for the ends of lines. */
    private int searched;
    /** Where the line ends that closes the part; 0 while that was not found. */
    private int partLineEnd;
    /** Whether more may yet be written to the file. */
    private boolean isGrowing;

    /** Number of the line that is looked at. */
    private long line;

    private int headerLines;
    private long[] header = new long[5];
    private long switchIndex;
    private long timeMillis;

    /** Null unless the snapshot has format 3. */
    private ThirdFormatHeader third;

    private EntryId last = EntryId.NONE;
    private long values;
    private long claimedValues;
    private byte[] lastValue;

    /** Makes a reader for one pass. */
    public SnapshotReader(Disk disk, String path) {
        this.disk = disk;
        this.path = path;
    }

    /**
     * Reads and checks everything: parts, whole, counts, order, and that every line is as a writer writes it.
     *
     * @param visitor sees the content while the pass goes on; on an error, what it saw before stood in good parts
     * @return what the file says of itself
     * @throws CorruptSnapshotException if the file is not a whole, good snapshot
     * @throws IOException if it can't be read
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

    /**
     * Reads on, until about {@code bytesMax} were read.
     *
     * @return whether that was all, and all of it good
     */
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
            visitPart(visitor);
        }
        return false;
    }

    /**
     * Reads the parts that are whole by now of a file that is still being appended to; {@link #read} does the rest.
     *
     * @throws CorruptSnapshotException if one of them is not good, or the snapshot ends already
     */
    public void readArrived(SnapshotVisitor visitor) throws IOException {
        open();
        isGrowing = true;
        for (Next next = readPart(); next != Next.NOTHING_YET; next = readPart()) {
            if (next == Next.END) {
                throw damaged("there is data after the end line");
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

    /** Whether the file by that name is still the one that is being read; a snapshot never changes, but is replaced. */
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
     * Reads the first part only, and looks whether there is an end.
     *
     * @throws CorruptSnapshotException if they are not good
     */
    public SnapshotHeader readHeader() throws IOException {
        try (DiskFile opened = disk.openForReading(path)) {
            file = opened;
            fileSize = file.size();
            String text = lastLine();
            if (!text.endsWith("\n") || !text.startsWith(SnapshotWriter.END)) {
                throw damaged("the end line is missing");
            }
            if (readPart() != Next.PART) {
                throw damaged("the first part is missing");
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

    /** What the last line says of their number; 0 if that can't be true. */
    private long claimedValues() throws IOException {
        Matcher end = END_LINE.matcher(lastLine());
        long claimed = end.lookingAt() ? Long.parseLong(end.group(1)) : 0;
        return claimed <= fileSize / VALUE_LINE_BYTES_MIN ? claimed : 0;
    }

    /** Has the next part at the beginning of the array, verified; or the end line. */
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
                    throw damaged("the checksum of the preceding " + (lines - 1) + " lines is wrong");
                }
                partLineEnd = end;
                return Next.PART;
            }
            if (startsWith(start, SnapshotWriter.END)) {
                line++;
                if (start > 0) {
                    line += lines - 1;
                    throw damaged("the preceding lines belong to no part");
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
            throw damaged("there is data after the end line");
        }
        String expected = SnapshotWriter.END + values + ' ' + hex(wholeCrc);
        if (!textOf(0, partLineEnd).equals(expected)) {
            throw damaged("the checksum of the whole file, or the number of values, is wrong");
        }
    }

    /** Searches on until behind the next line feed; false if that is yet to be written. */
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
                throw damaged(fileAt == fileSize ? "the end line is missing" : "the part is incomplete");
            }
            if (limit == bytes.length) {
                long left = isGrowing ? Long.MAX_VALUE : fileSize - fileAt;
                long more = Math.min(Math.max(READ_BYTES, bytes.length), left);
                bytes = Arrays.copyOf(bytes, Math.toIntExact(bytes.length + more));
            }
            // Little beyond the part: what is left over is moved.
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
                third.read(bytes, start, end, last.index());
            } catch (IllegalArgumentException | MalformedLineException e) {
                throw damaged(e.getMessage());
            }
            beginIfComplete(visitor);
        } else if (startsWith(start, SnapshotWriter.SET)) {
            byte[] keyValue = value(start, end);
            if (lastValue != null && KeyOrder.ofSnapshot(switchIndex).compare(lastValue, keyValue) >= 0) {
                throw damaged("the key is not greater than the previous key");
            }
            lastValue = keyValue;
            values++;
            visitor.value(keyValue);
        } else if (startsWith(start, SnapshotWriter.SESSION) && lastValue == null) {
            visitor.session(session(textOf(start, end)));
        } else {
            throw damaged("expected \"SET <key> <value>\", or a session line before the first SET");
        }
    }

    private byte[] value(int start, int end) {
        try {
            if (switchIndex == 0) {
                parser.parseValue(bytes, start, end - start);
                return parser.keyValue();
            }
            parser.parse(bytes, start, end - start);
        } catch (MalformedLineException e) {
            throw damaged(e.getMessage());
        }
        // It stands where a line of the log has its term.
        long revision = parser.term();
        if (revision < switchIndex || revision > last.index()) {
            throw damaged("a revision outside of " + switchIndex + ".." + last.index());
        }
        return KeyValue.stamp(parser.keyValue(), revision, parser.deadlineMillis());
    }

    private void readHeaderLine(String text) {
        switch (headerLines++) {
            case 0 -> {
                if (text.equals(Format.SNAPSHOT + Format.SECOND)) {
                    header = new long[header.length + 1];
                } else if (text.equals(Format.SNAPSHOT + Format.THIRD)) {
                    header = new long[header.length + 1];
                    third = new ThirdFormatHeader();
                } else if (!text.equals(Format.SNAPSHOT + Format.FIRST)) {
                    throw damaged('"' + Format.SNAPSHOT + Format.FIRST + "\" expected, or up to " + Format.LATEST
                            + ", not \"" + text + '"');
                }
            }
            case 1 -> {
                long[] numbers = numbers(text, SnapshotWriter.LAST);
                if (numbers.length != 2 || numbers[0] < 1 || numbers[1] < 0) {
                    throw damaged("\"last <index> <term>\" expected, not \"" + text + '"');
                }
                last = new EntryId(numbers[0], numbers[1]);
            }
            case 2 -> header[2] = mark(text, SnapshotWriter.LEASE, Long.MAX_VALUE);
            case 3 -> header[3] = mark(text, SnapshotWriter.EVICTED, last.index());
            case 4 -> header[4] = mark(text, SnapshotWriter.TAGS_LOST, last.index());
            default -> readSwitchAndTime(text);
        }
    }

    private boolean isHeaderComplete() {
        return headerLines == header.length && (third == null || third.isComplete());
    }

    private void beginIfComplete(SnapshotVisitor visitor) {
        if (isHeaderComplete()) {
            visitor.begin(header());
            if (claimedValues > 0) {
                visitor.expect(claimedValues);
            }
        }
    }

    private void readSwitchAndTime(String text) {
        int timeAt = text.indexOf(SnapshotWriter.TIME);
        switchIndex = mark(timeAt < 0 ? text : text.substring(0, timeAt), SnapshotWriter.SWITCH, last.index());
        if (switchIndex == 0) {
            throw damaged("no entry has index 0");
        }
        if (timeAt >= 0) {
            timeMillis = mark(text.substring(timeAt), SnapshotWriter.TIME, TimeReading.MILLIS_MAX);
            if (timeMillis == 0) {
                throw damaged("time 0 is not allowed");
            }
        }
    }

    private SnapshotHeader header() {
        if (!isHeaderComplete()) {
            throw damaged("the header of the file is incomplete");
        }
        return new SnapshotHeader(
                last,
                header[2],
                header[3],
                header[4],
                switchIndex,
                timeMillis,
                third == null ? 0 : third.restoredAt(),
                third == null ? ClusterState.NONE : third.cluster());
    }

    private long mark(String text, String word, long max) {
        long[] numbers = numbers(text, word);
        if (numbers.length != 1 || numbers[0] < 0 || numbers[0] > max) {
            throw damaged('"' + word + "<n>\" expected, n at most " + max + ", not \"" + text + '"');
        }
        return numbers[0];
    }

    private SessionRecord session(String text) {
        String[] fields = fields(text, SnapshotWriter.SESSION);
        List<Receipt> receipts =
                switchIndex > 0 && text.indexOf(ReceiptText.START) > 0 ? takeReceipts(fields) : List.of();
        long[] numbers = numbers(fields);
        if (numbers.length < 4) {
            throw damaged("a session line has too few fields");
        }
        for (int i = 1; i < numbers.length; i++) {
            boolean isIndex = i != 2;
            if (numbers[i] < 0 || (isIndex && numbers[i] > last.index())) {
                throw damaged("a session with an index outside of 0.." + last.index());
            }
        }
        List<Long> indexes = SessionRecord.listOf(numbers.length - 4, below -> numbers[4 + below]);
        return new SessionRecord(numbers[0], numbers[1], numbers[2], numbers[3], indexes, receipts);
    }

    /** Takes them off the indexes among the fields of a session. */
    private List<Receipt> takeReceipts(String[] fields) {
        int count = Math.max(0, fields.length - 4);
        Receipts receipts = new Receipts(count);
        for (int below = 0; below < count; below++) {
            String field = fields[4 + below];
            int at = field.indexOf(ReceiptText.START);
            if (at >= 0) {
                Receipt receipt = ReceiptText.parse(field.substring(at));
                if (receipt == null) {
                    throw damaged("not an index with its receipt: \"" + field + '"');
                }
                receipts.set(below, receipt);
                fields[4 + below] = field.substring(0, at);
            }
        }
        return SessionRecord.listOf(count, receipts::get);
    }

    /** The numbers after {@code word}, each as {@link Long#toString} writes it. */
    private long[] numbers(String text, String word) {
        return numbers(fields(text, word));
    }

    private String[] fields(String text, String word) {
        if (!text.startsWith(word)) {
            throw damaged('"' + word.strip() + "\" expected, not \"" + text + '"');
        }
        return text.substring(word.length()).split(" ", -1);
    }

    private long[] numbers(String[] fields) {
        long[] numbers = new long[fields.length];
        for (int i = 0; i < fields.length; i++) {
            try {
                numbers[i] = Long.parseLong(fields[i]);
            } catch (NumberFormatException e) {
                throw damaged("not a number: \"" + fields[i] + '"');
            }
            if (!fields[i].equals(Long.toString(numbers[i]))) {
                throw damaged("not a number in canonical form: \"" + fields[i] + '"');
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

    private CorruptSnapshotException damaged(String problem) {
        return new CorruptSnapshotException(path, line, problem);
    }
}
