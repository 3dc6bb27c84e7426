package io.tenure.protocol;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/** Compares a snapshot, as its bytes pass by, with the checksum in its last line, and counts its visible keys. */
public final class SnapshotCheck {
    /** The first two lines fit into this many bytes, and so does the last one. */
    private static final int EDGE_BYTES = 128;

    private static final Pattern START = Pattern.compile("tenure-snapshot (\\d{1,9})\nlast (\\d{1,18}) ");
    private static final Pattern END = Pattern.compile("(?<=\n)end (\\d{1,18}) ([0-9a-f]{8})\n\\z");

    private static final int FORMAT_WITH_HIDDEN_KEYS = 6;

    /** How the line of each of the etcd port's {@link HiddenKeys} begins, with the line feed before it. */
    private static final String HIDDEN_LINE = "\nSET " + "\\xff".repeat(8) + "tenure/";

    /** A pattern skips ahead by the length of its text, which {@code indexOf} does not. */
    private static final Pattern HIDDEN = Pattern.compile(HIDDEN_LINE, Pattern.LITERAL);

    private final CRC32C checksum = new CRC32C();
    private ByteString head = ByteString.EMPTY;
    private ByteString tail = ByteString.EMPTY;
    private long bytes;
    private long hiddenLines;

    /**
     * What a verified backup contains.
     *
     * @param index the last log entry that it includes
     */
    public record Contents(long keys, long index, long bytes) {}

    /** Counts the backup's first line, which precedes the snapshot, in its size. */
    public SnapshotCheck(long headerBytes) {
        bytes = headerBytes;
    }

    /** Adds the next bytes, and returns the older bytes that they have pushed out of {@link #tail}. */
    public ByteString add(ByteString part) {
        bytes += part.size();
        head = head.concat(part.substring(0, Math.min(part.size(), EDGE_BYTES - head.size())));
        ByteString all = tail.concat(part);
        // A match may begin in the older bytes, but one that also ends there was already counted.
        hiddenLines += countHiddenLines(all.substring(Math.max(0, tail.size() - HIDDEN_LINE.length() + 1)));
        ByteString passed = all.substring(0, Math.max(0, all.size() - EDGE_BYTES));
        passed.asReadOnlyByteBufferList().forEach(checksum::update);
        tail = all.substring(passed.size());
        return passed;
    }

    private static long countHiddenLines(ByteString text) {
        return HIDDEN.matcher(text.toString(StandardCharsets.ISO_8859_1))
                .results()
                .count();
    }

    /** The newest bytes, which include the last line once all have been added. */
    public ByteString tail() {
        return tail;
    }

    /** Verifies the checksum. Call it once, after the last bytes. */
    public Contents verify() throws IOException {
        Matcher start = START.matcher(head.toString(StandardCharsets.ISO_8859_1));
        Matcher end = END.matcher(tail.toString(StandardCharsets.ISO_8859_1));
        if (start.lookingAt() && end.find()) {
            checksum.update(tail.toByteArray(), 0, end.start());
            if (checksum.getValue() == Long.parseLong(end.group(2), 16)) {
                long hiddenKeys = Integer.parseInt(start.group(1)) >= FORMAT_WITH_HIDDEN_KEYS ? hiddenLines : 0;
                return new Contents(Long.parseLong(end.group(1)) - hiddenKeys, Long.parseLong(start.group(2)), bytes);
            }
        }
        throw new IOException("the checksum of its snapshot is wrong; run \"tenure verify\" on that node");
    }
}
